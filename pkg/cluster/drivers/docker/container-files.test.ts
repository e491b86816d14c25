import { linkSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Readable } from 'node:stream';
import { buffer, text } from 'node:stream/consumers';
import type { Container } from 'dockerode';
import { listSync } from 'tar';
import { downloadFile, installationArchive, installationStamp, uploadFile } from './container-files.ts';

const root = mkdtempSync(path.join(tmpdir(), 'container-files-'));
const at = (name: string): string => path.join(root, name);
afterAll(() => rmSync(root, { recursive: true }));

test('an installation arrives executable and without links, under fixed names', async () => {
  for (const name of ['d/images', 'd/node', 'd/probe', 'out/other']) mkdirSync(at(name), { recursive: true });
  for (const name of ['d/node/a.sh', 'out/other.cjs', 'out/other/start.cjs'])
    writeFileSync(at(name), name, { mode: 0o600 });
  linkSync(at('d/node/a.sh'), at('d/node/b.sh'));
  const installation = { deployDirectory: at('d'), bundle: at('out/other.cjs') };
  const files: string[] = [];
  listSync({
    input: await buffer(installationArchive(installation, '/to')),
    onEntry: ({ type, path: name, mode }) => type !== 'Directory' && files.push(`${type} ${mode?.toString(8)} ${name}`),
  });
  const names = ['deploy/node/a.sh', 'deploy/node/b.sh', 'dist/coxswain.cjs', 'dist/coxswain/start.cjs'];
  expect(files.sort()).toEqual(names.map((name) => `File 755 to/${name}`));
  const stamp = installationStamp(installation);
  writeFileSync(at('out/other/start.cjs'), 'another build');
  expect(installationStamp(installation)).not.toBe(stamp);
});

test('a file survives the way to a container and back, and a truncated one is an error', async () => {
  let stored: Buffer = Buffer.alloc(0);
  const container = {
    putArchive: async (archive: Readable) => void (stored = await buffer(archive)),
    getArchive: () => Promise.resolve(Readable.from([stored])),
  } as unknown as Container;
  const content = 'snäpshot'.repeat(1000);
  writeFileSync(at('file'), content);
  await uploadFile(container, at('file'), '/file');
  expect(await text(await downloadFile(container, '/file'))).toBe(content);
  stored = stored.subarray(0, 2048);
  await expect(downloadFile(container, '/file').then(text)).rejects.toThrow(/truncated/i);
});
