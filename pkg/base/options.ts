import { parseDurationMs } from './duration.ts';
import { editDistance } from './edit-distance.ts';
import type { OptionRow, OptionTable } from './flags/option-table.ts';
import { optionsHelp } from './flags/options-help.ts';
import {
  type FlagProblem,
  type FlagSyntax,
  type FlagToken,
  goBoolean,
  goFlagError,
  isSpelled,
  scanFlags,
} from './flags/scan-flags.ts';
import { defaultGitVersion } from './kubernetes-version.ts';
import { OptionError, rejectSeparateBoolean } from './option-error.ts';

export { OptionError, type OptionRow, type OptionTable };

/** Parses a boolean as Go's flags do. `source` starts the error message. */
export function parseBoolean(text: string, source: string): boolean {
  const value = goBoolean(text);
  if (value === undefined) throw new OptionError(`${source}: "${text}" must be true or false`);
  return value;
}

/** Typed access to parsed options. A name that is not in the table is a bug and throws. */
export class Options {
  readonly #rows: ReadonlyMap<string, OptionRow>;
  /** The values that were specified. */
  readonly #values: ReadonlyMap<string, readonly string[]>;
  readonly args: readonly string[];
  constructor(
    rows: ReadonlyMap<string, OptionRow>,
    values: ReadonlyMap<string, readonly string[]>,
    args: readonly string[],
  ) {
    this.#rows = rows;
    this.#values = values;
    this.args = args;
  }
  #text(name: string): string | undefined {
    if (!this.#rows.has(name)) throw new Error(`option --${name} is not defined`);
    const values = this.each(name);
    return values.length === 0 ? undefined : values.join(',');
  }
  /** Returns the value of each occurrence of a repeatable flag. */
  each(name: string): readonly string[] {
    const value = this.#values.get(name) ?? this.#rows.get(name)?.default ?? [];
    return typeof value === 'string' ? [value] : value;
  }
  /** Returns the rows of the flags that were specified, whatever their values. */
  given(): readonly OptionRow[] {
    return [...this.#rows.values()].filter(({ name }) => this.#values.has(name));
  }
  has(name: string): boolean {
    return this.#text(name) !== undefined;
  }
  string(name: string): string {
    return this.#text(name) ?? '';
  }
  optional(name: string): string | undefined {
    const text = this.#text(name);
    return text === '' ? undefined : text;
  }
  required(name: string): string {
    const text = this.optional(name);
    if (text === undefined) throw new OptionError(`--${name} is required`);
    return text;
  }
  int(name: string): number {
    const text = this.string(name);
    if (!/^[+-]?\d+$/.test(text)) throw new OptionError(`--${name}: "${text}" is not an integer`);
    return Number(text);
  }
  float(name: string): number {
    const value = Number(this.string(name));
    if (Number.isNaN(value)) throw new OptionError(`--${name}: "${this.string(name)}" is not a number`);
    return value;
  }
  bool(name: string): boolean {
    const text = this.#text(name) ?? 'false';
    return parseBoolean(text, `--${name}`);
  }
  durationMs(name: string): number {
    try {
      return parseDurationMs(this.string(name));
    } catch (cause) {
      throw new OptionError(`--${name}: "${this.string(name)}" is not a valid duration (for example, 30s)`, { cause });
    }
  }
  list(name: string): readonly string[] {
    return this.each(name)
      .flatMap((part) => part.split(','))
      .filter((part) => part !== '');
  }
  /** Returns every option of the table with its value as Go prints it: [a,b] for a list, an empty string when unset. */
  all(): Readonly<Record<string, string>> {
    return Object.fromEntries(
      [...this.#rows.values()].map(({ name, type }) => [
        name,
        type === 'list' ? `[${this.list(name).join(',')}]` : this.string(name),
      ]),
    );
  }
  /** Parses key=value pairs. */
  map(name: string): ReadonlyMap<string, string> {
    return new Map(
      this.list(name).map((pair) => {
        const at = pair.indexOf('=');
        if (at < 0) throw new OptionError(`--${name}: "${pair}" must have the form key=value`);
        return [pair.slice(0, at), pair.slice(at + 1)];
      }),
    );
  }
}

/** Every program has these, unless its table has a flag of that name. */
const helpRow: OptionRow = { name: 'help', short: 'h', type: 'bool', description: '' };
const versionRow: OptionRow = { name: 'version', type: 'bool', description: '' };

interface ScannedOption extends FlagSyntax {
  readonly row: OptionRow;
}

/** Kubernetes' programs also accept underscores, as in --max_pods. */
export function scanOptions(rows: readonly OptionRow[], argv: readonly string[]): Iterable<FlagToken<ScannedOption>> {
  const allRows = [...rows, helpRow, versionRow];
  return scanFlags(argv, (spelling) => {
    const dashed = spelling.replaceAll('_', '-');
    const row =
      allRows.find((each) => isSpelled(each, spelling) || isSpelled(each, dashed)) ??
      rows.find(({ formerName }) => formerName !== undefined && dashed === `--${formerName}`);
    return row && { row, impliedValue: row.type === 'bool' ? 'true' : undefined };
  });
}

function flagError(problem: FlagProblem<ScannedOption>, rows: readonly OptionRow[]): OptionError {
  const isSimilar = ({ name, hidden }: OptionRow): boolean =>
    hidden !== true && editDistance(`--${name}`, problem.spelling) <= 2;
  const similar = problem.kind === 'unknown' && problem.letters === undefined ? rows.find(isSimilar) : undefined;
  return new OptionError(`${goFlagError(problem)}${similar === undefined ? '' : `; did you mean --${similar.name}?`}`);
}

function printAndExit(text: string): never {
  process.stdout.write(text);
  process.exit(0);
}

/**
 * Parses `argv` (without node and script) as Go's flags do: a boolean stands alone (--secure) or has its value in the
 * same word (--secure=false). Exits after printing the help or the version. Throws OptionError.
 */
export function parseOptions(table: OptionTable, argv: readonly string[]): Options {
  const values = new Map<string, readonly string[]>();
  const args: string[] = [];
  for (const token of scanOptions(table.rows, argv)) {
    if (token.kind === 'argument') args.push(token.value);
    else if (token.kind === '--') args.push(...token.rest);
    else if (token.kind !== 'flag') throw flagError(token, table.rows);
    else if (token.flag.row === helpRow) printAndExit(optionsHelp(table, process.stdout.columns));
    else if (token.flag.row === versionRow) {
      if (goBoolean(token.value) !== false) printAndExit(`${table.version ?? defaultGitVersion}\n`);
    } else {
      const { name, type } = token.flag.row;
      if (token.source === 'implied') rejectSeparateBoolean(`--${name}`, argv[token.index + 1]);
      const earlier = type === 'list' || type === 'map' ? (values.get(name) ?? []) : [];
      values.set(name, [...earlier, token.value]);
    }
  }
  const surplus = args.slice(table.argumentsMax ?? 0).find((word) => word !== '');
  if (surplus !== undefined) throw new OptionError(`unexpected argument "${surplus}"; see "${table.name} --help"`);
  return new Options(new Map(table.rows.map((row) => [row.name, row])), values, args);
}
