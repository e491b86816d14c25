import { formatTime } from '../../api/meta/time.ts';
import { metricsResources } from '../../api/metrics-resources.ts';
import { addQuantities, formatQuantity } from '../../api/quantity.ts';
import { matchesFields, parseFieldSelector } from '../../api/selectors/field-selector.ts';
import { matchesLabels } from '../../api/selectors/label-selector.ts';
import { parseLabelSelector } from '../../api/selectors/parse-label-selector.ts';
import { formatGoDurationMs } from '../../base/duration.ts';
import { errorMessage } from '../../base/errors.ts';
import type { JsonObject } from '../../base/json.ts';
import type { ObjectMeta } from '../../generated/types/meta-v1.ts';
import type { Usage, UsageStore } from './usage-store.ts';

export const metricsGroup = 'metrics.k8s.io';
/** The versions have the same schema. APIServices decide which of them a cluster has. */
const versions = ['v1', 'v1beta1'];

/** The objects whose usage is served. Only their metadata is needed. */
export interface MeasuredObjects {
  list(namespace?: string): readonly { readonly metadata: ObjectMeta }[];
  get(key: string): { readonly metadata: ObjectMeta } | undefined;
}

export interface MetricsSources {
  readonly store: UsageStore;
  readonly nodes: MeasuredObjects;
  readonly pods: MeasuredObjects;
}

export interface MetricsResponse {
  readonly status: number;
  readonly body: JsonObject;
}

/** A parsed request for all objects of a kind, or for one. */
export interface MetricsRequest {
  readonly apiVersion: string;
  readonly resource: 'nodes' | 'pods';
  readonly namespace: string | undefined;
  readonly name: string | undefined;
}

/** `cpu` is in nanocores, so that an idle container does not report zero. */
function usageList({ cores, memoryBytes }: Usage): Readonly<Record<string, string>> {
  return {
    cpu: `${Math.max(0, Math.round(cores * 1e9))}n`,
    memory: formatQuantity({ nano: BigInt(Math.round(memoryBytes)) * 1_000_000_000n, format: 'BinarySI' }),
  };
}

function measured(kind: string, { name, namespace, labels, creationTimestamp }: ObjectMeta, usage: Usage): JsonObject {
  return {
    kind,
    metadata: {
      name: name ?? '',
      ...(namespace !== undefined && { namespace }),
      ...(labels !== undefined && { labels: { ...labels } }),
      creationTimestamp: creationTimestamp ?? null,
    },
    timestamp: formatTime(usage.atMs),
    window: formatGoDurationMs(Math.round(usage.windowMs)),
  };
}

function nodeMetrics(metadata: ObjectMeta, store: UsageStore): JsonObject | undefined {
  const usage = store.node(metadata.name ?? '');
  return usage && { ...measured('NodeMetrics', metadata, usage), usage: usageList(usage) };
}

function podMetrics(metadata: ObjectMeta, store: UsageStore): JsonObject | undefined {
  const usages = store.pod(`${metadata.namespace}/${metadata.name}`);
  const oldest = [...(usages?.values() ?? [])].sort((a, b) => a.atMs - b.atMs)[0];
  if (usages === undefined || oldest === undefined) return undefined;
  return {
    ...measured('PodMetrics', metadata, oldest),
    containers: [...usages].map(([name, usage]) => ({ name, usage: usageList(usage) })),
  };
}

const groupVersions = versions.map((version) => ({ groupVersion: `${metricsGroup}/${version}`, version }));
const group = { name: metricsGroup, versions: groupVersions, preferredVersion: groupVersions[0] };
const pages: Readonly<Record<string, JsonObject>> = {
  '/apis': { kind: 'APIGroupList', apiVersion: 'v1', groups: [group] },
  [`/apis/${metricsGroup}`]: { kind: 'APIGroup', apiVersion: 'v1', ...group },
  ...Object.fromEntries(
    groupVersions.map(({ groupVersion }) => [
      `/apis/${groupVersion}`,
      { kind: 'APIResourceList', apiVersion: 'v1', groupVersion, resources: metricsResources },
    ]),
  ),
};

/** Returns a discovery document, which needs no authorization. */
export function discoveryDocument(path: string): JsonObject | undefined {
  const key = path.replace(/\/$/, '');
  return Object.hasOwn(pages, key) ? pages[key] : undefined;
}

export function errorResponse(status: number, reason: string, message: string): MetricsResponse {
  return {
    status,
    body: { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Failure', message, reason, code: status },
  };
}

/** Parses a request path. Returns undefined if it is not served. */
export function parseMetricsPath(path: string): MetricsRequest | undefined {
  const segments = path.split('/').filter((segment) => segment !== '');
  const apiVersion = segments.slice(1, 3).join('/');
  if (segments[0] !== 'apis' || !groupVersions.some(({ groupVersion }) => groupVersion === apiVersion))
    return undefined;
  const rest = segments.slice(3).map((segment) => decodeURIComponent(segment));
  const namespace = rest[0] === 'namespaces' ? rest[1] : undefined;
  const [resource, name, ...more] = namespace === undefined ? rest : rest.slice(2);
  if (more.length > 0 || (resource !== 'nodes' && resource !== 'pods')) return undefined;
  if ((resource === 'nodes' && namespace !== undefined) || (resource === 'pods' && !namespace && name !== undefined))
    return undefined;
  return { apiVersion, resource, name, namespace };
}

/** Builds the server-side table for `kubectl get pods.metrics.k8s.io`. */
function tableOf(items: readonly JsonObject[]): JsonObject {
  const sum = (item: JsonObject, resource: string): string => {
    const rows = (item['containers'] ?? [item]) as readonly { readonly usage: Readonly<Record<string, string>> }[];
    return rows.map(({ usage }) => usage[resource] ?? '0').reduce(addQuantities);
  };
  const column = (name: string): JsonObject => ({ name, type: 'string', format: '', description: '', priority: 0 });
  return {
    kind: 'Table',
    apiVersion: 'meta.k8s.io/v1',
    metadata: {},
    columnDefinitions: [
      { ...column('Name'), format: 'name', description: 'Name of the object.' },
      { ...column('cpu'), description: 'CPU usage in cores.' },
      { ...column('memory'), description: 'Working set in bytes.' },
      { ...column('Window'), description: 'The time over which it was measured.' },
    ],
    rows: items.map((item) => ({
      cells: [
        (item['metadata'] as JsonObject)['name'] ?? '',
        sum(item, 'cpu'),
        sum(item, 'memory'),
        item['window'] ?? '',
      ],
      object: { kind: 'PartialObjectMetadata', apiVersion: 'meta.k8s.io/v1', metadata: item['metadata'] as JsonObject },
    })),
  };
}

/** Serves an authorized request. */
export function serveMetrics(
  { apiVersion, resource, name, namespace }: MetricsRequest,
  query: URLSearchParams,
  accept: string,
  sources: MetricsSources,
): MetricsResponse {
  const objects = sources[resource];
  const measure = (metadata: ObjectMeta): JsonObject | undefined => {
    const item = (resource === 'nodes' ? nodeMetrics : podMetrics)(metadata, sources.store);
    return item && { apiVersion, ...item };
  };
  const respond = (items: readonly JsonObject[], body: JsonObject): MetricsResponse => ({
    status: 200,
    body: accept.includes('as=Table') ? tableOf(items) : body,
  });
  if (name !== undefined) {
    const key = namespace === undefined ? name : `${namespace}/${name}`;
    const found = objects.get(key);
    const item = found && measure(found.metadata);
    if (item !== undefined) return respond([item], item);
    const plural = resource === 'nodes' ? 'nodemetrics' : 'podmetrics';
    return errorResponse(404, 'NotFound', `${plural}.${metricsGroup} "${key}" not found`);
  }
  if (query.get('watch') === 'true' || query.get('watch') === '1')
    return errorResponse(405, 'MethodNotAllowed', 'watch is not supported for metrics; list them instead');
  try {
    const labels = parseLabelSelector(query.get('labelSelector') ?? '');
    const fields = parseFieldSelector(query.get('fieldSelector') ?? '');
    const items = objects
      .list(namespace)
      .filter(({ metadata }) => matchesLabels(labels, metadata.labels))
      .filter(({ metadata }) =>
        matchesFields(fields, {
          'metadata.name': metadata.name ?? '',
          'metadata.namespace': metadata.namespace ?? '',
        }),
      )
      .map(({ metadata }) => measure(metadata))
      .filter((item) => item !== undefined);
    const kind = resource === 'nodes' ? 'NodeMetricsList' : 'PodMetricsList';
    return respond(items, { kind, apiVersion, metadata: {}, items });
  } catch (err) {
    return errorResponse(400, 'BadRequest', errorMessage(err));
  }
}
