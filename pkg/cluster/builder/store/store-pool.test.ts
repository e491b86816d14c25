import { cpSync, existsSync, readdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { EngineStore } from './engine-store.ts';
import { StorePool, type BorrowedStore } from './store-pool.ts';

const kind = '0123456789ab';
let directory: string;
const pool = (waitMs: number): StorePool => new StorePool(directory, { forBuildMs: waitMs, forIdleEngineMs: waitMs });

async function fillStore(bytes: number): Promise<BorrowedStore> {
  const borrowed = await pool(0).borrow(kind, () => undefined);
  await borrowed.store.open();
  await borrowed.store.recordBytes(bytes);
  return borrowed;
}

beforeEach(() => {
  directory = temporaryDirectory('stores-');
});

test('an engine that is asked hands over its store', async () => {
  const first: BorrowedStore = await pool(0).borrow(kind, () => void first.unlock());
  const second = await pool(Infinity).borrow(kind, () => undefined);
  expect(second.store.directory).toBe(first.store.directory);
  await second.unlock();
});

test('busy engines never have the same store', async () => {
  const borrowed = await Promise.all([1, 2, 3, 4].map(() => pool(1).borrow(kind, () => undefined)));
  expect(new Set(borrowed.map(({ store }) => store.directory)).size).toBe(4);
  await Promise.all(borrowed.map(({ unlock }) => unlock()));
});

test('the limit and a prune remove only the stores that have no engine', async () => {
  const busy = await fillStore(100);
  const large = await fillStore(100);
  const small = await fillStore(10);
  await large.unlock();
  await small.unlock();
  await pool(0).trimOthers(busy.store, 50);
  expect(existsSync(large.store.directory)).toBe(false);
  expect(await pool(0).prune()).toEqual({ removed: 1, inUse: 1 });
  await busy.unlock();
  expect(readdirSync(directory)).toEqual([`${kind}-1`]);
});

describe("a store's data", () => {
  let store: EngineStore;
  let markSynced: () => Promise<void>;
  const hasData = ({ data }: EngineStore): boolean => existsSync(path.join(data, 'file'));

  beforeEach(async () => {
    store = new EngineStore(path.join(directory, 'store'));
    markSynced = await store.open('first');
    writeFileSync(path.join(store.data, 'file'), '');
  });

  test('survives a kill', async () => {
    await store.open('first');
    expect(hasData(store)).toBe(true);
  });

  test('survives a reboot if it was synced', async () => {
    await markSynced();
    await store.open('second');
    expect(hasData(store)).toBe(true);
  });

  test('is dropped after a power cut, even if an earlier engine has synced it', async () => {
    await store.open('first');
    await markSynced();
    await store.open('second');
    expect(hasData(store)).toBe(false);
  });

  test('is dropped from a copy', async () => {
    const copy = new EngineStore(path.join(directory, 'copy'));
    cpSync(store.directory, copy.directory, { recursive: true });
    await copy.open('first');
    expect(hasData(copy)).toBe(false);
  });
});
