import { mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { must } from '../../../base/assert.ts';
import { VirtualClock } from '../../../base/clock.ts';
import { silentLogger } from '../../../base/log.ts';
import { randomInt, SeededRandom } from '../../../base/random.ts';
import { runDuringTest } from '../../../base/testing/service-rig.ts';
import { stub } from '../../../base/testing/stub.ts';
import { sweepSize } from '../../../base/testing/sweep-size.ts';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { until } from '../../../base/testing/until.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';
import { type CsiMethod, type CsiOutcome, ModelCsiDriver } from '../../testing/model-csi-driver.ts';
import type { CsiSource } from './csi-source.ts';
import { CsiVolumes } from './csi-volumes.ts';

let rootDir: string;
let clock: VirtualClock;
let driver: ModelCsiDriver;
let isRegistered: boolean;
let volumes: CsiVolumes;
let reportedInUse: readonly string[];
let stopKubelet: () => Promise<void>;

async function startKubelet(): Promise<void> {
  const get = (): ModelCsiDriver | undefined => (isRegistered ? driver : undefined);
  volumes = new CsiVolumes({
    rootDir,
    clock,
    nodeName: 'w1',
    logger: silentLogger,
    drivers: stub({ get, need: () => must(get(), 'a registered driver') }),
    objects: stub({
      csiDriver: async () => ({ spec: { volumeLifecycleModes: ['Persistent', 'Ephemeral'] } }),
      attachment: async () => ({ metadata: {}, status: { attached: true } }),
    }),
    mounter: { below: async (directory) => driver.mountsBelow(directory) },
    events: { pod: () => undefined, claim: () => undefined },
    reject: () => undefined,
    onChange: (inUse) => {
      reportedInUse = inUse;
      checkInUse();
    },
  });
  await volumes.start();
  stopKubelet = runDuringTest(volumes);
}

function checkInUse(): void {
  for (const handle of driver.staged.values()) {
    if (!reportedInUse.includes(`kubernetes.io/csi/d^${handle}`)) driver.violations.push(`${handle} can be detached`);
  }
}

/** Waits for the operations in progress. `second-set-up.test.ts` interrupts them at every write. */
async function restartKubelet(): Promise<void> {
  await stopKubelet();
  await startKubelet();
}

const pod = (uid: string): Pod => stub({ metadata: { uid }, spec: {} });

function source(name: string): CsiSource {
  const kind = { isBlock: name === 'block', isInline: name.startsWith('inline') };
  return {
    ...kind,
    name,
    handle: name,
    driver: 'd',
    readOnly: false,
    fsType: '',
    accessModes: [],
    mountFlags: [],
    attributes: {},
  };
}

function answer(failing: CsiMethod, outcome: CsiOutcome): void {
  driver.answer = (method) => (method === failing ? outcome : 'ok');
}

async function expectEverythingReleased(): Promise<void> {
  await until(() => {
    clock.advance(122_000);
    return reportedInUse.length === 0;
  });
  expect(driver.mountsBelow(rootDir)).toEqual([]);
  expect(
    readdirSync(rootDir, { recursive: true, withFileTypes: true }).filter((entry) => !entry.isDirectory()),
  ).toEqual([]);
}

const methods = (): string => driver.calls.map((call) => call.split(' ')[0]).join(' ');

beforeEach(async () => {
  rootDir = temporaryDirectory('csi-');
  clock = new VirtualClock();
  driver = new ModelCsiDriver();
  isRegistered = true;
  await startKubelet();
});
afterEach(() => expect(driver.violations).toEqual([]));

describe.each(['files', 'block'])('a volume of the kind %s', (name) => {
  const setUp = (uid: string): Promise<string> => volumes.setUp(pod(uid), source(name));

  test.each([
    ['stage', 'refused', 'stage stage'],
    ['stage', 'timeout', 'stage stage unstage'],
    ['publish', 'refused', 'stage publish publish unstage'],
    ['publish', 'timeout', 'stage publish publish unpublish unstage'],
  ] as const)('whose %s ends with "%s" gets the calls: %s', async (method, outcome, expected) => {
    answer(method, outcome);
    await expect(setUp('a')).rejects.toThrow(outcome);
    await expect(setUp('a')).rejects.toThrow(outcome);
    await volumes.tearDown('a');
    await expectEverythingReleased();
    expect(methods()).toBe(expected);
  });

  test.each(['refused', 'timeout'] as const)('is staged again after unstaging ended with "%s"', async (outcome) => {
    answer('unstage', outcome);
    await setUp('a');
    await volumes.tearDown('a');
    await until(() => methods().endsWith('unstage'));
    await setUp('b');
    await clock.advanceAsync(600_000);
    expect(methods()).toBe('stage publish unpublish unstage stage publish');
  });

  test('is unstaged with back-off after its pod has gone, and by the next kubelet once the driver is back', async () => {
    answer('unstage', 'refused');
    await setUp('a');
    await volumes.tearDown('a');
    rmSync(path.join(rootDir, 'pods/a'), { recursive: true });
    for (let tick = 0; tick < 20; tick++) {
      await nextTurn();
      clock.advance(500);
    }
    // At 0, 0.5, 1.5, 3.5 and 7.5 seconds.
    expect(driver.calls.filter((call) => call.startsWith('unstage'))).toHaveLength(5);
    isRegistered = false;
    await restartKubelet();
    expect(reportedInUse).toEqual([`kubernetes.io/csi/d^${name}`]);
    isRegistered = true;
    answer('unstage', 'ok');
    await expectEverythingReleased();
  });

  test('stays recorded if the driver refuses the calls of a restarted kubelet', async () => {
    await setUp('a');
    await restartKubelet();
    // The node has rebooted.
    driver.staged.clear();
    driver.published.clear();
    for (const method of ['stage', 'publish'] as const) {
      answer(method, 'refused');
      await expect(setUp('a')).rejects.toThrow('refused');
    }
    await volumes.tearDown('a');
    await expectEverythingReleased();
    expect(methods()).toBe('stage publish stage stage publish unpublish unstage');
  });

  test('is confirmed when its driver registers after a restart', async () => {
    await setUp('a');
    isRegistered = false;
    await restartKubelet();
    await volumes.setUp(pod('a'), source(name), { isSetUp: true });
    isRegistered = true;
    await volumes.refresh(pod('a'));
    await volumes.refresh(pod('a'));
    expect(methods()).toBe('stage publish stage publish');
  });
});

/** The kubelet's root directory, and the mounts of the driver. */
interface RecordedNode extends Record<'files' | 'links' | 'staged' | 'published', Record<string, string>> {
  readonly directories: readonly string[];
}

test('takes over the volumes of release 2.3.0', async () => {
  // The pods a and b share two volumes. Staging timed out for the pod c, and unstaging failed for the pod d.
  const text = readFileSync(path.join(__dirname, 'testdata/written-by-2.3.0.json'), 'utf8');
  const node = JSON.parse(text.replaceAll('ROOT', rootDir)) as RecordedNode;
  for (const directory of node.directories) mkdirSync(directory, { recursive: true });
  for (const [file, content] of Object.entries(node.files)) writeFileSync(file, content);
  for (const [link, target] of Object.entries(node.links)) symlinkSync(target, link);
  for (const [point, handle] of Object.entries(node.staged)) driver.staged.set(point, handle);
  for (const [point, handle] of Object.entries(node.published)) driver.published.set(point, handle);
  await restartKubelet();
  expect(reportedInUse).toHaveLength(4);
  for (const name of ['files', 'block', 'inline-a']) await volumes.setUp(pod('a'), source(name), { isSetUp: true });
  expect(Object.fromEntries(driver.staged)).toEqual(node.staged);
  expect(Object.fromEntries(driver.published)).toEqual(node.published);
  for (const uid of ['a', 'b', 'c', 'd']) await volumes.tearDown(uid);
  await expectEverythingReleased();
});

const seeds = Array.from({ length: sweepSize({ quick: 10, full: 200 }) }, (_, seed) => seed);

test.each(seeds)('follows the CSI specification through the faults and restarts of seed %d', async (seed) => {
  const random = new SeededRandom(seed);
  const pick = <T>(choices: readonly T[]): T => must(choices[randomInt(random, 0, choices.length)], 'a choice');
  const pause = async (): Promise<void> => {
    for (let turns = pick([0, 3, 30]); turns > 0; turns--) await nextTurn();
  };
  driver.answer = async () => {
    checkInUse();
    await pause();
    return pick<CsiOutcome>(['ok', 'ok', 'ok', 'timeout', 'unavailable', 'refused']);
  };
  const start = async (uid: string): Promise<void> => {
    const deletion = new AbortController();
    if (random.next() < 0.3) void pause().then(() => deletion.abort());
    const target = await volumes.setUp(pod(uid), source(pick(['files', 'block', `inline-${uid}`])), deletion);
    if (!driver.published.has(target)) driver.violations.push(`${uid} starts without ${target}`);
  };
  const remove = async (uid: string): Promise<void> => {
    await volumes.tearDown(uid);
    const remaining = [...driver.published.keys()].filter((target) => target.split('/').includes(uid));
    if (remaining.length > 0) driver.violations.push(`${uid} is removed with ${remaining.join()}`);
    rmSync(path.join(rootDir, 'pods', uid), { recursive: true, force: true });
  };
  const refresh = async (uid: string): Promise<void> => void volumes.refresh(pod(uid));
  const uids = ['a', 'b', 'c'];
  for (let round = 0; round < 40; round++) {
    isRegistered = random.next() < 0.9;
    clock.advance(pick([0, 1000, 122_000]));
    await Promise.allSettled(uids.map((uid) => pick([start, start, refresh, remove, remove])(uid)));
    if (random.next() < 0.15) await restartKubelet();
  }
  isRegistered = true;
  driver.answer = () => 'ok';
  for (const uid of uids) await remove(uid);
  await expectEverythingReleased();
});
