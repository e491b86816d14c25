import { durationProblem } from '../../api/codec/time.ts';
import { plainScalar } from '../../api/yaml/scalars.ts';
import { durationMs } from '../../base/duration.ts';
import { goBoolean, goFlagError, scanFlags } from '../../base/flags/scan-flags.ts';
import { Failure } from '../failure.ts';
import type { Flag, FlagTable } from './flag.ts';

export type GivenFlag = readonly [name: string, value: string];

/** A parsed command line: flags, positional arguments and the arguments after `--`. */
export class Flags {
  readonly args: readonly string[];
  /** The arguments after `--`, which form a container command. */
  readonly rest: readonly string[] | undefined;
  /** The flags and their values, in command-line order. */
  readonly given: readonly GivenFlag[];
  readonly #values: ReadonlyMap<string, readonly string[]>;
  constructor(
    args: readonly string[],
    rest: readonly string[] | undefined,
    given: readonly GivenFlag[],
    values: ReadonlyMap<string, readonly string[]>,
  ) {
    this.args = args;
    this.rest = rest;
    this.given = given;
    this.#values = values;
  }
  has(name: string): boolean {
    return this.#values.has(name);
  }
  text(name: string): string | undefined;
  text(name: string, fallback: string): string;
  text(name: string, fallback?: string): string | undefined {
    return this.#values.get(name)?.at(-1) ?? fallback;
  }
  on(name: string, fallback = false): boolean {
    const value = this.text(name);
    return value === undefined ? fallback : goBoolean(value) === true;
  }
  int(name: string): number | undefined;
  int(name: string, fallback: number): number;
  int(name: string, fallback?: number): number | undefined {
    const value = this.text(name);
    return value === undefined ? fallback : Number(parseInteger(value));
  }
  ms(name: string, fallback: number): number {
    return durationMs(this.text(name) ?? '') ?? fallback;
  }
  all(name: string): readonly string[] {
    return this.#values.get(name) ?? [];
  }
  /** Whether the flag has a non-empty value. Upstream treats an empty selector or name as unset. */
  isSet(name: string): boolean {
    return this.text(name, '') !== '';
  }
  /** Whether -f or -k names manifests. */
  get hasFiles(): boolean {
    return this.has('filename') || this.isSet('kustomize');
  }
  /** Returns a copy that treats the arguments after `--` as positional. */
  withoutDashes(): Flags {
    return new Flags([...this.args, ...(this.rest ?? [])], undefined, this.given, this.#values);
  }
  /** Returns flags with only these positional arguments. */
  only(args: readonly string[]): Flags {
    return new Flags(args, undefined, [], new Map());
  }
}

/** Scripts pass these from variables that may be empty. */
const unsetWhenEmpty = [
  'filename',
  'kustomize',
  'output',
  'template',
  'raw',
  'sort-by',
  'subresource',
  'selector',
  'field-selector',
  'container',
  'context',
  'as',
  'resource-version',
];

/** Parses a command line. Throws Failure with upstream's message for an unknown flag or a missing value. */
export function parseFlags(argv: readonly string[], table: FlagTable, command: string): Flags {
  const help =
    command === 'options'
      ? "Run 'kubectl options' without flags."
      : `See 'kubectl${command === '' ? '' : ` ${command}`} --help' for usage.`;
  const fail = (message: string): Failure => new Failure(`error: ${message}\n${help}`);
  const names = new Map<string, string>();
  for (const [name, { short }] of Object.entries(table)) {
    names.set(`--${name}`, name);
    if (short !== undefined) names.set(`-${short}`, name);
  }
  const find = (spelling: string): Flag | undefined => table[names.get(spelling) ?? ''];
  const values = new Map<string, readonly string[]>();
  const args: string[] = [];
  const given: GivenFlag[] = [];
  const put = (name: string, flag: Flag, value: string): void => {
    const problem = errorOf(flag, value);
    if (problem !== undefined) {
      const shown = flag.short === undefined ? `--${name}` : `-${flag.short}, --${name}`;
      throw fail(`invalid argument ${JSON.stringify(value)} for "${shown}" flag: ${problem}`);
    }
    given.push([name, value]);
    if (value === '' && unsetWhenEmpty.includes(name)) return void values.delete(name);
    values.set(name, [...(values.get(name) ?? []), ...(flag.type === 'list' ? (splitList(value) ?? []) : [value])]);
  };
  for (const token of scanFlags(argv, find)) {
    if (token.kind === '--') return new Flags(args, token.rest, given, values);
    if (token.kind === 'argument') args.push(token.value);
    else if (token.kind === 'flag') put(names.get(token.spelling) ?? '', token.flag, token.value);
    else throw fail(goFlagError(token));
  }
  return new Flags(args, undefined, given, values);
}

/** Reads an integer as Go does: 010 is 8, and 0x10 is 16. */
function parseInteger(value: string): bigint | undefined {
  const parsed = plainScalar(value);
  return typeof parsed === 'bigint' ? parsed : undefined;
}

/** Splits a line of CSV, in which quotes protect commas. Returns undefined for a misplaced quote. */
function splitList(value: string): readonly string[] | undefined {
  const items: string[] = [];
  const item = /(?:"((?:[^"]|"")*)"|([^",]*))(,|$)/y;
  for (let hasMore = value !== ''; hasMore;) {
    const [, quoted, plain = '', comma] = item.exec(value) ?? [];
    if (comma === undefined) return undefined;
    items.push(quoted?.replaceAll('""', '"') ?? plain);
    hasMore = comma === ',';
  }
  return items;
}

function errorOf({ type }: Flag, value: string): string | undefined {
  const quoted = JSON.stringify(value);
  if (type === 'list' && splitList(value) === undefined) return 'parse error on line 1: bare " in non-quoted-field';
  if (type === 'int' && parseInteger(value) === undefined) return `strconv.ParseInt: parsing ${quoted}: invalid syntax`;
  if (type === 'bool' && goBoolean(value) === undefined) return `strconv.ParseBool: parsing ${quoted}: invalid syntax`;
  return type === 'duration' && durationMs(value) === undefined
    ? (durationProblem(value) ?? `time: invalid duration ${quoted}`)
    : undefined;
}
