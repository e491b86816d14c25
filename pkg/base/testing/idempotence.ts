import { isDeepStrictEqual } from 'node:util';
import { FaultyRun, type FaultPlan } from './faulty-run.ts';

/** A setup operation under test, such as preparing volumes, node files or cluster objects. */
export interface SetUp<World> {
  /** Creates the initial state. Each simulated kill starts from a new one. */
  readonly world: () => World | Promise<World>;
  /** The directory whose files are part of the state. */
  readonly directory: (world: World) => string;
  /** Runs the operation as a freshly started process would, with no state in memory. */
  readonly run: (world: World, faultyRun: FaultyRun) => Promise<unknown>;
  /** Returns the resulting state, without values that may differ between runs, such as times and serial numbers. */
  readonly outcome: (world: World) => unknown;
  /** Returns generated values that later runs must preserve, such as keys. */
  readonly identity?: (world: World) => unknown;
  /** User changes after the first run that later runs must preserve. */
  readonly changes?: Readonly<Record<string, (world: World) => unknown>>;
  /** User changes that the next run is expected to revert. */
  readonly undone?: Readonly<Record<string, (world: World) => unknown>>;
  /** If set, a first run that returns without an error must be complete, even if a read failed. */
  readonly reportsFailures?: true;
  /** Also fails each I/O call of the first run once, reads and writes alike. */
  readonly failsEachCall?: true;
  readonly end?: (world: World) => unknown;
}

/** Jest's deep equality is slow for large objects. */
function expectSame(found: unknown, expected: unknown): void {
  if (!isDeepStrictEqual(found, expected)) expect(found).toEqual(expected);
}

/**
 * Tests that a setup operation is idempotent: after it has finished, after a user change, after a kill at each write,
 * and after a failure of each read. Nothing may be lost, and the outcome must be the same.
 */
export function testIdempotence<World>(title: string, setUp: SetUp<World>): void {
  const nothing: NonNullable<SetUp<World>['changes']> = { nothing: () => undefined };
  describe(title, () => {
    const worlds: World[] = [];
    afterEach(async () => {
      for (const world of worlds.splice(0)) await setUp.end?.(world);
    });
    const run = async (world: World, limits?: FaultPlan): Promise<FaultyRun> => {
      const faultyRun = new FaultyRun(setUp.directory(world), limits);
      const ended = faultyRun.live(async () => setUp.run(world, faultyRun));
      // A failed read may end the run, with an error that names it.
      await (limits?.failedRead === undefined ? ended : ended.catch(() => undefined));
      return faultyRun;
    };
    const made = async (): Promise<World> => {
      const world = await setUp.world();
      worlds.push(world);
      return world;
    };
    const stateOf = async (world: World): Promise<unknown> => ({
      outcome: await setUp.outcome(world),
      identity: await setUp.identity?.(world),
    });
    /** Returns the state after one run and a user change. */
    const changed = async (change: (world: World) => unknown): Promise<World> => {
      const world = await made();
      await run(world);
      await change(world);
      return world;
    };

    test.each(Object.entries({ ...nothing, ...setUp.changes }))('a user changes %s', async (name, change) => {
      const world = await made();
      await run(world);
      const first = await stateOf(world);
      await change(world);
      const expected = await stateOf(world);
      if (name !== 'nothing') expect(expected).not.toEqual(first);
      await run(world);
      expectSame(await stateOf(world), expected);
    });

    if (setUp.undone !== undefined)
      test.each(Object.entries(setUp.undone))('the next run reverts %s', async (_, change) => {
        const world = await made();
        await run(world);
        const first = await setUp.outcome(world);
        await change(world);
        expect(await setUp.outcome(world)).not.toEqual(first);
        await run(world);
        expectSame(await setUp.outcome(world), first);
      });

    test('after a kill at any write, the next run completes', async () => {
      const whole = await made();
      await run(whole);
      const expected = await setUp.outcome(whole);
      let killedAtWrite = 0;
      for (; ; killedAtWrite++) {
        const world = await made();
        const faultyRun = await run(world, { killedAtWrite });
        if (!faultyRun.wasKilled) break;
        await run(world);
        expectSame({ killedAtWrite, outcome: await setUp.outcome(world) }, { killedAtWrite, outcome: expected });
      }
      expect(killedAtWrite).toBeGreaterThan(0);
    });

    if (setUp.failsEachCall === true)
      test('after any I/O failure, the run either completes or reports the error and succeeds on retry', async () => {
        const whole = await made();
        await run(whole);
        const expected = await setUp.outcome(whole);
        for (let failedCall = 0; ; failedCall++) {
          const world = await made();
          const faultyRun = new FaultyRun(setUp.directory(world), { failedCall });
          await faultyRun.live(async () => setUp.run(world, faultyRun)).catch(async () => run(world));
          const { failure } = faultyRun;
          if (failure === undefined) return;
          expectSame({ failure, outcome: await setUp.outcome(world) }, { failure, outcome: expected });
        }
      });

    if (setUp.reportsFailures === true)
      test('a first run with a failed read either reports the error or completes', async () => {
        const whole = await made();
        await run(whole);
        const expected = await setUp.outcome(whole);
        for (let failedRead = 0; ; failedRead++) {
          const world = await made();
          const faultyRun = new FaultyRun(setUp.directory(world), { failedRead });
          const hasSucceeded = await faultyRun
            .live(async () => setUp.run(world, faultyRun))
            .then(
              () => true,
              () => false,
            );
          if (!faultyRun.readFailed) return;
          if (!hasSucceeded) await run(world);
          expectSame({ failedRead, outcome: await setUp.outcome(world) }, { failedRead, outcome: expected });
        }
      });

    for (const [title, fault] of [
      ['a failed read', 'failedRead'],
      ['a kill of the second run', 'killedAtWrite'],
    ] as const)
      test.each(Object.entries({ ...nothing, ...setUp.changes }))(
        `${title} loses nothing after a user has changed %s`,
        async (_, change) => {
          for (let at = 0; ; at++) {
            const world = await changed(change);
            const expected = await stateOf(world);
            const faultyRun = await run(world, { [fault]: at });
            if (!faultyRun.readFailed && !faultyRun.wasKilled) return;
            await run(world);
            expectSame({ [fault]: at, state: await stateOf(world) }, { [fault]: at, state: expected });
          }
        },
      );
  });
}
