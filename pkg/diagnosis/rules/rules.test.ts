import type { ApiObject } from '../../client/resource.ts';
import { ClusterState } from '../../recording/history/cluster-state.ts';
import { modelOf } from '../model/model.ts';
import { problemsOf, type Problem } from '../problems.ts';

type Fields = Readonly<Record<string, unknown>>;

const born = '2026-12-24T01:00:00Z';

const stored = (kind: string, name: string, fields: Fields = {}, metadata: Fields = {}): ApiObject =>
  ({
    kind,
    metadata: { name, namespace: 'default', uid: name, creationTimestamp: born, ...metadata },
    ...fields,
  }) as ApiObject;

const ownedBy = (kind: string, name: string): Fields => ({
  ownerReferences: [{ kind, name, uid: name, controller: true }],
});

const labels = { app: 'web' };

interface Given {
  readonly container?: Fields;
  readonly pod?: Fields;
  readonly spec?: Fields;
  readonly replicas?: number;
  readonly deployment?: Fields;
  /** What was said of the pod: reason, message, how often. */
  readonly events?: readonly (readonly [string, string, number])[];
  readonly others?: Readonly<Record<string, ApiObject>>;
}

const node = (name: string, spec: Fields = {}, ready = 'True'): ApiObject =>
  stored('Node', name, {
    spec,
    status: {
      allocatable: { cpu: '4', memory: '8Gi', pods: '110' },
      conditions: [{ type: 'Ready', status: ready, message: 'Kubelet stopped posting node status.' }],
    },
  });

/** A Deployment `web` with one pod in a cluster of one machine. */
function worldOf({ container, pod, spec, replicas = 1, deployment, events = [], others = {} }: Given): ClusterState {
  const template = {
    metadata: { labels },
    spec: { containers: [{ name: 'nginx', image: 'nginx:1', ...container }], ...spec },
  };
  return new ClusterState(
    Object.entries({
      'nodes//worker-1': node('worker-1'),
      'deployments.apps/default/web': stored('Deployment', 'web', { spec: { replicas, template }, ...deployment }),
      'replicasets.apps/default/web-1': stored(
        'ReplicaSet',
        'web-1',
        { spec: { replicas, template } },
        ownedBy('Deployment', 'web'),
      ),
      ...(pod && {
        'pods/default/web-1-a': stored(
          'Pod',
          'web-1-a',
          { spec: { nodeName: 'worker-1', ...template.spec }, ...pod },
          { labels, ...ownedBy('ReplicaSet', 'web-1') },
        ),
      }),
      ...Object.fromEntries(
        events.map(([reason, message, count], place) => [
          `events/default/e${place}`,
          stored('Event', `e${place}`, {
            involvedObject: { kind: 'Pod', namespace: 'default', name: 'web-1-a' },
            reason,
            message,
            count,
            lastTimestamp: born,
          }),
        ]),
      ),
      ...others,
    }),
  );
}

function only(given: Given): Problem {
  const problems = problemsOf(modelOf(worldOf(given)));
  expect(problems.map(({ key }) => key)).toHaveLength(1);
  return problems[0] as Problem;
}

const status = (state: Fields, more: Fields = {}): Fields => ({
  status: { phase: 'Pending', containerStatuses: [{ name: 'nginx', ready: false, restartCount: 0, state, ...more }] },
});

const waits = (reason: string, message: string): Fields => status({ waiting: { reason, message } });

test('a cluster in which all is well has no trouble', () => {
  const running = {
    status: {
      phase: 'Running',
      conditions: [{ type: 'Ready', status: 'True' }],
      containerStatuses: [
        {
          name: 'nginx',
          ready: true,
          restartCount: 3,
          state: { running: {} },
          lastState: { terminated: { exitCode: 1 } },
        },
      ],
    },
  };
  expect(problemsOf(modelOf(worldOf({ pod: running })))).toEqual([]);
  expect(problemsOf(modelOf(new ClusterState()))).toEqual([]);
});

describe('an image', () => {
  test.each([
    ['manifest for nginx:1 not found: manifest unknown', 'There is no image nginx:1'],
    [
      'failed to resolve reference "docker.io/library/nginx:1": docker.io/library/nginx:1: not found',
      'There is no image nginx:1',
    ],
    [
      'pull access denied, repository does not exist or may require authorization: server message: insufficient_scope',
      'There is no image nginx:1, or it is not for everybody',
    ],
    ['403 image nginx:1 is not in this cluster, which has nginx:1.14', 'There is no image nginx:1'],
    ['unexpected status: 401 Unauthorized', 'The registry does not give the image nginx:1 to this cluster'],
    ['failed to authorize: 403 Forbidden', 'The registry does not give the image nginx:1 to this cluster'],
    ['dial tcp: lookup registry.example.com: no such host', 'The registry of nginx:1 does not answer'],
    ['net/http: TLS handshake timeout', 'The registry of nginx:1 does not answer'],
    ['something that nobody has seen yet', 'The image nginx:1 cannot be fetched'],
  ])('%s', (message, sentence) => {
    expect(only({ pod: waits('ErrImagePull', message) }).sentence.en).toBe(sentence);
  });

  test('an older kubelet says the reason in an event only', () => {
    const pod = waits('ImagePullBackOff', 'Back-off pulling image "nginx:1"');
    const said = 'Failed to pull image "nginx:1": rpc error: docker.io/library/nginx:1: not found';
    const problem = only({ pod, events: [['Failed', said, 1]] });
    expect(problem.sentence.en).toBe('There is no image nginx:1');
    expect(problem.message).toBe(said);
  });
});

const unplaced = (message = '0/1 nodes are available'): Fields => ({
  spec: { containers: [{ name: 'nginx', image: 'nginx:1', resources: { requests: { cpu: '6' } } }] },
  status: {
    phase: 'Pending',
    conditions: [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message, lastTransitionTime: born }],
  },
});

describe('a pod without a machine', () => {
  test('asks for more than there is: the command asks for the most that fits', () => {
    const { sentence, command, reasoning } = only({ pod: unplaced() });
    expect(sentence.en).toBe('No machine has room for it');
    expect(reasoning.en).toContain('`web` asks for 6 CPU. Only `worker-1` may take it, and has 4 CPU in all.');
    expect(command).toBe('kubectl set resources deployment/web --requests=cpu=2');
  });

  test('whose volume claim nobody has made waits for a disk', () => {
    const pod = { ...unplaced('persistentvolumeclaim "data" not found') };
    const spec = {
      volumes: [{ name: 'd', persistentVolumeClaim: { claimName: 'data' } }],
      containers: [{ name: 'nginx' }],
    };
    const problem = only({ pod: { ...pod, spec } });
    expect(problem.key).toBe('volume/data/deployments.apps/default/web');
  });

  test('for which the scheduler has reasons of its own shows them', () => {
    const pod = {
      ...unplaced("0/1 nodes are available: 1 node(s) didn't satisfy existing pods anti-affinity rules."),
      spec: { containers: [{ name: 'nginx' }] },
    };
    expect(only({ pod }).sentence.en).toBe('No machine takes it');
  });
});

describe('a container', () => {
  const ended = (exitCode: number, reason: string): Fields =>
    status(
      { waiting: { reason: 'CrashLoopBackOff', message: 'back-off' } },
      { restartCount: 4, lastState: { terminated: { exitCode, reason } } },
    );

  test('that needs more memory gets twice as much', () => {
    const { command, sentence } = only({
      pod: ended(137, 'OOMKilled'),
      container: { resources: { limits: { memory: '64Mi' } } },
    });
    expect(sentence.en).toBe('It needs more memory than it may have');
    expect(command).toBe('kubectl set resources deployment/web --limits=memory=128Mi');
  });

  test('whose command does not exist', () => {
    expect(only({ pod: ended(127, 'Error') }).reasoning.en).toContain(
      '`127`: command not found in the image; 4 times so far.',
    );
  });

  test('that its kubelet ends because of the liveness probe', () => {
    const livenessProbe = { httpGet: { path: '/well', port: 80 } };
    const problem = only({
      pod: ended(137, 'Error'),
      container: { livenessProbe, ports: [{ containerPort: 80 }] },
      events: [['Unhealthy', 'Liveness probe failed: HTTP probe failed with statuscode: 500', 9]],
    });
    expect(problem.sentence.en).toBe('It runs, but fails its liveness check');
    expect(problem.reasoning.en).toContain(
      'Its machine asks `/well` on port `80` whether it is well, and it answers with `500`.',
    );
  });
});

test('a program that may take its time to start is given it', () => {
  const startupProbe = { tcpSocket: { port: 80 }, failureThreshold: 30 };
  const starting = (count: number): Given => ({
    pod: status({ running: {} }),
    container: { startupProbe, ports: [{ containerPort: 80 }] },
    events: [['Unhealthy', 'Startup probe failed: dial tcp 10.0.0.1:80: connect: connection refused', count]],
  });
  expect(problemsOf(modelOf(worldOf(starting(29))))).toEqual([]);
  expect(only(starting(30)).sentence.en).toBe('It runs, but fails its startup check');
});

test('a probe may name a port that the container does not have', () => {
  const running = status({ running: {} });
  const problem = only({
    pod: running,
    container: { readinessProbe: { tcpSocket: { port: 'http' } }, ports: [{ name: 'web', containerPort: 80 }] },
    events: [
      [
        'Unhealthy',
        'Readiness probe errored and resulted in unknown state: strconv.Atoi: parsing "http": invalid syntax',
        5,
      ],
    ],
  });
  expect(problem.reasoning.en).toContain('the container has no port of that name');
  expect(problem.command).toContain('"readinessProbe":{"tcpSocket":{"port":80}}');
});

describe('settings', () => {
  test.each([
    ['secret "login" not found', 'There is no Secret login', 'kubectl create secret generic login'],
    [
      "couldn't find key mode in ConfigMap default/web",
      'The ConfigMap web has no key mode',
      `kubectl patch configmap web --patch='{"data":{"mode":""}}'`,
    ],
  ])('%s', (message, sentence, command) => {
    const problem = only({ pod: waits('CreateContainerConfigError', message) });
    expect([problem.sentence.en, problem.command]).toEqual([sentence, command]);
  });

  test('in a volume are named by events alone', () => {
    const problem = only({
      pod: waits('ContainerCreating', ''),
      spec: { volumes: [{ name: 'conf', configMap: { name: 'web-conf' } }] },
      events: [['FailedMount', 'MountVolume.SetUp failed for volume "conf" : configmap "web-conf" not found', 2]],
    });
    expect(problem.command).toBe('kubectl create configmap web-conf');
  });
});

describe('pods that may not be made', () => {
  const refused = (message: string): Given => ({
    replicas: 3,
    deployment: {
      spec: { replicas: 3 },
      status: { conditions: [{ type: 'ReplicaFailure', status: 'True', message }] },
    },
  });

  test('for a quota: the command makes room for all that are missing', () => {
    const message =
      'pods "web-1-b" is forbidden: exceeded quota: small, requested: pods=1,requests.cpu=500m, used: pods=0,requests.cpu=0, limited: pods=0,requests.cpu=100m';
    expect(only(refused(message)).command).toBe(
      `kubectl patch resourcequota small --patch='{"spec":{"hard":{"pods":"3","requests.cpu":"1500m"}}}'`,
    );
  });

  test('for a quota that somebody has raised since: the next try works', () => {
    const message =
      'pods "web-1-b" is forbidden: exceeded quota: small, requested: pods=1, used: pods=1, limited: pods=1';
    const quotaOf = (pods: string) => ({
      'resourcequotas/default/small': stored('ResourceQuota', 'small', { spec: { hard: { pods } } }),
    });
    expect(only({ ...refused(message), others: quotaOf('1') }).key).toBe('quota/deployments.apps/default/web');
    expect(problemsOf(modelOf(worldOf({ ...refused(message), others: quotaOf('3') })))).toEqual([]);
  });

  test('for want of a service account', () => {
    const message =
      'pods "web-1-" is forbidden: error looking up service account default/shop: serviceaccount "shop" not found';
    expect(only(refused(message)).command).toBe('kubectl create serviceaccount shop');
  });

  test('since they do not say what they need', () => {
    const message =
      'pods "web-1-b" is forbidden: failed quota: small: must specify limits.memory for: nginx; requests.cpu for: nginx';
    expect(only(refused(message)).command).toBe(
      'kubectl set resources deployment/web --requests=cpu=100m --limits=memory=128Mi',
    );
  });
});

describe('a machine', () => {
  const others = (name: string, object: ApiObject): Given => ({ replicas: 0, others: { [name]: object } });

  test('that nobody hears from', () => {
    expect(only(others('nodes//worker-2', node('worker-2', {}, 'Unknown'))).sentence.en).toBe(
      'It is no longer heard from',
    );
  });

  test('that cannot be emptied, since a budget lets no pod go', () => {
    const budget = stored('PodDisruptionBudget', 'careful', {
      spec: { selector: { matchLabels: labels } },
      status: { disruptionsAllowed: 0, desiredHealthy: 1, currentHealthy: 1 },
    });
    const running = { status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] } };
    const problem = only({
      pod: running,
      others: {
        'nodes//worker-1': node('worker-1', { unschedulable: true }),
        'poddisruptionbudgets.policy/default/careful': budget,
      },
    });
    expect(problem.sentence.en).toBe('It cannot be emptied: careful lets no pod go');
  });

  test('that was left closed', () => {
    expect(only(others('nodes//worker-2', node('worker-2', { unschedulable: true }))).command).toBe(
      'kubectl uncordon worker-2',
    );
  });
});

test('a Job that is not tried again', () => {
  const job = stored('Job', 'sum', {
    spec: { template: { spec: { containers: [] } } },
    status: {
      conditions: [
        {
          type: 'Failed',
          status: 'True',
          reason: 'BackoffLimitExceeded',
          message: 'Job has reached the specified backoff limit',
        },
      ],
    },
  });
  const { sentence, reasoning } = only({ replicas: 0, others: { 'jobs.batch/default/sum': job } });
  expect(sentence.en).toBe('It failed for good');
  expect(reasoning.en).toBe('It failed as often as it may, and is not tried again.');
});

test('a Service for one pod by name is no trouble while that pod starts', () => {
  const service = stored('Service', 'one', { spec: { selector: { name: 'web-1-a' }, ports: [{ port: 80 }] } });
  const pod = { ...status({ waiting: { reason: 'ContainerCreating' } }) };
  const cluster = worldOf({ pod, others: { 'services/default/one': service } });
  const own = cluster.get('pods/default/web-1-a') as ApiObject;
  const named = { ...own, metadata: { ...own.metadata, labels: { ...labels, name: 'web-1-a' } } };
  expect(problemsOf(modelOf(cluster.with([['pods/default/web-1-a', named]])))).toEqual([]);
});

test('a port that no container mentions may be open all the same', () => {
  const service = stored('Service', 'web', { spec: { selector: labels, ports: [{ port: 80, targetPort: 8080 }] } });
  const { sentence, reasoning, command } = only({
    pod: { status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] } },
    container: { ports: [{ containerPort: 80 }] },
    others: { 'services/default/web': service },
  });
  expect(sentence.en).toBe('The Service web leads to port 8080, which it does not mention');
  expect(reasoning.en).toContain('then all is well');
  expect(command).toBe(`kubectl patch service web --patch='{"spec":{"ports":[{"port":80,"targetPort":80}]}}'`);
});

test('a StatefulSet whose pods may not be made has events only, and a newer pod says that they may', () => {
  const message =
    'create Pod db-1 in StatefulSet db failed error: pods "db-1" is forbidden: exceeded quota: q, requested: pods=1, used: pods=1, limited: pods=1';
  const set = stored('StatefulSet', 'db', {
    spec: { replicas: 2, template: { metadata: { labels: { app: 'db' } }, spec: { containers: [] } } },
  });
  const event = stored('Event', 'x', {
    involvedObject: { kind: 'StatefulSet', namespace: 'default', name: 'db' },
    reason: 'FailedCreate',
    type: 'Warning',
    message,
    lastTimestamp: '2026-12-24T01:05:00Z',
  });
  const podOf = (time: string): ApiObject =>
    stored(
      'Pod',
      'db-0',
      { spec: { nodeName: 'worker-1' }, status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] } },
      { ...ownedBy('StatefulSet', 'db'), creationTimestamp: time },
    );
  const others = (time: string) => ({
    'statefulsets.apps/default/db': set,
    'events/default/x': event,
    'pods/default/db-0': podOf(time),
  });
  expect(only({ replicas: 0, others: others('2026-12-24T01:04:00Z') }).key).toBe('quota/statefulsets.apps/default/db');
  expect(problemsOf(modelOf(worldOf({ replicas: 0, others: others('2026-12-24T01:06:00Z') })))).toEqual([]);
});

test('a Service that leads to pods which do not run is no trouble of its own, and its callers are told of', () => {
  const service = stored('Service', 'web', { spec: { selector: labels, ports: [{ port: 80 }] } });
  const problem = only({ pod: waits('ErrImagePull', 'not found'), others: { 'services/default/web': service } });
  expect(problem.reasoning.en).toContain('Requests to the Service `web` are refused meanwhile.');
});
