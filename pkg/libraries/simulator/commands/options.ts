import { scanFlags } from '../../../base/flags/scan-flags.ts';
import { CommandError } from '../command-error.ts';

/** Parsed arguments. An option is identified by the first of its names. */
export interface Options {
  readonly has: (...names: readonly string[]) => boolean;
  /** Returns the last value of an option. */
  readonly value: (name: string) => string | undefined;
  readonly values: (name: string) => readonly string[];
  /** Returns an option's value as a non-negative number. Throws CommandError if it is not one. */
  readonly number: (name: string, fallback: number) => number;
  readonly operands: readonly string[];
}

interface ParseSettings {
  /** Treat everything from the first operand on as operands, for commands that run other commands. */
  readonly stopsAtOperand?: boolean;
  /** Called for an unsupported option instead of throwing. */
  readonly onUnsupported?: (option: string) => void;
}

const usageCode = 2;
const dashed = (name: string): string => (name.length === 1 ? `-${name}` : `--${name}`);

/**
 * Parses an argv like getopt_long, and throws CommandError for an unsupported option.
 *
 * `spec` lists the options, separated by spaces. `|` separates the names of one option, and a trailing colon means that
 * it takes a value: `'q|quiet n|lines:'`.
 */
export function getopt(argv: readonly string[], spec: string, settings: ParseSettings = {}): Options {
  const known = spec
    .split(/\s+/)
    .filter((entry) => entry !== '')
    .map((entry) => ({
      names: entry.replace(/:$/, '').split('|'),
      impliedValue: entry.endsWith(':') ? undefined : '',
    }));
  const found: (readonly [name: string, value: string])[] = [];
  const operands: string[] = [];
  const args = argv.slice(1);
  const rejectOption = (option: string): never => {
    const supported = known.map(({ names }) => dashed(names[0] ?? '')).join(' ');
    throw new CommandError(`unsupported option: ${option} (supported: ${supported || 'none'})`, usageCode);
  };
  const find = (spelling: string) => known.find(({ names }) => names.includes(spelling.replace(/^--?/, '')));
  for (const token of scanFlags(args, find, 'getopt')) {
    if (token.kind === 'missing value')
      throw new CommandError(`option ${token.spelling} requires an argument`, usageCode);
    if (token.kind === 'argument' && settings.stopsAtOperand === true) {
      operands.push(...args.slice(token.index));
      break;
    }
    if (token.kind === 'unknown') (settings.onUnsupported ?? rejectOption)(token.spelling);
    else if (token.kind === 'flag') found.push([token.flag.names[0] ?? '', token.flag.impliedValue ?? token.value]);
    else operands.push(...(token.kind === '--' ? token.rest : [token.value]));
  }
  const values = (name: string): readonly string[] => found.filter(([one]) => one === name).map(([, value]) => value);
  return {
    has: (...names) => found.some(([name]) => names.includes(name)),
    value: (name) => values(name).at(-1),
    values,
    number: (name, fallback) => {
      const text = values(name).at(-1);
      if (text !== undefined && !/^\+?\d*\.?\d+$/.test(text)) throw new CommandError(`invalid number '${text}'`);
      return text === undefined ? fallback : Number(text);
    },
    operands,
  };
}

/**
 * Parses the flags of a simulated server. Real manifests pass many flags that do not matter to the simulation, so an
 * unsupported one is logged as a warning and the server keeps running.
 */
export const parseServerOptions = (
  { argv, err }: { readonly argv: readonly string[]; readonly err: (text: string) => void },
  spec: string,
): Options => getopt(argv, spec, { onUnsupported: (option) => err(`warning: option ${option} is not simulated\n`) });
