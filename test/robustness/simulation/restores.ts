import type { MemberState } from '../../../pkg/etcd/snapshot/member-state.ts';
import { CachedReader } from './cached-reader.ts';
import type { Tampering } from './member.ts';
import { RestoredCluster, skewMaxMs } from './restored-cluster.ts';
import { Violation, type World } from './world.ts';

const agreeMaxMs = 30_000;

/**
 * Restores the same snapshot several times, with writes in between, while readers keep their caches. Each time, the
 * caches must converge on the members' state. Returns the number of restores.
 */
export function playRestores(world: World, tampering: Tampering): number {
  const restores = world.int(2, 4);
  let cluster = new RestoredCluster(world, undefined, tampering);
  const readers = [100, 101].map((number) => new CachedReader(world, number, () => cluster));
  let snapshot: MemberState | undefined;
  for (let restored = 0; ; restored++) {
    const begunAt = cluster.begunAt + world.between(500, 3000);
    runUntil(world, () => world.now >= begunAt);
    snapshot ??= takeSnapshot(world, cluster);
    const endsAt = world.now + world.between(500, 4000);
    runUntil(world, () => world.now >= endsAt);
    cluster.calm();
    settle(world, cluster, readers);
    if (restored === restores) return restores;
    cluster.end();
    // Revisions after a restore grow with the time of day.
    const againAt = world.now + world.between(1.1 * skewMaxMs, 6000);
    runUntil(world, () => world.now >= againAt);
    cluster = new RestoredCluster(world, snapshot, tampering);
  }
}

function settle(world: World, cluster: RestoredCluster, readers: readonly CachedReader[]): void {
  const latestMs = world.now + agreeMaxMs;
  for (let state = cluster.agreed(); !readers.every((reader) => reader.holds(state)); state = cluster.agreed()) {
    if (world.now > latestMs) throw new Violation('restored-whole', explain(cluster, readers));
    const nextLookMs = world.now + 100;
    runUntil(world, () => world.now >= nextLookMs);
  }
}

function takeSnapshot(world: World, cluster: RestoredCluster): MemberState {
  let state: MemberState | undefined;
  runUntil(world, () => {
    state = cluster.members
      .map((member) => cluster.serving(member))
      .find((one) => one !== undefined)
      ?.server.captureState();
    return state !== undefined;
  });
  if (state === undefined) throw new Violation('converges', 'no member serves clients');
  return state;
}

function explain(cluster: RestoredCluster, readers: readonly CachedReader[]): string {
  const state = cluster.agreed();
  if (state === undefined) return `${agreeMaxMs} ms after the last fault the members do not agree`;
  const wrong = readers.find((reader) => !reader.holds(state));
  return `a reader's cached keys differ from those of the members: it has seen revision ${wrong?.revision}, and they are at ${state.store.revision}`;
}

function runUntil(world: World, done: () => boolean): void {
  while (!done()) if (!world.step()) return;
}
