import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { tarOf } from '../../testing/sample-images.ts';
import { writeBlob } from '../oci/blob-writer.ts';
import { openSource } from './image-source.ts';
import { Staging } from './staging.ts';

jest.mock('../oci/blob-writer.ts');
const directory = temporaryDirectory('image-source-');

const archive = tarOf({ a: 'small', b: Buffer.alloc(300_000, 'b') });

test.each([
  ['is truncated', archive.subarray(0, 200_000)],
  ['is compressed and truncated', gzipSync(archive.subarray(0, 200_000))],
  ['has a bad header', Buffer.concat([archive.subarray(0, 1024), Buffer.alloc(1024, 'x')])],
])('no write is left running when an archive %s', async (_, bytes) => {
  let running = 0;
  jest.mocked(writeBlob).mockImplementation((...args) => {
    running++;
    return jest
      .requireActual('../oci/blob-writer.ts')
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
