/** Ends a wait as soon as a component that it depends on cannot start. */
import { advice, coxswain } from '../../base/advice.ts';
import { sleep, type Clock } from '../../base/clock.ts';
import { linkSignal, untilAborted } from '../../base/signals.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import type { ClusterNode } from '../model/contracts/node.ts';
import { hostnameOfNode, isControlPlane } from '../model/contracts/topology.ts';
import { canInspect, NodeInspector, type ComponentFailure } from './component-failures.ts';

const lookMs = 1_000;
/**
 * An ordinary wait has ended by then. It is also enough for the kubelet to replace a pod whose manifest was corrected
 * just before the command.
 */
const thoroughLookMs = 8_000;
/** The kubelet restarts a container at once after its first exit. */
const secondExitMs = 10_000;

/** The etcd that has exited may be that of a cluster which is being upgraded, and may not give this advice. */
const etcdAdvice = /; restore (this member|it) from the others.*/;
const damagedEtcdData = new RegExp(`${etcdAdvice.source}|\\.wal\\b.*(does not|damaged)| has no log, but `);
const recoveryFix = advice`run ${coxswain('start', '--recover-etcd')}, which returns to the last consistent state and keeps a copy of the files`;

export class ComponentFailedError extends ClusterError {
  readonly failure: ComponentFailure;
  constructor(failure: ComponentFailure) {
    const { message, file, node } = failure;
    if (failure.component === 'etcd' && damagedEtcdData.test(message)) {
      super('boot-failed', `etcd's data is damaged. ${message.replace(etcdAdvice, '')}`, recoveryFix);
    } else {
      super('boot-failed', message, `correct the setting that causes this; see ${file} on ${hostnameOfNode(node)}`);
    }
    this.failure = failure;
  }
}

export interface ComponentWatch {
  readonly nodes: readonly ClusterNode[];
  /** The pods to watch. The services of the nodes, such as the kubelet, are always watched. */
  readonly components: readonly string[];
  readonly clock: Clock;
  readonly signal?: AbortSignal | undefined;
}

function inspectorsOf({ nodes, clock }: ComponentWatch): readonly NodeInspector[] {
  return nodes.filter(canInspect).map((node) => new NodeInspector(node, clock));
}

/** Without `sinceMs`, the look is thorough: it includes the manifests, and exits from before this command. */
async function look(
  inspectors: readonly NodeInspector[],
  components: readonly string[],
  sinceMs?: number,
): Promise<ComponentFailure | undefined> {
  for (const inspector of inspectors) {
    const readsManifests = sinceMs === undefined && isControlPlane(inspector.node);
    const failure =
      (await inspector.exitingService()) ??
      (readsManifests ? (await inspector.unusableManifests(components))[0] : undefined) ??
      (await inspector.exitingContainers(components, sinceMs))[0];
    if (failure !== undefined) return failure;
  }
  return undefined;
}

async function firstFailure(
  inspectors: readonly NodeInspector[],
  { components, clock }: ComponentWatch,
  signal: AbortSignal,
): Promise<ComponentFailure> {
  const startMs = clock.nowMs();
  for (let looks = 1; ; looks++) {
    await sleep(clock, lookMs, { signal });
    const isThorough = (looks * lookMs) % thoroughLookMs === 0;
    // The wait itself reports a node that has gone.
    const failure = await look(inspectors, components, isThorough ? undefined : startMs).catch(() => undefined);
    if (failure !== undefined) return failure;
  }
}

async function runWatched<T>(
  inspectors: readonly NodeInspector[],
  watch: ComponentWatch,
  wait: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const waiting = linkSignal(watch.signal);
  const ended = new AbortController();
  firstFailure(inspectors, watch, ended.signal).then(
    (failure) => waiting.abort(new ComponentFailedError(failure)),
    () => undefined,
  );
  try {
    return await untilAborted(wait(waiting.signal), waiting.signal);
  } finally {
    ended.abort();
    waiting.unlink();
  }
}

/** Runs `wait`. If a component cannot start meanwhile, aborts its signal and throws a ComponentFailedError. */
export function whileComponentsRun<T>(watch: ComponentWatch, wait: (signal: AbortSignal) => Promise<T>): Promise<T> {
  return runWatched(inspectorsOf(watch), watch, wait);
}

/** Throws for a component that keeps exiting although no wait depended on it, such as kube-proxy. */
export async function requireRunningComponents(watch: ComponentWatch): Promise<void> {
  const inspectors = inspectorsOf(watch);
  const failure = await look(inspectors, watch.components, 0);
  if (failure !== undefined) throw new ComponentFailedError(failure);
  if (!inspectors.some(({ hasSeenFailure }) => hasSeenFailure)) return;
  await runWatched(inspectors, watch, (signal) => sleep(watch.clock, secondExitMs, { signal }));
}
