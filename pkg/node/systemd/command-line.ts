import { type FlagSyntax, scanFlags } from '../../base/flags/scan-flags.ts';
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
  const options = new Map<Name, readonly string[]>();
  const operands: string[] = [];
  for (const token of scanFlags(argv, (spelling) => findOption(spelling, table), 'getopt')) {
    if (token.kind === 'unknown') throw usageFailure(`Unrecognized option '${token.spelling}'.`, table);
    if (token.kind === 'missing value')
      throw usageFailure(`Option '--${token.flag.name}' requires an argument.`, table);
    if (token.kind !== 'flag') {
      operands.push(...(token.kind === '--' ? token.rest : [token.value]));
      continue;
    }
    const { name, impliedValue, optionalValue } = token.flag;
    if (token.source === 'same word' && impliedValue !== undefined && optionalValue === undefined) {
      throw usageFailure(`Option '--${name}' doesn't allow an argument.`, table);
    }
    options.set(name, [...(options.get(name) ?? []), token.value]);
  }
  return { options, operands };
}

function usageFailure(problem: string, { advice }: OptionSyntax<string>): CommandFailure {
  return new CommandFailure(`${problem}\n${advice}`);
}

function completeName<Name extends string>(start: string, table: OptionSyntax<Name>): Name | undefined {
  const candidates = [...table.switches, ...table.withValues].filter((name) => name.startsWith(start));
  const name = candidates.length === 1 ? candidates[0] : candidates.find((candidate) => candidate === start);
  if (name === undefined && candidates.length > 0) throw usageFailure(`Ambiguous option '--${start}'.`, table);
  return name;
}

function findOption<Name extends string>(
  spelling: string,
  table: OptionSyntax<Name>,
): (FlagSyntax & { readonly name: Name }) | undefined {
  const name = spelling.startsWith('--') ? completeName(spelling.slice(2), table) : table.letters[spelling.charAt(1)];
  if (name === undefined) return undefined;
  if (table.withValues.includes(name)) return { name };
  return { name, impliedValue: '', optionalValue: table.optionalValues?.[name] };
}
