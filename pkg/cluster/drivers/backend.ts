import type { Advice } from '../../base/advice.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import type { LoadLayout } from '../builder/build-request.ts';
import type { ClusterNode, DownOptions, ForwardedPort } from '../model/contracts/node.ts';
import type { Progress } from '../model/contracts/progress.ts';
import type { Environment } from '../host/host-user.ts';
import type { ClusterService } from '../service/cluster-service.ts';
import type { ClusterSpec, CompleteSpec } from '../model/settings/cluster-spec.ts';
import type { ShutdownHost, ShutdownResult } from '../modes/shutdown/shut-down.ts';
import type { Installation } from '../host/package-directory.ts';
import type { MigrateDisks } from '../saved/open-cluster.ts';

/** The environment that all clusters of one process share. */
export interface ClusterHost extends Installation, ShutdownHost {
  readonly backendOf: (context: BackendContext) => Promise<ClusterBackend>;
  /** Only the user's own host has the local CA. The container of the docker driver does not. */
  readonly installIngressCa?: (stateDirectory: string, env: Environment, signal?: AbortSignal) => Promise<void>;
  readonly env: Environment;
  readonly progress: Progress;
  /** Interrupts a command that creates or starts a cluster. */
  readonly signal?: AbortSignal;
}

export interface Versions {
  /** During an unfinished change, this is the previous version, or the one that a quick cluster has reached. */
  readonly kubernetesVersion?: KubernetesVersion | undefined;
  /** The version that an unfinished change leads to. */
  readonly upgradingTo?: KubernetesVersion | undefined;
}

export interface BackendContext {
  readonly stateDirectory: string;
  readonly spec: CompleteSpec;
  readonly host: ClusterHost;
  /** Applies to the disks of a saved cluster, after they are unpacked. */
  readonly migrateDisks: MigrateDisks;
  /** Loads a built image under the cluster's lock. */
  readonly loadBuiltImage: LoadLayout;
  /** The versions in the cluster's record. They are the only part that changes in the middle of an operation. */
  readonly versions: { read(): Versions; write(versions: Versions): Promise<void> };
}

export interface ClusterStatus {
  readonly state: 'none' | 'stopped' | 'running';
  /** A stopped cluster may list none. */
  readonly nodes: readonly ClusterNode[];
  /** Whether the cluster listens on its API server's port, which then cannot change. */
  readonly holdsApiPort?: boolean;
  /** The settings that existing containers or VMs have. They count only for a cluster without a record. */
  readonly unrecorded?: ClusterSpec | undefined;
  /** The URL includes a token. It is undefined if the current user cannot read that. */
  readonly dashboardUrl?: string | undefined;
  /** The processes that connect a running cluster to the host, and have exited. A start restarts them. */
  readonly exited?: readonly string[] | undefined;
}

export interface StartRequest {
  /** Unless the plan is `create` or `start`, the nodes get other disks before they boot. */
  readonly plan: 'create' | 'start' | 'restore' | 'fork' | 'reset';
  /** The settings of this command. */
  readonly changes: ClusterSpec;
  /** The settings that the record will have. */
  readonly recorded: CompleteSpec;
  /** The saved cluster to restore. */
  readonly from?: string | undefined;
  /** The running cluster that a fork copies. It has the same back end. */
  readonly source?: ClusterBackend | undefined;
  /** Uses the images in the state directory without checking that they are up to date. */
  readonly hasImages?: boolean | undefined;
  /** Recovers etcd's data if it is damaged, which can lose the latest writes. */
  readonly recoversEtcd?: boolean | undefined;
  /** Whether the control plane and the add-ons are still those of another build. */
  readonly needsUpgrade?: boolean | undefined;
  /** A reset does not wait for pods to exit. */
  readonly force?: boolean | undefined;
}

export interface StartedCluster extends Pick<ClusterStatus, 'nodes' | 'dashboardUrl'> {
  /** The settings to record, because only a saved cluster's disks had them, or the back end could not change them. */
  readonly actual: ClusterSpec;
  readonly versions: Versions;
  /** The workloads that were ready before, and did not recover. The cluster is running nonetheless. */
  readonly notReady?: readonly string[] | undefined;
  /** Says why pods have no outbound access. */
  readonly notice?: string | undefined;
}

/**
 * Creates, starts, stops and deletes the nodes of one cluster. The caller holds the cluster's lock during a change, and
 * keeps its record. Every change can be repeated after an interruption, and resolves only when it would survive a power
 * cut.
 */
export interface ClusterBackend {
  status(): Promise<ClusterStatus>;
  /** Throws if the nodes cannot start in this way, before anything is created or stopped. Returns warnings. */
  check(request: StartRequest): Promise<readonly Advice[]>;
  /** Creates the missing nodes, boots the stopped ones, and resolves when the cluster is complete. */
  start(request: StartRequest): Promise<StartedCluster>;
  /** Moves a cluster that has just started to this build, and to a Kubernetes version if one is given. */
  upgrade(version: KubernetesVersion | undefined): Promise<void>;
  /** Stops the pods gracefully, unless `force` is set, and powers the nodes off. */
  stop(force: boolean): Promise<ShutdownResult>;
  /** Removes the nodes and their data, without stopping their pods. */
  delete(options: DownOptions): Promise<void>;
  /** The ports that are published on the host. It is cheap enough to poll. */
  publishedPorts(): readonly ForwardedPort[];
  /** Lets the pods of a running cluster reach exactly the loopback ports of its settings. */
  applyLoopbackPorts?(): Promise<void>;
  /** Returns the operations on the running cluster. Absent if the driver has none of the features. */
  connect?(): Promise<ClusterService>;
}

/** Whether pods can write to the host. That data outlives the nodes' disks, so they must be stopped gracefully. */
export function writesToHost({ mounts = [] }: ClusterSpec): boolean {
  return mounts.some(({ readOnly }) => !readOnly);
}
