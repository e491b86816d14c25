import type { Advice } from '../../base/advice.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import type { BuildRequest, BuiltImage, LoadLayout } from '../builder/build-request.ts';
import type { DockerEndpoint } from '../builder/docker-endpoint.ts';
import type { CheckpointAction } from '../checkpoint/contracts.ts';
import type { DriverFeature } from '../model/contracts/driver-features.ts';
import type { ClusterNode, DownOptions, ForwardedPort } from '../model/contracts/node.ts';
import type { Progress } from '../model/contracts/progress.ts';
import type { Environment } from '../host/host-user.ts';
import type { RemovedImage } from '../images/image-manager.ts';
import type { ListedImage } from '../images/list-images.ts';
import type { LoadedImage } from '../images/load-images.ts';
import type { PrunedImages } from '../images/retention/unused-images.ts';
import type { ClusterSpec, CompleteSpec } from '../model/settings/cluster-spec.ts';
import type { ShutdownHost, ShutdownResult } from '../modes/shutdown/shut-down.ts';
import type { Installation } from '../host/package-directory.ts';
import type { MigrateDisks } from '../saved/open-cluster.ts';
import type { Bootstrap } from '../modes/bootstrap.ts';

/** The environment that all clusters of one process share. */
export interface ClusterHost extends Installation, ShutdownHost {
  readonly backendOf: (context: BackendContext) => Promise<ClusterBackend>;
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

export interface SaveResult {
  readonly bytes: number;
  /** How long the cluster was paused. */
  readonly pausedMs: number;
}

/**
 * Runs one cluster. The caller holds the cluster's lock during a change, and keeps its record. Every change can be
 * repeated after an interruption, and resolves only when it would survive a power cut.
 */
export interface ClusterBackend {
  status(): Promise<ClusterStatus>;
  /** The ports that are published on the host. It is cheap enough to poll. */
  publishedPorts(): readonly ForwardedPort[];
  /** Throws if the cluster lacks a feature. */
  require(feature: DriverFeature): void;
  /** Throws if the nodes cannot have the settings, before anything is stopped. Returns warnings. */
  check(): Promise<readonly Advice[]>;
  /** Throws if a saved cluster would lose data with this Kubernetes version, before anything is created. */
  checkSavedCluster?(file: string, version: KubernetesVersion): Promise<void>;
  /** Makes the nodes' disks ready for the plan. This and the next two methods are steps of a start, in start.ts. */
  provideDisks?(request: StartRequest): Promise<void>;
  /** Creates the missing nodes, and boots the stopped ones. Absent if the steps run again in a container. */
  bootNodes?(request: StartRequest): Promise<Bootstrap>;
  /** Resolves when the cluster is complete. `notReady` lists the workloads that did not recover. */
  finishStart(request: StartRequest, notReady?: readonly string[]): Promise<StartedCluster>;
  /** Called after a failed start. If it returns true, the steps run again, and build the nodes' software again. */
  hasDamagedBuild?(): Promise<boolean>;
  /** Ends the background work of a start, whatever its outcome. */
  close?(): Promise<void>;
  /** Lets the pods of a running cluster reach exactly the loopback ports of its settings. */
  applyLoopbackPorts?(): Promise<void>;
  /** Stops the pods gracefully, unless `force` is set, and powers the nodes off. */
  stop(force: boolean): Promise<ShutdownResult>;
  /** Removes the nodes and their data, without stopping their pods. */
  delete(options: DownOptions): Promise<void>;
  save(file: string): Promise<SaveResult>;
  /** Takes, deletes or returns to a checkpoint. All nodes must be running. After a power cut, repeat a rollback. */
  checkpoint?(action: CheckpointAction, name: string): Promise<void>;
  /** Runs `kubeadm upgrade` on running nodes of this release, with a Kubernetes version if one is given. */
  upgrade(version: KubernetesVersion | undefined): Promise<void>;
  /** Copies images to all nodes. `sources` are archives, OCI layouts, and names of images in Docker or Podman. */
  load(sources: readonly string[], progress: (detail: string) => void): Promise<readonly LoadedImage[]>;
  /** Builds a Dockerfile into a running cluster. The caller holds no lock, and `load` takes it. */
  build?(request: BuildRequest, load: LoadLayout): Promise<BuiltImage>;
  /** Opens the build engine of a running cluster to Docker's clients. */
  openBuildEngine?(cacheBytesMax: number, progress: Progress): Promise<DockerEndpoint>;
  listImages(): Promise<readonly ListedImage[]>;
  /** Gives an image another name, on all nodes. */
  tagImage(reference: string, newName: string, progress: (detail: string) => void): Promise<LoadedImage>;
  /** Removes images from all nodes. Without `force`, it refuses an image that a pod names. */
  removeImages(
    references: readonly string[],
    force: boolean,
    progress: (detail: string) => void,
  ): Promise<readonly RemovedImage[]>;
  /** Removes the images that no pod, workload revision or checkpoint needs. */
  pruneImages(cacheBytesMax: number, progress: (detail: string) => void): Promise<PrunedImages>;
}

/** Whether pods can write to the host. That data outlives the nodes' disks, so they must be stopped gracefully. */
export function writesToHost({ mounts = [] }: ClusterSpec): boolean {
  return mounts.some(({ readOnly }) => !readOnly);
}
