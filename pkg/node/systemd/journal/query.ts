import { spawnSync } from 'node:child_process';
import { CommandFailure } from '../command.ts';
import { type CommandLine, parseCommandLine } from '../command-line.ts';
import type { NodeRoot } from '../node-root.ts';
import { bootTimeFile, logTime } from '../units/service-state.ts';
import { parseTimeSpanMs } from '../units/syntax.ts';

export const journalctlUsage =
  'Usage: journalctl [-u UNIT]... [-n N] [-b] [-f] [-e] [-r] [-q] [-S TIME] [-U TIME] [-o short|short-iso|cat] [-g PATTERN]';

/** Lines are always whole and in UTC, and no message has an explanation in a catalog. */
const switchesWithoutEffect = ['all', 'catalog', 'full', 'no-full', 'system', 'utc'] as const;

const table = {
  switches: [...switchesWithoutEffect, 'boot', 'dmesg', 'follow', 'help', 'no-pager', 'pager-end', 'quiet', 'reverse'],
  withValues: ['grep', 'lines', 'output', 'since', 'unit', 'until'],
  optionalValues: { boot: /^([-+]?\d+|all)$/ },
  letters: {
    a: 'all',
    b: 'boot',
    e: 'pager-end',
    f: 'follow',
    g: 'grep',
    h: 'help',
    k: 'dmesg',
    l: 'full',
    n: 'lines',
    o: 'output',
    q: 'quiet',
    r: 'reverse',
    S: 'since',
    u: 'unit',
    U: 'until',
    x: 'catalog',
  },
  advice: journalctlUsage,
} as const;

type OptionName = (typeof table)['switches' | 'withValues'][number];
type Options = CommandLine<OptionName>['options'];

export interface Query {
  readonly options: Options;
  readonly unitPatterns: readonly string[];
  readonly since: string;
  readonly until: string | undefined;
  readonly grep: string | undefined;
  readonly lineCount: number;
  readonly output: 'short' | 'short-iso' | 'cat';
}

/** Parses a time of systemd.time(7), such as "-5m", "yesterday" or "2026-01-02 10:00". */
function parseTime(text: string | undefined): string | undefined {
  if (text === undefined) return undefined;
  const ageMs = /^-| ago$/.test(text) ? parseTimeSpanMs(text.replace(/^-| ago$/, '')) : undefined;
  if (ageMs !== undefined) return logTime(new Date(Date.now() - ageMs));
  const date = /^(yesterday|today|tomorrow)$/.test(text) ? `${text} 00:00` : text;
  const { status, stdout } = spawnSync('date', ['-u', '-d', date, '+%FT%T'], { encoding: 'utf8' });
  if (status !== 0) throw new CommandFailure(`Failed to parse timestamp: ${text}`);
  return stdout.trim();
}

/** Returns the start of the selected boot, or '' for all of them. */
function bootTime(options: Options, root: NodeRoot): string {
  const boot = options.get('boot')?.at(-1) ?? 'all';
  if (boot === 'all') return '';
  if (Number(boot) !== 0)
    throw new CommandFailure('This node can select only its current boot. Use --since and --until.');
  return root.read(bootTimeFile).trim();
}

function lineCount(options: Options): number {
  const lines = options.get('lines')?.at(-1);
  if (lines === undefined) {
    if (options.has('follow') && !options.has('since')) return 10;
    return options.has('pager-end') ? 1000 : Infinity;
  }
  if (lines === 'all') return Infinity;
  if (!/^\d+$/.test(lines)) throw new CommandFailure(`Failed to parse lines '${lines}'; -u selects a unit`);
  return Number(lines);
}

function outputFormat(options: Options): Query['output'] {
  const output = options.get('output')?.at(-1) ?? 'short';
  if (output === 'short' || output === 'short-iso' || output === 'cat') return output;
  throw new CommandFailure(`The output '${output}' is not supported on this node. Use short, short-iso or cat.`);
}

function matchedUnit(match: string): string {
  const name = /^_SYSTEMD_UNIT=(.+)\.service$/.exec(match)?.[1];
  if (name === undefined) throw new CommandFailure(`Failed to add match '${match}'; -u selects a unit`);
  return name;
}

export function parseQuery(argv: readonly string[], root: NodeRoot): Query {
  const { options, operands } = parseCommandLine<OptionName>(argv, table);
  if (options.has('dmesg')) throw new CommandFailure("A node shares the host's kernel. Read its messages on the host.");
  if (options.has('follow') && (options.has('reverse') || options.has('until'))) {
    throw new CommandFailure('--follow cannot be combined with --reverse or --until.');
  }
  const unitPatterns = [...(options.get('unit') ?? []), ...operands.map(matchedUnit)];
  const since = parseTime(options.get('since')?.at(-1)) ?? '';
  const boot = bootTime(options, root);
  return {
    options,
    unitPatterns: unitPatterns.length > 0 ? unitPatterns : ['*'],
    since: since > boot ? since : boot,
    until: parseTime(options.get('until')?.at(-1)),
    grep: options.get('grep')?.at(-1),
    lineCount: lineCount(options),
    output: outputFormat(options),
  };
}
