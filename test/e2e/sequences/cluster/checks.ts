/** Compares a cluster with its model. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { errorMessage } from '../../../../pkg/base/errors.ts';
import type { Persisted } from '../../../../pkg/client/resource.ts';
import { configMaps, nodes, pods } from '../../../../pkg/client/resources.ts';
import type { Pod } from '../../../../pkg/generated/types/core-v1.ts';
import { finishAll } from '../../../../pkg/cluster/host/in-parallel.ts';
import { repository } from '../../../support/checkout.ts';
import type { Model } from '../model/model.ts';
import { type Place, placesWrittenBy, type Workload, workloads } from '../model/places.ts';
import type { Setup } from '../model/sequence.ts';
import { type ClusterApi, eventually } from './cluster-api.ts';
import { probePod } from './manifests.ts';

/** A difference from the model. Two failures count as the same fault if they have the same subject. */
export class Mismatch extends Error {
  readonly subject: string;

  constructor(subject: string, details: string) {
    super(`${subject}: ${details}`);
    this.subject = subject;
  }
}

/** Gives a subject to any error of the work. */
export async function checking<T>(subject: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (err) {
    throw err instanceof Mismatch ? err : new Mismatch(subject, errorMessage(err));
  }
}

function requireSameLines(subject: string, actual: readonly string[], expected: readonly string[]): void {
  const missing = expected.filter((line) => !actual.includes(line)).map((line) => `  missing     ${line}`);
  const unexpected = actual.filter((line) => !expected.includes(line)).map((line) => `  unexpected  ${line}`);
  const differences = [...missing, ...unexpected];
  if (differences.length > 0)
    throw new Mismatch(subject, ['the cluster differs from the model', ...differences].join('\n'));
}

/** Returns the lines that image/list.sh prints for a place. */
function expectedListing(model: Model, { name, mountPath }: Place): readonly string[] {
  const files = model.files[name];
  return Object.entries(typeof files === 'object' ? files : {}).flatMap(([file, { owner, mode, text }]) => {
    const fullPath = path.posix.join(mountPath, file);
    return [`${fullPath} ${owner} ${mode}`, ...(text ? [`${fullPath}:${text}`] : [])];
  });
}

function specifiedPlaces(model: Model, writer: Place['writer']): readonly Place[] {
  return placesWrittenBy(writer).filter(({ name }) => model.files[name] !== 'unspecified');
}

function isReady({ status }: Pod): boolean {
  return status?.conditions?.some((each) => each.type === 'Ready' && each.status === 'True') ?? false;
}

export function visitorName(stepNumber: number): string {
  return `visitor-${stepNumber}`;
}

export class Checks {
  readonly #setup: Setup;
  /** The node of the workloads and the visitors. */
  readonly #dataNode: string;
  /** The UID or the start time that was first seen for each pod and process of the model. */
  readonly #identities = new Map<string, string>();

  constructor(setup: Setup, dataNode: string) {
    this.#setup = setup;
    this.#dataNode = dataNode;
  }

  /** With `mustBeReady`, the step has promised that the workloads run, so they get no time to start. */
  async checkAll(api: ClusterApi, model: Model, mustBeReady: boolean): Promise<void> {
    await this.checkWorkloads(api, model, mustBeReady);
    await checking('objects', () => this.#checkObjects(api, model));
    await checking('system pods', () => this.#checkComponents(api, model));
    const nodeNames = await api.nodeNames();
    await finishAll(nodeNames.map((node) => checking('new pod', () => this.#checkNewPod(api, model, node))));
    await api.deletePods('probe');
  }

  checkWorkloads(api: ClusterApi, model: Model, mustBeReady: boolean): Promise<void> {
    return finishAll(
      workloads.map((name) => checking(`pod of ${name}`, () => this.#checkWorkload(api, model, name, mustBeReady))),
    );
  }

  async #checkWorkload(api: ClusterApi, model: Model, workload: Workload, mustBeReady: boolean): Promise<void> {
    const places = specifiedPlaces(model, workload);
    const read = async () => {
      const pod = await api.onlyPod(workload);
      if (!isReady(pod)) throw new Error(`${pod.metadata.name} is not ready`);
      return { pod, ...(await listFiles(api, pod, places)) };
    };
    const { pod, startTime, lines } = await (mustBeReady ? read() : eventually(`${workload} runs`, read));
    const expected = places.flatMap((place) => expectedListing(model, place));
    requireSameLines(`files of ${workload}`, lines, expected);
    this.#requireIdentity(`pod of ${workload}`, model.pods[workload], pod.metadata.uid);
    this.#requireIdentity(`process of ${workload}`, model.processes[workload], startTime);
  }

  /** Requires that something is the same as before if, and only if, the model says that the same step has made it. */
  #requireIdentity(subject: string, stepNumber: number | 'unspecified', identity: string): void {
    if (stepNumber === 'unspecified') return;
    const key = `${subject} of step ${stepNumber}`;
    const [seenAs] =
      this.#identities.entries().find(([name, value]) => name.startsWith(subject) && value === identity) ?? [];
    if (seenAs === key) return;
    if (seenAs !== undefined) throw new Mismatch(subject, `expected the ${key}, but found the ${seenAs}`);
    if (this.#identities.has(key)) throw new Mismatch(subject, `expected the ${key}, but found a new one`);
    this.#identities.set(key, identity);
  }

  async #checkObjects(api: ClusterApi, model: Model): Promise<void> {
    const { items } = await api.client.list(configMaps, { labelSelector: 'app=settings' });
    const barePods = [...(await api.pods('visitor')), ...(await api.pods('probe'))];
    const actual = [
      ...items.map(({ metadata, data }) => `configmap/${metadata.name} ${data?.['value']}`),
      ...barePods.map(({ metadata }) => `pod/${metadata.name}`),
    ];
    const expected = Object.entries(model.configMaps).map(([name, value]) => `configmap/${name} ${value}`);
    if (model.visitor !== undefined) expected.push(`pod/${visitorName(model.visitor)}`);
    requireSameLines('objects', actual, expected);
  }

  async #checkComponents(api: ClusterApi, model: Model): Promise<void> {
    const minorVersion = (version = ''): string => /^v(\d+\.\d+)/.exec(version)?.[1] ?? version;
    const { gitVersion } = await api.client.raw<{ gitVersion: string }>('GET', '/version');
    const { items } = await api.client.list(nodes);
    if (items.length !== model.workers + 1) throw new Mismatch('nodes', `the cluster has ${items.length}`);
    const versions = [gitVersion, ...items.map(({ status }) => status?.nodeInfo?.kubeletVersion)];
    requireSameLines('versions', versions.map(minorVersion), [model.version]);
    if (model.release !== 'current') return;

    await api.client.raw('GET', '/apis/apiregistration.k8s.io/v1/apiservices/v1beta1.metrics.k8s.io');
    const tagSuffix = `-${readFileSync(path.join(repository, 'dist/.release'), 'utf8').trim()}`;
    await eventually('every system pod is current and ready', async () => {
      for (const pod of (await api.client.list(pods, { namespace: 'kube-system' })).items) {
        const outdated = pod.spec.containers.find(({ image }) => image?.endsWith(tagSuffix) !== true);
        if (outdated !== undefined) throw new Error(`${pod.metadata.name} has the image ${outdated.image}`);
        if (!isReady(pod)) throw new Error(`${pod.metadata.name} is not ready`);
      }
      return true;
    });
  }

  /** A new pod must get the model's images, serve, reach the Service and the Ingress, and see the visitors' files. */
  async #checkNewPod(api: ClusterApi, model: Model, node: string): Promise<void> {
    const name = `probe-${model.stepNumber}-${node}`;
    const visited = specifiedPlaces(model, 'visitor').filter((place) => model.visited.includes(place.name));
    const places = node === this.#dataNode ? visited : [];
    await api.apply(probePod(name, node, places));
    const { pod, secondBuild } = await eventually(`${name} runs`, async () => {
      const pod = await api.client.get(pods, { namespace: 'default', name });
      const [main, second] = pod.status?.containerStatuses?.map(({ state }) => state) ?? [];
      if (main?.waiting?.reason === 'ErrImageNeverPull') return { pod, secondBuild: undefined };
      const secondBuild = second?.waiting?.reason === 'ErrImageNeverPull' ? 'absent' : second?.terminated?.message;
      return main?.running !== undefined && secondBuild !== undefined && { pod, secondBuild };
    });
    if (secondBuild === undefined) throw new Mismatch('images', `${node} lacks app:1`);
    const url = `/api/v1/namespaces/default/pods/${name}/proxy/id`;
    const firstBuild = await eventually(`${name} serves`, () => api.client.raw<string>('GET', url));
    requireSameLines(
      'images',
      [`${node} app:1 ${firstBuild}`, `${node} app:2 ${secondBuild}`],
      [`${node} app:1 ${model.images['app:1']}`, `${node} app:2 ${model.images['app:2'] ?? 'absent'}`],
    );
    const urls = ['http://web', ...(this.#setup.hasIngress ? ['http://ingress.kube-system'] : [])];
    await eventually(`${name} reaches ${urls.join(' and ')}`, async () => {
      const pages = await api.exec(pod, ['timeout', '5', 'wget', '-qO-', ...urls]);
      return pages === 'web\n'.repeat(urls.length);
    });
    if (places.length === 0) return;
    const expected = places.flatMap((place) => expectedListing(model, place));
    requireSameLines('files of the visitors', (await listFiles(api, pod, places)).lines, expected);
  }
}

async function listFiles(api: ClusterApi, pod: Persisted<Pod>, places: readonly Place[]) {
  const output = await api.exec(pod, ['/list.sh', ...places.map(({ mountPath }) => mountPath)]);
  const [startTime = '', ...lines] = output.trimEnd().split('\n');
  return { startTime, lines };
}
