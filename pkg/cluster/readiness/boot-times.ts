import type { Clock } from '../../base/clock.ts';
import type { ClusterNode } from '../model/contracts/node.ts';
import { hostnameOfNode } from '../model/contracts/topology.ts';

/**
 * Maps a node name to a time just before the node booted, on the node's clock. Any status from before that time is
 * stale. Nodes that were already running have no entry.
 */
export type BootTimes = ReadonlyMap<string, number>;

/** Reports whether an API timestamp, which has a resolution of one second, is before `ms`. */
export const isBefore = (time: string | undefined, ms: number): boolean =>
  time !== undefined && Date.parse(time) < Math.floor(ms / 1000) * 1000;

/** Call this with the nodes `before` a start. The returned function reports the boot times of those that it started. */
export function trackBoots(
  before: readonly ClusterNode[],
  clock: Clock,
): (nodes: readonly ClusterNode[]) => Promise<BootTimes> {
  const startedMs = clock.nowMs();
  const running = new Set(before.filter(({ isUp }) => isUp).map(({ name }) => name));
  const bootMsOf = async (node: ClusterNode): Promise<number> => {
    if (node.sharesDisk === true) return startedMs;
    // A virtual machine has its own clock. Rounding makes the result early, never late.
    const nodeMs = Number.parseInt((await node.exec(['date', '+%s'])).stdout) * 1000;
    return Number.isNaN(nodeMs) ? startedMs : nodeMs - (clock.nowMs() - startedMs);
  };
  return async (nodes) => {
    const booted = nodes.filter(({ name }) => !running.has(name));
    return new Map(
      await Promise.all(booted.map(async (node) => [hostnameOfNode(node), await bootMsOf(node)] as const)),
    );
  };
}
