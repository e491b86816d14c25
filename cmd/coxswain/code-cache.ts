import { isAscii } from 'node:buffer';
import { closeSync, existsSync, fstatSync, openSync, readFileSync, readSync, writeFileSync } from 'node:fs';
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

/** A bundle, NAME.cjs, compiled with the V8 code cache in NAME.cache. */
export interface CompiledBundle {
  /** False if there is no cache, or if it was written for another V8 version, other V8 flags or other source. */
  readonly fromCache: boolean;
  /** Runs the bundle as the main module. */
  run(): void;
  /** Rewrites the cache to include every function that has been compiled so far. */
  writeCache(): void;
}

/** With `eager`, the cache is not read, and all functions are compiled now instead of at their first call. */
export function compileBundle(file: string, { eager = false }: { readonly eager?: boolean } = {}): CompiledBundle {
  const cache = file.replace(/\.cjs$/, '.cache');
  const cachedData = !eager && existsSync(cache) ? readFileSync(cache) : undefined;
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
    writeCache: () => writeFileSync(cache, script.createCachedData()),
  };
}
