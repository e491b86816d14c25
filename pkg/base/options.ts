import { Command, Option } from 'commander';
import { parseDurationMs } from './duration.ts';
import { defaultGitVersion } from './kubernetes-version.ts';
import { OptionError, rejectSeparateBoolean } from './option-error.ts';

export { OptionError };

/** One flag in a command's option table. Names match upstream. The description is shown by --help. */
export interface OptionRow {
  readonly name: string;
  readonly type: 'string' | 'int' | 'float' | 'bool' | 'duration' | 'list' | 'map';
  /** The default value, as typed on a command line. Without it, the option is unset by default. */
  readonly default?: string;
  readonly description: string;
  /** Returns a list of valid names, which continues the description. It is called only for --help. */
  readonly names?: () => string;
  readonly short?: string;
  /** An earlier name of the flag, which still works. */
  readonly formerName?: string;
  /** Accepted without effect, so that upstream's command lines work; --help says so. */
  readonly ignored?: boolean;
  /** The least and the greatest valid value, for `checkFlags`. Those of a duration are in milliseconds. */
  readonly range?: readonly [min: number, max: number];
  /** The valid values, for `checkFlags`. */
  readonly choices?: readonly string[];
  /** How `checkFlags` treats a value other than the default, if the flag has no effect. */
  readonly accepted?: { readonly as: 'harmless' | 'warned' | 'refused'; readonly why: string };
  /** The heading in --help. */
  readonly group?: string;
  /** Hidden from --help, for internal use. */
  readonly hidden?: boolean;
}

/** Parses a boolean as Go's flags do. `source` starts the error message. */
export function parseBoolean(text: string, source: string): boolean {
  if (/^([1tT]|[tT]rue|TRUE)$/.test(text)) return true;
  if (/^([0fF]|[fF]alse|FALSE)$/.test(text)) return false;
  throw new OptionError(`${source}: "${text}" must be true or false`);
}

/** Typed access to parsed options. A name that is not in the table is a bug and throws. */
export class Options {
  readonly #rows: ReadonlyMap<string, OptionRow>;
  /** The values that were specified. */
  readonly #values: ReadonlyMap<string, string | readonly string[]>;
  readonly args: readonly string[];
  constructor(
    rows: ReadonlyMap<string, OptionRow>,
    values: ReadonlyMap<string, string | readonly string[]>,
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

export interface OptionTable {
  readonly name: string;
  /** What --version prints. Default: the Kubernetes version. */
  readonly version?: string;
  readonly description: string;
  readonly rows: readonly OptionRow[];
  readonly usage?: string;
  /** The number of arguments that are not flags. Default: 0. */
  readonly argumentsMax?: number;
}

/**
 * Parses `argv` (without node and script). Exits with 0 after printing the help or the version, with 2 after printing
 * an error. Booleans may be bare (--secure) or have a value (--secure=false), as Go's flags do. Throws OptionError for
 * an argument that the command does not take.
 */
export function parseOptions(table: OptionTable, argv: readonly string[]): Options {
  const command = new Command(table.name)
    .description(table.description)
    .version(table.version ?? defaultGitVersion, '--version', 'Print the version and exit.')
    .allowExcessArguments(true)
    .exitOverride((err) => {
      process.exit(err.exitCode === 0 ? 0 : 2);
    });
  if (table.usage !== undefined) command.usage(table.usage);
  const showsHelp = argv.includes('--help') || argv.includes('-h');
  // Users search the lists of names with grep, so a flag's description stays on its line in a pipe.
  if (showsHelp && !process.stdout.isTTY && table.rows.some((row) => row.names !== undefined)) {
    command.configureHelp({ helpWidth: Infinity });
  }
  for (const row of table.rows) {
    command.addOption(commanderOption(showsHelp ? withNames(row) : row));
    if (row.formerName !== undefined)
      command.addOption(
        commanderOption({ name: row.name, type: row.type, description: '', hidden: true }, row.formerName),
      );
  }
  command.parse(normalizeBooleans(table.rows, normalizeSpellings(table.rows, argv)), { from: 'user' });
  const surplus = command.args.slice(table.argumentsMax ?? 0).find((word) => word !== '');
  if (surplus !== undefined) throw new OptionError(`unexpected argument "${surplus}"; see "${table.name} --help"`);
  const values = new Map<string, string | readonly string[]>();
  const given = command.opts<Record<string, string | readonly string[] | boolean>>();
  for (const row of table.rows) {
    const value = given[attributeName(row.name)];
    if (value !== undefined) values.set(row.name, typeof value === 'boolean' ? String(value) : value);
  }
  return new Options(new Map(table.rows.map((row) => [row.name, row])), values, command.args);
}

function withNames(row: OptionRow): OptionRow {
  return row.names === undefined ? row : { ...row, description: `${row.description} ${row.names()}` };
}

function attributeName(name: string): string {
  return name.replace(/-([a-z0-9])/g, (_, letter: string) => letter.toUpperCase());
}

function commanderOption(row: OptionRow, flag = row.name): Option {
  const short = row.short === undefined ? '' : `-${row.short}, `;
  const fallback = row.default === undefined || row.default === '' ? '' : ` (default ${row.default})`;
  const note = row.ignored ? ' Accepted for compatibility; has no effect.' : '';
  const option = new Option(`${short}--${flag} <${row.type}>`, `${row.description}${note}${fallback}`);
  if (row.type === 'bool') option.flags = `${short}--${flag}[=BOOL]`;
  option.attributeName = () => attributeName(row.name);
  // --no-trunc is a flag by that name, not the opposite of --trunc.
  option.negate = false;
  if (row.group !== undefined) option.helpGroup(`${row.group}:`);
  option.hideHelp(row.hidden === true);
  if (row.type === 'list' || row.type === 'map')
    option.argParser((text: string, before: readonly string[] | undefined) => [...(before ?? []), text]);
  return option;
}

/** Rewrites the other spellings that Kubernetes' programs accept: --max_pods, -v=4 and --version=raw. */
function normalizeSpellings(rows: readonly OptionRow[], argv: readonly string[]): readonly string[] {
  const end = argv.includes('--') ? argv.indexOf('--') : argv.length;
  const respell = (word: string): readonly string[] => {
    const [, flag = '', value = ''] = /^(-[\w-]+)(=.*)?$/s.exec(word) ?? [];
    const row = rows.find(
      ({ name, short }) => `--${name}` === flag.replaceAll('_', '-') || (value !== '' && `-${short}` === flag),
    );
    if (row !== undefined) return [`--${row.name}${value}`];
    if (word === '--version=false') return [];
    return [/^--version=(true|raw)$/.test(word) ? '--version' : word];
  };
  return [...argv.slice(0, end).flatMap(respell), ...argv.slice(end)];
}

function normalizeBooleans(rows: readonly OptionRow[], argv: readonly string[]): string[] {
  const flags = new Set(
    rows
      .filter((row) => row.type === 'bool')
      .flatMap((row) => [`--${row.name}`, ...(row.short === undefined ? [] : [`-${row.short}`])]),
  );
  const end = argv.includes('--') ? argv.indexOf('--') : argv.length;
  const isFlag = (at: number): boolean => at < end && flags.has(argv[at] ?? '');
  // Release 2.1.0 accepted "--flag true", and its reference showed that form.
  const isSeparateTrue = (at: number): boolean => isFlag(at - 1) && argv[at]?.toLowerCase() === 'true';
  return argv.flatMap((word, at) => {
    if (isSeparateTrue(at)) return [];
    if (!isFlag(at)) return word;
    const flag = word.startsWith('--') ? word : longName(rows, word);
    if (!isSeparateTrue(at + 1)) rejectSeparateBoolean(flag, argv[at + 1]);
    return `${flag}=true`;
  });
}

function longName(rows: readonly OptionRow[], short: string): string {
  return `--${rows.find((row) => `-${row.short}` === short)?.name ?? ''}`;
}
