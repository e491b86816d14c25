import { runProgram } from '../coxswain/run-program.ts';
import { runInternalCommand } from './run-internal-command.ts';
import { serve } from './services.ts';

/**
 * Usage: cluster-services.cjs internal SERVICE [FLAGS]
 *
 * Runs a long-lived process of a cluster. It is a separate bundle because that of `coxswain internal` is six times as
 * large, and a process keeps its bundle in memory.
 */
runProgram('internal', () => runInternalCommand(serve, process.argv.slice(3)));
