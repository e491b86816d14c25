import { mkdtempSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { MemoryStorage } from '../../../apiserver/storage/memory-storage.ts';
import { CheckpointFiles } from './checkpoint-files.ts';
import { MemoryObjectStore } from '../../../node/checkpoint/objects/memory-store.ts';

const value =
  '{"resource":{"name":"widgets","prefix":"/registry/widgets","group":"","kind":"Widget","namespaced":false,' +
  '"storageVersion":"v1"},"key":{"namespace":"","name":"a"},"object":{"size":9007199254740993}}';
/** Every later release must read this. */
const format1 =
  '{"format":"coxswain-checkpoint","version":1,"volumesId":"id","nodes":["m-k8s"],"servedPorts":{"uid":[80]},' +
  `"storeFingerprint":"memory"}\n["widgets/a","${btoa(value)}"]\n`;

const store = new MemoryObjectStore(new MemoryStorage());
let directory: string;
let files: CheckpointFiles;

const file = (name: string) => path.join(directory, `${name}.jsonl.gz`);

beforeEach(() => {
  directory = mkdtempSync(path.join(tmpdir(), 'checkpoint-files-'));
  files = new CheckpointFiles(directory);
  writeFileSync(file('first'), gzipSync(format1));
});
afterEach(() => rmSync(directory, { recursive: true }));

test('a checkpoint is read and written without loss, in a private file of format 4', async () => {
  const saved = await files.load('first', store);
  expect(saved.entries.get('widgets/a')?.object).toEqual({ size: 9007199254740993n });
  await files.save('second', saved);
  const [header = '', ...entries] = gunzipSync(readFileSync(file('second')))
    .toString()
    .split('\n');
  expect(JSON.parse(header)).toEqual({ ...saved, version: 4, entries: undefined });
  expect(entries).toEqual(format1.split('\n').slice(1));
  expect(statSync(file('second')).mode & 0o777).toBe(0o600);
});

test.each([
  ['"version":1', false],
  ['"version":2,"restartPods":true', true],
])('a file with %s gets its own time, and has no record of emptyDir volumes', async (version, restartPods) => {
  writeFileSync(file('old'), gzipSync(format1.replace('"version":1', version)));
  utimesSync(file('old'), 1000, 1000);
  expect(await files.load('old', store)).toMatchObject({ restartPods, hasEmptyDirs: false, takenAtMs: 1_000_000 });
});

test('a removed checkpoint is gone, and the error lists the others', async () => {
  await files.save('second', { ...(await files.load('first', store)), volumesId: 'other' });
  expect(await files.listVolumesIds()).toEqual(['id', 'other']);
  await files.remove('second');
  await expect(files.load('second', store)).rejects.toMatchObject({ fix: 'choose one of these: first' });
});

test.each([
  ['is truncated', gzipSync(format1).subarray(0, -4), 'unexpected end of file'],
  ['is empty', Buffer.alloc(0), 'cannot be read'],
  ['is not compressed', Buffer.from(format1), 'incorrect header check'],
  ['has a later format', gzipSync(format1.replace('"version":1', '"version":5')), 'format 5, which needs a later'],
])('a file that %s is rejected, and does not affect the others', async (_, content, message) => {
  writeFileSync(file('damaged'), content);
  await expect(files.load('damaged', store)).rejects.toThrow(message);
  expect(await files.listVolumesIds()).toContain('id');
});
