import { stripVTControlCharacters } from 'node:util';
import { parseJsonObject } from '../../../base/json.ts';
import { ClientError, errorFromResponse, ignoreCodes, readOrUndefined } from '../../../client/client-error.ts';
import { discoverResources } from '../../../client/discovery.ts';
import { apiVersionOf, collectionPath, objectPath, type ApiObject, type Resource } from '../../../client/resource.ts';
import { pods } from '../../../client/resources.ts';
import { readText, type Transport } from '../../../client/transport.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';
import { idOf, resourceName, type ObjectId } from '../../history/change.ts';
import { ClusterState } from '../../history/cluster-state.ts';
import { watchedResources } from '../../history/watched-resources.ts';
import { objectsOf } from '../model/model.ts';
import { policyResource } from '../model/network-policy.ts';
import type { Finding } from './findings.ts';
import { isOtherResource, trimmed } from './other-resources.ts';
import { alarmFindings, type StoreStatus } from './store-alarms.ts';

const listTimeoutMs = 30_000;
const objectTimeoutMs = 5000;
const pageSize = 500;
const batchSize = 20;

/** The other resources share this budget. A resource that exceeds it is reported as not checked. */
const otherBytesMax = 256 * 2 ** 20;

const json = 'application/json, */*';
const metadataOnly = 'application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1, application/json';

/** Limits the number of concurrent requests. */
export async function inBatches<T, R>(items: readonly T[], read: (item: T) => Promise<R>): Promise<readonly R[]> {
  const results: R[] = [];
  for (let start = 0; start < items.length; start += batchSize)
    results.push(...(await Promise.all(items.slice(start, start + batchSize).map(read))));
  return results;
}

export interface ClusterSnapshot {
  readonly cluster: ClusterState;
  /** The server's time when the objects were read. */
  readonly now: number;
  /** The resources that were listed. */
  readonly listed: ReadonlySet<string>;
  /** The resources that are forbidden or not served. */
  readonly unlisted: ReadonlySet<string>;
  /** True if the pods of other namespaces were not read. */
  readonly isPartial: boolean;
}

type Log = readonly string[] | undefined;

type Entry = readonly [ObjectId, ApiObject];

interface List {
  readonly metadata?: { readonly continue?: string };
  readonly items?: readonly ApiObject[] | null;
}

/** The rules read Warning events, all events of PersistentVolumeClaims, and the skipped runs of CronJobs. */
const eventSelectors = [
  'type=Warning',
  'type!=Warning,involvedObject.kind=PersistentVolumeClaim',
  'type!=Warning,reason=JobAlreadyActive',
];

function parseList(body: string, path: string): List {
  const list = parseJsonObject(body) as List | undefined;
  if (Array.isArray(list?.items) || list?.items === null) return list;
  throw new ClientError('other', `the response to GET ${path} is not a Kubernetes list`, { status: 200, reason: '' });
}

/** Reads the objects and logs that a diagnosis needs. It sends only GET requests. */
export class ClusterReader {
  readonly #transport: Transport;
  #serverTime: number | undefined;
  #otherBytes = 0;

  constructor(transport: Transport) {
    this.#transport = transport;
  }

  /** Reads one namespace, or all if it is undefined. Rejects with ClientError if pods cannot be listed. */
  async snapshot(namespace: string | undefined): Promise<ClusterSnapshot> {
    const ownPods = await this.list(pods, namespace);
    const watched = watchedResources.filter(({ plural }) => plural !== pods.plural);
    const [watchedLists, others] = await Promise.all([
      Promise.all(watched.map((resource) => this.#listIfAllowed(resource, namespace))),
      this.#otherResources(namespace),
    ]);
    // An aggregated API or a conversion webhook that is down must not fail the diagnosis.
    const otherLists = await inBatches(others ?? [], (resource) =>
      this.list(resource, namespace).catch(() => undefined),
    );
    const lists = [...watchedLists, ...otherLists];
    const names = [...watched, ...(others ?? [])].map(resourceName);
    const cluster = new ClusterState([...ownPods, ...lists.flatMap((list) => list ?? [])]);
    const listed = new Set([pods.plural, ...names.filter((_, index) => lists[index] !== undefined)]);
    const unlisted = new Set([...names.filter((name) => !listed.has(name)), ...(others ? [] : ['custom resources'])]);
    const now = this.#serverTime ?? Date.now();
    if (namespace === undefined) return { cluster, now, listed, unlisted, isPartial: false };
    // Free node capacity and the peers of NetworkPolicies depend on the pods of other namespaces.
    const needsAllPods =
      cluster.of(policyResource).size > 0 || objectsOf<Pod>(cluster, 'pods').some(([, pod]) => !pod.spec?.nodeName);
    const allPods = needsAllPods ? await this.#listIfAllowed(pods, undefined) : undefined;
    const foreign = (allPods ?? []).filter(([, { metadata }]) => metadata.namespace !== namespace);
    return { cluster: cluster.with(foreign), now, listed, unlisted, isPartial: allPods === undefined };
  }

  /** Returns the last lines of a container's log, or undefined if it is unavailable. */
  logTail(namespace: string, pod: string, container: string, previous: boolean): Promise<Log> {
    return this.#log(namespace, pod, { container, previous: String(previous), tailLines: '100', limitBytes: '131072' });
  }

  /** Returns the start of a container's log, where servers announce their ports. */
  logHead(namespace: string, pod: string, container: string): Promise<Log> {
    return this.#log(namespace, pod, { container, limitBytes: '32768' });
  }

  async #log(namespace: string, pod: string, query: Record<string, string>): Promise<Log> {
    const path = `${collectionPath(pods, namespace)}/${encodeURIComponent(pod)}/log?${new URLSearchParams(query)}`;
    const log = await this.#get(path, objectTimeoutMs).catch(() => undefined);
    // The kubelet responds with these texts if the container or its log file does not exist.
    if (log === undefined || /^(unable to retrieve container logs|failed to try resolving symlinks)/.test(log)) {
      return undefined;
    }
    return stripVTControlCharacters(log)
      .split(/\r?\n/)
      .filter((line) => line !== '');
  }

  async object<T>(resource: Resource, namespace: string, name: string): Promise<(T & ApiObject) | 'missing'> {
    const path = objectPath(resource, { namespace, name });
    const body = await readOrUndefined(this.#get(path, objectTimeoutMs));
    return body === undefined ? 'missing' : (JSON.parse(body) as T & ApiObject);
  }

  /** Returns no findings if the user cannot read etcd's status, or the cluster is not Coxswain's. */
  async alarms(): Promise<readonly Finding[]> {
    try {
      return alarmFindings(JSON.parse(await this.#get('/debug/raft', objectTimeoutMs)) as StoreStatus);
    } catch {
      return [];
    }
  }

  /** Discovers the resources to check in addition to the watched ones. Returns undefined if discovery fails. */
  async #otherResources(namespace: string | undefined): Promise<readonly Resource[] | undefined> {
    const raw = async <T>(_: string, path: string, _body?: unknown, options?: { accept?: string }): Promise<T> =>
      JSON.parse(await this.#get(path, listTimeoutMs, options?.accept)) as T;
    const discovered = await discoverResources({ raw }).catch(() => undefined);
    return discovered?.resources.filter(
      (one) =>
        one.preferred &&
        one.verbs.includes('list') &&
        isOtherResource(one) &&
        (one.namespaced || namespace === undefined),
    );
  }

  async #listIfAllowed(resource: Resource, namespace: string | undefined): Promise<readonly Entry[] | undefined> {
    const selectors = resource.plural === 'events' ? eventSelectors : [undefined];
    const lists = Promise.all(selectors.map((selector) => this.list(resource, namespace, selector)));
    return (await lists.catch(ignoreCodes('forbidden', 'notFound')))?.flat();
  }

  async list(resource: Resource, namespace: string | undefined, fieldSelector?: string): Promise<readonly Entry[]> {
    const { plural, group, kind } = resource;
    const path = collectionPath(resource, namespace);
    const isOther = isOtherResource(resource);
    const entries: Entry[] = [];
    let token: string | undefined;
    do {
      const query = new URLSearchParams({
        limit: String(pageSize),
        ...(fieldSelector && { fieldSelector }),
        ...(token && { continue: token }),
      });
      if (isOther && this.#otherBytes > otherBytesMax) throw new RangeError(`too many objects to list ${plural}`);
      const body = await this.#get(`${path}?${query}`, listTimeoutMs, resource.metadataOnly ? metadataOnly : json);
      if (isOther) this.#otherBytes += body.length;
      const { items, metadata } = parseList(body, path);
      for (const item of items ?? []) {
        // The rules do not need managedFields, which can be half of an object's size.
        const { managedFields: _, ...kept } = item.metadata;
        const object = { ...item, apiVersion: apiVersionOf(resource), kind, metadata: kept };
        entries.push([idOf(plural, group, item), isOther ? trimmed(object) : object]);
      }
      token = metadata?.continue;
    } while (token);
    return entries;
  }

  async #get(path: string, timeoutMs: number, accept = json): Promise<string> {
    const signal = AbortSignal.timeout(timeoutMs);
    const response = await this.#transport.send({
      method: 'GET',
      path,
      headers: { accept },
      signal,
    });
    const body = await readText(response);
    if (response.status !== 200) throw errorFromResponse(response.status, body, undefined);
    this.#serverTime = Date.parse(response.header('date') ?? '') || this.#serverTime;
    return body;
  }
}
