import { existsSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { withEntryPoint } from '../cli/command-names.ts';
import { compileProgram } from './code-cache.ts';
import { suspendHeapFlags } from './heap-flags.ts';
import { deferOptimization } from './jit-flags.ts';

/**
 * start.cjs PROGRAM [FLAGS]   Starts a program from the file that holds it alone and with its compiled code, or from the
 * bundle of all programs.
 */
const restoreHeapFlags = suspendHeapFlags();
process.argv.push(...withEntryPoint(process.argv.splice(2)));
const bundle = path.join(__dirname, '../coxswain.cjs');
const program = path.join(__dirname, `${path.basename(process.argv[2] ?? '')}.cjs`);
// "pgrep kubelet" and "top" go by this name; the command line stays as it is.
try {
  writeFileSync('/proc/self/comm', process.argv[2] === 'cli' ? 'coxswain' : path.basename(process.argv[2] ?? ''));
} catch {
  // Another system than Linux.
}
// "coxswain cluster" gives this file to the machines.
process.argv[1] = bundle;
// Only the complete bundle has a source map.
if (!process.sourceMapsEnabled && existsSync(program.replace(/\.cjs$/, '.cache'))) compileProgram(program).run();
else createRequire(__filename)(bundle);
restoreHeapFlags();
deferOptimization(process.argv[2]);
