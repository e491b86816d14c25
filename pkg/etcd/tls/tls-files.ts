import { readFileSync, statSync } from 'node:fs';

export interface TlsFiles {
  readonly certFile: string | undefined;
  readonly keyFile: string | undefined;
  readonly trustedCaFile: string | undefined;
}

export interface PemContents {
  readonly cert: Buffer | undefined;
  readonly key: Buffer | undefined;
  readonly ca: Buffer | undefined;
}

export function readTlsFiles({ certFile, keyFile, trustedCaFile }: TlsFiles): PemContents {
  const read = (file: string | undefined): Buffer | undefined => (file === undefined ? undefined : readFileSync(file));
  return { cert: read(certFile), key: read(keyFile), ca: read(trustedCaFile) };
}

/** Returns a string that changes when the file is written or replaced. */
export function fileStamp(file: string): string {
  const { mtimeMs, ino, size } = statSync(file);
  return `${mtimeMs}/${ino}/${size}`;
}

export function tlsFilesStamp({ certFile, keyFile, trustedCaFile }: TlsFiles): string {
  return [certFile, keyFile, trustedCaFile].map((file) => file && fileStamp(file)).join();
}
