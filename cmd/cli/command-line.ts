import { parseArgs } from 'node:util';
import { OptionError, rejectSeparateBoolean } from '../../pkg/base/option-error.ts';
import type { FlagSyntax } from '../../pkg/cluster-model/settings/setting.ts';
import { otherToolsHint } from './other-tools.ts';

/** The shell completions of a value: a fixed list, or a kind of name. */
export type Completions = readonly string[] | 'cluster' | 'node' | 'file' | 'command';

export interface FlagRow extends Omit<FlagSyntax, 'completes'> {
  readonly name: string;
  readonly short?: string | undefined;
  readonly completes?: Completions;
  readonly hidden?: boolean | undefined;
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
  withArgs(args: readonly string[]): CommandLine {
    return new CommandLine(args, this.passed, this.#values);
  }
  all(name: string): readonly string[] | undefined {
    return this.#values.get(name);
  }
  text(name: string): string | undefined {
    return this.all(name)?.at(-1);
  }
  boolean(name: string): boolean | undefined {
    const text = this.text(name);
    return text === undefined ? undefined : text === 'true';
  }
}

export function flagOf(command: CommandRow, word: string): FlagRow | undefined {
  return command.flags.find(({ name, short }) => word === `--${name}` || (short !== undefined && word === `-${short}`));
}

function checkedValue({ name, value: placeholder, bare }: FlagRow, text: string | undefined): string {
  if (placeholder === undefined) {
    if (text === undefined || text === 'true' || text === 'false') return text ?? 'true';
    throw new OptionError(`--${name}: must be true or false, not "${text}"`);
  }
  const value = text ?? bare ?? '';
  if (value === '') throw new OptionError(`--${name} needs a value: ${placeholder}`);
  return value;
}

/** Parses the arguments after the command name. Returns 'help' for --help or -h. */
export function parseCommandLine(command: CommandRow, words: readonly string[]): CommandLine | 'help' {
  // A flag with an optional value takes the next word only if that is a number.
  const isBare = ({ name, bare }: FlagRow): boolean =>
    bare !== undefined && !words.some((word, at) => word === `--${name}` && /^\d+$/.test(words[at + 1] ?? ''));
  const options = command.flags.map((flag) => {
    const type = flag.value === undefined || isBare(flag) ? 'boolean' : 'string';
    return [flag.name, { type, ...(flag.short !== undefined && { short: flag.short }) }] as const;
  });
  const { tokens } = parseArgs({ args: [...words], options: Object.fromEntries(options), strict: false, tokens: true });
  const [args, values] = [[] as string[], new Map<string, readonly string[]>()];
  for (const token of tokens) {
    if (command.passesThrough === true && token.kind === 'option-terminator')
      return new CommandLine(args, words.slice(token.index + 1), values);
    if (command.passesThrough === true && token.kind === 'positional' && args.length > 0)
      return new CommandLine(args, words.slice(token.index), values);
    if (token.kind === 'positional') args.push(token.value);
    if (token.kind !== 'option') continue;
    if (token.rawName === '--help' || token.rawName === '-h') return 'help';
    const flag = flagOf(command, token.rawName);
    if (flag === undefined) throw new OptionError(`unknown flag ${token.rawName}${otherToolsHint(token.rawName)}`);
    if (flag.value === undefined && token.value === undefined)
      rejectSeparateBoolean(`--${flag.name}`, words[token.index + 1]);
    const isNextFlag = token.inlineValue === false && token.value.startsWith('--');
    // In -n=dev, the "=" is not part of the value.
    const text = token.inlineValue === true && token.rawName.length === 2 ? token.value.replace(/^=/, '') : token.value;
    const earlier = flag.repeats === true ? (values.get(flag.name) ?? []) : [];
    values.set(flag.name, [...earlier, checkedValue(flag, isNextFlag ? '' : text)]);
  }
  const surplus = args[command.argumentsMax ?? Infinity];
  if (surplus !== undefined) throw new OptionError(`unexpected argument "${surplus}"`);
  return new CommandLine(args, [], values);
}
