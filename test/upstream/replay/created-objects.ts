import { isJsonObject, type JsonObject } from '../../../pkg/base/json.ts';
import type { ApiConnection, Reply } from './api-connection.ts';

const subresourcesOfPost = /\/(?:eviction|binding|token|scale|status)$|reviews$/;
const subresourcesOfPut = /\/(?:status|scale|approval|finalize|resize|ephemeralcontainers)$/;
const withoutFinalizers = JSON.stringify({ metadata: { finalizers: null } });

/** Tracks the objects of a scenario that would outlive or block the deletion of its namespace. */
export class CreatedObjects {
  readonly #connection: ApiConnection;
  readonly #namespace: string | undefined;
  /** Paths in the order of creation. */
  readonly #paths = new Set<string>();

  constructor(connection: ApiConnection, namespace: string | undefined) {
    this.#connection = connection;
    this.#namespace = namespace;
  }

  note(method: string, target: string, { status, body }: Reply): void {
    const metadata = metadataOf(body);
    const [place = '', query = ''] = target.split('?');
    if (!['POST', 'PUT', 'PATCH'].includes(method) || status >= 300 || query.includes('dryRun=')) return;
    if (typeof metadata['name'] !== 'string' || metadata['name'] === '') return;
    if ((method === 'POST' ? subresourcesOfPost : subresourcesOfPut).test(place)) return;
    const inNamespace = this.#namespace !== undefined && place.includes(`/namespaces/${this.#namespace}/`);
    if (!inNamespace || hasFinalizers(metadata))
      this.#paths.add(method === 'POST' ? `${place}/${metadata['name']}` : place);
  }

  /** Deletes in reverse order. A leftover object is harmless, because its name is random. */
  async remove(): Promise<void> {
    for (const target of [...this.#paths].reverse()) await this.#remove(target).catch(() => undefined);
    if (this.#namespace !== undefined)
      await this.#send('DELETE', `/api/v1/namespaces/${this.#namespace}`).catch(() => undefined);
  }

  async #remove(target: string): Promise<void> {
    const { status, body } = await this.#send('GET', target);
    if (status !== 200 || !isJsonObject(body)) return;
    // The server removes a CRD's finalizer after deleting its objects. A volume's finalizer is restored until it is
    // deleted.
    const isVolume = body['kind'] === 'PersistentVolume';
    if (hasFinalizers(metadataOf(body)) && body['kind'] !== 'CustomResourceDefinition' && !isVolume)
      await this.#dropFinalizers(target);
    await this.#send('DELETE', `${target}?gracePeriodSeconds=0&propagationPolicy=Background`);
    if (isVolume) await this.#dropFinalizers(target);
  }

  #send(method: string, target: string): Promise<Reply> {
    return this.#connection.send({ as: 'admin', method, path: target });
  }

  async #dropFinalizers(target: string): Promise<void> {
    await this.#connection.send({
      as: 'admin',
      method: 'PATCH',
      path: target,
      headers: { 'content-type': 'application/merge-patch+json' },
      body: withoutFinalizers,
    });
  }
}

function metadataOf(body: Reply['body']): JsonObject {
  return isJsonObject(body) && isJsonObject(body['metadata']) ? body['metadata'] : {};
}

function hasFinalizers({ finalizers }: JsonObject): boolean {
  return Array.isArray(finalizers) && finalizers.length > 0;
}
