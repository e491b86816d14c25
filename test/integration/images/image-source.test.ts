import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { tarOf } from '../../../pkg/cluster/images/testing/sample-images.ts';
import { writeBlob } from '../../../pkg/cluster/images/oci/blob-writer.ts';
import { openSource } from '../../../pkg/cluster/images/sources/image-source.ts';
import { Staging } from '../../../pkg/cluster/images/sources/staging.ts';

jest.mock('../../../pkg/cluster/images/oci/blob-writer.ts');
const directory = temporaryDirectory('image-source-');

// Smaller files are not written at once.
const size = 2 ** 21;
const archive = tarOf({ a: Buffer.alloc(size, 'a'), b: Buffer.alloc(size, 'b') });

test.each([
  ['is truncated', archive.subarray(0, size + 200_000)],
  ['is compressed and truncated', gzipSync(archive.subarray(0, size + 200_000))],
  ['has a bad header', Buffer.concat([archive.subarray(0, size + 512), Buffer.alloc(1024, 'x')])],
])('no write is left running when an archive %s', async (_, bytes) => {
  let running = 0;
  jest.mocked(writeBlob).mockImplementation((...args) => {
    running++;
    return jest
      .requireActual('../../../pkg/cluster/images/oci/blob-writer.ts')
      .writeBlob(...args)
      .finally(() => running--);
  });
  const file = path.join(directory, 'bad.tar');
  writeFileSync(file, bytes);
  await expect(openSource(file, { staging: new Staging(directory), env: {} })).rejects.toThrow(
    'is not a valid tar archive',
  );
  expect(writeBlob).toHaveBeenCalled();
  expect(running).toBe(0);
});
