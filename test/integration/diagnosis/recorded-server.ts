import { readFileSync } from 'node:fs';
import path from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { ApiObject } from '../../../pkg/client/resource.ts';
import type { Transport, TransportRequest, TransportResponse } from '../../../pkg/client/transport.ts';
import { partsOf } from '../../../pkg/tools/history/change.ts';
import { watchedResources } from '../../../pkg/tools/history/watched-resources.ts';

export const recordingFile = (name: string): string =>
  path.resolve(import.meta.dirname, `../../../pkg/tools/diagnosis/testdata/${name}.json.gz`);

export interface Recording {
  readonly now: number;
  /** By ObjectId. */
  readonly objects: Readonly<Record<string, ApiObject>>;
  /** By `logKey`. */
  readonly logs: Readonly<Record<string, readonly string[]>>;
}

export const logKey = (namespace: string, pod: string, container: string, previous = false): string =>
  `${namespace}/${pod}/${container}${previous ? '/previous' : ''}`;

export const readRecording = (name = 'cases'): Recording =>
  JSON.parse(gunzipSync(readFileSync(recordingFile(name))).toString('utf8')) as Recording;

/** Decides whether a resource may be read in a namespace, which is undefined for the cluster scope. */
export type Authorizer = (resource: string, namespace: string | undefined) => boolean;

const pluralOf = (id: string): string => id.split(/[./]/)[0] ?? '';

/** Servers may return fewer items than the limit. */
const pageSize = 50;

/** Serves a recording as an API server does. A resource that was not recorded is forbidden, because it is unknown. */
export class RecordedServer implements Transport {
  readonly #recording: Recording;
  readonly #allows: Authorizer;
  /** The paths that were requested. */
  readonly requests: string[] = [];
  readonly #plurals: ReadonlySet<string>;

  constructor(recording: Recording, allows: Authorizer = () => true) {
    this.#recording = recording;
    this.#allows = allows;
    this.#plurals = new Set([
      ...watchedResources.map(({ plural }) => plural),
      ...Object.keys(recording.objects).map(pluralOf),
    ]);
  }

  async send({ path: target }: TransportRequest): Promise<TransportResponse> {
    const { pathname, searchParams } = new URL(target, 'https://recorded');
    this.requests.push(pathname);
    if (pathname === '/api' || pathname === '/apis')
      return this.#respond(200, JSON.stringify({ items: pathname === '/api' ? [] : this.#groups() }));
    const [, namespace, plural = '', name, log] =
      /\/v\d\w*(?:\/namespaces\/([^/]+))?\/([^/]+)(?:\/([^/]+)(\/log)?)?$/.exec(pathname) ?? [];
    if (!this.#plurals.has(plural) || !this.#allows(log === undefined ? plural : 'pods/log', namespace))
      return this.#fail(403, 'Forbidden', `${plural} is forbidden`);
    if (log !== undefined) {
      const { logs } = this.#recording;
      const run = [namespace ?? '', name ?? '', searchParams.get('container') ?? ''] as const;
      const lines = logs[logKey(...run, searchParams.get('previous') === 'true')] ?? logs[logKey(...run)];
      return this.#respond(200, lines?.join('\n') ?? '');
    }
    const all = Object.entries(this.#recording.objects).flatMap(([id, object]) =>
      pluralOf(id) === plural && (namespace === undefined || partsOf(id).namespace === namespace) ? [object] : [],
    );
    if (name !== undefined) {
      const object = all.find(({ metadata }) => metadata.name === name);
      return object ? this.#respond(200, JSON.stringify(object)) : this.#fail(404, 'NotFound', `${name} not found`);
    }
    const end = Number(searchParams.get('continue')) + pageSize;
    const metadata = end < all.length ? { continue: String(end) } : {};
    return this.#respond(200, JSON.stringify({ metadata, items: all.slice(end - pageSize, end) }));
  }

  close(): void {
    // There is no connection.
  }

  /** Returns the aggregated discovery document for the recorded objects. */
  #groups(): readonly object[] {
    const samples = new Map(
      Object.entries(this.#recording.objects).map(([id, object]) => [partsOf(id).resource, object]),
    );
    return [...samples].flatMap(([resource, { apiVersion, kind, metadata }]) => {
      const [name, version] = apiVersion.split('/');
      const scope = metadata.namespace === undefined ? 'Cluster' : 'Namespaced';
      const resources = [{ resource: pluralOf(resource), responseKind: { kind }, scope, verbs: ['list'] }];
      return version === undefined ? [] : [{ metadata: { name }, versions: [{ version, resources }] }];
    });
  }

  #fail(code: number, reason: string, message: string): TransportResponse {
    return this.#respond(code, JSON.stringify({ kind: 'Status', code, reason, message }));
  }

  #respond(status: number, text: string): TransportResponse {
    const date = new Date(this.#recording.now).toUTCString();
    async function* body(): AsyncGenerator<string> {
      yield text;
    }
    return { status, header: (name) => (name === 'date' ? date : undefined), headers: () => [], body: body() };
  }
}
