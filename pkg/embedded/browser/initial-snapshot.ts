import { VirtualClock } from '../../base/clock.ts';
import type { Snapshot } from '../core-types.ts';
import { startBrowserControlPlane } from './browser-control-plane.ts';

/** Controllers and nodes have done what they do in a new cluster. */
const settledMs = 60_000;

/** What a cluster has before anybody has asked for anything. */
export async function initialSnapshot(nodes: number, nowMs: number): Promise<Snapshot> {
  const plane = await startBrowserControlPlane({ nodes, containers: 'played', clock: new VirtualClock(nowMs) });
  try {
    await plane.advance(settledMs);
    return plane.snapshot();
  } finally {
    await plane.stop();
  }
}
