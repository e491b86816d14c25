import { SystemClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { enableWorkTracking } from '../../base/tracing/async-work-tracker.ts';
import { SystemRandom } from '../../base/random.ts';
import type { Step, TraceEvent } from '../../base/tracing/step.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { connectClient } from '../../client/connect-client.ts';
import { parseKubeconfig } from '../../client/kubeconfig.ts';
import { StepSender } from '../../client/step-sender.ts';
import { until } from '../../base/testing/until.ts';
import { startControlPlane, type ControlPlane } from './control-plane.ts';

const deps = { clock: new SystemClock(), random: new SystemRandom(), logger: silentLogger };
let plane: ControlPlane;
let client: ApiClient;
beforeAll(async () => {
  enableWorkTracking();
  plane = await startControlPlane({ nodes: 2 });
  client = connectClient(parseKubeconfig(plane.kubeconfig, { file: 'embedded' }), deps);
});
afterAll(async () => {
  client.close();
  await plane.stop();
});

/** Starts watching the trace, and returns a live list of its steps. */
function look(signal: AbortSignal): readonly Step[] {
  const heard: Step[] = [];
  const listen = async (): Promise<void> => {
    for await (const line of client.lines('/debug/steps?watch=1', { signal })) {
      const news = JSON.parse(line) as TraceEvent;
      if ('step' in news) heard.push(news.step);
    }
  };
  void listen().catch(() => undefined);
  return heard;
}

const isWanted = async (): Promise<boolean> =>
  (await client.raw<{ readonly wanted: boolean }>('GET', '/debug/steps/wanted')).wanted;

const deployment = (name: string) => ({
  metadata: { name },
  spec: {
    replicas: 1,
    selector: { matchLabels: { app: name } },
    template: { metadata: { labels: { app: name } }, spec: { containers: [{ name: 'a', image: 'a' }] } },
  },
});
const deployments = '/apis/apps/v1/namespaces/default/deployments';

test('components report steps only while a client watches, with the revisions that they read and wrote', async () => {
  await client.raw('POST', deployments, deployment('unseen'));
  const looking = new AbortController();
  const heard = look(looking.signal);
  await until(isWanted);
  await client.raw('POST', deployments, deployment('seen'));
  const of = (process: string, object: string): Step | undefined =>
    heard.find((step) => step.process === process && step.object?.startsWith(object) === true);
  await until(() => of('kube-scheduler', 'pods/default/seen') !== undefined);
  await until(() => of('kube-controller-manager', 'replicasets.apps/default/seen') !== undefined);
  const request = of('kube-apiserver', 'deployments.apps/default/seen');
  expect(request?.parts?.map(({ name }) => name)).toEqual([
    'authentication',
    'seat',
    'authorization',
    'defaults',
    'mutation',
    'validation',
    'admission',
    'etcd',
    'answer',
  ]);
  const made = of('kube-controller-manager', 'replicasets.apps/default/seen');
  const pod = of('kube-apiserver', 'pods/default/seen');
  expect(made?.wrote).toContain(pod?.revision);
  expect(of('kube-scheduler', 'pods/default/seen')).toMatchObject({ heard: pod?.revision, name: 'Scheduling' });
  expect(heard.some(({ user, object = '' }) => user === 'kubernetes-admin' && object.endsWith('/unseen'))).toBe(false);
  looking.abort();
  await until(async () => !(await isWanted()));
});

test('a late watcher gets the reason for a pending pod, and later pods get all reasons for each node', async () => {
  const pod = (name: string) => ({
    metadata: { name },
    spec: {
      nodeSelector: { disk: 'ssd' },
      containers: [{ name: 'a', image: 'a', resources: { requests: { cpu: '99' } } }],
    },
  });
  const pods = '/api/v1/namespaces/default/pods';
  await client.raw('POST', pods, pod('early'));
  await until(async () => JSON.stringify(await client.raw('GET', `${pods}/early`)).includes('Unschedulable'));
  const looking = new AbortController();
  const heard = look(looking.signal);
  const refusals = (name: string) =>
    heard.find(({ object, verdict }) => object === `pods/default/${name}` && verdict !== undefined)?.verdict?.refusals[
      'node-1'
    ];
  await until(() => refusals('early') !== undefined);
  await client.raw('POST', pods, pod('late'));
  await until(() => refusals('late') !== undefined);
  expect(Object.keys(refusals('early') ?? {})).toEqual(['NodeAffinity']);
  expect(refusals('late')).toMatchObject({
    NodeAffinity: [expect.any(String)],
    NodeResourcesFit: ['Insufficient cpu'],
  });
  looking.abort();
});

test('a component in another process sends its steps once a client watches', async () => {
  const sender = new StepSender(deps);
  const stop = new AbortController();
  const running = sender.through(client).run(stop.signal);
  const step = {
    at: Date.now(),
    tookMs: 1,
    process: 'kubelet node-1',
    source: 'a',
    name: 'syncPod',
    object: 'pods/a/b',
  };
  sender.onWanted(() => sender.note({ ...step, name: 'kept' }), stop.signal);
  sender.note(step);
  const looking = new AbortController();
  const heard = look(looking.signal);
  await until(() => sender.wanted);
  sender.note(step);
  await until(() => heard.filter(({ process }) => process === 'kubelet node-1').length === 2);
  expect(heard.flatMap(({ process, name }) => (process === 'kubelet node-1' ? [name] : []))).toEqual([
    'kept',
    'syncPod',
  ]);
  looking.abort();
  await until(() => !sender.wanted);
  stop.abort();
  await running;
});
