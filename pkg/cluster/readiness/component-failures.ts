/** Finds the components of a node that cannot start. It reads the node's files, so it needs no API server. */
import { at } from '../../api/behavior.ts';
import type { Clock } from '../../base/clock.ts';
import { jsonObjects, textOrEmpty } from '../../base/json.ts';
import type { ClusterNode } from '../model/contracts/node.ts';
import { hostnameOfNode } from '../model/contracts/topology.ts';
import { failureOfRun, messageOfLine, runsOfService } from './exit-reason.ts';
import { componentOfManifest, readStaticManifests, type StaticManifest } from './static-manifests.ts';

/** The pods that a start waits for. */
export const systemComponents = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'kube-proxy'];
/** Those of them without which the API server does not respond. */
export const apiComponents = ['etcd', 'kube-apiserver'];

export interface ComponentFailure {
  readonly component: string;
  /** Names the component, its node and its own error. */
  readonly message: string;
  /** The file on the node to read or correct, or else the command to run there. */
  readonly file: string;
  readonly node: ClusterNode;
}

const podLogs = '/var/log/pods';
const services = ['containerd', 'kubelet', 'single-node'] as const;
/** The first two restart after 5 and 10 seconds, and the last one twice a second. */
const serviceExitsMin = { containerd: 2, kubelet: 2, 'single-node': 4 };
/** A container that exits without an error of its own, as when it is killed, gets this many runs. */
const silentExitsMin = 3;
/** A run that fails later may have timed out on a busy host, and the next one can succeed. */
const earlyExitMs = 10_000;
/** The kubelet delays a restart for this long only after several exits, whose logs it may have removed. */
const backOffMs = 15_000;
const logBytesMax = 64 * 1024;

/** One run of a container, as its log shows it. */
interface Run {
  readonly file: string;
  readonly startMs: number;
  readonly endMs: number;
  readonly failure: string | undefined;
  readonly lastMessage: string;
}

/** The logs of one container of one version of a pod. */
interface ContainerLogs {
  readonly component: string;
  /** Identifies the container across the versions of its pod. */
  readonly name: string;
  readonly directory: string;
  /** The number of its latest run. */
  readonly latest: number;
}

/** Parses a log in the CRI format: TIME STREAM TAG TEXT. Returns undefined for a run that has printed nothing. */
function parseRun(file: string, log: string): Run | undefined {
  const records = [...log.slice(-logBytesMax).matchAll(/^(\d\S+) std\w+ \w (.*)$/gm)];
  const last = records.at(-1);
  if (last === undefined) return undefined;
  return {
    file,
    startMs: Date.parse(log.slice(0, log.indexOf(' '))),
    endMs: Date.parse(last[1] ?? ''),
    failure: failureOfRun(records.map(([, , text = '']) => text)),
    lastMessage: messageOfLine(last[2] ?? ''),
  };
}

const hasFailedEarly = (run: Run | undefined): run is Run =>
  run?.failure !== undefined && run.endMs - run.startMs < earlyExitMs;

/** A look at any other node would start many commands through SSH or the engine. */
export const canInspect = (node: ClusterNode): boolean => node.listFiles !== undefined;

/** Follows the components of one node over several looks. */
export class NodeInspector {
  readonly node: ClusterNode;
  readonly #clock: Clock;
  /** The records of each service's exits that the looks have seen. */
  readonly #serviceExits = new Map<string, Set<string>>();
  /** The number of each container's run at the first look. */
  readonly #firstRuns = new Map<string, number>();
  /** Runs that have failed, by their logs. The kubelet removes the logs of all but the last dead container. */
  readonly #failedRuns = new Map<string, Run>();

  constructor(node: ClusterNode, clock: Clock) {
    this.node = node;
    this.#clock = clock;
  }

  /** Whether the looks have seen a container fail. */
  get hasSeenFailure(): boolean {
    return this.#failedRuns.size > 0;
  }

  #read(file: string): Promise<string> {
    return this.node.readFile(file).catch(() => '');
  }

  #failure(component: string, problem: string, file: string): ComponentFailure {
    const { node } = this;
    return { component, node, file, message: `${component} on ${hostnameOfNode(node)} ${problem}` };
  }

  /** Returns why a service will not run by itself, as when its unit is disabled. */
  async #serviceObstacle(service: string): Promise<ComponentFailure | undefined> {
    const obstacle = (await this.#read(`/run/services/${service}/obstacle`)).trim();
    return obstacle === '' ? undefined : this.#failure(service, obstacle, `"systemctl status ${service}"`);
  }

  /** Returns a service, such as the kubelet, that cannot start or has exited again and again between the looks. */
  async exitingService(): Promise<ComponentFailure | undefined> {
    for (const service of services) {
      const obstacle = await this.#serviceObstacle(service);
      if (obstacle !== undefined) return obstacle;
      const ended = (await this.#read(`/run/services/${service}/ended`)).trim();
      if (ended === '' || ended.startsWith('0 ')) continue;
      const exits = this.#serviceExits.getOrInsert(service, new Set()).add(ended);
      if (exits.size >= serviceExitsMin[service]) return this.#serviceFailure(service, 'keeps exiting');
    }
    return undefined;
  }

  /** Returns the services that have failed since `sinceMs`. Unlike `exitingService`, it needs only one look. */
  async failedServices(sinceMs: number): Promise<readonly ComponentFailure[]> {
    const failures: ComponentFailure[] = [];
    for (const service of services) {
      const [code, seconds] = (await this.#read(`/run/services/${service}/ended`)).split(' ');
      const obstacle = await this.#serviceObstacle(service);
      if (obstacle !== undefined) {
        failures.push(obstacle);
      } else if (code !== '0' && Number(seconds) * 1000 >= sinceMs) {
        failures.push(await this.#serviceFailure(service, 'has just exited'));
      }
    }
    return failures;
  }

  async #serviceFailure(service: string, problem: string): Promise<ComponentFailure> {
    const file = `/var/log/${service}.log`;
    const log = (await this.node.exec(['tail', '-c', `${logBytesMax}`, file])).stdout;
    const lines = runsOfService(log.slice(0, log.lastIndexOf('supervise: '))).at(-1) ?? [];
    const reason = failureOfRun(lines) ?? messageOfLine(lines.at(-1) ?? 'it has printed nothing');
    return this.#failure(service, `${problem}: ${reason}`, file);
  }

  /** Returns the containers that keep exiting, and that have done so since `sinceMs` and since the kubelet started. */
  async exitingContainers(components: readonly string[], sinceMs = 0): Promise<readonly ComponentFailure[]> {
    const [, kubeletSeconds] = (await this.#read('/run/services/kubelet/pid')).split(' ');
    if (kubeletSeconds === undefined) return [];
    const containers = await this.#containers(components);
    const failures: ComponentFailure[] = [];
    for (const container of containers) {
      const run = await this.#repeatedExit(container, Number(kubeletSeconds) * 1000);
      if (run === undefined || run.endMs < sinceMs || (await this.#isReplaced(container, run, containers))) continue;
      const reason = run.failure ?? `its last message is "${run.lastMessage}"`;
      failures.push(this.#failure(container.component, `keeps exiting: ${reason}`, run.file));
    }
    return failures;
  }

  /** Returns the containers of these components, in the order of the components. */
  async #containers(components: readonly string[]): Promise<readonly ContainerLogs[]> {
    const files = (await this.node.listFiles?.(podLogs).catch(() => undefined)) ?? [];
    const byDirectory = new Map<string, ContainerLogs>();
    for (const component of components) {
      const pattern = new RegExp(`^(kube-system_(${component}-[^_/]+)_[^/]+/([^/]+))/(\\d+)\\.log$`);
      for (const file of files) {
        const [, relative, pod, container = '', number] = pattern.exec(file) ?? [];
        // Users' pods have names such as etcd-backup too.
        if (relative === undefined || !/^(etcd(-\d+)?|kube-[a-z-]+)$/.test(container)) continue;
        const directory = `${podLogs}/${relative}`;
        const latest = Math.max(Number(number), byDirectory.get(directory)?.latest ?? 0);
        byDirectory.set(directory, { component, name: `${pod}/${container}`, directory, latest });
      }
    }
    return [...byDirectory.values()];
  }

  async #run({ directory }: ContainerLogs, number: number): Promise<Run | undefined> {
    const file = `${directory}/${number}.log`;
    return this.#failedRuns.get(file) ?? parseRun(file, await this.#read(file));
  }

  /** Returns the last exit of a container that keeps exiting. Exits before `kubeletMs` may have had another cause. */
  async #repeatedExit(container: ContainerLogs, kubeletMs: number): Promise<Run | undefined> {
    const { directory, latest } = container;
    const first = this.#firstRuns.getOrInsert(directory, latest);
    const run = await this.#run(container, latest);
    const hasFailed = hasFailedEarly(run) && run.startMs >= kubeletMs;
    if (hasFailed) this.#failedRuns.set(run.file, run);
    if (!hasFailed && latest - first < silentExitsMin) return undefined;
    const previous = await this.#run(container, latest - 1);
    if (!hasFailed) return previous;
    const isRepeated = hasFailedEarly(previous) && previous.startMs >= kubeletMs && previous.failure === run.failure;
    const isBackingOff = this.#clock.nowMs() - run.endMs > backOffMs;
    return isRepeated || isBackingOff || latest - first >= silentExitsMin ? run : undefined;
  }

  /** The logs of a pod stay for a while after its manifest was corrected. */
  async #isReplaced(container: ContainerLogs, run: Run, all: readonly ContainerLogs[]): Promise<boolean> {
    for (const other of all.filter((each) => each !== container && each.name === container.name)) {
      const otherRun = await this.#run(other, other.latest);
      if (otherRun === undefined || otherRun.startMs > run.startMs) return true;
    }
    return false;
  }

  /** Returns the components whose pods the kubelet cannot create. This runs commands on the node. */
  async unusableManifests(components: readonly string[]): Promise<readonly ComponentFailure[]> {
    const failures: ComponentFailure[] = [];
    for (const manifest of await readStaticManifests(this.node)) {
      const component = componentOfManifest(manifest);
      const { file, error } = manifest;
      if (!components.includes(component)) continue;
      if (error !== undefined) failures.push({ component, node: this.node, file, message: error });
      for (const volume of await this.#missingVolumes(manifest)) {
        failures.push(this.#failure(component, `cannot start: ${volume}`, file));
      }
    }
    return failures;
  }

  /** The kubelet waits forever for a hostPath volume that must exist. */
  async #missingVolumes({ pods }: StaticManifest): Promise<readonly string[]> {
    const problems: string[] = [];
    for (const volume of pods.flatMap((pod) => jsonObjects(at(pod, 'spec', 'volumes')))) {
      const type = textOrEmpty(at(volume, 'hostPath', 'type'));
      const file = textOrEmpty(at(volume, 'hostPath', 'path'));
      if (type !== 'File' && type !== 'Directory') continue;
      if ((await this.node.exec(['test', type === 'File' ? '-f' : '-d', file])).code !== 1) continue;
      const name = textOrEmpty(volume['name']);
      problems.push(`its volume ${name} needs ${file}, which is not a ${type.toLowerCase()} on the node`);
    }
    return problems;
  }
}
