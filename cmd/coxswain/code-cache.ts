import { isAscii } from 'node:buffer';
import { closeSync, existsSync, fstatSync, openSync, readFileSync, readSync, writeFileSync } from 'node:fs';
import Module, { createRequire } from 'node:module';
import path from 'node:path';
import { Script } from 'node:vm';

const head = Buffer.from('(function(exports,require,module,__filename,__dirname){');
const tail = Buffer.from('\n})');

/** A file between `head` and `tail`. Each copy of a text of megabytes costs a start milliseconds, so it is read into its place. */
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

/** A program's file, NAME.cjs, compiled with the help of what V8 kept of it in NAME.cache. */
export interface CompiledProgram {
  /** False when there is no cache, or when it is of another V8, of other V8 flags or of another text. */
  readonly fromCache: boolean;
  /** Runs the program as node runs its main module. */
  run(): void;
  /** Writes the cache anew, with every function that has been called so far. */
  writeCache(): void;
}

export function compileProgram(file: string): CompiledProgram {
  const cache = file.replace(/\.cjs$/, '.cache');
  const cachedData = existsSync(cache) ? readFileSync(cache) : undefined;
  // Node.js keeps an ASCII file outside V8's heap when it is read as Latin-1.
  // A comment takes the place of the first line's "#!", which is none inside of a function.
  const text = readWrapped(file);
  if (text.toString('latin1', head.length, head.length + 2) === '#!') text.write('//', head.length, 'latin1');
  const script = new Script(text.toString(isAscii(text) ? 'latin1' : 'utf8'), {
    filename: file,
    ...(cachedData === undefined ? {} : { cachedData }),
  });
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
