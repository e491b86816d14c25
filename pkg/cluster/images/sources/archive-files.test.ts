import { readdirSync } from 'node:fs';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { must } from '../../../base/assert.ts';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { tarStream, type TarEntry } from '../oci/tar-stream.ts';
import { readArchive } from './archive-files.ts';
import { Staging } from './staging.ts';

function archiveOf(count: number, entry: TarEntry): Readable {
  return Readable.from(tarStream(Array.from({ length: count }, (_, index) => [`entry-${index}`, entry] as const)));
}

test('the small files of a stream are not written before an image needs them', async () => {
  const staging = new Staging(temporaryDirectory('archive-files-'));
  const files = await readArchive(archiveOf(500, { type: 'file', mode: 0o644, content: 'small' }), staging);
  expect(readdirSync(staging.layout.blobs)).toEqual([]);
  expect(await text(must(files('entry-499')?.open, 'the file can be read')())).toBe('small');
});

test('a stream with too many entries is rejected', async () => {
  const staging = new Staging(temporaryDirectory('archive-files-'));
  const reading = readArchive(archiveOf(100_001, { type: 'symlink', target: 'other' }), staging);
  await expect(reading).rejects.toThrow('it has more than 100000 entries');
});
