/**
 * A build continues without the parts that a cluster can do without. This finds them in its results, so that a cached
 * build is reported too. Failed downloads have their own warnings. Any warning fails a release.
 */
import { existsSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { cacheFiles } from '../model/state/layout.ts';
import { commandFiles, uncompiledCommands } from './bundle-files.ts';
import { busyboxFallback } from './busybox.ts';

function codeCacheFallback(cache: string): string | undefined {
  const directories = readdirSync(cache).filter((name) => name.startsWith('commands-'));
  const commands = directories.flatMap((name) =>
    uncompiledCommands(commandFiles(path.join(cache, name, 'coxswain.cjs'))),
  );
  if (commands.length === 0) return undefined;
  return `these components start more slowly, because their code cache could not be written: ${commands.join(', ')}`;
}

function nginxFallbacks(cache: string): readonly string[] {
  const debs = cacheFiles.debs.pathIn(cache);
  const hasMark = (suite: string, mark: string): boolean => existsSync(path.join(debs, suite, mark));
  const goneSuites = readdirSync(debs).filter((suite) => hasMark(suite, '.gone') && !hasMark(suite, '.complete'));
  return goneSuites.map(
    (suite) =>
      `the built-in images lack the nginx of Debian ${suite}, because no mirror had that release; ` +
      `set DEBIAN_ARCHIVE, and delete ${path.join(debs, suite)} to try again`,
  );
}

/** Returns a warning for each lesser component in a cache whose images are built. */
export function buildFallbacks(cache: string, deployDirectory: string): readonly string[] {
  const warnings = [busyboxFallback(cache, deployDirectory), codeCacheFallback(cache)];
  return [...warnings.filter((warning) => warning !== undefined), ...nginxFallbacks(cache)];
}
