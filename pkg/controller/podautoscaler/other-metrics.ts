import { parseTime } from '../../api/meta/time.ts';
import { quantityOfMilli, quantityToMilli } from '../../api/quantity.ts';
import { formatLabelSelector } from '../../api/selectors/label-selector.ts';
import { errorMessage } from '../../base/errors.ts';
import { type ApiClient, queryText } from '../../client/api-client.ts';
import { hasCode } from '../../client/client-error.ts';
import type { MetricIdentifier, MetricSpec, MetricTarget } from '../../generated/types/autoscaling-v2.ts';
import type { MetricValueList } from '../../generated/types/custom_metrics-v1beta2.ts';
import type { ExternalMetricValueList } from '../../generated/types/external_metrics-v1beta1.ts';
import type { APIGroup } from '../../generated/types/meta-v1.ts';
import { selectorText } from '../selector-text.ts';
import type { MetricProposal, MetricQuery } from './metric-proposal.ts';
import { replicasFor } from './replica-count.ts';
import { replicasForTotal } from './replica-ratio.ts';
import { targetKind } from './target-kind.ts';

const customFetchFailure = 'unable to fetch metrics from custom metrics API';
const customGroup = 'custom.metrics.k8s.io';
const externalGroup = 'external.metrics.k8s.io';

type Source<K extends 'pods' | 'object' | 'external'> = NonNullable<MetricSpec[K]>;

interface MetricsRequest {
  readonly client: ApiClient;
  readonly query: MetricQuery;
  readonly signal: AbortSignal;
}

function selectorQuery({ selector }: MetricIdentifier): string | undefined {
  return selector === undefined ? undefined : formatLabelSelector(selector);
}

/** Queries the custom metrics API, in its preferred version, for a metric of objects in the namespace. */
async function customMetric(
  { client, query, signal }: MetricsRequest,
  metric: MetricIdentifier,
  { below, labelSelector }: { readonly below: string; readonly labelSelector?: string },
): Promise<MetricValueList> {
  let response: MetricValueList;
  try {
    const group = await client.raw<APIGroup>('GET', `/apis/${customGroup}`, undefined, { signal }).catch((err) => {
      if (hasCode(err, 'notFound')) throw new Error(`no custom metrics API (${customGroup}) registered`);
      throw err;
    });
    const root = `/apis/${group.preferredVersion?.groupVersion ?? `${customGroup}/v1beta2`}`;
    const path = `${root}/namespaces/${encodeURIComponent(query.namespace)}/${below}/${encodeURIComponent(metric.name)}`;
    const text = queryText({ labelSelector, metricLabelSelector: selectorQuery(metric) });
    response = await client.raw<MetricValueList>('GET', path + text, undefined, { signal });
  } catch (err) {
    if (signal.aborted) throw err;
    throw new Error(customFetchFailure, { cause: err });
  }
  return response;
}

function onlyItem({ items }: MetricValueList): MetricValueList['items'][number] {
  const [item] = items;
  if (item === undefined || items.length > 1) {
    const cause = new Error(
      `the custom metrics API server returned ${items.length} results when we asked for exactly one`,
    );
    throw new Error(customFetchFailure, { cause });
  }
  return item;
}

function identifier(metric: MetricIdentifier): MetricIdentifier {
  return { name: metric.name, ...(metric.selector !== undefined && { selector: metric.selector }) };
}

/** Returns the current value of an Object or External metric, in the form that its target type uses. */
function currentValue(target: MetricTarget, milli: bigint, replicas: number) {
  return target.averageValue === undefined
    ? { value: quantityOfMilli(milli) }
    : { averageValue: quantityOfMilli(BigInt(Math.ceil(Number(milli) / Math.max(1, replicas)))) };
}

/** Proposes replicas for a Pods metric, which is averaged over the target's pods. */
export async function podsProposal(
  metricsRequest: MetricsRequest,
  { metric, target }: Source<'pods'>,
): Promise<MetricProposal> {
  const { query } = metricsRequest;
  try {
    const { items } = await customMetric(metricsRequest, metric, {
      below: 'pods/*',
      labelSelector: query.selector,
    }).catch((err: unknown) => {
      throw new Error(`unable to get metric ${metric.name}`, { cause: err });
    });
    if (items.length === 0)
      throw new Error(`unable to get metric ${metric.name}: no metrics returned from custom metrics API`);
    const samples = new Map(
      items.map(({ describedObject, timestamp, value, windowSeconds = 60 }) => [
        describedObject.name ?? '',
        { milli: quantityToMilli(value), atMs: parseTime(timestamp) ?? 0, windowMs: Number(windowSeconds) * 1000 },
      ]),
    );
    const unrestricted = { resource: undefined, container: undefined };
    const { replicas, averageMilli } = replicasFor({ ...query, ...unrestricted, target, samples });
    const current = { averageValue: quantityOfMilli(averageMilli) };
    const status = { type: 'Pods', pods: { metric: identifier(metric), current } };
    return { kind: 'replicas', replicas, name: `pods metric ${metric.name}`, status };
  } catch (err) {
    if (metricsRequest.signal.aborted) throw err;
    const cause = errorMessage(err);
    const message = `failed to get pods metric value: ${cause}`;
    return { kind: 'failed', reason: 'FailedGetPodsMetric', cause, message };
  }
}

/** Proposes replicas for an Object metric, such as the request rate of an Ingress. */
export async function objectProposal(
  metricsRequest: MetricsRequest,
  source: Source<'object'>,
): Promise<MetricProposal> {
  const { metric, target, describedObject } = source;
  const { query } = metricsRequest;
  const { kind, name } = describedObject;
  try {
    const request = async (): Promise<MetricValueList> =>
      kind === 'Namespace'
        ? customMetric(metricsRequest, metric, { below: 'metrics' })
        : customMetric(metricsRequest, metric, {
            below: `${(await targetKind(metricsRequest.client, describedObject, metricsRequest.signal)).resource}/${encodeURIComponent(name)}`,
          });
    const item = await request()
      .then(onlyItem)
      .catch((err: unknown) => {
        throw new Error(
          query.features?.atLeast('1.37') === true
            ? `unable to get metric ${metric.name} on ${kind} ${query.namespace}/${name}: ${errorMessage(err)}`
            : `unable to get metric ${metric.name}: ${kind} on ${query.namespace} ${name}/${errorMessage(err)}`,
        );
      });
    const milli = quantityToMilli(item.value);
    const replicas = replicasForTotal({ ...query, milli, target });
    const current = currentValue(target, milli, query.present);
    const status = { type: 'Object', object: { metric: identifier(metric), current, describedObject } };
    // Upstream's message also says "external" for an Object metric with an AverageValue target.
    const source =
      target.averageValue === undefined
        ? `${kind} metric ${metric.name}`
        : `external metric ${metric.name}(${selectorText(metric.selector)})`;
    return { kind: 'replicas', replicas, name: source, status };
  } catch (err) {
    if (metricsRequest.signal.aborted) throw err;
    const cause = errorMessage(err);
    const which = target.type === 'AverageValue' ? `failed to get ${metric.name} object metric: ` : '';
    const message = `failed to get object metric value: ${which}${cause}`;
    return { kind: 'failed', reason: 'FailedGetObjectMetric', cause, message };
  }
}

/** Proposes replicas for an External metric, such as a queue length. All matching series are summed. */
export async function externalProposal(
  metricsRequest: MetricsRequest,
  { metric, target }: Source<'external'>,
): Promise<MetricProposal> {
  const { client, query, signal } = metricsRequest;
  const selected = selectorQuery(metric);
  try {
    const path = `/apis/${externalGroup}/v1beta1/namespaces/${encodeURIComponent(query.namespace)}/${encodeURIComponent(metric.name)}`;
    const response = await client
      .raw<ExternalMetricValueList>('GET', path + queryText({ labelSelector: selected }), undefined, { signal })
      .catch((err: unknown) => {
        const why = hasCode(err, 'notFound')
          ? `the server could not find the requested resource (get ${metric.name}.${externalGroup})`
          : errorMessage(err);
        throw new Error(`unable to fetch metrics from external metrics API: ${why}`);
      });
    if (response.items.length === 0) throw new Error('no metrics returned from external metrics API');
    const milli = response.items.reduce((sum, { value }) => sum + quantityToMilli(value), 0n);
    const replicas = replicasForTotal({ ...query, milli, target });
    const current = currentValue(target, milli, query.present);
    const status = { type: 'External', external: { metric: identifier(metric), current } };
    return {
      kind: 'replicas',
      replicas,
      name: `external metric ${metric.name}(${selectorText(metric.selector)})`,
      status,
    };
  } catch (err) {
    if (signal.aborted) throw err;
    const cause = `unable to get external metric ${query.namespace}/${metric.name}/${selectorText(metric.selector)}: ${errorMessage(err)}`;
    const which =
      target.averageValue === undefined
        ? `failed to get external metric ${metric.name}`
        : `failed to get ${metric.name} external metric`;
    const message = `failed to get ${metric.name} external metric value: ${which}: ${cause}`;
    return { kind: 'failed', reason: 'FailedGetExternalMetric', cause, message };
  }
}
