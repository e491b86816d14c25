import path from 'node:path';
import { compileProgram } from './code-cache.ts';

/**
 * compile.cjs PROGRAM [FLAGS]   Runs a program of this directory, without flags its --help, and when it ends writes what
 * V8 compiled for it to PROGRAM.cache, for this version of node.
 */
const [name = '', ...flags] = process.argv.slice(2);
process.argv = [
  process.execPath,
  path.join(__dirname, '../coxswain.cjs'),
  name,
  ...(flags.length > 0 ? flags : ['--help']),
];
const program = compileProgram(path.join(__dirname, `${name}.cjs`));
process.on('exit', () => program.writeCache());
program.run();
