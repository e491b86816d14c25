import { isAscii } from 'node:buffer';
import {
  closeSync,
  existsSync,
  fstatSync,
  openSync,
  readFileSync,
  readSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { Script } from 'node:vm';
import { brotliDecompressSync } from 'node:zlib';

const file = path.join(__dirname, 'library.cjs');
const cacheFile = path.join(__dirname, 'library.cache');
const packedFile = path.join(__dirname, 'library.br');

/** Writes a cache file atomically. Does nothing if the directory is read-only. */
function writeCacheFile(name: string, bytes: Buffer): void {
  const written = `${name}.${process.pid}`;
  try {
    writeFileSync(written, bytes);
    renameSync(written, name);
  } catch {
    rmSync(written, { force: true });
  }
}

/** Reads the bundle. The npm package ships it compressed to a quarter of its size. */
function readLibrary(): Buffer {
  try {
    return readFileSync(file);
  } catch {
    const bytes = brotliDecompressSync(readFileSync(packedFile));
    writeCacheFile(file, bytes);
    return bytes;
  }
}

/** Reads the code cache into `buffer` if it fits. Allocating 3 MB takes as long as reading them. */
function readCache(buffer: Buffer): Buffer | undefined {
  let descriptor: number | undefined;
  try {
    descriptor = openSync(cacheFile, 'r');
    const { size } = fstatSync(descriptor);
    const bytes = size > buffer.length ? Buffer.allocUnsafeSlow(size) : buffer.subarray(0, size);
    return readSync(descriptor, bytes) === size ? bytes : undefined;
  } catch {
    return undefined;
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

/**
 * Runs library.cjs with V8's code cache, because compilation dominates the import time. If the cache is missing or from
 * another Node.js version, a new one is written on exit.
 *
 * V8 stores an ASCII source in one byte per character. Concatenating the source copies it into V8's heap; as an
 * external string, it makes the first start of a control plane 20% slower.
 */
function runWithCodeCache(bytes: Buffer): void {
  const source = bytes.toString(isAscii(bytes) ? 'latin1' : 'utf8');
  const text = `(function(exports,require,module,__filename,__dirname,expect){${source}\n})`;
  const cachedData = readCache(bytes);
  const script = new Script(text, { filename: file, ...(cachedData === undefined ? {} : { cachedData }) });
  const run = script.runInThisContext() as (...module: readonly unknown[]) => void;
  run(module.exports, require, module, file, __dirname, (globalThis as { readonly expect?: unknown }).expect);
  if (script.cachedDataRejected !== false)
    process.once('exit', () => writeCacheFile(cacheFile, script.createCachedData()));
}

const library = readLibrary();
// Node.js applies a source map only to a file that it loads itself.
if (process.sourceMapsEnabled && existsSync(file)) module.exports = createRequire(__filename)(file);
else runWithCodeCache(library);
