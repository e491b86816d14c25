import { OptionError } from '../../pkg/base/option-error.ts';

/** What shell completion offers: fixed words, or a kind of name. */
export type Completes = readonly string[] | 'cluster' | 'node' | 'file' | 'command';

export interface FlagRow {
  readonly name: string;
  readonly short?: string;
  /** The placeholder in the help. A flag without one is a switch. */
  readonly value?: string;
  /** Makes the value, which is a number, optional: this is the value of the flag alone. */
  readonly bare?: string;
  readonly repeats?: boolean;
  readonly completes?: Completes;
  readonly hidden?: boolean;
  readonly prose: string;
}

export interface CommandRow {
  readonly group: string;
  readonly summary: string;
  readonly details?: string;
  /** The arguments, as the help shows them. */
  readonly usage?: string;
  readonly argumentsMax?: number;
  readonly completes?: Completes;
  /** The words from the second argument on are another command line. */
  readonly passesOn?: boolean;
  readonly flags: readonly FlagRow[];
}

/** A parsed command line. */
export class CommandLine {
  readonly args: readonly string[];
  /** The other command line, for a command that has one. */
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
  /** The values of a flag that repeats, split at commas. */
  list(name: string): readonly string[] | undefined {
    return this.all(name)?.flatMap((text) => text.split(',').filter((part) => part !== ''));
  }
  text(name: string): string | undefined {
    return this.all(name)?.at(-1);
  }
  integer(name: string): number | undefined {
    const text = this.text(name);
    if (text !== undefined && !/^-?\d+$/.test(text))
      throw new OptionError(`--${name}: "${text}" is not a whole number`);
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
    throw new OptionError(`--${flag.name}: "${attached}" is neither true nor false`);
  }
  if (attached === undefined && flag.bare !== undefined && !/^\d+$/.test(rest[0] ?? '')) return flag.bare;
  const value = attached ?? (rest[0]?.startsWith('--') === true ? undefined : rest.shift());
  if (value === undefined || value === '') throw new OptionError(`--${flag.name} needs a value: ${flag.value}`);
  return value;
}

/** Parses the words after the command's name. Returns 'help' when they ask for it. */
export function parseCommandLine(command: CommandRow, words: readonly string[]): CommandLine | 'help' {
  const [rest, args, values] = [[...words], [] as string[], new Map<string, readonly string[]>()];
  for (let word = rest.shift(); word !== undefined && word !== '--'; word = rest.shift()) {
    if (word === '--help' || word === '-h') return 'help';
    if (word === '-' || !word.startsWith('-')) {
      if (command.passesOn === true && args.length > 0) return new CommandLine(args, [word, ...rest], values);
      args.push(word);
      continue;
    }
    const [, name = '', attached] = /^(--[^=]*|-.)(?:=?(.*))?$/s.exec(word) ?? [];
    const flag = flagOf(command, name);
    if (flag === undefined) throw new OptionError(`unknown flag ${name}`);
    const value = valueOf(flag, word === name ? undefined : (attached ?? ''), rest);
    values.set(flag.name, [...(flag.repeats === true ? (values.get(flag.name) ?? []) : []), value]);
  }
  if (command.passesOn === true) return new CommandLine(args, rest, values);
  const all = [...args, ...rest];
  const surplus = all[command.argumentsMax ?? Infinity];
  if (surplus !== undefined) throw new OptionError(`unexpected argument "${surplus}"`);
  return new CommandLine(all, [], values);
}
