import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { ImageIndex } from './image-index.ts';

test('if ctr rejects an archive early, the rest of the upload is read and the error is reported', async () => {
  const directory = mkdtempSync(path.join(tmpdir(), 'image-index-'));
  writeFileSync(path.join(directory, 'ctr'), '#!/bin/sh\necho "not an archive" >&2\nexit 1\n', { mode: 0o755 });
  const replaced = jest.replaceProperty(process, 'env', { PATH: directory });
  const upload = Readable.from(Array.from({ length: 64 }, () => Buffer.alloc(2 ** 16)));
  const outcome = await new ImageIndex(directory).add(upload);
  replaced.restore();
  rmSync(directory, { recursive: true });
  expect(outcome).toEqual({ ok: false, text: 'not an archive' });
  await expect(finished(upload)).resolves.toBeUndefined();
});
