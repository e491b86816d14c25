import { once } from 'node:events';
import { linkSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { buffer } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { readCacheArchive } from './cache-archive.ts';

const cache = mkdtempSync(path.join(tmpdir(), 'cache-archive-'));
afterAll(() => rmSync(cache, { recursive: true }));

test('a file is archived while another cluster links to it', async () => {
  // tar cannot finish a file that is larger than the pipe's buffer until the archive is read.
  const content = Buffer.alloc(8 * 2 ** 20, 'x');
  writeFileSync(path.join(cache, 'containerd'), content);
  const archive = await readCacheArchive(cache, ['containerd'], async (output) => {
    await once(output, 'readable');
    // File times advance in steps of several milliseconds.
    await delay(20);
    linkSync(path.join(cache, 'containerd'), path.join(cache, 'link'));
    return buffer(output);
  });
  expect(archive.subarray(512, 512 + content.length).equals(content)).toBe(true);
});

test('a missing file is an error', async () => {
  await expect(readCacheArchive(cache, ['missing'], buffer)).rejects.toThrow(/^tar: /);
});
