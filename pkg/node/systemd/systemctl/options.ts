import { CommandFailure } from '../command.ts';
import { type CommandLine, parseCommandLine } from '../command-line.ts';

export const usage = `Usage: systemctl [OPTION...] VERB [UNIT...]

Control the services of this node. It has no systemd, but supports the common parts of unit files, and these verbs:

  start, stop, restart, try-restart, reload, reload-or-restart, kill, reset-failed
  status, cat, show, is-active, is-failed, is-enabled, is-system-running, list-units, list-unit-files
  enable, disable, reenable, mask, unmask, edit, revert, daemon-reload, poweroff`;

export const helpAdvice = 'This node has no systemd. See "systemctl --help".';

const switches = [
  'all',
  'failed',
  'force',
  'full',
  'help',
  'no-block',
  'no-legend',
  'no-reload',
  'now',
  'quiet',
  'runtime',
  'stdin',
  'value',
  'version',
  'wait',
] as const;
const withValues = [
  'drop-in',
  'kill-whom',
  'legend',
  'lines',
  'output',
  'property',
  'P',
  'signal',
  'state',
  'timestamp',
  'type',
] as const;

/** These concern what a node does not have: a pager, passwords, logged-in users, dependencies or a queue of jobs. */
const switchesWithoutEffect = [
  'after',
  'before',
  'fail',
  'ignore-dependencies',
  'ignore-inhibitors',
  'irreversible',
  'no-ask-password',
  'no-pager',
  'no-wall',
  'no-warn',
  'plain',
  'recursive',
  'reverse',
  'show-transaction',
  'show-types',
  'system',
  'with-dependencies',
] as const;
const valuesWithoutEffect = ['check-inhibitors', 'job-mode', 'message', 'preset-mode'] as const;

const table = {
  switches: [...switches, ...switchesWithoutEffect],
  withValues: [...withValues, ...valuesWithoutEffect],
  letters: {
    a: 'all',
    f: 'force',
    h: 'help',
    i: 'ignore-inhibitors',
    l: 'full',
    n: 'lines',
    o: 'output',
    p: 'property',
    P: 'P',
    q: 'quiet',
    r: 'recursive',
    s: 'signal',
    t: 'type',
    T: 'show-transaction',
  },
  advice: helpAdvice,
} as const;

type OptionName = (typeof table)['switches' | 'withValues'][number];
type Options = CommandLine<OptionName>['options'];

export interface Arguments {
  readonly verb: string;
  readonly patterns: readonly string[];
  readonly options: Options;
}

/** As under systemd, a verb ignores the options of other verbs. With these, systemd would do what a node cannot. */
function unsupportedOption({ verb, options }: Arguments): OptionName | undefined {
  if (options.has('wait') && /^(start|restart|kill)$/.test(verb)) return 'wait';
  if (options.has('runtime') && /^(enable|reenable|disable|mask|unmask|edit)$/.test(verb)) return 'runtime';
  if (verb.startsWith('list-') && options.get('output')?.at(-1)?.startsWith('json') === true) return 'output';
  return undefined;
}

export function parseArguments(argv: readonly string[]): Arguments {
  const { options, operands } = parseCommandLine<OptionName>(argv, table);
  const [verb = 'list-units', ...patterns] = operands;
  const option = unsupportedOption({ verb, patterns, options });
  if (option !== undefined) throw new CommandFailure(`--${option} is not supported with ${verb} on this node.`);
  return { verb, patterns, options };
}

/** Returns the entries of an option that can be repeated, or separated by commas. */
export function listOption(options: Options, name: OptionName): readonly string[] {
  return (options.get(name) ?? []).flatMap((value) => value.split(/[, ]/)).filter((entry) => entry !== '');
}
