import { existsSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { withEntryPoint } from '../cli/command-names.ts';
import { afterLoading } from './after-loading.ts';
import { bundleName, cachedCommand } from './choose-bundle.ts';
import { suspendHeapFlags } from './heap-flags.ts';
import { runBundle } from './run-bundle.ts';

/**
 * Usage: start.cjs SUBCOMMAND [FLAGS]
 *
 * Runs a subcommand from its own bundle, or else from the combined bundle.
 */
const restoreHeapFlags = suspendHeapFlags();
process.argv.push(...withEntryPoint(process.argv.splice(2)));
const bundle = path.join(import.meta.dirname, '../coxswain.cjs');
const program = path.join(import.meta.dirname, `${bundleName(process.argv.slice(2))}.cjs`);
// Sets the process name that pgrep and top show. The command line is unchanged.
try {
  writeFileSync('/proc/self/comm', process.argv[2] === 'cli' ? 'coxswain' : path.basename(process.argv[2] ?? ''));
} catch {
  // Only Linux has this file.
}
// The cluster manager installs this file on the nodes.
process.argv[1] = bundle;
const hasOwnBundle = existsSync(program) && !['compile', 'listen'].includes(path.parse(program).name);
// Only the complete bundle has a source map.
if (hasOwnBundle && !process.sourceMapsEnabled) runBundle(program, cachedCommand(process.argv.slice(2)));
else createRequire(import.meta.filename)(bundle);
afterLoading(process.argv[2], restoreHeapFlags);
