import { metricsV1ApiServices } from '../../api/metrics-v1-api-service.ts';
import type { JsonObject } from '../../base/json.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import type { OutgoingRequest } from '../../apiserver/contracts/outgoing.ts';
import type { FunctionResponse } from '../../apiserver/outgoing/function-outgoing.ts';
import { metricsApiName, metricsApiService } from '../../client/metrics-api-service.ts';
import type { Node, Pod } from '../../generated/types/core-v1.ts';
import {
  serveMetrics,
  discoveryDocument,
  errorResponse as failure,
  type MetricsResponse,
  parseMetricsPath,
} from '../../addons/metrics-server/metrics-api.ts';
import type { NodeSample, UsagePoint } from '../../addons/metrics-server/resource-samples.ts';
import { UsageStore } from '../../addons/metrics-server/usage-store.ts';
import type { SimulatedPod } from './simulated-pod.ts';

/** The address of the simulated metrics server. No pod or node uses it. */
export const metricsIp = '198.18.255.254';

const [name, namespace] = ['metrics-server', 'kube-system'];
const labels = { 'k8s-app': name };
const apiServicesPath = '/apis/apiregistration.k8s.io/v1/apiservices';

/**
 * The objects that register the metrics API, with their collection paths. The Service is an ExternalName Service,
 * because requests to a ClusterIP could reach a real network before the simulator has seen the Service.
 */
export const metricsObjects = (
  version: KubernetesVersion,
): readonly (readonly [path: string, object: JsonObject])[] => [
  [
    `/api/v1/namespaces/${namespace}/services`,
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name, namespace, labels },
      spec: { type: 'ExternalName', externalName: metricsIp, ports: [{ name: 'https', port: 443, protocol: 'TCP' }] },
    },
  ],
  [apiServicesPath, { ...metricsApiService(namespace, name), metadata: { name: metricsApiName, labels } }],
  ...metricsV1ApiServices(version, { namespace, name }).map((object) => [apiServicesPath, object] as const),
];

/** The input for resource metrics. */
export interface MeasuredCluster {
  readonly nodes: readonly Node[];
  readonly pods: readonly SimulatedPod[];
  readonly nowMs: number;
}

const windowMs = 15_000;
/** CPU usage of an idle container and of an empty node. */
const idleCores = { container: 0.001, node: 0.15 };
const nodeMemoryBytes = 600 * 2 ** 20;

/** Serves the metrics.k8s.io API from the containers' current usage. */
export function handleMetricsRequest(
  { path, method, headers }: Pick<OutgoingRequest, 'path' | 'method' | 'headers'>,
  cluster: MeasuredCluster,
): FunctionResponse {
  const url = new URL(path, 'https://metrics');
  const page = discoveryDocument(url.pathname);
  const requested = parseMetricsPath(url.pathname);
  const answer = ((): MetricsResponse => {
    if (page !== undefined) return { status: 200, body: page };
    if (requested === undefined || method !== 'GET')
      return failure(404, 'NotFound', 'the server could not find the requested resource');
    const store = measure(cluster);
    const objects = (all: readonly (Node | Pod)[], keyOf: (metadata: Pod['metadata']) => string) => ({
      list: (wanted?: string) => all.filter(({ metadata }) => wanted === undefined || metadata.namespace === wanted),
      get: (key: string) => all.find(({ metadata }) => keyOf(metadata) === key),
    });
    const sources = {
      store,
      nodes: objects(cluster.nodes, (metadata) => metadata.name ?? ''),
      pods: objects(
        cluster.pods.map(({ pod }) => pod),
        (metadata) => `${metadata.namespace ?? ''}/${metadata.name ?? ''}`,
      ),
    };
    return serveMetrics(requested, url.searchParams, String(headers['accept'] ?? ''), sources);
  })();
  return {
    status: answer.status,
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(answer.body),
  };
}

/** Records two samples per node, one window apart, from which the store computes the current usage. */
function measure({ nodes, pods, nowMs }: MeasuredCluster): UsageStore {
  const store = new UsageStore(windowMs);
  for (const { metadata } of nodes) {
    const own = pods.filter(({ pod }) => pod.spec.nodeName === metadata.name);
    for (const atMs of [nowMs - windowMs, nowMs]) store.add(metadata.name ?? '', sampleOf(own, atMs));
  }
  return store;
}

function sampleOf(pods: readonly SimulatedPod[], atMs: number): NodeSample {
  const point = (cores: number, memoryBytes: number): UsagePoint => ({
    atMs,
    cpuSeconds: (cores * atMs) / 1000,
    memoryBytes,
  });
  const all = pods.map(({ pod, containers }) => ({ pod, memory: containers.memory() }));
  const used = all.flatMap(({ memory }) => memory);
  const bytes = used.reduce((sum, one) => sum + one.bytes, nodeMemoryBytes);
  return {
    node: point(idleCores.node + used.length * idleCores.container, bytes),
    pods: new Map(
      all
        .filter(({ memory }) => memory.length > 0)
        .map(({ pod: { metadata }, memory }) => [
          `${metadata.namespace ?? ''}/${metadata.name ?? ''}`,
          new Map(memory.map((one) => [one.name, point(idleCores.container, one.bytes)])),
        ]),
    ),
  };
}
