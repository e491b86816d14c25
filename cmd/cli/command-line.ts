import { OptionError } from '../../pkg/base/option-error.ts';

/** The shell completions of a value: a fixed list, or a kind of name. */
export type Completions = readonly string[] | 'cluster' | 'node' | 'file' | 'command';

export interface FlagRow {
  readonly name: string;
  readonly short?: string;
  /** The placeholder in the help. A flag without one is boolean. */
  readonly value?: string;
  /** Makes a numeric value optional. This is the value when the flag is given alone. */
  readonly bare?: string;
  readonly repeats?: boolean;
  readonly completes?: Completions;
  readonly hidden?: boolean;
  readonly description: string;
}

export interface CommandRow {
  readonly group: string;
  readonly summary: string;
  readonly details?: string;
  /** The arguments, as the help shows them. */
  readonly usage?: string;
  readonly argumentsMax?: number;
  readonly completes?: Completions;
  /** Everything after the first argument is a command to pass through. */
  readonly passesThrough?: boolean;
  readonly flags: readonly FlagRow[];
}

/** A parsed command line. */
export class CommandLine {
  readonly args: readonly string[];
  /** The command to pass through, if any. */
  readonly passed: readonly string[];
  readonly #values: ReadonlyMap<string, readonly string[]>;
  constructor(args: readonly string[], passed: readonly string[], values: ReadonlyMap<string, readonly string[]>) {
    this.args = args;
    this.passed = passed;
    this.#values = values;
  }
  all(name: string): readonly string[] | undefined {
    return this.#values.get(name);
  }
  /** Returns the values of a repeatable flag, split at commas. */
  list(name: string): readonly string[] | undefined {
    return this.all(name)?.flatMap((text) => text.split(',').filter((part) => part !== ''));
  }
  text(name: string): string | undefined {
    return this.all(name)?.at(-1);
  }
  integer(name: string): number | undefined {
    const text = this.text(name);
    if (text !== undefined && !/^-?\d+$/.test(text)) throw new OptionError(`--${name}: "${text}" is not an integer`);
    return text === undefined ? undefined : Number(text);
  }
  boolean(name: string): boolean | undefined {
    const text = this.text(name);
    return text === undefined ? undefined : text === 'true';
  }
}

export function flagOf(command: CommandRow, word: string): FlagRow | undefined {
  return command.flags.find(({ name, short }) => word === `--${name}` || (short !== undefined && word === `-${short}`));
}

/** Takes the value of a flag from `rest` unless it came after "=". */
function valueOf(flag: FlagRow, attached: string | undefined, rest: string[]): string {
  if (flag.value === undefined) {
    if (attached === undefined || attached === 'true' || attached === 'false') return attached ?? 'true';
    throw new OptionError(`--${flag.name}: must be true or false, not "${attached}"`);
  }
  if (attached === undefined && flag.bare !== undefined && !/^\d+$/.test(rest[0] ?? '')) return flag.bare;
  const value = attached ?? (rest[0]?.startsWith('--') === true ? undefined : rest.shift());
  if (value === undefined || value === '') throw new OptionError(`--${flag.name} needs a value: ${flag.value}`);
  return value;
}

/** Parses the arguments after the command name. Returns 'help' for --help or -h. */
export function parseCommandLine(command: CommandRow, words: readonly string[]): CommandLine | 'help' {
  const [rest, args, values] = [[...words], [] as string[], new Map<string, readonly string[]>()];
  for (let word = rest.shift(); word !== undefined && word !== '--'; word = rest.shift()) {
    if (word === '--help' || word === '-h') return 'help';
    if (word === '-' || !word.startsWith('-')) {
      if (command.passesThrough === true && args.length > 0) return new CommandLine(args, [word, ...rest], values);
      args.push(word);
      continue;
    }
    const [, name = '', attached] = /^(--[^=]*|-.)(?:=?(.*))?$/s.exec(word) ?? [];
    const flag = flagOf(command, name);
    if (flag === undefined) throw new OptionError(`unknown flag ${name}`);
    const value = valueOf(flag, word === name ? undefined : (attached ?? ''), rest);
    values.set(flag.name, [...(flag.repeats === true ? (values.get(flag.name) ?? []) : []), value]);
  }
  if (command.passesThrough === true) return new CommandLine(args, rest, values);
  const all = [...args, ...rest];
  const surplus = all[command.argumentsMax ?? Infinity];
  if (surplus !== undefined) throw new OptionError(`unexpected argument "${surplus}"`);
  return new CommandLine(all, [], values);
}
