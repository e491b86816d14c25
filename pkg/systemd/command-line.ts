import { CommandFailure } from './command.ts';

/** The options of a command, in the terms of getopt_long(3). */
export interface OptionSyntax<Name extends string> {
  readonly switches: readonly Name[];
  readonly withValues: readonly Name[];
  /** These switches can have a value. They take the next word only if it matches. */
  readonly optionalValues?: Readonly<Partial<Record<Name, RegExp>>>;
  readonly letters: Readonly<Record<string, Name>>;
  /** Follows each error. */
  readonly advice: string;
}

export interface CommandLine<Name extends string> {
  /** The values of each option, in their order. A switch has the value ''. */
  readonly options: ReadonlyMap<Name, readonly string[]>;
  readonly operands: readonly string[];
}

/** Accepts what getopt_long(3) does: options after operands, joined letters, and any unambiguous start of a name. */
export function parseCommandLine<Name extends string>(
  argv: readonly string[],
  table: OptionSyntax<Name>,
): CommandLine<Name> {
  const words = [...argv];
  const options = new Map<Name, readonly string[]>();
  const operands: string[] = [];
  for (let word = words.shift(); word !== undefined && word !== '--'; word = words.shift()) {
    if (!/^-./.test(word)) {
      operands.push(word);
      continue;
    }
    for (const [name, joinedValue] of word.startsWith('--') ? [longOption(word, table)] : shortOptions(word, table)) {
      const value = joinedValue ?? takeValue(name, words, table);
      options.set(name, [...(options.get(name) ?? []), value]);
    }
  }
  return { options, operands: [...operands, ...words] };
}

type Option<Name> = readonly [name: Name, joinedValue: string | undefined];

function usageFailure(problem: string, { advice }: OptionSyntax<string>): CommandFailure {
  return new CommandFailure(`${problem}\n${advice}`);
}

function longOption<Name extends string>(word: string, table: OptionSyntax<Name>): Option<Name> {
  const [, start = '', value] = /^--([^=]*)(?:=(.*))?$/s.exec(word) ?? [];
  const candidates = [...table.switches, ...table.withValues].filter((name) => name.startsWith(start));
  const name = candidates.length === 1 ? candidates[0] : candidates.find((candidate) => candidate === start);
  if (name === undefined) {
    throw usageFailure(`${candidates.length === 0 ? 'Unrecognized' : 'Ambiguous'} option '--${start}'.`, table);
  }
  const allowsValue = table.withValues.includes(name) || table.optionalValues?.[name] !== undefined;
  if (value !== undefined && !allowsValue) throw usageFailure(`Option '--${name}' doesn't allow an argument.`, table);
  return [name, value];
}

function shortOptions<Name extends string>(word: string, table: OptionSyntax<Name>): readonly Option<Name>[] {
  const name = table.letters[word.charAt(1)];
  if (name === undefined) throw usageFailure(`Unrecognized option '${word.slice(0, 2)}'.`, table);
  const rest = word.slice(2);
  if (rest === '') return [[name, undefined]];
  if (table.withValues.includes(name) || table.optionalValues?.[name]?.test(rest) === true) return [[name, rest]];
  return [[name, ''], ...shortOptions(`-${rest}`, table)];
}

function takeValue<Name extends string>(name: Name, words: string[], table: OptionSyntax<Name>): string {
  const hasValue = table.withValues.includes(name) || table.optionalValues?.[name]?.test(words[0] ?? '') === true;
  const value = hasValue ? words.shift() : '';
  if (value === undefined) throw usageFailure(`Option '--${name}' requires an argument.`, table);
  return value;
}
