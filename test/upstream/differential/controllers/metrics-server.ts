/** A mock of the three metrics APIs. The ConfigMap `metrics` of a namespace has the values, and `none` hides one. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { formatTime } from '../../../../pkg/api/meta/time.ts';
import type { JsonObject } from '../../../../pkg/base/json.ts';
import type { ConfigMap, Pod } from '../../../../pkg/generated/types/core-v1.ts';
import type { Credentials } from '../../../support/control-plane/credentials.ts';
import { post } from '../step.ts';
import { pathOf } from './kinds.ts';
import type { Plane } from './plane.ts';
import type { View } from './view.ts';

const versions: Readonly<Record<string, string>> = {
  'metrics.k8s.io': 'v1beta1',
  'custom.metrics.k8s.io': 'v1beta2',
  'external.metrics.k8s.io': 'v1beta1',
};

/** Listens on loopback, and registers the APIs with the control plane. */
export async function startMetricsServer(plane: Plane, credentials: Credentials): Promise<Server> {
  const tls = { cert: readFileSync(credentials.servingCertFile), key: readFileSync(credentials.servingKeyFile) };
  const server = createServer(tls, (request, response) => {
    const body = answer(plane, new URL(request.url ?? '', 'https://localhost').pathname);
    response.writeHead(body === undefined ? 404 : 200, { 'content-type': 'application/json' });
    response.end(JSON.stringify(body ?? {}));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const service = { namespace: 'kube-system', name: 'metrics', port: (server.address() as AddressInfo).port };
  await plane.mustSend(
    post(pathOf('Service', service.namespace), {
      metadata: { name: service.name },
      spec: { type: 'ExternalName', externalName: 'localhost' },
    }),
  );
  for (const [group, version] of Object.entries(versions)) {
    const spec = {
      group,
      version,
      service,
      insecureSkipTLSVerify: true,
      groupPriorityMinimum: 100,
      versionPriority: 100,
    };
    await plane.mustSend(
      post('/apis/apiregistration.k8s.io/v1/apiservices', { metadata: { name: `${version}.${group}` }, spec }),
    );
  }
  return server;
}

function answer(plane: Plane, pathname: string): JsonObject | undefined {
  const [, , group = '', version, , namespace, ...below] = pathname.split('/').map(decodeURIComponent);
  if (version === undefined || versions[group] !== version) return undefined;
  const groupVersion = `${group}/${version}`;
  if (namespace === undefined) {
    const name = group === 'metrics.k8s.io' ? 'pods' : 'pods/load';
    const resources = [{ name, singularName: '', namespaced: true, kind: 'PodMetrics', verbs: ['get'] }];
    return { kind: 'APIResourceList', apiVersion: 'v1', groupVersion, resources };
  }
  const view = plane.views.get(namespace);
  return view && { apiVersion: groupVersion, metadata: {}, ...metricsOf(view, group, below) };
}

function metricsOf(view: View, group: string, [plural, objectName, metricName]: readonly string[]): JsonObject {
  const { data = {} } = (view.get('ConfigMap/metrics') ?? {}) as Partial<ConfigMap>;
  const valuesOf = (name: string): readonly string[] =>
    (data[name] ?? 'none').split(',').filter((value) => value !== 'none');
  const timestamp = formatTime(Date.now());
  const namespace = view.name;
  if (group === 'external.metrics.k8s.io') {
    const items = valuesOf('queue').map((value) => ({ metricName: 'queue', metricLabels: {}, timestamp, value }));
    return { kind: 'ExternalMetricValueList', items };
  }
  const podNames = view
    .list<Pod>('Pod')
    .filter(({ status }) => status.phase === 'Running')
    .map(({ metadata }) => metadata.name);
  if (group === 'metrics.k8s.io') {
    const items = valuesOf('cpu').flatMap((cpu) => {
      const containers = [{ name: 'c', usage: { cpu, memory: data['memory'] } }];
      return podNames.map((name) => ({ metadata: { name, namespace }, timestamp, window: '1s', containers }));
    });
    return { kind: 'PodMetricsList', items };
  }
  const objects =
    plural === 'pods' ? podNames.map((name) => ({ kind: 'Pod', name })) : [{ kind: 'Service', name: objectName }];
  const items = valuesOf(metricName ?? '').flatMap((value) =>
    objects.map((object) => ({
      describedObject: { ...object, namespace, apiVersion: '/v1' },
      metric: { name: metricName },
      timestamp,
      value,
    })),
  );
  return { kind: 'MetricValueList', items };
}
