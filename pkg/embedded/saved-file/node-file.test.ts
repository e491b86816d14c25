import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { create } from 'tar';
import { readSavedFile, savedVersion } from './node-file.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'saved-file-'));
afterAll(() => rmSync(folder, { recursive: true }));

const manifest = {
  format: 'coxswain-node',
  version: 1,
  savedAt: '2026-12-24T05:00:00.000Z',
  processor: 'x64',
  node: 'node-1',
  builtImages: [],
  leftOut: [],
};

/** An archive with a manifest that differs, and these other parts. */
async function written(changed: object = {}, parts = ['objects.json.gz', 'keys.json']): Promise<string> {
  const from = mkdtempSync(path.join(folder, 'parts-'));
  writeFileSync(path.join(from, 'manifest.json'), JSON.stringify({ ...manifest, ...changed }));
  for (const name of parts) writeFileSync(path.join(from, name), 'x'.repeat(2_000));
  const file = path.join(from, 'app.tar');
  await create({ cwd: from, file, portable: true }, ['manifest.json', ...parts]);
  return file;
}

test('a file of this release and of every earlier one is read, also with what a later one has added', async () => {
  const { manifest: read, parts } = await readSavedFile(
    await written({ later: 1 }, ['objects.json.gz', 'keys.json', 'new']),
  );
  expect(read).toMatchObject(manifest);
  expect(parts.get('keys.json')?.bytes).toBe(2_000);
});

test('a file that cannot be opened is refused with its name and the cause', async () => {
  const text = path.join(folder, 'pod.yaml');
  writeFileSync(text, 'kind: Pod\n'.repeat(200));
  const [empty, cut, directory] = [
    path.join(folder, 'empty'),
    path.join(folder, 'cut'),
    path.join(folder, 'directory'),
  ];
  writeFileSync(empty, '');
  writeFileSync(cut, readFileSync(await written()).subarray(0, 3_000));
  mkdirSync(directory);
  const rows: readonly (readonly [file: string, cause: string])[] = [
    [path.join(folder, 'absent'), 'cannot be read: ENOENT'],
    [directory, 'EISDIR'],
    [empty, 'has no saved cluster'],
    [text, 'has no saved cluster'],
    [cut, 'is cut off: its end is missing'],
    [await written({ format: 'coxswain-cluster' }), 'which "coxswain cluster up --from=FILE" opens'],
    [await written({ format: 'other' }), '"saveTo" of a started CoxswainContainer and'],
    [await written({ version: savedVersion + 1 }), `its format is ${savedVersion + 1}, and this one reads up to`],
    [await written({ node: 1 }), 'its manifest has no valid "node"'],
    [await written({}, ['objects.json.gz']), 'is damaged: it has no keys.json'],
  ];
  for (const [file, cause] of rows) {
    const refused = readSavedFile(file);
    await expect(refused).rejects.toThrow(`the saved cluster cannot be opened: ${file} `);
    await expect(refused).rejects.toThrow(cause);
  }
});
