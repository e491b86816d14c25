import { isAscii } from 'node:buffer';
import {
  closeSync,
  fstatSync,
  mkdirSync,
  openSync,
  readFileSync,
  readSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import Module, { createRequire } from 'node:module';
import path from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { Script } from 'node:vm';

const head = Buffer.from('(function(exports,require,module,__filename,__dirname){');
const tail = Buffer.from('\n})');

/**
 * Reads a file directly between `head` and `tail`. Copying megabytes of source would add milliseconds to every start.
 */
function readWrapped(file: string): Buffer {
  const fd = openSync(file, 'r');
  try {
    const { size } = fstatSync(fd);
    const text = Buffer.allocUnsafeSlow(head.length + size + tail.length);
    head.copy(text);
    for (let at = 0, read = 1; read > 0 && at < size; at += read)
      read = readSync(fd, text, head.length + at, size - at, at);
    tail.copy(text, head.length + size);
    return text;
  } finally {
    closeSync(fd);
  }
}

/** The cache may be missing, or belong to another user. */
function readCache(file: string): Buffer | undefined {
  try {
    return readFileSync(file);
  } catch {
    return undefined;
  }
}

/** Other processes may read the cache at any time. */
function writeAtomically(file: string, content: () => Buffer): void {
  const partial = `${file}.${process.pid}`;
  mkdirSync(path.dirname(file), { recursive: true });
  const fd = openSync(partial, 'w', 0o644);
  try {
    writeFileSync(fd, content());
    closeSync(fd);
    renameSync(partial, file);
  } finally {
    rmSync(partial, { force: true });
  }
}

/** Returns the path of the code cache that is shipped with a bundle: NAME.cache for NAME.cjs. */
export function cacheBeside(file: string): string {
  return file.replace(/\.cjs$/, '.cache');
}

interface CompileOptions {
  /** The file with the code cache. By default, it is beside the bundle. */
  readonly cache?: string;
  /** The cache is not read, and all functions are compiled now instead of at their first call. */
  readonly eager?: boolean;
}

/** A bundle that was compiled with V8's code cache. */
export interface CompiledBundle {
  /** False if there is no cache, or if it was written for another V8 version, other V8 flags or other source. */
  readonly fromCache: boolean;
  /** Runs the bundle as the main module. */
  run(): void;
  /** Rewrites the cache, or writes another one, to include every function that has been compiled so far. */
  writeCache(target?: string): void;
}

export function compileBundle(file: string, options: CompileOptions = {}): CompiledBundle {
  const { cache = cacheBeside(file), eager = false } = options;
  const cachedData = eager ? undefined : readCache(cache);
  // Node.js keeps an ASCII string outside the V8 heap if it is decoded as Latin-1. A shebang is not valid inside a
  // function, so it is turned into a comment.
  const text = readWrapped(file);
  if (text.toString('latin1', head.length, head.length + 2) === '#!') text.write('//', head.length, 'latin1');
  if (eager) setFlagsFromString('--no-lazy');
  const script = new Script(text.toString(isAscii(text) ? 'latin1' : 'utf8'), {
    filename: file,
    ...(cachedData === undefined ? {} : { cachedData }),
  });
  // A cache is valid only under the flags with which it was written.
  if (eager) setFlagsFromString('--lazy');
  return {
    fromCache: script.cachedDataRejected === false,
    run: () => {
      const main = new Module(file);
      main.filename = file;
      const start = script.runInThisContext() as (...module: readonly unknown[]) => void;
      start(main.exports, createRequire(file), main, file, path.dirname(file));
    },
    writeCache: (target = cache) => writeAtomically(target, () => script.createCachedData()),
  };
}
