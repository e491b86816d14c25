import { existsSync } from 'node:fs';
import path from 'node:path';
import { cacheBeside, compileBundle } from './code-cache.ts';
import { suspendHeapFlags } from './heap-flags.ts';

/** The hash of the sources, which the build defines. */
declare const coxswainRelease: string;

/** A process that has run for longer may have dropped its bytecode. See pkg/base/memory/heap.ts. */
const uptimeSecondsMax = 20;

/**
 * Runs a command's bundle with V8's code cache. Nodes and images have prepared caches. On the host, the first short run
 * with a version of Node.js writes the cache when it exits, so the cache has the functions that the command has used.
 */
export function runBundle(file: string): void {
  if (existsSync(cacheBeside(file))) return compileBundle(file).run();
  // V8 compares only the length of the source, and a process may exit after the next build.
  const cache = path.join(file, '../../code-cache', `${path.parse(file).name}-${coxswainRelease}.cache`);
  const bundle = compileBundle(file, { cache });
  if (!bundle.fromCache)
    process.once('exit', () => {
      if (process.uptime() > uptimeSecondsMax) return;
      // V8 accepts a cache only under the flags with which it was written.
      suspendHeapFlags();
      try {
        bundle.writeCache();
      } catch {
        // The installation may be read-only. Commands then start more slowly.
      }
    });
  bundle.run();
}
