import { defaultColumns, defaultRow } from '../../../api/columns.ts';
import { matchesFields, parseFieldSelector } from '../../../api/selectors/field-selector.ts';
import { matchesLabels } from '../../../api/selectors/label-selector.ts';
import { parseLabelSelector } from '../../../api/selectors/parse-label-selector.ts';
import type { JsonObject } from '../../../base/json.ts';
import { apiVersionOf, type ApiObject } from '../../../client/resource.ts';
import {
  jsonTransportResponse,
  type Transport,
  type TransportRequest,
  type TransportResponse,
} from '../../../client/transport.ts';
import { resourceName } from '../../history/change.ts';
import type { ClusterState } from '../../history/cluster-state.ts';
import { recordedKinds, type RecordedKind } from './recorded-kinds.ts';

interface Result {
  readonly status: number;
  readonly body: object;
}

const status = (code: number, reason: string, message: string): Result => ({
  status: code,
  body: { kind: 'Status', apiVersion: 'v1', status: 'Failure', code, reason, message, metadata: {} },
});

/** Why the history cannot answer a request. */
export interface Refusal {
  readonly reason: 'Forbidden' | 'ServiceUnavailable';
  readonly message: string;
}

export type RefusalCheck = (request: {
  readonly resource: string;
  readonly isNamespaced: boolean;
  /** Undefined for all namespaces. */
  readonly namespace: string | undefined;
}) => Refusal | undefined;

const refusalCodes = { Forbidden: 403, ServiceUnavailable: 503 } as const;

/** Returns the aggregated discovery document for the core group or for all other groups. */
function discovery(core: boolean): Result {
  const rows = recordedKinds.map(({ row }) => row).filter(({ group }) => (group === '') === core);
  const items = [...new Set(rows.map(({ group }) => group))].map((group) => {
    const own = rows.filter((row) => row.group === group);
    const resources = own.map(({ plural, singular, kind, version, namespaced, shortNames, categories }) => ({
      resource: plural,
      singularResource: singular,
      responseKind: { group, version, kind },
      scope: namespaced === true ? 'Namespaced' : 'Cluster',
      verbs: ['get', 'list'],
      shortNames,
      categories,
    }));
    return { metadata: { name: group }, versions: [{ version: own[0]?.version, resources, freshness: 'Current' }] };
  });
  return { status: 200, body: { kind: 'APIGroupDiscoveryList', apiVersion: 'apidiscovery.k8s.io/v2', items } };
}

interface RequestTarget {
  readonly kind: RecordedKind;
  readonly namespace: string | undefined;
  readonly name: string | undefined;
}

/**
 * Parses a path such as `/apis/apps/v1/namespaces/default/deployments/web`. Returns undefined for resources without
 * history.
 */
function parsePath(path: string): RequestTarget | undefined {
  const parts = path.split('/').slice(1).map(decodeURIComponent);
  const group = parts[0] === 'api' ? '' : parts[1];
  const rest = parts.slice(group === '' ? 2 : 3);
  const [namespace, plural, name, subresource] =
    rest[0] === 'namespaces' && rest.length > 2 ? rest.slice(1) : [undefined, ...rest];
  const kind = recordedKinds.find(({ row }) => row.group === group && row.plural === plural);
  return kind && subresource === undefined ? { kind, namespace, name } : undefined;
}

/**
 * Serves read requests from a past cluster state as the API server would have, including selectors and Table output
 * with the ages at that time.
 */
export class HistoryTransport implements Transport {
  readonly #current: ClusterState;
  readonly #nowMs: number;
  readonly #revision: number;
  readonly #checkRefusal: RefusalCheck | undefined;

  constructor(cluster: ClusterState, nowMs: number, revision: number, checkRefusal?: RefusalCheck) {
    this.#current = cluster;
    this.#nowMs = nowMs;
    this.#revision = revision;
    this.#checkRefusal = checkRefusal;
  }

  send({ method, path, headers: requestHeaders }: TransportRequest): Promise<TransportResponse> {
    const { status: code, body } = this.#respond(method, new URL(path, 'http://past'), requestHeaders['accept'] ?? '');
    return Promise.resolve(jsonTransportResponse(code, JSON.stringify(body)));
  }

  close(): void {
    // There is nothing to close.
  }

  #respond(method: string, { pathname, searchParams }: URL, accept: string): Result {
    if (method !== 'GET') return status(405, 'MethodNotAllowed', 'the timeline is in the past, which is read-only');
    if (searchParams.has('watch'))
      return status(405, 'MethodNotAllowed', 'cannot watch while the timeline is in the past');
    if (pathname === '/api' || pathname === '/apis') return discovery(pathname === '/api');
    const target = parsePath(pathname);
    if (target === undefined) return status(404, 'NotFound', `the dashboard keeps no history of ${pathname}`);
    const { row } = target.kind;
    const refusal = this.#checkRefusal?.({
      resource: resourceName(row),
      isNamespaced: row.namespaced === true,
      namespace: target.namespace,
    });
    if (refusal !== undefined) return status(refusalCodes[refusal.reason], refusal.reason, refusal.message);
    const found = this.#objectsOf(target, searchParams);
    if (target.name !== undefined && found.length === 0) {
      return status(404, 'NotFound', `${resourceName(row)} "${target.name}" not found`);
    }
    if (accept.includes('as=Table')) {
      const whole = searchParams.get('includeObject') === 'Object';
      return { status: 200, body: this.#table(target.kind, found, whole) };
    }
    if (target.name !== undefined) return { status: 200, body: found[0] as ApiObject };
    const apiVersion = apiVersionOf(row);
    return { status: 200, body: { kind: `${row.kind}List`, apiVersion, metadata: this.#metadata(), items: found } };
  }

  #objectsOf(
    { kind: { row, behavior }, namespace, name }: RequestTarget,
    query: URLSearchParams,
  ): readonly ApiObject[] {
    const labels = parseLabelSelector(query.get('labelSelector') ?? '');
    const fields = parseFieldSelector(query.get('fieldSelector') ?? '');
    const matches = ({ metadata }: ApiObject, object: JsonObject): boolean =>
      (namespace === undefined || metadata.namespace === namespace) &&
      (name === undefined || metadata.name === name) &&
      matchesLabels(labels, metadata.labels) &&
      matchesFields(fields, {
        'metadata.name': metadata.name ?? '',
        'metadata.namespace': metadata.namespace ?? '',
        ...behavior.selectableFields?.(object),
      });
    return [...this.#current.of(resourceName(row))]
      .filter(([, object]) => matches(object, { ...object } as JsonObject))
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([, object]) => object);
  }

  #table({ behavior }: RecordedKind, objects: readonly ApiObject[], whole: boolean): object {
    const { columns = defaultColumns, row = defaultRow, compareRows } = behavior;
    const all = objects.map((object) => ({ ...object }) as JsonObject);
    const rows = (compareRows === undefined ? all : [...all].sort(compareRows)).map((object) => ({
      ...row(object, this.#nowMs),
      object: whole
        ? object
        : { kind: 'PartialObjectMetadata', apiVersion: 'meta.k8s.io/v1', metadata: object['metadata'] },
    }));
    const metadata = this.#metadata();
    return { kind: 'Table', apiVersion: 'meta.k8s.io/v1', metadata, columnDefinitions: columns, rows };
  }

  #metadata(): object {
    return { resourceVersion: String(this.#revision) };
  }
}
