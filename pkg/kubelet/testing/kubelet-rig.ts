import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import path from 'node:path';
import { podDefaults } from '../../api/kinds/core/pod-defaults.ts';
import { VirtualClock } from '../../base/clock.ts';
import type { JsonObject } from '../../base/json.ts';
import { defaultKubernetesVersion, gitVersionOf, type KubernetesVersion } from '../../base/kubernetes-version.ts';
import { type Logger, silentLogger } from '../../base/log.ts';
import { aborted } from '../../base/signals.ts';
import type { FaultyRun } from '../../base/testing/faulty-run.ts';
import { memoryDirectory } from '../../base/testing/memory-directory.ts';
import { SeededRandom } from '../../base/random.ts';
import { ApiClient } from '../../client/api-client.ts';
import { events, nodes, pods } from '../../client/resources.ts';
import { FakeApiServer } from '../../client/testing/fake-api-server.ts';
import { MemoryTransport } from '../../client/testing/memory-transport.ts';
import { advanceSeconds } from '../../client/testing/virtual-time.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { ProcessGroups, type ProcessPaths } from '../cgroups/process-groups.ts';
import type { SliceUnits } from '../cgroups/systemd-units.ts';
import { settingsFrom } from '../settings/config.ts';
import { Kubelet } from '../kubelet.ts';
import type { NetworkCounters } from '../host/network-counters.ts';
import type { SystemCgroupNames } from '../host/system-cgroups.ts';
import type { LogicalCpu } from '../pinning/cpu.ts';
import type { IdRange } from '../runtime/id-ranges.ts';
import type { Mounter } from '../volumes/mounts.ts';
import type { SeLinuxLabels } from '../volumes/selinux-labels.ts';
import { MemoryCgroups } from './memory-cgroups.ts';
import { MemoryRuntime } from './memory-runtime.ts';
import { faultyClock, faultyRuntime, faultyTransport } from './faulty-dependencies.ts';

const stepSeconds = 0.1;
const secondsMax = 600;

const nothingMounted: Mounter = {
  below: async () => Promise.resolve([]),
  hasOwnFileSystem: async () => Promise.resolve(false),
  tmpfs: async () => Promise.resolve(),
  resizeTmpfs: async () => Promise.resolve(),
  keepsMemory: async () => Promise.resolve(false),
  hugePages: async () => Promise.resolve(),
  bind: async () => Promise.resolve(),
  bindReadOnly: async () => Promise.resolve(),
  share: async () => Promise.resolve(),
  makePrivate: async () => Promise.resolve(),
  device: async () => Promise.resolve(),
  grow: async () => Promise.resolve(),
  nfs: async () => Promise.resolve(),
  layers: async () => Promise.resolve(),
  unmount: async () => Promise.resolve(),
};

/**
 * A node, w1: the complete kubelet with an in-memory API server, container runtime and cgroups. Time advances only in
 * `until` and `advanceSeconds`. Files are in a temporary directory.
 */
export class KubeletRig {
  readonly clock = new VirtualClock(Date.parse('2026-11-20T14:00:00Z'));
  readonly server = new FakeApiServer({ clock: this.clock, random: new SeededRandom(5) });
  readonly runtime = new MemoryRuntime(this.clock);
  readonly cgroups = new MemoryCgroups();
  /** The systemd slices, if systemd manages the node. */
  slices: SliceUnits | undefined;
  /** Set for a node without cgroups. */
  processPaths: ProcessPaths | undefined;
  onSignal: (pid: number, signal: number) => void = () => undefined;
  /** Set for a node with SELinux. */
  seLinux: SeLinuxLabels | undefined;
  /** Replaces methods of a mounter that does nothing. Read when a kubelet starts. */
  mounter: Partial<Mounter> = {};
  /** Additional kubelet configuration; read when a kubelet starts. */
  settings: JsonObject = {};
  /** Read when a kubelet starts. */
  version: KubernetesVersion = defaultKubernetesVersion;
  /** The host's CPUs, and the capacity that the kubelet reports. */
  cpuMilli = 2000;
  /** The host's swap. */
  swapBytes = 0;
  cpus: readonly LogicalCpu[] = [0, 1].map((id) => ({ id, core: id, socket: 0, numaNode: 0, cache: 0 }));
  /** The subordinate IDs for pods. */
  subordinateIds: IdRange | undefined;
  /** The processes that have exited, whatever the runtime reports. */
  readonly exitedPids = new Set<number>();
  /** Network counters by PID. */
  readonly networks = new Map<number | 'self', readonly NetworkCounters[]>();
  systemCgroups: SystemCgroupNames = {};
  readonly free = { memoryBytes: 2 ** 31, diskBytes: 2 ** 35, processIds: 30_000 };
  /** Signals a node shutdown, or its cancellation (false). Resolves when the kubelet is done. */
  switchOff: (begins: boolean) => Promise<void> = async () => Promise.reject(new Error('no shutdown watch is active'));
  directory = '';
  kubelet!: Kubelet;
  /** The transport of the current kubelet. */
  transport!: MemoryTransport;
  #stop = new AbortController();
  #running: Promise<void> = Promise.resolve();

  /** Creates the node without starting a kubelet. */
  async prepare(): Promise<void> {
    this.directory = await mkdtemp(path.join(memoryDirectory, 'kubelet-'));
    await mkdir(path.join(this.directory, 'manifests'));
  }
  async start(): Promise<void> {
    await this.prepare();
    this.startKubelet();
  }
  async end(): Promise<void> {
    await this.stopKubelet();
    await rm(this.directory, { recursive: true, force: true });
  }

  /** Failures that the kubelet retried, and its warnings. */
  readonly problems: string[] = [];
  readonly #logger: Logger = {
    ...silentLogger,
    debug: (fields, message) => {
      if (/^(reconcile|failed to sync pod)/.test(message)) this.problems.push(`${message}: ${JSON.stringify(fields)}`);
    },
    warn: (fields, message) => void this.problems.push(`${message}: ${JSON.stringify(fields)}`),
    child: () => this.#logger,
  };

  /**
   * Starts a kubelet on the same node, with the existing API, runtime and disk state. With `faultyRun`, it may be
   * killed at any call.
   */
  startKubelet(faultyRun?: FaultyRun): void {
    const clock = faultyRun === undefined ? this.clock : faultyClock(this.clock, faultyRun);
    const deps = { clock, random: new SeededRandom(7), logger: this.#logger };
    this.transport = new MemoryTransport(this.server);
    const transport = faultyRun === undefined ? this.transport : faultyTransport(this.transport, faultyRun);
    const client = new ApiClient({ server: 'http://memory' }, transport, { token: () => undefined }, deps);
    this.kubelet = new Kubelet({
      ...deps,
      settings: settingsFrom(
        {
          podLogsDir: path.join(this.directory, 'logs'),
          resolvConf: '/dev/null',
          ...this.settings,
        },
        this.version,
      ),
      hostInfo: {
        cpuMilli: this.cpuMilli,
        memoryBytes: 2 ** 32,
        diskBytes: 2 ** 36,
        info: {
          machineID: '',
          systemUUID: '',
          bootID: '',
          kernelVersion: '6.1.0',
          osImage: 'Linux',
          kubeletVersion: gitVersionOf(this.version),
          kubeProxyVersion: '',
          operatingSystem: 'linux',
          architecture: 'amd64',
          ...(this.swapBytes === 0 ? {} : { swap: { capacity: this.swapBytes } }),
        },
      },
      usage: {
        availableMemoryBytes: () => this.free.memoryBytes,
        diskUse: () => ({
          device: 1,
          inodes: 1000,
          freeInodes: 500,
          capacityBytes: 2 ** 36,
          availableBytes: this.free.diskBytes,
        }),
        processIds: () => ({ available: this.free.processIds, capacity: 32_768 }),
        networkCounters: (pid) => this.networks.get(pid) ?? [],
        pressures: () => ({}),
        deviceName: (device) => `/dev/${device}`,
        openFiles: async (pids) => Promise.resolve({ descriptors: pids.length * 10, sockets: pids.length }),
        systemCgroups: () => this.systemCgroups,
      },
      cpus: () => this.cpus,
      numaNodes: () =>
        [...new Set(this.cpus.map(({ numaNode }) => numaNode))].map((id, _, all) => ({
          id,
          memoryBytes: 2 ** 32 / all.length,
          hugePages: new Map<number, number>(),
          distances: all.map((other) => (other === id ? 10 : 20)),
        })),
      shutdowns: {
        watch: async (_delayMs, onChange, { signal }) => {
          this.switchOff = async (begins) => onChange(begins);
          await aborted(signal);
        },
      },
      identity: {
        name: 'w1',
        hostname: 'w1',
        labels: { 'kubernetes.io/os': 'linux' },
        taints: [],
        providerId: '',
        register: true,
      },
      addresses: ['192.168.1.101'],
      rootDir: this.directory,
      logLinksDir: path.join(this.directory, 'links'),
      cgroups: this.processPaths === undefined ? this.cgroups : new ProcessGroups(this.clock, this.processPaths),
      slices: this.slices,
      cgroupRoot: path.join(this.directory, 'cgroup'),
      processPaths: this.processPaths,
      sendSignal: (pid, signal) => this.onSignal(pid, signal),
      ignoresSignal: () => Promise.resolve(false),
      hasExited: async (pid) => this.exitedPids.has(pid),
      listeningPorts: async () => new Set(),
      subordinateIds: async () => Promise.resolve(this.subordinateIds),
      cri: faultyRun === undefined ? this.runtime : faultyRuntime(this.runtime, faultyRun),
      snapshots: {
        view: async () => Promise.reject(new Error('there are no layers')),
        upperDirectory: async () => undefined,
        remove: async () => Promise.resolve(),
        close: () => undefined,
      },
      mounter: { ...nothingMounted, ...this.mounter },
      appArmor: false,
      seLinux: this.seLinux,
      connect: async () => Promise.resolve(client),
      podDefaults,
    });
    // A killed kubelet leaves nothing open.
    this.#stop.abort(new Error('killed'));
    this.#stop = new AbortController();
    this.#running = this.kubelet.run(this.#stop.signal);
  }
  async stopKubelet(): Promise<void> {
    this.#stop.abort(new Error('the kubelet is stopping'));
    await this.#running;
  }

  /** All events in the API as "Reason: message". */
  get events(): readonly string[] {
    return this.server.all(events).map(({ reason, message }) => `${reason ?? ''}: ${message ?? ''}`);
  }

  /** Advances time until the condition is true. */
  async until(what: string, condition: () => boolean): Promise<void> {
    for (let passed = 0; !condition(); passed += stepSeconds) {
      if (passed > secondsMax) throw new Error(`timed out waiting for: ${what}; events: ${this.events.join('\n')}`);
      await advanceSeconds(this.clock, stepSeconds);
    }
  }
  async advanceSeconds(seconds: number): Promise<void> {
    await advanceSeconds(this.clock, seconds);
  }

  /** Containers mount all volumes unless the spec has its own mounts. */
  run(name: string, spec: Partial<Pod['spec']> = {}): void {
    const volumeMounts = spec.volumes?.map((volume) => ({ name: volume.name, mountPath: `/${volume.name}` }));
    const containers = (spec.containers ?? [{ name, image: 'busybox:1' }]).map((container) =>
      volumeMounts === undefined ? container : { volumeMounts, ...container },
    );
    this.server.seed(pods, {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name, namespace: 'default', generation: 1 },
      spec: {
        nodeName: 'w1',
        restartPolicy: 'Always',
        terminationGracePeriodSeconds: 1,
        ...spec,
        containers,
      },
      status: { phase: 'Pending' },
    });
  }
  /** Deletes a pod gracefully, leaving the kubelet to complete the deletion. */
  async delete(name: string): Promise<void> {
    const deps = { clock: this.clock, random: new SeededRandom(8), logger: silentLogger };
    const user = new MemoryTransport(this.server).client(deps);
    await user.delete(pods, { namespace: 'default', name }, { gracePeriodSeconds: 1 });
  }
  pod(name: string): Pod | undefined {
    return this.server.get(pods, `default/${name}`);
  }
  isReady(name: string): boolean {
    return (
      this.pod(name)?.status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True') === true
    );
  }
  label(labels: Readonly<Record<string, string>>): void {
    this.server.change(nodes, 'w1', (node) => ({ ...node, metadata: { ...node.metadata, labels } }));
  }
}
