import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { encodeFrame } from '../wal/frame.ts';
import { NodeFileSystem } from '../wal/node-file-system.ts';
import { formatIn } from './existing-data.ts';

const segment = 'wal/0000000000000000-0000000000000001.wal';
const snapshot = 'snap/0000000000000001-0000000000000002.db';
const ownLog = (sequence: number) =>
  encodeFrame(sequence, sequence, [{ kind: 'metadata', clusterId: 1n, memberId: 1n }]);
const upstreamLog = Buffer.from('04000000000000840804100000000000', 'hex');

test.each<[string, Record<string, Buffer | string>, string | undefined]>([
  ["Coxswain's log", { [segment]: ownLog(0) }, 'ours'],
  ["a log whose sequence number resembles upstream's first record", { [segment]: ownLog(0x0408) }, 'ours'],
  ['the damaged log of a member that has run', { [segment]: 'damaged', begun: '' }, 'ours'],
  ["Coxswain's snapshot", { [snapshot]: '' }, 'ours'],
  ['the marker of a member whose log is not mounted', { begun: '' }, undefined],
  ["upstream's log", { [segment]: upstreamLog }, 'upstream'],
  ['nothing', {}, 'upstream'],
])('the format of member/snap/db beside %s', (_, contents, format) => {
  const directory = temporaryDirectory('etcd-format-');
  for (const [name, content] of Object.entries({ ...contents, 'snap/db': '' })) {
    const file = path.join(directory, 'member', name);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, content);
  }
  expect(formatIn(new NodeFileSystem(), directory)).toBe(format);
});
