import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { plainConf } from '../raft/types.ts';
import { NodeFileSystem } from '../wal/node-file-system.ts';
import { Wal } from '../wal/wal.ts';
import { identityInLog } from './bootstrap.ts';

const root = temporaryDirectory('etcd-identity-');
const files = new NodeFileSystem();
const identity = { clusterId: 5n, memberId: 1n };
const segmentBytes = 64 * 1024;
let directory: string;
let count = 0;
beforeEach(() => {
  directory = path.join(root, String(count++), 'wal');
});
afterAll(async () => {
  await files.close();
});

function firstSegment(): string {
  const name = readdirSync(directory).filter((one) => one.endsWith('.wal'))[0];
  return path.join(directory, name ?? '');
}

test('a directory with a missing or empty log has no identity', () => {
  expect(identityInLog(files, directory)).toBeUndefined();
  mkdirSync(directory, { recursive: true });
  writeFileSync(path.join(directory, `${'0'.repeat(16)}-${'1'.padStart(16, '0')}.wal`), Buffer.alloc(segmentBytes));
  expect(identityInLog(files, directory)).toBeUndefined();
});

test('the identity is found in a log whose first record repeats hundreds of snapshots', async () => {
  const wal = await Wal.create({ directory, identity, files, segmentBytes });
  for (let index = 1; index <= 300; index++) {
    await wal.append(undefined, [{ term: 1, index, type: 'normal', data: Buffer.alloc(100, 1) }], true);
    await wal.appendSnapshot({ index, term: 1, conf: plainConf([1n, 2n, 3n]) });
  }
  wal.purge(0);
  // Large entries begin a segment whose first record has all of them.
  await wal.append(undefined, [{ term: 1, index: 301, type: 'normal', data: Buffer.alloc(40_000, 1) }], true);
  await wal.append(undefined, [{ term: 1, index: 302, type: 'normal', data: Buffer.alloc(40_000, 1) }], true);
  await wal.close();
  const segments = readdirSync(directory).filter((name) => name.endsWith('.wal'));
  for (const name of segments.sort().slice(0, -1)) rmSync(path.join(directory, name));
  expect(identityInLog(files, directory)).toEqual(identity);
});

test('a corrupt or missing first segment is an error, not a new member', async () => {
  const wal = await Wal.create({ directory, identity, files, segmentBytes });
  await wal.append(
    { term: 1, vote: 0n, commit: 1 },
    [{ term: 1, index: 1, type: 'normal', data: Buffer.from('a') }],
    true,
  );
  await wal.append(undefined, [{ term: 1, index: 2, type: 'normal', data: Buffer.from('b') }], true);
  await wal.close();
  const file = firstSegment();
  const intact = readFileSync(file);
  for (const damage of [
    (bytes: Buffer) => bytes.writeUInt8(0xff, 40),
    (bytes: Buffer) => bytes.fill(0, 0, 64),
    (bytes: Buffer) => bytes.fill(0xff, 0, 16),
  ]) {
    const bytes = Buffer.from(intact);
    damage(bytes);
    writeFileSync(file, bytes);
    expect(() => identityInLog(files, directory)).toThrow(file);
  }
});
