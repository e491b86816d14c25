import { durationMs } from '../../base/duration.ts';
import { goBoolean, isSpelled, scanFlags } from '../../base/flags/scan-flags.ts';
import { EtcdctlError } from './errors.ts';

export interface Flag {
  readonly type: 'bool' | 'int' | 'string' | 'list' | 'duration';
  readonly help: string;
  readonly default?: string;
  readonly short?: string;
}
export type FlagTable = Readonly<Record<string, Flag>>;

export const globalFlags: FlagTable = {
  endpoints: { type: 'list', default: '127.0.0.1:2379', help: 'Connect to these gRPC endpoints' },
  cacert: { type: 'string', help: 'Verify servers with this CA bundle' },
  cert: { type: 'string', help: 'Authenticate with this TLS certificate' },
  key: { type: 'string', help: 'Authenticate with this TLS key' },
  user: { type: 'string', help: 'Authenticate as USER or USER:PASSWORD' },
  password: { type: 'string', help: 'Use this password for --user' },
  'command-timeout': { type: 'duration', default: '5s', help: 'Limit the duration of a request' },
  'dial-timeout': { type: 'duration', default: '2s', help: 'Wait at least this long for a connection' },
  'keepalive-time': { type: 'duration', default: '2s', help: 'Ping the server this often, at most every 10s' },
  'keepalive-timeout': { type: 'duration', default: '6s', help: 'Wait this long for the response to a ping' },
  'write-out': { type: 'string', short: 'w', default: 'simple', help: 'Print as simple, json, fields or table' },
  hex: { type: 'bool', help: 'Print keys and values in hexadecimal' },
  help: { type: 'bool', short: 'h', help: 'Show help' },
};

/** Upstream's flags that change what a command does, and that this client lacks. */
const unsupportedFlags = [
  'debug',
  'discovery-srv',
  'discovery-srv-name',
  'insecure-discovery',
  'insecure-skip-tls-verify',
  'insecure-transport',
  'interactive',
  'max-recv-bytes',
  'max-request-bytes',
];

const variableOf = (flag: string): string => `ETCDCTL_${flag.toUpperCase().replaceAll('-', '_')}`;

export interface CommandLine {
  /** The command's name and its arguments before `--`. */
  readonly words: readonly string[];
  /** Undefined if there is no `--`. */
  readonly afterDashes: readonly string[] | undefined;
  readonly given: readonly { readonly name: string; readonly spelling: string; readonly value: string | undefined }[];
}

/** Splits a command line. Flags may come before the command, so `flags` holds those of all commands. */
export function splitCommandLine(argv: readonly string[], flags: FlagTable): CommandLine {
  const rows = Object.entries(flags).map(([name, { type, short }]) => ({
    name,
    short,
    impliedValue: type === 'bool' ? 'true' : undefined,
  }));
  const words: string[] = [];
  const given: CommandLine['given'][number][] = [];
  for (const token of scanFlags(argv, (spelling) => rows.find((row) => isSpelled(row, spelling)))) {
    if (token.kind === '--') return { words, afterDashes: token.rest, given };
    if (token.kind === 'argument') {
      words.push(token.value);
    } else {
      const name = token.kind === 'unknown' ? token.spelling.replace(/^--?/, '') : token.flag.name;
      given.push({ name, spelling: token.spelling, value: token.kind === 'flag' ? token.value : undefined });
    }
  }
  return { words, afterDashes: undefined, given };
}

const isValid: Readonly<Record<Flag['type'], (text: string) => boolean>> = {
  bool: (text) => goBoolean(text) !== undefined,
  int: (text) => /^-?\d+$/.test(text) && BigInt.asIntN(64, BigInt(text)) === BigInt(text),
  duration: (text) => durationMs(text) !== undefined,
  string: () => true,
  list: () => true,
};

/** The validated flags of one command, from the command line and from ETCDCTL_* variables. */
export class Flags {
  readonly #table: FlagTable;
  readonly #values = new Map<string, string>();

  constructor(table: FlagTable, line: CommandLine, env: Readonly<Record<string, string | undefined>>) {
    this.#table = { ...globalFlags, ...table };
    for (const { name, spelling, value } of line.given) this.#set(name, spelling, value);
    for (const name of [...Object.keys(globalFlags), ...unsupportedFlags]) {
      const value = env[variableOf(name)] ?? '';
      if (value === '') continue;
      if (this.#values.has(name))
        throw new EtcdctlError(
          'error',
          `conflicting environment variable ${variableOf(name)} is shadowed by --${name}: unset one of them`,
        );
      this.#set(name, variableOf(name), value);
    }
  }

  #set(name: string, spelling: string, value: string | undefined): void {
    const flag = Object.hasOwn(this.#table, name) ? this.#table[name] : undefined;
    if (flag === undefined)
      throw unsupportedFlags.includes(name)
        ? new EtcdctlError('badFeature', `${spelling} is not supported; use upstream's etcdctl for it`)
        : new EtcdctlError('error', `unknown flag: ${spelling}`);
    if (value === undefined) throw new EtcdctlError('error', `flag needs an argument: ${spelling}`);
    if (!isValid[flag.type](value))
      throw new EtcdctlError('error', `invalid argument "${value}" for "${spelling}" flag: not a valid ${flag.type}`);
    const earlier = flag.type === 'list' ? this.#values.get(name) : undefined;
    this.#values.set(name, earlier === undefined ? value : `${earlier},${value}`);
  }

  has(name: string): boolean {
    return this.#values.has(name);
  }
  string(name: string): string {
    return this.#values.get(name) ?? this.#table[name]?.default ?? '';
  }
  bool(name: string): boolean {
    return goBoolean(this.string(name)) === true;
  }
  int(name: string): bigint {
    return BigInt(this.string(name));
  }
  list(name: string): readonly string[] {
    return this.string(name)
      .split(',')
      .map((item) => item.trim())
      .filter((item) => item !== '');
  }
  durationMs(name: string): number {
    return durationMs(this.string(name)) ?? 0;
  }
}
