import { readFileSync } from 'node:fs';
import { readYaml } from '../../pkg/api/yaml/read-yaml.ts';
import { OptionError, type OptionRow } from '../../pkg/base/options.ts';

/** The sections of a configuration file, with the flag for each key. */
const sections: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'client-transport-security': {
    'cert-file': 'cert-file',
    'key-file': 'key-file',
    'client-cert-file': 'client-cert-file',
    'client-key-file': 'client-key-file',
    'client-cert-auth': 'client-cert-auth',
    'trusted-ca-file': 'trusted-ca-file',
    'auto-tls': 'auto-tls',
    'crl-file': 'client-crl-file',
    'allowed-hostname': 'client-cert-allowed-hostname',
    'allowed-hostnames': 'client-cert-allowed-hostname',
  },
  'peer-transport-security': {
    'cert-file': 'peer-cert-file',
    'key-file': 'peer-key-file',
    'client-cert-file': 'peer-client-cert-file',
    'client-key-file': 'peer-client-key-file',
    'client-cert-auth': 'peer-client-cert-auth',
    'trusted-ca-file': 'peer-trusted-ca-file',
    'auto-tls': 'peer-auto-tls',
    'crl-file': 'peer-crl-file',
    'skip-client-san-verification': 'peer-skip-client-san-verification',
    'allowed-cn': 'peer-cert-allowed-cn',
    'allowed-hostname': 'peer-cert-allowed-hostname',
    'allowed-hostnames': 'peer-cert-allowed-hostname',
  },
};

export interface CommandLine {
  readonly argv: readonly string[];
  /** Messages to log. */
  readonly warnings: readonly string[];
}

export type EnvironmentVariables = Readonly<Record<string, string | undefined>>;

/**
 * Combines all sources of flags into one command line. With a configuration file all others are ignored. Otherwise
 * flags take precedence over ETCD_ variables. Throws OptionError.
 */
export function gatherFlags(
  argv: readonly string[],
  environment: EnvironmentVariables,
  rows: readonly OptionRow[],
): CommandLine {
  const names = new Map(rows.map((row) => [row.name, row]));
  // Go's flags may have one dash or two.
  const flags = argv.map((word) =>
    /^-[a-z0-9-]{2,}(=|$)/.test(word) && names.has(word.slice(1).split('=')[0] as string) ? `-${word}` : word,
  );
  const given = new Set(
    flags.filter((word) => word.startsWith('--')).map((word) => word.slice(2).split('=')[0] as string),
  );
  const file = valueOf(flags, 'config-file') ?? environment.ETCD_CONFIG_FILE;
  if (file !== undefined && file !== '')
    return {
      argv: flagsOfFile(file, names),
      warnings:
        given.size > 1
          ? [
              `flags other than --config-file are ignored: ${[...given].filter((name) => name !== 'config-file').join(', ')}`,
            ]
          : [],
    };
  const fromEnvironment: string[] = [];
  const warnings: string[] = [];
  for (const [variable, value] of Object.entries(environment)) {
    if (!variable.startsWith('ETCD_') || value === undefined) continue;
    const name = variable.slice('ETCD_'.length).toLowerCase().replaceAll('_', '-');
    if (!names.has(name)) warnings.push(`unrecognized environment variable ${variable}=${value}`);
    else if (given.has(name)) warnings.push(`the flag --${name} counts, ${variable} is ignored`);
    else if (value !== '') fromEnvironment.push(`--${name}=${value}`);
  }
  return { argv: [...fromEnvironment, ...flags], warnings };
}

function valueOf(flags: readonly string[], name: string): string | undefined {
  const at = flags.findLastIndex((word) => word === `--${name}` || word.startsWith(`--${name}=`));
  const word = flags[at];
  if (word === undefined) return undefined;
  return word.includes('=') ? word.slice(word.indexOf('=') + 1) : flags[at + 1];
}

function flagsOfFile(file: string, names: ReadonlyMap<string, OptionRow>): string[] {
  let content: unknown;
  try {
    content = readYaml(readFileSync(file));
  } catch (cause) {
    throw new OptionError(`--config-file: ${file} cannot be read as YAML (${(cause as Error).message})`, { cause });
  }
  if (typeof content !== 'object' || content === null || Array.isArray(content))
    throw new OptionError(`--config-file: ${file} contains no settings`);
  return Object.entries(content as Record<string, unknown>).flatMap(([key, value]) => {
    const section = sections[key];
    if (section === undefined) return flagOf(file, key, value, names);
    return Object.entries((value ?? {}) as Record<string, unknown>).flatMap(([inner, one]) =>
      flagOf(file, section[inner] ?? `${key}.${inner}`, one, names),
    );
  });
}

function flagOf(file: string, name: string, value: unknown, names: ReadonlyMap<string, OptionRow>): string[] {
  const row = names.get(name);
  if (row === undefined) throw new OptionError(`--config-file: ${file} has the unknown setting "${name}"`);
  if (value === null || value === undefined) return [];
  if (Array.isArray(value)) return [`--${name}=${value.join(',')}`];
  if (typeof value === 'object')
    throw new OptionError(`--config-file: "${name}" in ${file} must be a single value or a list`);
  // In a file durations are numbers of nanoseconds, as Go writes them.
  const text =
    row.type === 'duration' && typeof value === 'number' ? `${value}ns` : String(value as string | number | boolean);
  return [`--${name}=${text}`];
}
