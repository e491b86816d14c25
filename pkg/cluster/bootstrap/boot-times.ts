import type { Clock } from '../../base/clock.ts';
import type { ClusterNode, NodeDriver } from '../node.ts';

/**
 * By node name: a time just before the node booted, on its own clock. A status from before that time says nothing about
 * the present. Nodes that were running already have no entry.
 */
export type BootTimes = ReadonlyMap<string, number>;

/** Whether a time of the API, which has whole seconds, lies before `ms`. */
export const isBefore = (time: string | undefined, ms: number): boolean =>
  time !== undefined && Date.parse(time) < Math.floor(ms / 1000) * 1000;

/** Call before `driver.up`. Returns a function that gives the boot times of the nodes that `up` has started. */
export async function trackBoots(
  driver: Pick<NodeDriver, 'nodes' | 'isHalted'>,
  clock: Clock,
): Promise<(nodes: readonly ClusterNode[]) => Promise<BootTimes>> {
  const beganMs = clock.nowMs();
  const before = driver.isHalted === true ? [] : await driver.nodes();
  const running = new Set(before.filter(({ isUp }) => isUp).map(({ name }) => name));
  const bootMsOf = async (node: ClusterNode): Promise<number> => {
    if (node.sharesDisk === true) return beganMs;
    // A virtual machine has its own clock. Rounding makes the result early, never late.
    const nodeMs = Number.parseInt((await node.exec(['date', '+%s'])).stdout) * 1000;
    return Number.isNaN(nodeMs) ? beganMs : nodeMs - (clock.nowMs() - beganMs);
  };
  return async (nodes) => {
    const booted = nodes.filter(({ name }) => !running.has(name));
    return new Map(await Promise.all(booted.map(async (node) => [node.name, await bootMsOf(node)] as const)));
  };
}
