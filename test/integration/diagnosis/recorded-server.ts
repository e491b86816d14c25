import { readFileSync } from 'node:fs';
import path from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { ApiObject } from '../../../pkg/client/resource.ts';
import type { Transport, TransportRequest, TransportResponse } from '../../../pkg/client/transport.ts';
import { partsOf } from '../../../pkg/recording/history/change.ts';

export const recordingFile = path.resolve(__dirname, '../../../pkg/diagnosis/testdata/cases.json.gz');

export interface Recording {
  readonly now: number;
  /** By ObjectId. */
  readonly objects: Readonly<Record<string, ApiObject>>;
  /** By NAMESPACE/POD/CONTAINER. */
  readonly logs: Readonly<Record<string, readonly string[]>>;
}

export const readRecording = (): Recording =>
  JSON.parse(gunzipSync(readFileSync(recordingFile)).toString('utf8')) as Recording;

/** Decides whether a resource may be read in a namespace, which is undefined for the cluster scope. */
export type Authorizer = (resource: string, namespace: string | undefined) => boolean;

/** Servers may return fewer items than the limit. */
const pageSize = 50;

/** Serves the lists and logs of a recording as an API server does. */
export class RecordedServer implements Transport {
  readonly #recording: Recording;
  readonly #allows: Authorizer;

  constructor(recording: Recording, allows: Authorizer = () => true) {
    this.#recording = recording;
    this.#allows = allows;
  }

  async send({ path: target }: TransportRequest): Promise<TransportResponse> {
    const { pathname, searchParams } = new URL(target, 'https://recorded');
    const [, namespace, plural = '', pod] =
      /\/v\d(?:\/namespaces\/([^/]+))?\/([^/]+)(?:\/([^/]+)\/log)?$/.exec(pathname) ?? [];
    if (!this.#allows(pod === undefined ? plural : 'pods/log', namespace))
      return this.#respond(
        403,
        JSON.stringify({ kind: 'Status', code: 403, reason: 'Forbidden', message: `${plural} is forbidden` }),
      );
    if (pod !== undefined)
      return this.#respond(
        200,
        this.#recording.logs[`${namespace}/${pod}/${searchParams.get('container')}`]?.join('\n') ?? '',
      );
    const all = Object.entries(this.#recording.objects).flatMap(([id, object]) => {
      const parts = partsOf(id);
      return parts.resource.split('.')[0] === plural && parts.namespace === (namespace ?? parts.namespace)
        ? [object]
        : [];
    });
    const end = Number(searchParams.get('continue')) + pageSize;
    const metadata = end < all.length ? { continue: String(end) } : {};
    return this.#respond(200, JSON.stringify({ metadata, items: all.slice(end - pageSize, end) }));
  }

  close(): void {
    // There is no connection.
  }

  #respond(status: number, text: string): TransportResponse {
    const date = new Date(this.#recording.now).toUTCString();
    async function* body(): AsyncGenerator<string> {
      yield text;
    }
    return { status, header: (name) => (name === 'date' ? date : undefined), headers: () => [], body: body() };
  }
}
