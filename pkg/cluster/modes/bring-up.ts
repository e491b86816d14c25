import { advice, coxswain } from '../../base/advice.ts';
import type { Clock } from '../../base/clock.ts';
import { ClusterError } from '../../cluster-model/contracts/cluster-error.ts';
import type { ClusterNode, NodeDriver } from '../../cluster-model/contracts/node.ts';
import type { Progress } from '../../cluster-model/contracts/progress.ts';
import { isControlPlane } from '../../cluster-model/contracts/topology.ts';
import type { DriverOptions } from '../../host/driver-options.ts';
import { stepRunner } from '../../host/step-runner.ts';
import { buildImages } from '../../rootfs/build-images.ts';
import { layoutOf } from '../../cluster-model/state/layout.ts';
import { trackBoots, type BootTimes } from '../readiness/boot-times.ts';
import { withEarlyKeys } from './kubeadm/early-keys.ts';
import { recoverEtcd } from './kubeadm/recover-etcd.ts';
import { workloadsNotReady } from '../readiness/wait-for-pods.ts';

export interface BringUpOptions extends DriverOptions {
  readonly driver: NodeDriver;
  readonly signal?: AbortSignal | undefined;
  readonly progress: Progress;
  readonly clock: Clock;
  /** Uses the existing images without checking that they are up to date. */
  readonly hasImages?: boolean;
  /** How many RSA keys the host may generate for kubeadm while the nodes boot. */
  readonly earlyKeyCount?: number;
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
export interface Bootstrap {
  startControlPlane(): Promise<void>;
  joinNodes(): Promise<void>;
  /** Resolves when every node has reported Ready since its boot, and the pods that were ready are ready again. */
  waitUntilReady(): Promise<void>;
  close?(): void;
}

export type BootstrapFactory = (options: BringUpOptions, booted: BootedNodes) => Bootstrap;

/** The user's request to recover etcd's data before the control plane starts. */
interface EtcdRecovery {
  readonly printReport: (report: string) => void;
}

interface ReadyNodes {
  readonly nodes: readonly ClusterNode[];
  /** The workloads that were ready before, and did not recover. */
  readonly notReady: readonly string[] | undefined;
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

async function bootNodes(options: BringUpOptions, images: string): Promise<BootedNodes> {
  const { driver, progress, clock, shutDown, signal } = options;
  const startedMs = clock.nowMs();
  const before = await driver.nodes();
  const readBootTimes = trackBoots(before, clock);
  const nodes = await progress.phase('nodes started', (detail) => driver.up(images, detail, shutDown, signal));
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

/** Turns a driver's nodes into a running cluster. Each step is idempotent, so a second run completes the first. */
export async function bringUp(
  options: BringUpOptions,
  createBootstrap: BootstrapFactory,
  etcdRecovery?: EtcdRecovery,
): Promise<ReadyNodes> {
  const { stateDirectory, signal, progress } = options;
  const step = stepRunner(stateDirectory, signal);
  const images = await step(() => ensureImages(options));
  const booted = await step(() => withEarlyKeys(options, () => bootNodes(options, images)));
  if (etcdRecovery !== undefined) {
    const controlPlanes = booted.nodes.filter(isControlPlane);
    const report = await step(() => progress.phase('etcd (etcdutl recover)', () => recoverEtcd(controlPlanes)));
    etcdRecovery.printReport(report);
  }
  const bootstrap = createBootstrap(options, booted);
  try {
    await step(() => bootstrap.startControlPlane());
    await step(() => bootstrap.joinNodes());
    const notReady = await step(() => workloadsNotReady(bootstrap.waitUntilReady()));
    return { nodes: booted.nodes, notReady };
  } finally {
    bootstrap.close?.();
  }
}
