import { FaultyRun, type FaultPlan } from '../../../base/testing/faulty-run.ts';
import type { KindRow } from '../../../generated/schema-types.ts';
import type { Resource } from '../../resource.ts';
import { MemoryCluster, type Program, type Run } from './memory-cluster.ts';
import type { PlainState } from './plain-state.ts';
import type { Traffic } from './component-transport.ts';
import { recreate, type Step } from './steps.ts';

/** What a program is tried with. */
export interface Trial {
  /** Makes the objects that its first run finds. */
  readonly start: (cluster: MemoryCluster) => unknown;
  /** What happens after the first run, and makes work: "is scaled down". Each is tried by itself. */
  readonly then?: Readonly<Record<string, Step>>;
  /**
   * Objects that a user deletes and makes anew, under the same names, while the program does not see what it has done for
   * the first ones.
   */
  readonly anew?: readonly Resource[];
  /** What users change, and mean to keep: all that the program leaves alone. */
  readonly keeps?: Readonly<Record<string, Step>>;
  /** What kubelets, drivers and others do when the program has come to rest. */
  readonly others?: Step;
  /** How long the program works in the end. Default: 30. */
  readonly seconds?: number;
  readonly customKinds?: readonly KindRow[];
  /** Writes that name an object by its name alone, on purpose: "PATCH nodes" -> why. */
  readonly byName?: Readonly<Record<string, string>>;
}

/** Longer than an expectation may stay open. */
const patientSeconds = 400;
/** Programs that ask again and again do so in the same way. */
const failedReadsMax = 25;

/**
 * Tests that a program comes to the same end whatever happens on the way: killed at each of its writes and started
 * again, with a failure of each read and each write, and with a cache that is behind. No object is made or deleted more
 * often than needed, and what users change stays.
 */
export function testComponentIdempotence(name: string, program: Program, trial: Trial): void {
  const { start, then = {}, keeps = {}, anew = [], others = () => undefined, seconds = 30, customKinds } = trial;
  const run = async (cluster: MemoryCluster, limits?: FaultPlan, more?: Partial<Run>): Promise<FaultyRun> => {
    const faultyRun = new FaultyRun('no files', limits);
    await faultyRun.live(() => cluster.run({ program, seconds, others, ...more }, faultyRun));
    return faultyRun;
  };
  const started = async (): Promise<MemoryCluster> => {
    const cluster = new MemoryCluster(customKinds);
    await start(cluster);
    return cluster;
  };

  const scenes: readonly (readonly [string, Step | undefined])[] = [['is new', undefined], ...Object.entries(then)];
  describe.each(scenes)(`${name}: %s`, (_, step) => {
    let prepared: MemoryCluster;
    const scene = (): MemoryCluster => prepared.copy();
    let expected: PlainState;
    let traffic: Traffic;
    beforeAll(async () => {
      prepared = await started();
      if (step !== undefined) {
        await run(prepared);
        step(prepared);
      }
      const cluster = scene();
      await run(cluster);
      expected = cluster.state;
      ({ traffic } = cluster);
    });

    test('changes no object by its name alone: it may be another one by now', () => {
      const known = Object.keys(trial.byName ?? {});
      expect([...traffic.byName].filter((write) => !known.includes(write))).toEqual([]);
    });

    test('killed at any write, it finishes the next time', async () => {
      for (let killedAtWrite = 0; ; killedAtWrite++) {
        const cluster = scene();
        if (!(await run(cluster, { killedAtWrite })).wasKilled) break;
        await run(cluster);
        expect({ killedAtWrite, state: cluster.state }).toEqual({ killedAtWrite, state: expected });
      }
    });

    test('a read that fails is tried again', async () => {
      for (let failedRead = 0; failedRead < Math.min(traffic.reads, failedReadsMax); failedRead++) {
        const cluster = scene();
        // The last one may fail at the end of the usual time.
        await run(cluster, { failedRead }, { seconds: 2 * seconds });
        expect({ failedRead, state: cluster.state }).toEqual({ failedRead, state: expected });
      }
    });

    test.each(['refused', 'unanswered'] as const)('a write that is %s is tried again', async (kind) => {
      for (let atWrite = 0; ; atWrite++) {
        const cluster = scene();
        await run(cluster, {}, { failedWrite: { kind, atWrite } });
        const [write] = cluster.traffic.failed;
        if (write === undefined) break;
        expect({ atWrite, write, state: cluster.state }).toEqual({ atWrite, write, state: expected });
      }
    });

    test('a cache that is behind does no harm', async () => {
      let live = expected;
      for (const plural of ['nothing', ...traffic.watched]) {
        const cluster = await started();
        const heldAtMs = step === undefined ? 0 : seconds * 1000;
        const fallBehind = (): void => {
          const release = cluster.holdWatches(plural);
          step?.(cluster);
          cluster.clock.after(1000, () => cluster.touchAll());
          cluster.clock.after(seconds * 1000, release);
        };
        if (step === undefined) fallBehind();
        else cluster.clock.after(heldAtMs, fallBehind);
        await run(cluster, {}, { seconds: heldAtMs / 1000 + seconds + patientSeconds });
        const { objects, ...counts } = cluster.state;
        expect({ plural, objects }).toEqual({ plural, objects: expected.objects });
        // A program that sees each event may make and delete more than one that has just started, but not more than
        // that.
        if (plural === 'nothing') live = cluster.state;
        expect({ plural, surplus: surplus(counts, [expected, live]) }).toEqual({ plural, surplus: [] });
      }
    });
  });

  if (anew.length > 0)
    test.each(['it is watched', 'it is listed anew'])(
      `${name}: what is deleted and made anew has a life of its own, when %s`,
      async (how) => {
        const plain = await started();
        await run(plain);
        for (const plural of plain.traffic.watched) {
          const cluster = await started();
          const release = cluster.holdWatches(plural);
          cluster.clock.after(1000, () => {
            if (how === 'it is listed anew') cluster.server.cutWatches();
            recreate(...anew)(cluster);
            if (how === 'it is listed anew') cluster.server.expireHistory();
          });
          cluster.clock.after(2000, release);
          await run(cluster);
          expect({ plural, objects: cluster.state.objects }).toEqual({ plural, objects: plain.state.objects });
        }
      },
    );

  test.each(Object.entries({ nothing: () => undefined, ...keeps }))(
    `${name}: keeps what a user has changed: %s`,
    async (_, change: Step) => {
      const cluster = await started();
      await run(cluster);
      change(cluster);
      const wanted = cluster.state;
      await run(cluster);
      expect(cluster.state).toEqual(wanted);
    },
  );
}

/** Returns what was made or deleted more often than in each of the others: "made 4 of Pod". */
function surplus(counts: Omit<PlainState, 'objects'>, others: readonly PlainState[]): readonly string[] {
  return (['made', 'deleted'] as const).flatMap((what) =>
    Object.entries(counts[what])
      .filter(([kind, count]) => others.every((other) => count > (other[what][kind] ?? 0)))
      .map(([kind, count]) => `${what} ${String(count)} of ${kind}`),
  );
}
