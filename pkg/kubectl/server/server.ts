import { readJson } from '../../api/decode/json-text.ts';
import { checkPathSegment } from '../../api/names.ts';
import { jsonText } from '../../base/json-text.ts';
import type { APIGroupDiscoveryList } from '../../generated/types/apidiscovery-v2.ts';
import type { Status } from '../../generated/types/meta-v1.ts';
import type { TransportResponse } from '../../client/transport.ts';
import { Failure, StatusError } from '../failure.ts';
import { escapeTerminal } from '../output/escape-terminal.ts';
import type { Terminal } from '../terminal.ts';
import { findKind, type Kind, kindsOf } from './kind.ts';
import type { KubeList, KubeObject } from './object.ts';
import { refusedLine } from './connection-refused-log.ts';

export type Query = Readonly<Record<string, string | number | boolean | undefined>>;

export interface ServerRequest {
  readonly query?: Query | undefined;
  readonly body?: unknown;
  readonly contentType?: string;
  readonly accept?: string;
  /** Asks for the body as it is, and not as text. */
  readonly binary?: true;
  /** Ends this request alone; by default the command's. */
  readonly signal?: AbortSignal;
}

/** Where an object is, or a collection when the name is absent. */
export interface ObjectPlace {
  readonly kind: Kind;
  readonly namespace?: string | undefined;
  readonly name?: string | undefined;
}

const discoveriesMax = 5;
const discovery = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList,application/json';

/** One server for the length of one command: what it serves is asked once, and each warning shown once. */
export class Server {
  readonly #terminal: Terminal;
  readonly #headers: Readonly<Record<string, string>>;
  readonly #signal: AbortSignal;
  readonly #warnings = new Set<string>();
  #kinds: Promise<readonly Kind[]> | undefined;
  /** The signal ends every request. */
  constructor(terminal: Terminal, headers: Readonly<Record<string, string>>, signal: AbortSignal) {
    this.#terminal = terminal;
    this.#headers = headers;
    this.#signal = signal;
  }

  /** Rejects with Refusal for anything but 2xx. The body is still to be read. */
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
   * An object that is not there: when its namespace is missing too, the refusal names the namespace, as upstream's does
   * for the commands that read what they change.
   */
  async get(place: ObjectPlace, subresource?: string, options?: ServerRequest): Promise<KubeObject> {
    const { namespace } = place;
    try {
      return await this.json<KubeObject>('GET', pathOf(place, subresource), options);
    } catch (err) {
      if (
        err instanceof StatusError &&
        err.is('NotFound') &&
        place.kind.namespaced &&
        namespace !== undefined &&
        namespace !== 'default'
      )
        await this.text('GET', `/api/v1/namespaces/${encodeURIComponent(namespace)}`).catch((missing: unknown) => {
          if (missing instanceof StatusError && missing.is('NotFound')) throw missing;
        });
      throw err;
    }
  }

  /** All pages. Items have their apiVersion and kind. */
  async list({ kind, namespace }: ObjectPlace, query: Query = {}, chunkSize = 500): Promise<KubeList> {
    const items: KubeObject[] = [];
    for (let token: string | undefined; ; ) {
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

  /** A server that refuses the connection may be about to start: upstream's client asks it five times, too. */
  async #discover(): Promise<readonly Kind[]> {
    for (let attempt = 1; ; attempt++)
      try {
        const lists = await Promise.all(
          ['/api', '/apis'].map((path) => this.json<APIGroupDiscoveryList>('GET', path, { accept: discovery })),
        );
        return lists.flatMap(kindsOf);
      } catch (err) {
        const line = refusedLine(err, this.#terminal);
        if (line === undefined) throw err;
        this.#terminal.err(line);
        if (attempt === discoveriesMax) throw err;
      }
  }

  /** Throws Failure when the server has no such kind. */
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

  /** Warnings come as: 299 - "text with \"quotes\"", and several with commas between them. */
  #warn(header: string): void {
    for (const [, quoted = ''] of header.matchAll(/299 \S+ "((?:[^"\\]|\\.)*)"/g)) {
      const warning = quoted.replace(/\\(.)/g, '$1');
      if (this.#warnings.has(warning)) continue;
      this.#warnings.add(warning);
      this.#terminal.err(`Warning: ${escapeTerminal(warning)}\n`);
    }
  }
}

/** Throws Failure for a name that would make the path that of another object, or of the whole collection. */
export function pathOf({ kind, namespace, name }: ObjectPlace, subresource?: string): string {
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

async function readAll({ body, isBinary }: TransportResponse): Promise<string> {
  let text = '';
  for await (const chunk of body) text += chunk;
  return isBinary === true ? new TextDecoder().decode(bytesOf(text)) : text;
}

/** Of a binary body, in which each character stands for one. */
export function bytesOf(chunk: string): Uint8Array {
  return Uint8Array.from(chunk, (character) => character.charCodeAt(0));
}

function statusOf(text: string, code: number): Partial<Status> {
  try {
    const status = JSON.parse(text) as Partial<Status>;
    if (status.kind === 'Status') return status;
  } catch {
    // Not every server in between answers with a Status.
  }
  return code === 404
    ? { code, reason: 'NotFound', message: 'the server could not find the requested resource' }
    : { code, message: text.trim() };
}
