import { VirtualClock } from '../../../base/clock.ts';
import type { Snapshot } from '../../../libraries/embedded/core-types.ts';
import { startBrowserControlPlane } from './browser-control-plane.ts';

/** Virtual time after which the controllers and nodes of a new cluster are idle. */
const settledMs = 60_000;

/** Returns a snapshot of a newly started cluster. */
export async function initialSnapshot(nodes: number, nowMs: number): Promise<Snapshot> {
  const plane = await startBrowserControlPlane({ nodes, containers: 'simulated', clock: new VirtualClock(nowMs) });
  try {
    await plane.advance(settledMs);
    return plane.snapshot();
  } finally {
    await plane.stop();
  }
}
