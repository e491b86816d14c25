import { isDeepStrictEqual } from 'node:util';
import { FaultyRun, type FaultPlan } from './faulty-run.ts';

/** Something that a program sets up: volumes, files of a node, objects of a cluster. */
export interface SetUp<World> {
  /** Makes a world as the first run finds it. Kills are tried in a new one each. */
  readonly world: () => World | Promise<World>;
  /** The folder whose files count as the world's. */
  readonly folder: (world: World) => string;
  /** One run, as a process makes it that has just started: it knows only what it finds in the world. */
  readonly run: (world: World, faultyRun: FaultyRun) => Promise<unknown>;
  /** What the user has in the end, without what each run may choose anew, such as times and serial numbers. */
  readonly outcome: (world: World) => unknown;
  /** What each world has of its own and no later run may replace, such as keys. */
  readonly identity?: (world: World) => unknown;
  /** What users change after the first run, and mean to keep. */
  readonly changes?: Readonly<Record<string, (world: World) => unknown>>;
  /** What users change, and the next run sets back on purpose. */
  readonly undone?: Readonly<Record<string, (world: World) => unknown>>;
  /** A first run that ends without an error has done everything, also when a read has failed. */
  readonly reportsFailures?: true;
  /** Also fails each I/O call of the first run once, reads and writes alike. */
  readonly failsEachCall?: true;
  readonly end?: (world: World) => unknown;
}

/** Jest takes long to find that large objects are the same. */
function expectSame(found: unknown, expected: unknown): void {
  if (!isDeepStrictEqual(found, expected)) expect(found).toEqual(expected);
}

/**
 * Tests that the set-up may run again: after it has finished, after a user's change, after a kill at each of its writes,
 * and after each of its reads has failed. Nothing is lost, and the end is the same.
 */
export function testIdempotence<World>(title: string, setUp: SetUp<World>): void {
  const nothing: NonNullable<SetUp<World>['changes']> = { nothing: () => undefined };
  describe(title, () => {
    const worlds: World[] = [];
    afterEach(async () => {
      for (const world of worlds.splice(0)) await setUp.end?.(world);
    });
    const run = async (world: World, limits?: FaultPlan): Promise<FaultyRun> => {
      const faultyRun = new FaultyRun(setUp.folder(world), limits);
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
    /** The world after a run and a user's change. */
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
      test.each(Object.entries(setUp.undone))('the next run sets back %s', async (_, change) => {
        const world = await made();
        await run(world);
        const first = await setUp.outcome(world);
        await change(world);
        expect(await setUp.outcome(world)).not.toEqual(first);
        await run(world);
        expectSame(await setUp.outcome(world), first);
      });

    test('killed at any write, it finishes the next time', async () => {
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
      test('any I/O call may fail once: the run reports it and succeeds when repeated, or has done everything', async () => {
        const whole = await made();
        await run(whole);
        const expected = await setUp.outcome(whole);
        for (let failedCall = 0; ; failedCall++) {
          const world = await made();
          const faultyRun = new FaultyRun(setUp.folder(world), { failedCall });
          await faultyRun.live(async () => setUp.run(world, faultyRun)).catch(async () => run(world));
          const { failure } = faultyRun;
          if (failure === undefined) return;
          expectSame({ failure, outcome: await setUp.outcome(world) }, { failure, outcome: expected });
        }
      });

    if (setUp.reportsFailures === true)
      test('a first run whose read fails tells it, or has done everything', async () => {
        const whole = await made();
        await run(whole);
        const expected = await setUp.outcome(whole);
        for (let failedRead = 0; ; failedRead++) {
          const world = await made();
          const faultyRun = new FaultyRun(setUp.folder(world), { failedRead });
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

    test.each(Object.entries({ ...nothing, ...setUp.changes }))(
      'a read that fails loses nothing after a user has changed %s',
      async (_, change) => {
        for (let failedRead = 0; ; failedRead++) {
          const world = await changed(change);
          const expected = await stateOf(world);
          const faultyRun = await run(world, { failedRead });
          if (!faultyRun.readFailed) return;
          await run(world);
          expectSame({ failedRead, state: await stateOf(world) }, { failedRead, state: expected });
        }
      },
    );

    test.each(Object.entries({ ...nothing, ...setUp.changes }))(
      'a kill of the second run loses nothing after a user has changed %s',
      async (_, change) => {
        for (let killedAtWrite = 0; ; killedAtWrite++) {
          const world = await changed(change);
          const expected = await stateOf(world);
          const faultyRun = await run(world, { killedAtWrite });
          if (!faultyRun.wasKilled) return;
          await run(world);
          expectSame({ killedAtWrite, state: await stateOf(world) }, { killedAtWrite, state: expected });
        }
      },
    );
  });
}
