import type { Container, Pod } from '../../generated/types/core-v1.ts';
import { isHashOf } from '../contracts/labels.ts';
import type { PodAmounts } from './allocated-resources.ts';
import { containerResize, resizeRestarts } from './container-resize.ts';
import type { PodRuntimeState, RuntimeContainer } from './runtime-state.ts';

/** Probe results of a running container, by container id. */
export interface ProbeVerdicts {
  /** Whether it failed its liveness probe and must be killed. */
  livenessFailed(containerId: string): boolean;
  /** Whether its startup probe has reached the failure threshold. */
  startupFailed(containerId: string): boolean;
  /** Whether it passed its startup probe or has none. */
  started(containerId: string): boolean;
}

export interface ContainerKill {
  readonly container: RuntimeContainer;
  /** The message of the Killing event. */
  readonly message: string;
  /** Set if a probe failed: the probe may have its own grace period. */
  readonly cause?: 'liveness' | 'startup';
}

export interface ActionContext {
  readonly pod: Pod;
  /** The state without containers of earlier sandboxes. */
  readonly current: PodRuntimeState;
  readonly probes: ProbeVerdicts;
  readonly held: PodAmounts;
}

type Kind = 'Container' | 'Init container';

/**
 * A container in unknown state may still be running. It is killed before its replacement starts, so that two instances
 * never share volumes.
 */
export function unknownKill(last: RuntimeContainer | undefined, kind: Kind): ContainerKill | undefined {
  return last?.state === 'CONTAINER_UNKNOWN'
    ? { container: last, message: `${kind} is in "unknown" state, try killing it before restart` }
    : undefined;
}

/** Returns why a running main container or sidecar must be killed, or undefined if it keeps running. */
export function runningKill(
  { pod, current, probes, held }: ActionContext,
  container: Container,
  last: RuntimeContainer,
  { kind, restartsAfterProbe }: { readonly kind: Kind; readonly restartsAfterProbe: boolean },
): ContainerKill | undefined {
  const because = (why: string, restarts = true): ContainerKill => ({
    container: last,
    message: `${kind} ${container.name} ${why}${restarts && kind === 'Container' ? ', will be restarted' : ''}`,
  });
  if (!isHashOf(last.hash, container)) return because('definition changed');
  if (probes.livenessFailed(last.id))
    return { ...because('failed liveness probe', restartsAfterProbe), cause: 'liveness' };
  if (probes.startupFailed(last.id))
    return { ...because('failed startup probe', restartsAfterProbe), cause: 'startup' };
  const resize = containerResize(pod, container, current, held);
  if (resize !== undefined && resizeRestarts(resize))
    return { container: last, message: `Container ${container.name} resize requires restart` };
  // An earlier attempt or a previous kubelet may have run its hook and sent its signal.
  if (last.isReplaced === true) return because('was being stopped');
  return undefined;
}

/** Returns the grace period of the failed probe, if it has one. */
export function probeGraceSeconds({ spec }: Pod, { container, cause }: ContainerKill): number | undefined {
  const own = [...(spec.initContainers ?? []), ...spec.containers].find(({ name }) => name === container.name);
  const probe = cause === 'liveness' ? own?.livenessProbe : cause === 'startup' ? own?.startupProbe : undefined;
  return probe?.terminationGracePeriodSeconds;
}
