import { Cluster } from './cluster.ts';
import { faultKinds, Faults, type FaultKind } from './faults.ts';
import { hasLostQuorum } from './file-faults.ts';
import { checkLinearizable } from './linearizability.ts';
import type { Tampering } from './member.ts';
import { playRestores } from './restores.ts';
import { Violation, World } from './world.ts';

export interface Failure {
  readonly rule: string;
  readonly message: string;
  readonly stack: string;
  readonly trace: readonly string[];
}

export interface RunResult {
  readonly seed: number;
  readonly traceHash: string;
  readonly steps: number;
  readonly virtualMs: number;
  readonly failure: Failure | undefined;
  readonly figures: Readonly<Record<string, number>>;
}

export interface RunOptions {
  readonly tampering?: Tampering;
  /** Only these faults, in quick succession; for tests of a specific bug. */
  readonly faults?: readonly FaultKind[];
  /** Restores a snapshot repeatedly, with few other faults. By default, every 20th seed does this. */
  readonly restores?: boolean;
  /** Lines of the trace in a failure. */
  readonly traceLines?: number;
}

const restoresEvery = 20;
/** The time without faults after the members agree, long enough for all leases and retries to end. */
const calmMs = 14_000;
const convergeMaxMs = 30_000;
/** A slow watcher may take any time to catch up, as long as it gets new events within this interval. */
const watcherStallMaxMs = 5000;

/** Runs one seed, which determines everything. Must be called outside of any microtask. */
export function runSeed(
  seed: number,
  {
    tampering = {},
    traceLines = 60,
    faults: only,
    restores = only === undefined && seed % restoresEvery === 0,
  }: RunOptions = {},
): RunResult {
  const world = new World(seed);
  const detach = world.attach();
  let cluster: Cluster | undefined;
  let faults: Faults | undefined;
  let restored = 0;
  let failure: Failure | undefined;
  try {
    if (restores) restored = playRestores(world, tampering);
    else {
      cluster = makeCluster(world, tampering);
      faults = makeFaults(world, cluster, only);
      play(world, cluster, faults);
    }
  } catch (cause) {
    const violation = cause instanceof Violation ? cause : new Violation('simulator', String(cause), { cause });
    const origin = violation.cause instanceof Error ? violation.cause : violation;
    failure = {
      rule: violation.rule,
      message: violation.message,
      stack: origin.stack ?? '',
      trace: world.trace.last(traceLines),
    };
  } finally {
    detach();
  }
  const figures = cluster === undefined ? { restored } : figuresOf(cluster, faults);
  return { seed, traceHash: world.trace.hash, steps: world.steps, virtualMs: Math.round(world.now), failure, figures };
}

function makeCluster(world: World, tampering: Tampering): Cluster {
  const initialMembers = world.pick([3, 3, 3, 3, 3, 3, 1, 2, 5, 5]);
  const snapshotCount = world.pick([8, 20, 60, 10_000]);
  return new Cluster(world, {
    initialMembers,
    kvClients: world.int(2, 6),
    reader: world.chance(0.5),
    leaseClients: world.int(0, 3),
    watchers: world.int(1, 4),
    lockClients: world.chance(0.25) ? 3 : 0,
    guests: world.chance(0.25) ? 2 : 0,
    thinkMs: world.pick([30, 100, 250]),
    applyMs: world.pick([0, 0.05, 1]),
    tampering,
    settings: {
      snapshotCount,
      catchUpEntries: world.pick([0, 3, 10]),
      segmentBytes: world.pick([2048, 8192, 32_768]),
      quotaBytes: 2 ** 31,
      preVote: world.chance(0.8),
    },
  });
}

function makeFaults(world: World, cluster: Cluster, only: readonly FaultKind[] | undefined): Faults {
  if (only !== undefined) return new Faults(cluster, only, world.pick([250, 600, 2500]));
  if (world.chance(0.05)) return new Faults(cluster, [], 1000);
  const share = world.between(0.1, 0.6);
  const enabled = faultKinds.filter((): boolean => world.chance(share));
  return new Faults(cluster, enabled.length === 0 ? [world.pick(faultKinds)] : enabled, world.pick([250, 600, 1500]));
}

function play(world: World, cluster: Cluster, faults: Faults): void {
  const chaosMs = world.between(5000, 12_000);
  runUntil(world, cluster, () => world.now >= chaosMs);
  faults.end();
  const calmSince = world.now;
  runUntil(world, cluster, () => world.now >= calmSince + 1500);
  cluster.quiet = true;
  if (converge(world, cluster, faults) === 'converged') {
    settle(world, cluster, world.now + calmMs);
    for (const watcher of cluster.watchers) watcher.checks.finish();
    cluster.leases.finish(calmSince);
  }
  finish(world, cluster);
}

/**
 * Runs until all leases have expired and all watchers are current, at the latest until `untilMs` unless watchers still
 * progress.
 */
function settle(world: World, cluster: Cluster, untilMs: number): void {
  const shown = (): number => cluster.watchers.reduce((sum, { checks }) => sum + (checks.next ?? 0), 0);
  let [latestMs, last] = [untilMs, shown()];
  runUntil(world, cluster, () => {
    if (cluster.leases.allGone && cluster.watchers.every(({ checks }) => checks.isCurrent)) return true;
    if (world.now < latestMs) return false;
    const now = shown();
    if (now === last) return true;
    [latestMs, last] = [world.now + watcherStallMaxMs, now];
    return false;
  });
}

function runUntil(world: World, cluster: Cluster, done: () => boolean): void {
  while (!done()) {
    if (!world.step()) return;
    cluster.touched();
  }
}

/**
 * Checks that without faults the members elect a leader, accept a write and reach the same state. Members that ended
 * because of their disk are restarted.
 */
function converge(world: World, cluster: Cluster, faults: Faults): 'converged' | 'quorumLost' {
  const until = world.now + convergeMaxMs;
  const write: { state: 'no' | 'asked' | 'yes' } = { state: 'no' };
  let nextLook = world.now;
  for (;;) {
    const lookAtMs = nextLook;
    runUntil(world, cluster, () => world.now >= lookAtMs);
    nextLook = world.now + 200;
    faults.revive();
    if (write.state === 'no') {
      write.state = 'asked';
      cluster.writeLast(
        () => {
          write.state = 'yes';
        },
        () => {
          write.state = 'no';
        },
      );
    }
    if (write.state === 'yes' && cluster.agrees()) return 'converged';
    if (world.now > until && hasLostQuorum(cluster)) return 'quorumLost';
    if (world.now > until)
      throw new Violation(
        'converges',
        `${convergeMaxMs} ms after the last fault ${write.state === 'yes' ? 'the members do not hold the same' : 'no write has succeeded'}: ${cluster.describe()}`,
      );
  }
}

function finish(world: World, cluster: Cluster): void {
  for (const member of cluster.members) cluster.observer.compareNow(member);
  world.enter(world.root, 'end', () => undefined);
  const verdict = checkLinearizable(cluster.kv.flatMap((client) => client.history));
  if (verdict.kind === 'violated') throw new Violation('linearizable', verdict.explanation);
  if (verdict.kind === 'undecided')
    throw new Violation('linearizable-undecided', `too many possibilities for keys ${verdict.keys.join()}`);
}

function figuresOf(cluster: Cluster, faults: Faults | undefined): Record<string, number> {
  const sum = (list: readonly number[]): number => list.reduce((total, one) => total + one, 0);
  const counts = [...(faults?.counts ?? [])].map(([kind, count]): [string, number] => [
    `fault ${kind satisfies FaultKind}`,
    count,
  ]);
  return {
    entries: cluster.observer.lastApplied,
    elections: cluster.safety.elections,
    answered: sum(cluster.kv.map((client) => client.answered)),
    unknown: sum(cluster.kv.map((client) => client.history.filter((entry) => entry.outcome === undefined).length)),
    leases: cluster.leases.count,
    events: sum(cluster.watchers.map((watcher) => watcher.checks.events)),
    resumes: sum(cluster.watchers.map((watcher) => watcher.resumes)),
    locks: cluster.locks.acquired,
    served: sum(cluster.guests.map((guest) => guest.served)),
    refused: sum(cluster.guests.map((guest) => guest.refused)),
    newcomers: cluster.members.filter((member) => member.joined).length - cluster.initialMembers,
    removed: cluster.members.filter((member) => member.removed).length,
    shrunkToOneVoter: Number(
      cluster.initialMembers > 1 && cluster.leader?.process?.server.state.membership.voters().length === 1,
    ),
    quorumLost: Number(hasLostQuorum(cluster)),
    restores: cluster.observer.restores,
    snapshots: cluster.observer.snapshots,
    ...Object.fromEntries(counts),
  };
}
