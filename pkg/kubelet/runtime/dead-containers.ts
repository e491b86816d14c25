import { errorMessage } from '../../base/errors.ts';
import type { Logger } from '../../base/log.ts';
import { removeLog } from '../logs/log-files.ts';
import { latestContainer, type PodRuntimeState, type RuntimeContainer } from '../pod/runtime-state.ts';

/** Exited instances kept for each container: the last one, for `logs --previous` and lastState. */
const deadMax = 1;

/** Returns the exited containers and old sandboxes of a pod that can be removed. */
export function removableParts(state: PodRuntimeState): {
  readonly containers: readonly string[];
  readonly sandboxes: readonly string[];
} {
  const dead = new Map<string, number>();
  const containers: string[] = [];
  for (const container of state.containers) {
    // A container in the unknown state was stopped before it was replaced, and has no exit to show.
    if (container.state === 'CONTAINER_UNKNOWN' && latestContainer(state, container.name) !== container)
      containers.push(container.id);
    if (container.state !== 'CONTAINER_EXITED' && container.state !== 'CONTAINER_CREATED') continue;
    const count = (dead.get(container.name) ?? 0) + 1;
    dead.set(container.name, count);
    if (count > deadMax) containers.push(container.id);
  }
  const used = new Set(state.containers.filter(({ id }) => !containers.includes(id)).map(({ sandboxId }) => sandboxId));
  const sandboxes = state.sandboxes
    .slice(1)
    .filter(({ id, state: sandbox }) => sandbox === 'SANDBOX_NOTREADY' && !used.has(id))
    .map(({ id }) => id);
  return { containers, sandboxes };
}

/** Never rejects. A failed removal must not block the pod, and is retried later. */
export async function removeDeadContainers(
  state: PodRuntimeState,
  {
    removeContainer,
    removeSandbox,
    logger,
  }: {
    readonly removeContainer: (id: string) => Promise<void>;
    readonly removeSandbox: (id: string) => Promise<void>;
    readonly logger: Logger;
  },
): Promise<void> {
  const { containers, sandboxes } = removableParts(state);
  const reported =
    (id: string) =>
    (err: unknown): void =>
      logger.warn({ id, cause: errorMessage(err) }, 'failed to remove dead container or sandbox');
  const remove = async ({ id, logPath, name }: RuntimeContainer): Promise<void> => {
    // Remove the log first, because it cannot be found once the container is gone. Earlier kubelet versions could give
    // two instances the same log.
    const isShared = state.containers.some(
      (other) => other.name === name && other.logPath === logPath && !containers.includes(other.id),
    );
    if (logPath !== '' && !isShared) await removeLog(logPath);
    await removeContainer(id);
  };
  for (const container of state.containers.filter(({ id }) => containers.includes(id)))
    await remove(container).catch(reported(container.id));
  for (const id of sandboxes) await removeSandbox(id).catch(reported(id));
}
