import { parseTime } from '../../api/meta/time.ts';
import { quantityOfInteger, quantityOfMilli, quantityToMilli } from '../../api/quantity.ts';
import { errorMessage } from '../../base/errors.ts';
import { parseDurationMs } from '../../base/duration.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { hasCode } from '../../client/client-error.ts';
import type { MetricSpec, MetricTarget } from '../../generated/types/autoscaling-v2.ts';
import type { PodMetrics, PodMetricsList } from '../../generated/types/metrics-v1beta1.ts';
import type { MetricProposal, MetricQuery } from './metric-proposal.ts';
import { externalProposal, objectProposal, podsProposal } from './other-metrics.ts';
import { MetricUnavailable, replicasFor, type Sample } from './replica-count.ts';

/** Computes the desired replica count for one metric. */
export async function proposalOf(
  client: ApiClient,
  metric: MetricSpec,
  query: MetricQuery,
  signal: AbortSignal,
): Promise<MetricProposal> {
  const { resource, containerResource, pods, object, external } = metric;
  if (resource !== undefined) return resourceProposal(client, { ...resource, container: undefined }, query, signal);
  if (containerResource !== undefined) return resourceProposal(client, containerResource, query, signal);
  const metricsRequest = { client, query, signal };
  if (pods !== undefined) return podsProposal(metricsRequest, pods);
  if (object !== undefined) return objectProposal(metricsRequest, object);
  if (external !== undefined) return externalProposal(metricsRequest, external);
  const cause = `unknown metric source type "${metric.type}"`;
  return { kind: 'failed', reason: 'InvalidMetricSourceType', cause, message: cause };
}

interface ResourceMetric {
  readonly name: string;
  readonly target: MetricTarget;
  readonly container: string | undefined;
}

async function resourceProposal(
  client: ApiClient,
  { name, target, container }: ResourceMetric,
  query: MetricQuery,
  signal: AbortSignal,
): Promise<MetricProposal> {
  try {
    const samples = samplesOf(await readMetrics(client, name, query, signal), name, container);
    const { replicas, averageMilli, utilization } = replicasFor({
      ...query,
      resource: name,
      container,
      target,
      samples,
    });
    // Whole byte values use a binary suffix, as in metrics-server.
    const averageValue =
      name === 'memory' && averageMilli % 1000n === 0n
        ? quantityOfInteger(averageMilli / 1000n, 'BinarySI')
        : quantityOfMilli(averageMilli);
    const current = { averageValue, ...(utilization === undefined ? {} : { averageUtilization: utilization }) };
    const status =
      container === undefined
        ? { type: 'Resource', resource: { name, current } }
        : { type: 'ContainerResource', containerResource: { name, container, current } };
    const description =
      utilization === undefined
        ? 'resource'
        : `${container === undefined ? '' : 'container '}resource utilization (percentage of request)`;
    return { kind: 'replicas', replicas, name: `${name} ${description}`, status };
  } catch (err) {
    if (!(err instanceof MetricUnavailable)) throw err;
    const cause = `failed to get ${name} ${target.averageValue === undefined ? 'utilization' : 'usage'}: ${err.message}`;
    return container === undefined
      ? {
          kind: 'failed',
          reason: 'FailedGetResourceMetric',
          cause,
          message: `failed to get ${name} resource metric value: ${cause}`,
        }
      : {
          kind: 'failed',
          reason: 'FailedGetContainerResourceMetric',
          cause,
          message: `failed to get ${container} container metric value: ${cause}`,
        };
  }
}

/** A pod counts only if all of its containers, or the requested container, have a value for the resource. */
function samplesOf(
  metrics: readonly PodMetrics[],
  resource: string,
  container: string | undefined,
): ReadonlyMap<string, Sample> {
  const samples = new Map<string, Sample>();
  for (const { metadata, timestamp, window, containers } of metrics) {
    const used = containers.filter(({ name }) => (container ?? name) === name).map(({ usage }) => usage[resource]);
    if (used.length === 0 || used.includes(undefined)) continue;
    samples.set(metadata.name ?? '', {
      milli: used.reduce((sum, amount) => sum + quantityToMilli(amount ?? '0'), 0n),
      atMs: parseTime(timestamp) ?? 0,
      windowMs: parseDurationMs(window),
    });
  }
  return samples;
}

async function readMetrics(
  client: ApiClient,
  resource: string,
  { namespace, selector }: MetricQuery,
  signal: AbortSignal,
): Promise<readonly PodMetrics[]> {
  const path = `/apis/metrics.k8s.io/v1beta1/namespaces/${encodeURIComponent(namespace)}/pods?labelSelector=${encodeURIComponent(selector)}`;
  const unavailable = (why: string): MetricUnavailable =>
    new MetricUnavailable(`unable to get metrics for resource ${resource}: ${why}`);
  const response = await client.raw<PodMetricsList>('GET', path, undefined, { signal }).catch((err: unknown) => {
    if (signal.aborted) throw err;
    throw unavailable(
      `unable to fetch metrics from resource metrics API: ${hasCode(err, 'notFound') ? 'the server could not find the requested resource (get pods.metrics.k8s.io)' : errorMessage(err)}`,
    );
  });
  if (response.items.length === 0) throw unavailable('no metrics returned from resource metrics API');
  return response.items;
}
