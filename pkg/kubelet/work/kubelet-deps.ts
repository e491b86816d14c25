import type { Features } from '../../api/features/features.ts';
import type { JsonObject } from '../../base/json.ts';
import type { Runnable, ServiceDependencies } from '../../base/lifecycle.ts';
import type { Random } from '../../base/random.ts';
import type { MetricsFormat } from '../../base/metrics/registry.ts';
import type { StepRecorder } from '../../base/tracing/step.ts';
import type { ApiClient } from '../../client/api-client.ts';
import type { ContainerRuntime } from '../contracts/container-runtime.ts';
import type { EventClient } from '../../cri/client/event-client.ts';
import type { PullClient } from '../../cri/client/pull-client.ts';
import type { SnapshotClient } from '../../cri/client/snapshot-client.ts';
import type { ProcessPaths } from '../cgroups/process-groups.ts';
import type { ManagedCgroups } from '../cgroups/systemd-cgroups.ts';
import type { SliceUnits } from '../cgroups/systemd-units.ts';
import type { KubeletSettings } from '../settings/config.ts';
import type { HostInfo, HostUsage } from '../host/host-info.ts';
import type { NodeIdentity } from '../node/node-registration.ts';
import type { NumaNode } from '../pinning/numa-nodes.ts';
import type { LogicalCpu } from '../pinning/cpu.ts';
import type { IdRange } from '../runtime/id-ranges.ts';
import type { ShutdownWatch } from '../shutdown/shutdown-manager.ts';
import type { HostImages } from '../images/host-images.ts';
import type { PullingPod } from '../images/pull-identity.ts';
import type { PullCredential } from '../images/pull-secrets.ts';
import type { Mounter } from '../volumes/mounts.ts';
import type { SeLinuxLabels } from '../volumes/selinux-labels.ts';

export interface KubeletDeps extends ServiceDependencies {
  /** If unset, the dashboard does not show the steps of this kubelet. */
  readonly steps?: StepRecorder;
  readonly settings: KubeletSettings;
  /** Shortens back-offs, the delays of probes, and the grace periods that containers do not use. */
  readonly fastTimers?: boolean;
  /** Set if /metrics has native histograms. */
  readonly metricsFormat?: MetricsFormat | undefined;
  readonly hostInfo: HostInfo;
  readonly usage: HostUsage;
  /** Returns the online CPUs. */
  readonly cpus: () => readonly LogicalCpu[];
  readonly numaNodes: () => readonly NumaNode[];
  readonly identity: NodeIdentity;
  readonly addresses: readonly string[];
  readonly rootDir: string;
  /** The directory where log collectors expect symlinks to the logs. */
  readonly logLinksDir: string;
  readonly cgroups: ManagedCgroups;
  /** Where the node has mounted its cgroups. */
  readonly cgroupRoot: string;
  /** Set on a node without cgroups, where the kubelet itself enforces memory limits. */
  readonly processPaths?: ProcessPaths | undefined;
  /** Undefined if the host does not run systemd. */
  readonly slices: SliceUnits | undefined;
  readonly sendSignal: (pid: number, signal: number) => void;
  readonly ignoresSignal: (pid: number, signal: number) => Promise<boolean>;
  readonly hasExited: (pid: number) => Promise<boolean>;
  /** Returns the TCP ports that other pods can reach in the network namespace of a process. */
  readonly listeningPorts: (pid: number) => Promise<ReadonlySet<number>>;
  /** The subordinate IDs for pods with user namespaces, if the administrator has configured them. */
  readonly subordinateIds: () => Promise<IdRange | undefined>;
  /** The number of user IDs, starting at 0, that exist in the kubelet's user namespace. */
  readonly mappedIds?: number | undefined;
  /** Whether a node with a single ID runs containers as root whatever user they ask for. */
  readonly substitutesRoot?: boolean;
  /** The capabilities that the node itself lacks, as it can in a container. */
  readonly missingCapabilities?: readonly string[] | undefined;
  readonly cri: ContainerRuntime;
  readonly snapshots: Pick<SnapshotClient, 'view' | 'upperDirectory' | 'remove' | 'close'>;
  /** Without it, the runtime's state is listed every second. */
  readonly runtimeEvents?: Pick<EventClient, 'follow' | 'close'>;
  /** Without it, pull progress events are not recorded. */
  readonly pulls?: Pick<PullClient, 'progress'>;
  /** Returns the node's own registry credentials, and those that its providers return for the pod. */
  readonly nodeCredentials?: (image: string, pulling: PullingPod) => Promise<readonly PullCredential[]>;
  /** Identifies the built-in images of a local cluster. */
  readonly hostImages?: Pick<HostImages, 'builtIn' | 'pullAdvice' | 'isPresent' | 'prepareForUserNamespace'>;
  readonly mounter: Mounter;
  /** Used if graceful node shutdown is configured. */
  readonly shutdowns: ShutdownWatch;
  /** Whether the kernel can enforce AppArmor profiles. */
  readonly appArmor: boolean;
  /** Undefined if the node has no SELinux. */
  readonly seLinux?: SeLinuxLabels | undefined;
  readonly random: Random;
  /** Undefined for a standalone node, which runs static pods only. */
  readonly connect: ((signal: AbortSignal) => Promise<ApiClient>) | undefined;
  readonly alongside?: (client: ApiClient) => readonly Runnable[];
  /** Sets the defaults in static pods that an API server would set. */
  readonly podDefaults: (pod: JsonObject, features: Features) => JsonObject;
}
