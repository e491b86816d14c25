import { readFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { parseAllDocuments } from 'yaml';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { HealthServer } from '../../../pkg/base/http/health-server.ts';
import type { JsonObject } from '../../../pkg/base/json.ts';
import { runServices } from '../../../pkg/base/lifecycle.ts';
import { silentLogger } from '../../../pkg/base/log.ts';
import { createCa, createCertificate } from '../../../pkg/base/pki/certificates.ts';
import { SeededRandom } from '../../../pkg/base/random.ts';
import { freePort } from '../../../pkg/base/testing/free-ports.ts';
import { until } from '../../../pkg/base/testing/until.ts';
import type { ApiClient } from '../../../pkg/client/api-client.ts';
import { connectClient } from '../../../pkg/client/connect-client.ts';
import { parseKubeconfig } from '../../../pkg/client/kubeconfig.ts';
import { deployments, pods, serviceAccounts } from '../../../pkg/client/resources.ts';
import { startControlPlane, type ControlPlane } from '../../../pkg/libraries/embedded/control-plane.ts';
import type { Pod } from '../../../pkg/generated/types/core-v1.ts';
import { admissionWebhook } from '../../../pkg/addons/vpa/admission/webhook.ts';
import { vpaRoles } from '../../../pkg/addons/vpa/roles.ts';
import { verticalPodAutoscalers } from '../../../pkg/addons/vpa/types.ts';

const clock = new SystemClock();
const deps = { clock, random: new SeededRandom(1), logger: silentLogger };
const namespace = 'default';
const stop = new AbortController();
const manifest = path.resolve(__dirname, '../../../deploy/add-ons/vpa.yaml');
let controlPlane: ControlPlane;
let admin: ApiClient;
let client: ApiClient;
let running: Promise<void>;

const collections: Readonly<Record<string, string>> = {
  CustomResourceDefinition: '/apis/apiextensions.k8s.io/v1/customresourcedefinitions',
  ServiceAccount: '/api/v1/namespaces/kube-system/serviceaccounts',
  ClusterRole: '/apis/rbac.authorization.k8s.io/v1/clusterroles',
  ClusterRoleBinding: '/apis/rbac.authorization.k8s.io/v1/clusterrolebindings',
  Service: '/api/v1/namespaces/kube-system/services',
  Deployment: '/apis/apps/v1/namespaces/kube-system/deployments',
  MutatingWebhookConfiguration: '/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations',
};

/** Fakes metrics-server with custom objects served at its paths. */
const measuredPods: JsonObject = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'pods.metrics.k8s.io', annotations: { 'api-approved.kubernetes.io': 'unapproved, for a test' } },
  spec: {
    group: 'metrics.k8s.io',
    scope: 'Namespaced',
    names: { plural: 'pods', singular: 'podmetrics', kind: 'PodMetrics', listKind: 'PodMetricsList' },
    versions: [
      {
        name: 'v1beta1',
        served: true,
        storage: true,
        schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
      },
    ],
  },
};

async function measure(): Promise<void> {
  const { items } = await admin.list(pods, { namespace });
  for (const { metadata, spec } of items)
    await admin
      .raw('POST', `/apis/metrics.k8s.io/v1beta1/namespaces/${namespace}/pods`, {
        apiVersion: 'metrics.k8s.io/v1beta1',
        kind: 'PodMetrics',
        metadata: { name: metadata.name },
        timestamp: new Date(clock.nowMs()).toISOString(),
        window: '15s',
        containers: spec.containers.map(({ name }) => ({ name, usage: { cpu: '545m', memory: '100Mi' } })),
      })
      .catch(() => undefined);
}

beforeAll(async () => {
  controlPlane = await startControlPlane({ nodes: 1 });
  const config = parseKubeconfig(controlPlane.kubeconfig, { file: 'kubeconfig' });
  admin = connectClient(config, deps);
  const port = await freePort();
  for (const document of parseAllDocuments(readFileSync(manifest, 'utf8'))) {
    const object = document.toJS() as JsonObject;
    // Pods on fake nodes serve nothing, so the webhook is called at this test's own port instead.
    const text = JSON.stringify(object)
      .replace('"replicas":1', '"replicas":0')
      .replace('"service":{"namespace":"kube-system","name":"vpa-webhook"}', `"url":"https://localhost:${port}/"`);
    await admin.raw('POST', collections[String(object['kind'])] ?? '', text);
  }
  await admin.raw('POST', collections['CustomResourceDefinition'] ?? '', measuredPods);
  const { status } = await admin.createSubresource<{ readonly status: { readonly token: string } }>(
    serviceAccounts,
    { namespace: 'kube-system', name: 'vpa-admission-controller' },
    'token',
    { apiVersion: 'authentication.k8s.io/v1', kind: 'TokenRequest', spec: {} },
  );
  const { cert: _cert, key: _key, ...anonymous } = config;
  client = connectClient({ ...anonymous, token: { kind: 'inline', text: status.token } }, deps);
  const faultyRun = { notBeforeMs: clock.nowMs() - 60_000, notAfterMs: clock.nowMs() + 3_600_000 };
  const ca = await createCa('webhook', faultyRun.notBeforeMs, faultyRun.notAfterMs);
  const { certPem, keyPem } = await createCertificate(ca, {
    commonName: 'localhost',
    dnsNames: ['localhost'],
    usages: ['server auth'],
    ...faultyRun,
  });
  const { reviewer, services } = vpaRoles(client, { ca: ca.certPem, intervalMs: 300 }, deps);
  const server = new HealthServer({
    address: '127.0.0.1',
    port,
    tls: { cert: certPem, key: keyPem },
    checks: {},
    extra: admissionWebhook(reviewer),
  });
  running = runServices([server, ...services], stop.signal);
});

afterAll(async () => {
  stop.abort(new Error('test over'));
  await running;
  client.close();
  admin.close();
  await controlPlane.stop();
});

const autoscale = (target: string, updateMode: string): Promise<unknown> =>
  admin.create(verticalPodAutoscalers, {
    apiVersion: 'autoscaling.k8s.io/v1',
    kind: 'VerticalPodAutoscaler',
    metadata: { namespace, name: target },
    spec: { targetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: target }, updatePolicy: { updateMode } },
  } as never);

async function deploy(name: string, resources: JsonObject): Promise<void> {
  await admin.create(deployments, {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { namespace, name },
    spec: {
      replicas: 2,
      selector: { matchLabels: { app: name } },
      template: {
        metadata: { labels: { app: name } },
        spec: { containers: [{ name: 'app', image: 'nginx', resources }] },
      },
    },
  } as never);
}

const podsOf = async (app: string): Promise<readonly Pod[]> =>
  (await admin.list(pods, { namespace, labelSelector: `app=${app}` })).items.filter(
    ({ metadata }) => metadata.deletionTimestamp === undefined,
  );

/** Waits until both pods request the recommended resources. */
async function scaled(app: string): Promise<readonly Pod[]> {
  let found: readonly Pod[] = [];
  await until(`the pods of ${app} request 627m`, async () => {
    await measure();
    found = await podsOf(app);
    return found.length === 2 && found.every(({ spec }) => spec.containers[0]?.resources?.requests?.['cpu'] === '627m');
  });
  return found;
}

test('running pods are replaced by ones with the recommendation', async () => {
  await deploy('web', {});
  await until('two pods', async () => (await podsOf('web')).length === 2);
  const before = new Set((await podsOf('web')).map(({ metadata }) => metadata.uid));
  await autoscale('web', 'Recreate');
  for (const { metadata } of await scaled('web')) {
    expect(before).not.toContain(metadata.uid);
    expect(metadata.annotations?.['vpaUpdates']).toBe(
      'Pod resources updated by web: container 0: cpu request, memory request',
    );
  }
});

test('running pods are resized in place', async () => {
  await deploy('db', { requests: { cpu: '10m' }, limits: { cpu: '20m' } });
  // Otherwise the fake kubelet could replace the status that this test writes.
  await until('two pods run', async () => {
    const phases = (await podsOf('db')).map(({ status }) => status?.phase);
    return phases.join() === 'Running,Running';
  });
  const before = (await podsOf('db')).map(({ metadata }) => metadata.uid);
  // A kubelet that supports resizing reports its containers' resources.
  const containerStatuses = [{ name: 'app', resources: { requests: { cpu: '10m' } } }];
  for (const { metadata } of await podsOf('db'))
    await admin.patch(
      pods,
      { namespace, name: metadata.name ?? '' },
      { type: 'strategic', body: { status: { containerStatuses } }, subresource: 'status' },
    );
  await autoscale('db', 'InPlaceOrRecreate');
  const after = await scaled('db');
  expect(after.map(({ metadata }) => metadata.uid)).toEqual(before);
  expect(after[0]?.spec.containers[0]?.resources?.limits).toEqual({ cpu: '1254m' });
});

test('the API server rejects an invalid autoscaler', async () => {
  await expect(autoscale('other', 'InPlace')).rejects.toThrow(
    'admission webhook "vpa.k8s.io" denied the request: VerticalPodAutoscaler.autoscaling.k8s.io "other" is invalid: spec.updatePolicy.updateMode: Forbidden: InPlace is not supported; InPlaceOrRecreate is',
  );
});
