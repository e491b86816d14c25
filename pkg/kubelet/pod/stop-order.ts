import { isSidecar } from '../../api/pod.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { RuntimeContainer } from './runtime-state.ts';

/**
 * Calls `stop` for all containers at once, with a promise that resolves when it is the container's turn for its stop
 * signal. A sidecar waits for the main containers and for later sidecars, but not for init or ephemeral containers.
 */
export async function stopInOrder(
  pod: Pod | undefined,
  running: readonly RuntimeContainer[],
  stop: (container: RuntimeContainer, turn: Promise<unknown>) => Promise<void>,
): Promise<void> {
  const { initContainers = [], containers = [] } = pod?.spec ?? {};
  const groups = [
    containers,
    ...initContainers
      .filter(isSidecar)
      .reverse()
      .map((sidecar) => [sidecar]),
  ].map((group) => running.filter((one) => group.some(({ name }) => name === one.name)));
  const exits: Promise<void>[] = [];
  for (const group of groups) {
    const turn = Promise.allSettled(exits);
    exits.push(...group.map((one) => stop(one, turn)));
  }
  const others = running.filter((one) => !groups.flat().includes(one));
  await Promise.all([...exits, ...others.map((one) => stop(one, Promise.resolve()))]);
}
