import { createReadStream, createWriteStream } from 'node:fs';
import { appendFile, mkdir, readdir, rename, rm, stat } from 'node:fs/promises';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { ifMissing } from '../../base/errors.ts';
import type { AuditDisk } from './rotating-file.ts';

/** Implements AuditDisk with the file system and standard output. */
export const nodeDisk: AuditDisk = {
  append: (file, bytes) => appendFile(file, bytes, { mode: 0o600 }),
  size: (file) => stat(file).then(({ size }) => size, ifMissing(0)),
  rename,
  remove: (file) => rm(file, { force: true }),
  names: (directory) => readdir(directory === '' ? '.' : directory).catch(ifMissing([])),
  makeDirectory: async (directory) => {
    await mkdir(directory === '' ? '.' : directory, { recursive: true, mode: 0o700 });
  },
  async compress(file) {
    await pipeline(createReadStream(file), createGzip(), createWriteStream(`${file}.gz`, { mode: 0o600 }));
    await rm(file);
  },
  print: (bytes) =>
    new Promise((resolve, reject) => {
      process.stdout.write(bytes, (err) => {
        if (err === null || err === undefined) resolve();
        else reject(err);
      });
    }),
};
