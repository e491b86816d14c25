import { isSidecar } from '../../api/pod.ts';
import { afterExit, restartPolicyOf } from '../../api/restart-rules.ts';
import type { Container } from '../../generated/types/core-v1.ts';
import { type ActionContext, type ContainerKill, runningKill, unknownKill } from './container-kill.ts';
import { hasMainContainer, isRunning, latestContainer, type RuntimeContainer } from './runtime-state.ts';

export interface InitActions {
  /** Whether main containers may start. */
  readonly done: boolean;
  /** Whether an init container has failed and does not restart, which fails the pod. */
  readonly failed: boolean;
  readonly start: readonly Container[];
  readonly kill: readonly ContainerKill[];
}

/** What to do with one init container. */
interface Step {
  /** `passed` lets the next container start. */
  readonly progress: 'passed' | 'pending' | 'failed';
  readonly starts: boolean;
  readonly kill?: ContainerKill | undefined;
}

/**
 * Continues from the last init container that exists in the sandbox. The ones before it have all passed once, even if
 * the runtime has removed them since, so of those only the sidecars matter: they are kept running.
 */
export function initActions(context: ActionContext): InitActions {
  const { pod, current } = context;
  const all = pod.spec.initContainers ?? [];
  const hasMain = hasMainContainer(pod, current);
  const reached = hasMain ? all.length - 1 : all.findLastIndex(({ name }) => latestContainer(current, name));
  const start: Container[] = [];
  const kill: ContainerKill[] = [];
  let progress: Step['progress'] = 'passed';
  for (const [index, container] of all.slice(0, reached + 1).entries()) {
    if (!isSidecar(container) && (hasMain || index < reached)) continue;
    const last = latestContainer(current, container.name);
    const step = (isSidecar(container) ? sidecarStep : regularStep)(context, container, last);
    if (step.starts) start.push(container);
    if (step.kill !== undefined) kill.push(step.kill);
    if (index === reached) progress = step.progress;
  }
  if (progress === 'failed') return { done: false, failed: true, start: [], kill: [] };
  const next = all[reached + 1];
  if (progress === 'passed' && next !== undefined) start.push(next);
  // While all main containers are down, they wait for the last sidecar as they did before their first start.
  const isMainUp = pod.spec.containers.some(({ name }) => {
    const state = latestContainer(current, name)?.state;
    return state === 'CONTAINER_RUNNING' || state === 'CONTAINER_CREATED';
  });
  return { done: isMainUp || (progress === 'passed' && next === undefined), failed: false, start, kill };
}

function sidecarStep(context: ActionContext, container: Container, last: RuntimeContainer | undefined): Step {
  if (!isRunning(last)) return { progress: 'pending', starts: true, kill: unknownKill(last, 'Init container') };
  const { probes } = context;
  const started = probes.started(last.id);
  // Changes to a sidecar take effect when its startup probe has a result.
  const kill =
    started || probes.startupFailed(last.id) || last.isReplaced === true
      ? runningKill(context, container, last, { kind: 'Init container', restartsAfterProbe: true })
      : undefined;
  return { progress: started ? 'passed' : 'pending', starts: kill !== undefined, kill };
}

function regularStep({ pod }: ActionContext, container: Container, last: RuntimeContainer | undefined): Step {
  switch (last?.state) {
    case 'CONTAINER_RUNNING':
      // It runs to completion, even if its image has changed.
      return { progress: 'pending', starts: false };
    case 'CONTAINER_EXITED':
      if (last.exitCode === 0) return { progress: 'passed', starts: false };
      return { progress: afterExit(pod, container, last.exitCode) === 'stay' ? 'failed' : 'pending', starts: true };
    case 'CONTAINER_UNKNOWN': {
      const progress = restartPolicyOf(pod, container) === 'Never' ? 'failed' : 'pending';
      return { progress, starts: true, kill: unknownKill(last, 'Init container') };
    }
    case 'CONTAINER_CREATED':
    case undefined:
      return { progress: 'pending', starts: true };
  }
}
