import { existsSync } from 'node:fs';
import path from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { afterLoading } from './after-loading.ts';
import { cacheBeside, compileBundle, type CompiledBundle } from './code-cache.ts';
import { suspendHeapFlags } from './heap-flags.ts';

/** The hash of the sources, which the build defines. */
declare const coxswainRelease: string;

/** A process that has run for longer may have dropped its bytecode. See pkg/base/memory/heap.ts. */
const uptimeSecondsMax = 20;

function writeCache(bundle: CompiledBundle, cache: string): void {
  if (process.uptime() > uptimeSecondsMax) return;
  // V8 accepts a cache only under the flags with which it was written.
  suspendHeapFlags();
  try {
    bundle.writeCache(cache);
  } catch {
    // The installation may be read-only. Commands then start more slowly.
  }
}

/**
 * A start and a test suite call most functions only some hundred times. Optimizing those costs more than it saves, so
 * these are ten times V8's thresholds.
 */
function optimizeLater(): void {
  setFlagsFromString('--invocation-count-for-maglev=4000');
  setFlagsFromString('--invocation-count-for-turbofan=30000');
}

/** For deploy/build/train-code-cache.sh, the process writes the cache of what it has run. That needs V8's own flags. */
function runPrepared(file: string): void {
  const { name } = path.parse(file);
  const bundle = compileBundle(file);
  const directory = process.env['COXSWAIN_TRAINED_CACHES'];
  bundle.run();
  if (directory === undefined) afterLoading(name, optimizeLater);
  else process.once('exit', () => writeCache(bundle, path.join(directory, `${name}.cache`)));
}

/**
 * Runs a command's bundle with V8's code cache. Nodes and images have prepared caches. On the host, the first short run
 * with a version of Node.js writes the cache when it exits, so the cache has the functions that the command has used.
 *
 * A `command` of the bundle gets a cache of its own from its first successful run. Until then, it uses the bundle's.
 */
export function runBundle(file: string, command?: string): void {
  if (existsSync(cacheBeside(file))) return runPrepared(file);
  // V8 compares only the length of the source, and a process may exit after the next build.
  const cacheNamed = (name: string): string => path.join(file, '../../code-cache', `${name}-${coxswainRelease}.cache`);
  const bundleCache = cacheNamed(path.parse(file).name);
  const ownCache = command === undefined ? bundleCache : cacheNamed(`${path.parse(file).name}-${command}`);
  const cache = existsSync(ownCache) ? ownCache : bundleCache;
  const bundle = compileBundle(file, { cache });
  process.once('exit', (code) => {
    if (!bundle.fromCache) writeCache(bundle, cache);
    if (cache !== ownCache && code === 0) writeCache(bundle, ownCache);
  });
  bundle.run();
}
