import { FaultyRun, type FaultPlan } from '../../../base/testing/faulty-run.ts';
import type { KindRow } from '../../../generated/schema-types.ts';
import type { Resource } from '../../resource.ts';
import { MemoryCluster, type Component, type Run } from './memory-cluster.ts';
import type { PlainState } from './plain-state.ts';
import type { Traffic } from './component-transport.ts';
import { recreate, type Step } from './steps.ts';

/** A test scenario for a component. */
export interface Trial {
  /** Creates the initial objects. */
  readonly start: (cluster: MemoryCluster) => unknown;
  /** Changes after the first run that require work, such as "is scaled down". Each is tested separately. */
  readonly then?: Readonly<Record<string, Step>>;
  /**
   * Resources that a user deletes and recreates under the same names, before the component has seen its own writes for
   * the old objects.
   */
  readonly recreated?: readonly Resource[];
  /** User changes that the component must preserve. */
  readonly keeps?: Readonly<Record<string, Step>>;
  /** Simulates kubelets, drivers and other actors once the component is idle. */
  readonly others?: Step;
  /** The duration of the final run. Defaults to 30. */
  readonly seconds?: number;
  readonly customKinds?: readonly KindRow[];
  /** Writes that intentionally address an object by name only, with the reason: "PATCH nodes" -> reason. */
  readonly byName?: Readonly<Record<string, string>>;
}

/** Longer than the timeout of controller expectations. */
const patientSeconds = 400;
/** Enough to cover components that poll, since their later reads repeat. */
const failedReadsMax = 25;

/**
 * Tests that a component converges to the same state when it is killed at each write and restarted, when each read or
 * write fails, and when its cache is stale. No object may be created or deleted more often than necessary, and user
 * changes must be preserved.
 */
export function testComponentIdempotence(name: string, component: Component, trial: Trial): void {
  const { start, then = {}, keeps = {}, recreated = [], others = () => undefined, seconds = 30, customKinds } = trial;
  const run = async (cluster: MemoryCluster, limits?: FaultPlan, more?: Partial<Run>): Promise<FaultyRun> => {
    const faultyRun = new FaultyRun('no files', limits);
    await faultyRun.live(() => cluster.run({ component, seconds, others, ...more }, faultyRun));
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

    test('never modifies an object by name alone, since it may have been replaced', () => {
      const known = Object.keys(trial.byName ?? {});
      expect([...traffic.byName].filter((write) => !known.includes(write))).toEqual([]);
    });

    test('completes after a kill at any write', async () => {
      for (let killedAtWrite = 0; ; killedAtWrite++) {
        const cluster = scene();
        if (!(await run(cluster, { killedAtWrite })).wasKilled) break;
        await run(cluster);
        expect({ killedAtWrite, state: cluster.state }).toEqual({ killedAtWrite, state: expected });
      }
    });

    test('retries a failed read', async () => {
      for (let failedRead = 0; failedRead < Math.min(traffic.reads, failedReadsMax); failedRead++) {
        const cluster = scene();
        // The last read may fail at the very end of the normal run time.
        await run(cluster, { failedRead }, { seconds: 2 * seconds });
        expect({ failedRead, state: cluster.state }).toEqual({ failedRead, state: expected });
      }
    });

    test.each(['refused', 'unanswered'] as const)('retries a write that is %s', async (kind) => {
      for (let atWrite = 0; ; atWrite++) {
        const cluster = scene();
        await run(cluster, {}, { failedWrite: { kind, atWrite } });
        const [write] = cluster.traffic.failed;
        if (write === undefined) break;
        expect({ atWrite, write, state: cluster.state }).toEqual({ atWrite, write, state: expected });
      }
    });

    test('tolerates a stale cache', async () => {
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
        // A component that sees every event may create and delete more than a freshly started one, so that is the upper
        // bound.
        if (plural === 'nothing') live = cluster.state;
        expect({ plural, surplus: surplus(counts, [expected, live]) }).toEqual({ plural, surplus: [] });
      }
    });
  });

  if (recreated.length > 0)
    test.each(['it is watched', 'it is relisted'])(
      `${name}: treats a recreated object as new, when %s`,
      async (how) => {
        const plain = await started();
        await run(plain);
        for (const plural of plain.traffic.watched) {
          const cluster = await started();
          const release = cluster.holdWatches(plural);
          cluster.clock.after(1000, () => {
            if (how === 'it is relisted') cluster.server.cutWatches();
            recreate(...recreated)(cluster);
            if (how === 'it is relisted') cluster.server.expireHistory();
          });
          cluster.clock.after(2000, release);
          await run(cluster);
          expect({ plural, objects: cluster.state.objects }).toEqual({ plural, objects: plain.state.objects });
        }
      },
    );

  test.each(Object.entries({ nothing: () => undefined, ...keeps }))(
    `${name}: preserves user changes: %s`,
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

/** Returns the kinds that were created or deleted more often than in every baseline, such as "made 4 of Pod". */
function surplus(counts: Omit<PlainState, 'objects'>, others: readonly PlainState[]): readonly string[] {
  return (['made', 'deleted'] as const).flatMap((what) =>
    Object.entries(counts[what])
      .filter(([kind, count]) => others.every((other) => count > (other[what][kind] ?? 0)))
      .map(([kind, count]) => `${what} ${String(count)} of ${kind}`),
  );
}
