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
import path from 'node:path';
import { Script } from 'node:vm';
import { brotliDecompressSync } from 'node:zlib';

const file = path.join(__dirname, 'library.cjs');
const cacheFile = path.join(__dirname, 'library.cache');
const packedFile = path.join(__dirname, 'library.br');

/** For later processes, where this one may write here. Others see the whole file or none. */
function leave(name: string, bytes: Buffer): void {
  const written = `${name}.${process.pid}`;
  try {
    writeFileSync(written, bytes);
    renameSync(written, name);
  } catch {
    rmSync(written, { force: true });
  }
}

/** The npm package has it compressed, to a quarter. */
function readLibrary(): Buffer {
  try {
    return readFileSync(file);
  } catch {
    const bytes = brotliDecompressSync(readFileSync(packedFile));
    leave(file, bytes);
    return bytes;
  }
}

/** Reads it over what `room` holds, if it fits: new memory for 3 MB costs as much as reading them. */
function readCache(room: Buffer): Buffer | undefined {
  let descriptor: number | undefined;
  try {
    descriptor = openSync(cacheFile, 'r');
    const { size } = fstatSync(descriptor);
    const bytes = size > room.length ? Buffer.allocUnsafeSlow(size) : room.subarray(0, size);
    return readSync(descriptor, bytes) === size ? bytes : undefined;
  } catch {
    return undefined;
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

/**
 * Runs library.cjs with what V8 kept of its last compilation, which is most of the time of an import. The cache of another
 * node, or none, costs time only; the process then leaves its own behind, where it may write here.
 *
 * For an ASCII text, V8 needs one byte per character. Since the text is joined
 * here, V8 copies it into its own heap: the first start of a control plane takes a fifth longer when it stays outside.
 */
function runWithCodeCache(bytes: Buffer): void {
  const source = bytes.toString(isAscii(bytes) ? 'latin1' : 'utf8');
  const text = `(function(exports,require,module,__filename,__dirname,expect){${source}\n})`;
  const cachedData = readCache(bytes);
  const script = new Script(text, { filename: file, ...(cachedData === undefined ? {} : { cachedData }) });
  const run = script.runInThisContext() as (...module: readonly unknown[]) => void;
  run(module.exports, require, module, file, __dirname, (globalThis as { readonly expect?: unknown }).expect);
  if (script.cachedDataRejected !== false) process.once('exit', () => leave(cacheFile, script.createCachedData()));
}

const library = readLibrary();
// Node.js applies a source map only to a file that it loads itself.
if (process.sourceMapsEnabled && existsSync(file)) module.exports = require(file);
else runWithCodeCache(library);
