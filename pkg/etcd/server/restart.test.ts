import { cpSync, rmSync } from 'node:fs';
import path from 'node:path';
import { until } from '../../base/testing/until.ts';
import { memberOf, put, Servers } from './testing/servers.ts';

let servers: Servers;
afterEach(() => servers.destroy());

async function startCluster(...ids: bigint[]) {
  servers = new Servers(ids);
  const first = await servers.start(1n);
  for (const id of ids.slice(1)) await servers.start(id);
  await put(first, 'first');
  return first;
}

async function stopAll() {
  for (const id of [...servers.running.keys()]) await servers.stop(id);
}

/** Stops all members, and gives the first one the files that a kill at this moment would have left. */
async function killAll() {
  const directory = path.join(servers.directory, '1');
  cpSync(directory, `${directory}.killed`, { recursive: true });
  await stopAll();
  rmSync(directory, { recursive: true });
  cpSync(`${directory}.killed`, directory, { recursive: true });
}

test.each([
  { kind: 'remove', id: 2n },
  { kind: 'add', member: memberOf(3n), learnersMax: 1 },
  { kind: 'update', id: 2n, peerUrls: ['http://moved.test:2380'] },
] as const)('a kill does not undo the membership change $kind', async (change) => {
  const first = await startCluster(1n, 2n);
  await first.proposeMemberChange(change);
  const members = first.state.membership.list();
  await killAll();
  const restarted = await servers.start(1n);
  expect(restarted.state.membership.list()).toEqual(members);
});

test('after a clean stop, a member has its last write without a quorum', async () => {
  await put(await startCluster(1n, 2n), 'last');
  await stopAll();
  const restarted = await servers.start(1n);
  expect(restarted.state.store.get('last')).toBeDefined();
});

test('an idle member records its commit index', async () => {
  const first = await startCluster(1n, 2n);
  const append = jest.spyOn(first.options.disk.wal, 'append');
  await put(first, 'last');
  const isRecorded = () => append.mock.calls.some(([hardState]) => hardState?.commit === first.appliedIndex);
  await until('the commit index to be recorded', isRecorded);
  await append.mock.results.at(-1)?.value;
  await killAll();
  const restarted = await servers.start(1n);
  expect(restarted.state.store.get('last')).toBeDefined();
});

test('after a kill, a single member leads and has its last write before it serves', async () => {
  await put(await startCluster(1n), 'last');
  await killAll();
  const restarted = await servers.start(1n);
  expect(restarted.isLeader).toBe(true);
  expect(restarted.state.store.get('last')).toBeDefined();
});

describe('a repeated snapshot', () => {
  test('that is incomplete does not replace the complete one', async () => {
    const first = await startCluster(1n);
    const { snapshots } = first.options;
    const state = first.captureState();
    await snapshots.save(state);
    await expect(snapshots.receive(state.mark, [Buffer.from('the first bytes')])).rejects.toThrow('truncated');
    expect(snapshots.load(state.mark).store.revision).toBe(state.store.revision);
  });

  test('arrives although the first attempt fails meanwhile', async () => {
    const first = await startCluster(1n);
    const { snapshots } = first.options;
    const state = first.captureState();
    async function* withFailedAttempt() {
      await expect(snapshots.receive(state.mark, [Buffer.from('the first bytes')])).rejects.toThrow('truncated');
      yield* snapshots.format.encode(state);
    }
    await snapshots.receive(state.mark, withFailedAttempt());
    expect(snapshots.load(state.mark).store.revision).toBe(state.store.revision);
  });
});
