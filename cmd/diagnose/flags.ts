import { OptionError } from '../../pkg/base/options.ts';
import { severities, type Severity } from '../../pkg/tools/diagnosis/model/severity.ts';
import { Failure } from '../../pkg/kubectl/failure.ts';
import { connectionFlags } from '../../pkg/kubectl/flags/flag-sets.ts';
import { duration, on, text } from '../../pkg/kubectl/flags/flag.ts';
import { parseFlags, type Flags } from '../../pkg/kubectl/flags/flags.ts';

export const diagnoseFlagTable = {
  ...connectionFlags,
  namespace: text('n'),
  'all-namespaces': on('A'),
  output: text('o'),
  'fail-on': text(),
  grace: duration(),
  help: on('h'),
};

/** Returns the lowest severity that sets the exit code. Throws OptionError if the flag is invalid. */
export function failingSeverity(flags: Flags): Severity {
  const given = flags.text('fail-on', 'error');
  const severity = severities.find((one) => one === given);
  if (severity === undefined) throw new OptionError(`--fail-on: "${given}" must be error, warning or note`);
  return severity;
}

/** Parses the arguments of `coxswain diagnose`. Throws OptionError if they are invalid. */
export function parseArguments(argv: readonly string[]): Flags {
  let flags: Flags;
  try {
    flags = parseFlags(argv, diagnoseFlagTable, 'diagnose');
  } catch (err) {
    if (!(err instanceof Failure)) throw err;
    throw new OptionError(`${err.message.replace(/^error: /, '').split('\n')[0]}; see "coxswain diagnose --help"`);
  }
  const output = flags.text('output', 'text');
  if (output !== 'text' && output !== 'json') throw new OptionError(`--output: "${output}" must be text or json`);
  if (flags.ms('grace', 0) < 0) throw new OptionError('--grace: must not be negative');
  if (flags.args.length > 0)
    throw new OptionError(`unexpected argument "${flags.args[0]}"; see "coxswain diagnose --help"`);
  if (flags.has('namespace') && flags.on('all-namespaces'))
    throw new OptionError('--namespace and --all-namespaces cannot be combined');
  return flags;
}
