import { setMaxListeners } from 'node:events';
import { errorMessage } from '../../pkg/base/errors.ts';
import { OptionError, parseOptions } from '../../pkg/base/options.ts';
import { checkOperator } from '../../pkg/tools/check-operator/check.ts';
import { formats } from '../../pkg/tools/check-operator/report/format.ts';
import { Progress } from '../../pkg/tools/check-operator/report/progress.ts';
import { checkOperatorOptions, checkOptionsOf, replayArguments } from './options.ts';

export async function main(argv: readonly string[]): Promise<void> {
  const parsed = parseOptions(checkOperatorOptions, argv);
  const options = checkOptionsOf(parsed);
  const output = parsed.string('output');
  if (output !== 'text' && output !== 'json' && output !== 'junit')
    throw new OptionError(`--output: "${output}" must be text, json or junit`);
  // All runs share one signal.
  setMaxListeners(0);
  const interrupt = new AbortController();
  // The operators are in their own process groups, so they must be stopped before this process exits.
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => interrupt.abort());
  const progress = new Progress(process.stderr);
  try {
    const report = await checkOperator(options, {
      replay: (plan) => replayArguments(argv, options.command, plan),
      progress: (...state) => progress.show(...state),
      signal: interrupt.signal,
    }).finally(() => progress.end());
    process.stdout.write(formats[output](report));
    process.exitCode = report.findings.length > 0 ? 1 : 0;
  } catch (err) {
    process.stderr.write(`check-operator: ${interrupt.signal.aborted ? 'interrupted' : errorMessage(err)}\n`);
    process.exitCode = 2;
  }
}
