import { readFile } from 'node:fs/promises';
import { setMaxListeners } from 'node:events';
import { readdirSync, statSync } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { SystemClock } from '../../pkg/base/clock.ts';
import { errorMessage } from '../../pkg/base/errors.ts';
import { OptionError } from '../../pkg/base/options.ts';
import { errorText } from '../../pkg/kubectl/error-text.ts';
import { CopyError } from '../../pkg/tools/what-if/copy/copy-error.ts';
import { CommandError } from '../../pkg/tools/what-if/simulate-command.ts';
import { isClean, outcomeJson } from '../../pkg/tools/what-if/outcome/outcome.ts';
import { printOutcome } from '../../pkg/tools/what-if/outcome/print-outcome.ts';
import type { CommandEnvironment } from '../../pkg/tools/what-if/simulation/simulation.ts';
import { whatIf } from '../../pkg/tools/what-if/what-if.ts';
import { chooseContext, LazyTransport } from '../../pkg/kubectl/host/connection.ts';
import { KubeconfigFiles } from '../../pkg/kubectl/host/kubeconfig-files.ts';
import { withServerAddress } from './connection-error.ts';
import { ProgressLine } from '../../pkg/base/progress-line.ts';
import { help, parseArguments } from '../../pkg/tools/what-if/arguments.ts';
import { withSelectedKubeconfig } from '../kubectl/selected-cluster.ts';

/** A pod is unschedulable, is not created or cannot be evicted. */
const problemsCode = 3;
const usageCode = 2;
/** The shell's exit code for a process terminated by SIGINT. */
const interruptedCode = 130;

const files: Omit<CommandEnvironment, 'namespace'> = {
  readFile: (path) => (path === '-' ? buffer(process.stdin).then(String) : readFile(path, 'utf8')),
  listDirectory: async (path) =>
    statSync(path, { throwIfNoEntry: false })?.isDirectory() === true ? readdirSync(path).sort() : undefined,
};

async function run(argv: readonly string[], signal: AbortSignal): Promise<number> {
  const { args, connection, output } = parseArguments(withSelectedKubeconfig(argv));
  const clock = new SystemClock();
  const context = chooseContext(new KubeconfigFiles(connection.text('kubeconfig')), connection);
  const transport = new LazyTransport(() => context, clock);
  const line = new ProgressLine(process.stderr, clock);
  try {
    const environment = { ...files, namespace: context.namespace, progress: (text: string) => line.show(text) };
    const outcome = await whatIf(args, { transport, clock }, environment, signal);
    line.end();
    process.stdout.write(output === 'json' ? outcomeJson(outcome) : printOutcome(outcome));
    return isClean(outcome) ? 0 : problemsCode;
  } catch (err) {
    throw withServerAddress(err, context.server, connection.has('server'));
  } finally {
    line.end();
    transport.close();
  }
}

export async function main(argv: readonly string[]): Promise<void> {
  if (argv.length === 0 || argv.some((word) => /^(?:-h|--help)$/.test(word))) {
    (argv.length === 0 ? process.stderr : process.stdout).write(help);
    process.exitCode = argv.length === 0 ? usageCode : 0;
    return;
  }
  const stopping = new AbortController();
  // All requests share one signal, and many run concurrently: the lists of all kinds, and the evictions of a node.
  setMaxListeners(0);
  process.once('SIGINT', () => stopping.abort(new Error('interrupted')));
  try {
    process.exitCode = await run(argv, stopping.signal);
  } catch (err) {
    if (err instanceof OptionError) throw err;
    if (stopping.signal.aborted) {
      process.exitCode = interruptedCode;
      return;
    }
    const isExpected = err instanceof CopyError || err instanceof CommandError;
    process.stderr.write(`${isExpected ? errorMessage(err) : errorText(err).text}\n`);
    process.exitCode = 1;
  }
}
