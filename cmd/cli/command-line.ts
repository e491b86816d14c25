import { type FlagSyntax as Syntax, isSpelled, scanFlags } from '../../pkg/base/flags/scan-flags.ts';
import { OptionError, rejectSeparateBoolean } from '../../pkg/base/option-error.ts';
import type { FlagSyntax } from '../../pkg/cluster/model/settings/setting.ts';
import { otherToolsHint } from './other-tools.ts';
import { choiceOf, withSource } from '../../pkg/cluster/model/settings/spec-values.ts';

export type NameKind = 'cluster' | 'node' | 'service' | 'checkpoint';

/** The shell completions of a value: a fixed list, or a kind of name. */
export type Completions = readonly string[] | NameKind | 'file' | 'command';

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
  /** The names of the flags that --help shows. The default is all of them. */
  readonly commonFlags?: readonly string[];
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
  /** Throws an OptionError for another value. */
  choice<T extends string>(name: string, choices: readonly T[]): T | undefined {
    const text = this.text(name);
    return text === undefined ? undefined : withSource(`--${name}`, () => choiceOf(text, choices));
  }
}

export function flagOf(command: Pick<CommandRow, 'flags'>, word: string): FlagRow | undefined {
  return command.flags.find((flag) => isSpelled(flag, word));
}

function checkedValue({ name, value: placeholder }: FlagRow, text: string): string {
  if (placeholder === undefined && text !== 'true' && text !== 'false') {
    throw new OptionError(`--${name}: must be true or false, not "${text}"`);
  }
  if (text === '') throw new OptionError(`--${name} needs a value: ${placeholder}`);
  return text;
}

/** A flag with an optional value takes the next word only if that is a number. */
function withSyntax(flag: FlagRow): FlagRow & Syntax {
  if (flag.value === undefined) return { ...flag, impliedValue: 'true' };
  return { ...flag, impliedValue: flag.bare, optionalValue: /^\d+$/ };
}

/** Parses the arguments after the command name. Returns 'help' for --help or -h. */
export function parseCommandLine(command: CommandRow, words: readonly string[]): CommandLine | 'help' {
  const flags = command.flags.map(withSyntax);
  const args: string[] = [];
  const values = new Map<string, readonly string[]>();
  for (const token of scanFlags(words, (spelling) => flags.find((flag) => isSpelled(flag, spelling)))) {
    if (token.kind === '--' || token.kind === 'argument') {
      const isPassed = command.passesThrough === true && (token.kind === '--' || args.length > 0);
      if (isPassed) return new CommandLine(args, token.kind === '--' ? token.rest : words.slice(token.index), values);
      args.push(...(token.kind === '--' ? token.rest : [token.value]));
      continue;
    }
    if (token.spelling === '--help' || token.spelling === '-h') return 'help';
    if (token.kind === 'unknown')
      throw new OptionError(`unknown flag ${token.spelling}${otherToolsHint(token.spelling)}`);
    const { flag } = token;
    const hasValue = token.kind === 'flag' && !(token.source === 'next word' && token.value.startsWith('--'));
    if (hasValue && token.source === 'implied' && flag.value === undefined) {
      rejectSeparateBoolean(`--${flag.name}`, words[token.index + 1]);
    }
    const earlier = flag.repeats === true ? (values.get(flag.name) ?? []) : [];
    values.set(flag.name, [...earlier, checkedValue(flag, hasValue ? token.value : '')]);
  }
  const surplus = args[command.argumentsMax ?? Infinity];
  if (surplus !== undefined) throw new OptionError(`unexpected argument "${surplus}"`);
  return new CommandLine(args, [], values);
}
