import path from 'node:path';
import { compileBundle } from './code-cache.ts';

/**
 * Usage: compile.cjs NAME [FLAGS]
 *
 * Runs a bundle in this directory, with --help by default, and writes its V8 code cache to NAME.cache on exit. The
 * cache is valid only for this version of Node.js.
 */
const [name = '', ...flags] = process.argv.slice(2);
process.argv = [
  process.execPath,
  path.join(__dirname, '../coxswain.cjs'),
  name,
  ...(flags.length > 0 ? flags : ['--help']),
];
const program = compileBundle(path.join(__dirname, `${name}.cjs`));
process.on('exit', () => program.writeCache());
program.run();
