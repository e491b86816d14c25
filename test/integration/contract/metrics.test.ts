import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { request } from 'node:https';
import { createServer } from 'node:net';
import path from 'node:path';
import { emulatedVersionFlags } from '../../../pkg/base/flags/emulated-version-flag.ts';
import { defaultKubernetesVersion } from '../../../pkg/base/kubernetes-version.ts';
import { HealthMetrics } from '../../../pkg/base/metrics/health-metrics.ts';
import { sleep } from '../../../pkg/base/clock.ts';
import type { JsonObject } from '../../../pkg/base/json.ts';
import { silentLogger } from '../../../pkg/base/log.ts';
import { freePorts } from '../../../pkg/base/testing/free-ports.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { EtcdClient } from '../../../pkg/etcd/client/etcd-client.ts';
import { resourceMetrics } from '../../../pkg/kubelet/server/stats-summary.ts';
import { ControlPlane } from '../../support/control-plane/control-plane.ts';
import { writeCredentials, type Credentials } from '../../support/control-plane/credentials.ts';
import { endWithParent } from '../../support/control-plane/end-with-parent.ts';
import { launch } from '../../support/control-plane/launcher.ts';
import { etcdMetrics, stableMetrics, type MetricFact } from './metric-facts.ts';
import { inOrder, Scrape } from './scrape.ts';
import { at, itemsOf } from './read-field.ts';
import { bundle, clock } from './server.ts';
import { WireClient } from './wire-client.ts';

/** Metrics that this test does not exercise, and the tests that do. */
const unmoved: Readonly<Record<string, string>> = {
  resource_scrape_error: 'nothing fails',
  etcd_server_proposals_failed_total: 'nothing fails',
  etcd_server_proposals_pending: 'every proposal is answered',
};

/** Scrapes until every metric has a value, then compares the metrics with the expected definitions. */
async function checkMetrics(
  facts: Readonly<Record<string, readonly MetricFact[]>>,
  read: (page: string) => Promise<string>,
): Promise<void> {
  const still = new Set(Object.entries(facts).flatMap(([page, all]) => all.map(({ name }) => `${page} ${name}`)));
  for (;;) {
    const found: Record<string, readonly (MetricFact | string)[]> = {};
    for (const [name, all] of Object.entries(facts)) {
      const page = new Scrape(await read(name));
      found[name] = all.map((fact) => page.fact(fact));
      for (const fact of all) if (fact.name in unmoved || page.sum(fact) > 0) still.delete(`${name} ${fact.name}`);
    }
    last = [...still].join(', ');
    if (still.size === 0) {
      expect(found).toEqual(Object.fromEntries(Object.entries(facts).map(([name, all]) => [name, all.map(inOrder)])));
      return;
    }
    await sleep(clock, 300);
  }
}
/** Printed on a timeout. */
let last = '';
afterEach(() => {
  if (last !== '') process.stderr.write(`metrics that were last seen not to count: ${last}\n`);
  last = '';
});

describe('the control plane', () => {
  const directory = temporaryDirectory('coxswain-metrics-');
  let plane: ControlPlane;
  let credentials: Credentials;
  let client: WireClient;
  let token: string;
  let ports: { readonly [name in 'kube-apiserver' | 'kube-controller-manager' | 'kube-scheduler']: number };

  beforeAll(async () => {
    const [api = 0, etcdClient = 0, etcdPeer = 0, controllerManager = 0, scheduler = 0] = await freePorts(5);
    ports = { 'kube-apiserver': api, 'kube-controller-manager': controllerManager, 'kube-scheduler': scheduler };
    credentials = await writeCredentials(path.join(directory, 'pki'), `https://127.0.0.1:${api}`, clock.nowMs());
    plane = new ControlPlane({
      ...{ dir: directory, credentials, bundle, clock, etcdProgram: undefined, apiserverFlags: [] },
      sharedFlags: emulatedVersionFlags(defaultKubernetesVersion),
      ports: { api, etcdClient, etcdPeer, controllerManager, scheduler },
    });
    await plane.start();
    token = readFileSync(credentials.tokenFile, 'utf8').split(',', 1)[0] ?? '';
    client = new WireClient({ port: api, ca: readFileSync(credentials.caFile), token, encoding: 'json' });
  });
  afterAll(async () => {
    client.close();
    await plane.stop();
  });

  /** Scrapes a component. Returns '' while it does not respond. */
  const scrape = (program: keyof typeof ports, page: string): Promise<string> =>
    new Promise((resolve) => {
      const headers = { authorization: `Bearer ${token}` };
      const options = { host: '127.0.0.1', port: ports[program], path: page, headers, rejectUnauthorized: false };
      request({ ...options, agent: false }, (response) => {
        let text = '';
        response.setEncoding('utf8').on('data', (part: string) => {
          text += part;
        });
        response.on('end', () => resolve(text));
      })
        .on('error', () => resolve(''))
        .end();
    });

  const made = async (where: string, object: JsonObject): Promise<void> => {
    // The default service account of a new namespace is created asynchronously.
    while ((await client.create(where, object)).status !== 201) await sleep(clock, 100);
  };
  const node = async (name: string, ready: 'True' | 'False'): Promise<void> => {
    await made('/api/v1/nodes', { apiVersion: 'v1', kind: 'Node', metadata: { name } });
    const amounts = { cpu: '1', memory: '1Gi', pods: '10' };
    const conditions = [{ type: 'Ready', status: ready, reason: 'Test', message: '' }];
    await client.patch(`/api/v1/nodes/${name}/status`, 'merge-patch', {
      status: { capacity: amounts, allocatable: amounts, conditions },
    });
  };
  const pods = '/api/v1/namespaces/default/pods';
  const pod = (name: string, priority: object): JsonObject => ({
    ...{ apiVersion: 'v1', kind: 'Pod', metadata: { name } },
    spec: {
      ...priority,
      containers: [{ name: 'c', image: 'i', resources: { requests: { cpu: '800m' }, limits: { cpu: '900m' } } }],
    },
  });

  test('serves and updates every stable upstream metric', async () => {
    await node('a', 'True');
    await made(pods, pod('low', {}));
    while (at((await client.get(`${pods}/low`)).object, 'spec', 'nodeName') !== 'a') await sleep(clock, 100);
    await node('b', 'False');
    await made('/apis/scheduling.k8s.io/v1/priorityclasses', {
      ...{ apiVersion: 'scheduling.k8s.io/v1', kind: 'PriorityClass', metadata: { name: 'high' }, value: 1000 },
    });
    await made(pods, pod('high', { priorityClassName: 'high' }));

    const job = { apiVersion: 'batch/v1', kind: 'Job', metadata: { name: 'once' } };
    const template = { spec: { restartPolicy: 'Never', containers: [{ name: 'c', image: 'i' }] } };
    await made('/apis/batch/v1/namespaces/default/jobs', { ...job, spec: { template } });
    // Its last start was long ago, so it is due now.
    const crons = '/apis/batch/v1/namespaces/default/cronjobs';
    await made(crons, {
      ...{ apiVersion: 'batch/v1', kind: 'CronJob', metadata: { name: 'late' } },
      spec: { schedule: '* * * * *', suspend: true, jobTemplate: { spec: { template } } },
    });
    const lastScheduleTime = new Date(clock.nowMs() - 180_000).toISOString().replace(/\.\d+/, '');
    await client.patch(`${crons}/late/status`, 'merge-patch', { status: { lastScheduleTime } });
    await client.patch(`${crons}/late`, 'merge-patch', { spec: { suspend: false } });
    let worker: unknown;
    while (worker === undefined) {
      const { object } = await client.get(`${pods}?labelSelector=job-name%3Donce`);
      worker = at(itemsOf(object)[0] ?? {}, 'metadata', 'name');
      await sleep(clock, 100);
    }
    await client.patch(`${pods}/${String(worker)}/status`, 'merge-patch', { status: { phase: 'Succeeded' } });

    // This webhook closes the connection, and its failure policy admits the object.
    const webhook = createServer((socket) => socket.destroy());
    const port = await new Promise<number>((resolve) => {
      webhook.listen(0, '127.0.0.1', () => resolve((webhook.address() as { readonly port: number }).port));
    });
    await made('/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations', {
      ...{ apiVersion: 'admissionregistration.k8s.io/v1', kind: 'ValidatingWebhookConfiguration' },
      metadata: { name: 'hook' },
      webhooks: [
        {
          ...{
            name: 'hook.example.com',
            failurePolicy: 'Ignore',
            sideEffects: 'None',
            admissionReviewVersions: ['v1'],
          },
          clientConfig: { url: `https://127.0.0.1:${port}/` },
          rules: [{ operations: ['CREATE'], apiGroups: [''], apiVersions: ['v1'], resources: ['configmaps'] }],
        },
      ],
    });
    const watching = await client.watch('/api/v1/configmaps?watch=true');
    await client.get('/api/v1/endpoints');
    let count = 0;
    try {
      await checkMetrics(
        Object.fromEntries(Object.entries(stableMetrics).filter(([page]) => /^kube-(api|con|sch)/.test(page))),
        async (name) => {
          const [program = 'kube-apiserver', page = ''] = name.split(' ') as [keyof typeof ports, string];
          const metadata = { name: `map-${count++}` };
          await client.create('/api/v1/namespaces/default/configmaps', {
            apiVersion: 'v1',
            kind: 'ConfigMap',
            metadata,
          });
          await scrape(program, '/healthz');
          return scrape(program, page);
        },
      );
      const page = new Scrape(await scrape('kube-apiserver', '/metrics'));
      const deprecated = { name: 'apiserver_requested_deprecated_apis', type: 'gauge' } as const;
      expect(page.sum(deprecated, { resource: 'endpoints', version: 'v1' })).toBe(1);
      expect(page.sum({ name: 'apiserver_storage_objects', type: 'gauge' }, { resource: 'nodes' })).toBe(2);
      const total = { name: 'apiserver_request_total', type: 'counter' } as const;
      expect(page.sum(total, { verb: 'POST', resource: 'nodes', scope: 'resource', code: '201' })).toBe(2);
      const ends = new Scrape(await scrape('kube-controller-manager', '/metrics'));
      const finished = { name: 'job_controller_jobs_finished_total', type: 'counter' } as const;
      expect(ends.sum(finished, { result: 'succeeded', reason: 'CompletionsReached' })).toBe(1);
    } finally {
      watching.close();
      webhook.close();
    }
  }, 180_000);
});

test('the kubelet and kube-proxy serve every stable metric', async () => {
  const labels = {
    'io.kubernetes.container.name': 'c',
    'io.kubernetes.pod.namespace': 'n',
    'io.kubernetes.pod.name': 'p',
  };
  const usage = { cpuNs: 1e9, workingSetBytes: 10 };
  const page = resourceMetrics(
    {
      stats: [{ ...usage, containerId: 'c1', name: 'c', labels, timestampNs: 1e18 }],
      pods: [{ ...usage, uid: 'u', namespace: 'n', name: 'p' }],
      node: { nowMs: 1e12, cpuNs: 1e9, memory: { workingSetBytes: 20 } },
      swap: new Map(),
    } as unknown as Parameters<typeof resourceMetrics>[0],
    new Map([['c1', 1e12]]),
  );
  const counts = new HealthMetrics();
  counts.record('healthz', 'ping', true);
  await checkMetrics(
    Object.fromEntries(Object.entries(stableMetrics).filter(([name]) => /^(kubelet|kube-proxy)/.test(name))),
    async (name) => (name.endsWith('/slis') ? counts.page() : page),
  );
});

test('etcd serves the metrics of its public alerts and dashboard', async () => {
  const [clientA = 0, peerA = 0, clientB = 0, peerB = 0] = await freePorts(4);
  const directory = temporaryDirectory('coxswain-etcd-metrics-');
  const url = (port: number): string => `http://127.0.0.1:${port}`;
  const members = [
    ['a', clientA, peerA],
    ['b', clientB, peerB],
  ] as const;
  const running = members.map(([name, own, peer]) => {
    const [program = '', ...args] = launch(bundle, 'etcd', [
      ...['--name', name, '--data-dir', path.join(directory, name), '--snapshot-count', '10'],
      ...['--listen-client-urls', url(own), '--advertise-client-urls', url(own)],
      ...['--listen-peer-urls', url(peer), '--initial-advertise-peer-urls', url(peer)],
      ...['--initial-cluster', `a=${url(peerA)},b=${url(peerB)}`],
    ]);
    const child = spawn(program, args, { stdio: 'ignore' });
    endWithParent(child);
    const gone = new Promise((resolve) => {
      child.once('exit', resolve);
    });
    return { child, gone };
  });
  const store = new EtcdClient({ endpoints: [url(clientA)], clock, logger: silentLogger });
  try {
    for (let n = 0; n < 50; n++)
      await store.txn(
        { compare: [], success: [{ kind: 'put', key: `k${n}`, value: Buffer.from('v') }], failure: [] },
        { timeoutMs: 60_000 },
      );
    await checkMetrics({ etcd: etcdMetrics }, async () => {
      const text = await (await fetch(`${url(clientA)}/metrics`)).text();
      // Makes one peer unreachable.
      running[1]?.child.kill('SIGKILL');
      return text;
    });
  } finally {
    await store.close();
    for (const { child } of running) child.kill('SIGKILL');
    await Promise.all(running.map(({ gone }) => gone));
  }
}, 120_000);
