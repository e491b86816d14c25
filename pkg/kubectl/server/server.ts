import { readJson } from '../../api/decode/json-text.ts';
import { checkPathSegment } from '../../api/names.ts';
import { jsonText } from '../../base/json-text.ts';
import { parseJsonObject } from '../../base/json.ts';
import type { APIGroupDiscoveryList } from '../../generated/types/apidiscovery-v2.ts';
import type { Status } from '../../generated/types/meta-v1.ts';
import { readText, type TransportResponse } from '../../client/transport.ts';
import { Failure, StatusError } from '../failure.ts';
import { escapeTerminal } from '../output/escape-terminal.ts';
import type { Terminal } from '../terminal.ts';
import { findKind, type Kind, kindsOf } from './kind.ts';
import type { KubeList, KubeObject } from './object.ts';
import { connectionRefusedLog } from './connection-refused.ts';

export type Query = Readonly<Record<string, string | number | boolean | undefined>>;

export interface ServerRequest {
  readonly query?: Query | undefined;
  readonly body?: unknown;
  readonly contentType?: string;
  readonly accept?: string;
  /** Requests the body as bytes instead of text. */
  readonly binary?: true;
  /** Aborts only this request. Defaults to the command's signal. */
  readonly signal?: AbortSignal;
}

/** Identifies an object, or a collection if the name is unset. */
export interface ObjectLocation {
  readonly kind: Kind;
  readonly namespace?: string | undefined;
  readonly name?: string | undefined;
}

const discoveriesMax = 5;
const discovery = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList,application/json';

/** The API client for one command. It runs discovery once and prints each warning once. */
export class Server {
  readonly #terminal: Terminal;
  readonly #headers: Readonly<Record<string, string>>;
  readonly #signal: AbortSignal;
  readonly #warnings = new Set<string>();
  #kinds: Promise<readonly Kind[]> | undefined;
  /** The signal aborts every request. */
  constructor(terminal: Terminal, headers: Readonly<Record<string, string>>, signal: AbortSignal) {
    this.#terminal = terminal;
    this.#headers = headers;
    this.#signal = signal;
  }

  /** Rejects with StatusError unless the status is 2xx. The caller must read the body. */
  async open(method: string, path: string, options: ServerRequest = {}): Promise<TransportResponse> {
    const { body, query = {}, accept = 'application/json', contentType = 'application/json' } = options;
    const text = body === undefined || typeof body === 'string' ? body : jsonText(body);
    const response = await this.#terminal.transport.send({
      method,
      path: withQuery(path, query),
      headers: {
        accept,
        'user-agent': 'kubectl',
        ...this.#headers,
        ...(text === undefined
          ? {}
          : { 'content-type': contentType, 'content-length': String(new TextEncoder().encode(text).length) }),
      },
      body: text,
      ...(options.binary === true && { binary: true }),
      signal: options.signal ?? this.#signal,
    });
    this.#warn(response.headers('warning').join(', '));
    if (response.status >= 200 && response.status < 300) return response;
    throw new StatusError(statusOf(await readAll(response), response.status));
  }

  async text(method: string, path: string, options?: ServerRequest): Promise<string> {
    return readAll(await this.open(method, path, options));
  }

  async json<T>(method: string, path: string, options?: ServerRequest): Promise<T> {
    return readJson(await this.text(method, path, options)) as T;
  }

  /**
   * If both the object and its namespace are missing, the error names the namespace, as in upstream's read-modify-write
   * commands.
   */
  async get(location: ObjectLocation, subresource?: string, options?: ServerRequest): Promise<KubeObject> {
    const { namespace } = location;
    try {
      return await this.json<KubeObject>('GET', pathOf(location, subresource), options);
    } catch (err) {
      if (
        err instanceof StatusError &&
        err.is('NotFound') &&
        location.kind.namespaced &&
        namespace !== undefined &&
        namespace !== 'default'
      )
        await this.text('GET', `/api/v1/namespaces/${encodeURIComponent(namespace)}`).catch((missing: unknown) => {
          if (missing instanceof StatusError && missing.is('NotFound')) throw missing;
        });
      throw err;
    }
  }

  /** Fetches all pages, and sets apiVersion and kind on each item. */
  async list({ kind, namespace }: ObjectLocation, query: Query = {}, chunkSize = 500): Promise<KubeList> {
    const items: KubeObject[] = [];
    for (let token: string | undefined; ;) {
      const page = await this.json<KubeList>('GET', pathOf({ kind, namespace }), {
        query: { ...query, limit: chunkSize || undefined, continue: token },
      });
      const type = { apiVersion: page.apiVersion, kind: page.kind.replace(/List$/, '') };
      items.push(...(page.items ?? []).map((item) => ({ ...type, ...item })));
      token = page.metadata?.continue;
      if (token === undefined || token === '') return { ...page, items };
    }
  }

  kinds(): Promise<readonly Kind[]> {
    this.#kinds ??= this.#discover();
    return this.#kinds;
  }

  /** A server that refuses the connection may be starting, so try five times, as upstream's client does. */
  async #discover(): Promise<readonly Kind[]> {
    for (let attempt = 1; ; attempt++)
      try {
        const lists = await Promise.all(
          ['/api', '/apis'].map((path) => this.json<APIGroupDiscoveryList>('GET', path, { accept: discovery })),
        );
        return lists.flatMap(kindsOf);
      } catch (err) {
        const line = connectionRefusedLog(err, this.#terminal);
        if (line === undefined) throw err;
        this.#terminal.err(line);
        if (attempt === discoveriesMax) throw err;
      }
  }

  /** Throws Failure if the server has no such resource type. */
  async kind(name: string): Promise<Kind> {
    const found = findKind(await this.kinds(), name);
    if (found === undefined)
      throw new Failure(`error: the server doesn't have a resource type ${JSON.stringify(name.split('.')[0] ?? '')}`);
    return found;
  }

  async kindOf({ apiVersion, kind }: Pick<KubeObject, 'apiVersion' | 'kind'>): Promise<Kind | undefined> {
    return (await this.kinds()).find(
      (row) => row.kind === kind && (row.group === '' ? row.version : `${row.group}/${row.version}`) === apiVersion,
    );
  }

  get warningCount(): number {
    return this.#warnings.size;
  }

  /** Parses a comma-separated list of warnings in the form: 299 - "text with \"quotes\"". */
  #warn(header: string): void {
    for (const [, quoted = ''] of header.matchAll(/299 \S+ "((?:[^"\\]|\\.)*)"/g)) {
      const warning = quoted.replace(/\\(.)/g, '$1');
      if (this.#warnings.has(warning)) continue;
      this.#warnings.add(warning);
      this.#terminal.err(`Warning: ${escapeTerminal(warning)}\n`);
    }
  }
}

/** Throws Failure for a name that would turn the path into that of another object or of the whole collection. */
export function pathOf({ kind, namespace, name }: ObjectLocation, subresource?: string): string {
  if (name === '') throw new Failure('error: resource name may not be empty');
  for (const [what, segment] of [
    ['namespace', namespace],
    ['resource name', name],
  ] as const) {
    const problems = checkPathSegment(segment ?? '');
    if (problems.length > 0)
      throw new Failure(`error: invalid ${what} ${JSON.stringify(segment)}: [${problems.join(' ')}]`);
  }
  const root = kind.group === '' ? `/api/${kind.version}` : `/apis/${kind.group}/${kind.version}`;
  const scope =
    kind.namespaced && namespace !== undefined && namespace !== ''
      ? `/namespaces/${encodeURIComponent(namespace)}`
      : '';
  const parts = [name === undefined ? undefined : encodeURIComponent(name), subresource].filter(
    (part) => part !== undefined && part !== '',
  );
  return [`${root}${scope}/${kind.plural}`, ...parts].join('/');
}

function withQuery(path: string, query: Query): string {
  const pairs = Object.entries(query).flatMap(([name, value]) =>
    value === undefined || value === '' ? [] : [`${name}=${encodeURIComponent(String(value))}`],
  );
  return pairs.length === 0 ? path : `${path}${path.includes('?') ? '&' : '?'}${pairs.join('&')}`;
}

async function readAll(response: TransportResponse): Promise<string> {
  const text = await readText(response);
  return response.isBinary === true ? new TextDecoder().decode(bytesOf(text)) : text;
}

/** Converts a chunk of a binary body, in which each character is one byte. */
export function bytesOf(chunk: string): Uint8Array {
  const bytes = new Uint8Array(chunk.length);
  for (let index = 0; index < chunk.length; index++) bytes[index] = chunk.charCodeAt(index);
  return bytes;
}

function statusOf(text: string, code: number): Partial<Status> {
  // A proxy may respond with something other than a Status.
  const status = parseJsonObject(text) as Partial<Status> | undefined;
  if (status?.kind === 'Status') return status;
  return code === 404
    ? { code, reason: 'NotFound', message: 'the server could not find the requested resource' }
    : { code, message: text.trim() };
}
