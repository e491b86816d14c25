import { readFileSync } from 'node:fs';
import { isNotFound } from '../../base/errors.ts';
import type { JsonObject, JsonValue } from '../../base/json.ts';
import { OptionError, type Options } from '../../base/options.ts';
import { defaultTimeouts } from '../config/defaults.ts';
import { apiVersion } from '../config/kinds.ts';
import { readDocuments, type ConfigDocument } from '../config/read-documents.ts';
import type { Invocation } from './invocation.ts';
import type { OptionName } from './options.ts';

/** Flags that can be combined with --config. The others would conflict with fields of the file. */
const allowedWithConfig: readonly string[] = [
  'config',
  'cri-socket',
  'dry-run',
  'force',
  'ignore-preflight-errors',
  'kubeconfig',
  'kubeconfig-dir',
  'log-file',
  'node-ip',
  'node-name',
  'output',
  'patches',
  'print-join-command',
  'print-manifest',
  'timeout',
  'upload-certs',
  'v',
  'vmodule',
  'yes',
];

export function readConfigFile(file: string): readonly ConfigDocument[] {
  let bytes: Buffer;
  try {
    bytes = readFileSync(file);
  } catch (cause) {
    if (isNotFound(cause)) throw new OptionError(`unable to read config from "${file}": no such file or directory`);
    throw new OptionError(`unable to read config from "${file}"`, { cause });
  }
  return readDocuments(bytes, file);
}

function rejectMixed(given: readonly string[]): void {
  const mixed = given.filter((name) => !allowedWithConfig.includes(name) && !name.startsWith('skip-'));
  if (mixed.length > 0)
    throw new OptionError(
      `can not mix '--config' with arguments [${[...new Set(mixed)].sort().join(' ')}]; set it in the file`,
    );
}

/** Reads options. An option that the command does not have counts as unset. */
export class GivenOptions {
  readonly #options: Options;
  readonly #known: ReadonlySet<string>;
  constructor({ options }: Pick<Invocation, 'options'>) {
    this.#options = options;
    this.#known = new Set(Object.keys(options.all()));
  }
  text(name: OptionName): string | undefined {
    return this.#known.has(name) ? this.#options.optional(name) : undefined;
  }
  number(name: OptionName): number | undefined {
    return this.text(name) === undefined ? undefined : this.#options.int(name);
  }
  list(name: OptionName): readonly string[] {
    return this.#known.has(name) ? this.#options.list(name) : [];
  }
  flag(name: OptionName): boolean {
    return this.#known.has(name) && this.#options.bool(name);
  }
  /** Validates a Go duration and returns it as written. */
  duration(name: OptionName): string | undefined {
    if (this.text(name) !== undefined) this.#options.durationMs(name);
    return this.text(name);
  }
  pairs(name: OptionName): ReadonlyMap<string, string> {
    return this.#known.has(name) ? this.#options.map(name) : new Map();
  }
}

/** Drops the fields that are undefined, null or empty lists. Returns undefined if none remains. */
export function given(members: Readonly<Record<string, JsonValue | undefined>>): JsonObject | undefined {
  const kept = Object.entries(members).filter(
    ([, value]) => value !== undefined && value !== null && !(Array.isArray(value) && value.length === 0),
  );
  return kept.length === 0 ? undefined : Object.fromEntries(kept);
}

/**
 * Returns the documents of --config, or equivalent documents built from the flags. --node-name, --cri-socket and
 * --timeout override the file.
 */
export function configDocuments(
  invocation: Invocation,
  kind: string,
  fromFlags: (options: GivenOptions) => readonly ConfigDocument[],
): readonly ConfigDocument[] {
  const options = new GivenOptions(invocation);
  const file = options.text('config');
  if (file !== undefined) rejectMixed(invocation.given);
  const documents = file === undefined ? fromFlags(options) : readConfigFile(file);
  const node = given({ name: options.text('node-name'), criSocket: options.text('cri-socket') });
  const timeout = options.duration('timeout');
  const timeouts =
    timeout === undefined ? undefined : Object.fromEntries(Object.keys(defaultTimeouts).map((name) => [name, timeout]));
  if (node === undefined && timeouts === undefined) return documents;
  const own = documents.find((document) => document.kind === kind) ?? { apiVersion, kind, fields: {} };
  const fields: JsonObject = {
    ...own.fields,
    ...(node !== undefined && {
      nodeRegistration: { ...(own.fields['nodeRegistration'] as JsonObject | undefined), ...node },
    }),
    ...(timeouts !== undefined && own.apiVersion === apiVersion && { timeouts }),
  };
  return [...documents.filter((document) => document !== own), { ...own, fields }];
}
