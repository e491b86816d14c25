import { advice, coxswain } from '../../base/advice.ts';
import type { Clock } from '../../base/clock.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import type { ClusterNode, NodeDriver } from '../model/contracts/node.ts';
import type { Progress } from '../model/contracts/progress.ts';
import { isControlPlane } from '../model/contracts/topology.ts';
import type { DriverOptions } from '../host/driver-options.ts';
import { buildImages } from '../rootfs/build-images.ts';
import { layoutOf } from '../model/state/layout.ts';
import { trackBoots, type BootTimes } from '../readiness/boot-times.ts';
import { withEarlyKeys } from './kubeadm/early-keys.ts';
import { recoverEtcd } from './kubeadm/recover-etcd.ts';
import { workloadsNotReady } from '../readiness/wait-for-pods.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import type { StepRunner } from '../host/step-runner.ts';
import { protectStateDirectory } from '../host/private-state.ts';

export interface BringUpOptions extends DriverOptions {
  readonly driver: NodeDriver;
  readonly signal?: AbortSignal | undefined;
  readonly progress: Progress;
  readonly clock: Clock;
  /** Uses the existing images without checking that they are up to date. */
  readonly hasImages?: boolean;
  /** How many RSA keys the host may generate for kubeadm while the nodes boot. */
  readonly earlyKeyCount?: number;
  /** Recovers etcd's data after the boot, and prints the report with this function. */
  readonly etcdRecovery?: ((report: string) => void) | undefined;
  /** Stops the cluster gracefully. The driver calls it if running nodes must restart. */
  readonly shutDown: () => Promise<void>;
}

export interface BootedNodes {
  readonly nodes: readonly ClusterNode[];
  /** The first control-plane node. */
  readonly control: ClusterNode;
  readonly workers: readonly ClusterNode[];
  /** A time at which all nodes were off, if they were. */
  readonly haltedMs: number | undefined;
  /** Returns when each node that this start has booted came up. */
  readonly bootTimes: () => Promise<BootTimes>;
}

/** Starts Kubernetes on nodes that have booted. `KubeadmBootstrap` and `QuickBootstrap` implement it. */
export interface Bootstrap extends Disposable {
  startControlPlane(): Promise<void>;
  joinNodes(): Promise<void>;
  /** Resolves when every node has reported Ready since its boot, and the pods that were ready are ready again. */
  waitUntilReady(): Promise<void>;
  /** The version that the control plane really runs. */
  runningVersion(): Promise<KubernetesVersion>;
}

/** Without the pod network add-on, nodes stay NotReady until the user installs a CNI plugin. */
export function installsPodNetwork({ spec }: Pick<BringUpOptions, 'spec'>): boolean {
  return !spec.disable.includes('node-network');
}

/** Returns the OCI layout with this build's images, and builds it unless the caller has them. */
export async function ensureImages(options: BringUpOptions): Promise<string> {
  if (options.hasImages === true) return layoutOf(options.stateDirectory);
  return buildImages({ ...options, caFiles: options.spec.caFiles });
}

/** Creates the missing nodes, boots the stopped ones, and returns all. `images` is an OCI layout for their runtimes. */
type PowerOn = (images: string, progress: (detail: string) => void) => Promise<readonly ClusterNode[]>;

async function trackedBoot(options: BringUpOptions, images: string, powerOn: PowerOn): Promise<BootedNodes> {
  const { driver, progress, clock } = options;
  const startedMs = clock.nowMs();
  const before = await driver.nodes();
  const readBootTimes = trackBoots(before, clock);
  const nodes = await progress.phase('nodes started', (detail) => powerOn(images, detail));
  const control = nodes.find(isControlPlane);
  if (control === undefined) {
    const fix = advice`run ${coxswain('delete')}, then ${coxswain('create')}`;
    throw new ClusterError('boot-failed', 'there is no control-plane node', fix);
  }
  // A virtual machine has its own clock.
  const wasHalted = !before.some(({ isUp }) => isUp) && control.sharesDisk === true;
  return {
    nodes,
    control,
    workers: nodes.filter((node) => !isControlPlane(node)),
    haltedMs: wasHalted ? startedMs : undefined,
    bootTimes: () => readBootTimes(nodes),
  };
}

/** Provides the images, boots the nodes, and recovers etcd's data if the user has asked for that. It is idempotent. */
export async function bootNodes(options: BringUpOptions, powerOn: PowerOn): Promise<BootedNodes> {
  const { stateDirectory, signal, progress, etcdRecovery } = options;
  const images = await ensureImages(options);
  // The build has created directories, and no node may boot after an interruption.
  protectStateDirectory(stateDirectory);
  signal?.throwIfAborted();
  const booted = await withEarlyKeys(options, () => trackedBoot(options, images, powerOn));
  if (etcdRecovery === undefined) return booted;
  const controlPlanes = booted.nodes.filter(isControlPlane);
  etcdRecovery(await progress.phase('etcd (etcdutl recover)', () => recoverEtcd(controlPlanes)));
  return booted;
}

/** Starts or repairs Kubernetes on nodes that have booted. Returns the workloads that did not recover. */
export async function startKubernetes(bootstrap: Bootstrap, step: StepRunner): Promise<readonly string[] | undefined> {
  await step(() => bootstrap.startControlPlane());
  await step(() => bootstrap.joinNodes());
  return step(() => workloadsNotReady(bootstrap.waitUntilReady()));
}
