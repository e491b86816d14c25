import type { ApiObject } from '../../../client/resource.ts';
import { ClusterState } from '../../history/cluster-state.ts';
import { modelOf, type Model } from '../model/model.ts';
import { problemsOf as problemsAt, type Problem } from '../problems.ts';

type Fields = Readonly<Record<string, unknown>>;

const born = '2026-12-24T01:00:00Z';

/** Returns the problems some seconds after the objects were created. */
const problemsOf = (model: Model, seconds = 30): readonly Problem[] =>
  problemsAt(model, { now: Date.parse(born) + seconds * 1000 });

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
  /** The pod's Warning events: reason, message and count. */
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

/** Returns a cluster with one node, and a Deployment `web` with one pod. */
function clusterOf({ container, pod, spec, replicas = 1, deployment, events = [], others = {} }: Given): ClusterState {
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
            type: 'Warning',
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

function only(given: Given, seconds?: number): Problem {
  const problems = problemsOf(modelOf(clusterOf(given)), seconds);
  expect(problems.map(({ key }) => key)).toHaveLength(1);
  return problems[0] as Problem;
}

const status = (state: Fields, more: Fields = {}): Fields => ({
  status: { phase: 'Pending', containerStatuses: [{ name: 'nginx', ready: false, restartCount: 0, state, ...more }] },
});

const waits = (reason: string, message: string): Fields => status({ waiting: { reason, message } });

test('a healthy cluster has no problems', () => {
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
  expect(problemsOf(modelOf(clusterOf({ pod: running })))).toEqual([]);
  expect(problemsOf(modelOf(new ClusterState()))).toEqual([]);
});

test.each([
  ['*', 0],
  ['OOMKilled, imagepullbackoff', 0],
  ['OOMKilled', 1],
])('the annotation "%s" on a namespace leaves %d problems', (value, count) => {
  const annotations = { 'coxswain.io/diagnose-ignore': value };
  const others = { 'namespaces//default': stored('Namespace', 'default', {}, { annotations }) };
  expect(problemsOf(modelOf(clusterOf({ pod: waits('ErrImagePull', ''), others })))).toHaveLength(count);
});

describe('image pulls', () => {
  test.each([
    ['manifest for nginx:1 not found: manifest unknown', 'image nginx:1 was not found'],
    [
      'failed to resolve reference "docker.io/library/nginx:1": docker.io/library/nginx:1: not found',
      'image nginx:1 was not found',
    ],
    [
      'pull access denied, repository does not exist or may require authorization: server message: insufficient_scope',
      'image nginx:1 does not exist or is private',
    ],
    ['403 image nginx:1 is not in this cluster, which has nginx:1.14', 'image nginx:1 was not found'],
    ['unexpected status: 401 Unauthorized', 'image nginx:1 requires registry credentials'],
    ['failed to authorize: 403 Forbidden', 'image nginx:1 requires registry credentials'],
    [
      'dial tcp: lookup registry.example.com: no such host',
      'image nginx:1 is in a registry that the node cannot reach',
    ],
    ['net/http: TLS handshake timeout', 'image nginx:1 is in a registry that the node cannot reach'],
    ['429 Too Many Requests - Server message: toomanyrequests', 'image nginx:1 is rate-limited by its registry'],
    ['no match for platform in manifest: not found', "image nginx:1 is not built for the node's platform"],
    ['x509: certificate signed by unknown authority', 'image nginx:1 is in a registry that fails TLS verification'],
    ['an unknown error', 'image nginx:1 cannot be pulled'],
  ])('%s', (message, sentence) => {
    expect(only({ pod: waits('ErrImagePull', message) }).sentence.en).toBe(`ImagePullBackOff: ${sentence}`);
  });

  test('reads the cause from an event on older kubelets', () => {
    const pod = waits('ImagePullBackOff', 'Back-off pulling image "nginx:1"');
    const message = 'Failed to pull image "nginx:1": rpc error: docker.io/library/nginx:1: not found';
    const problem = only({ pod, events: [['Failed', message, 1]] });
    expect(problem.sentence.en).toBe('ImagePullBackOff: image nginx:1 was not found');
    expect(problem.message).toBe(message);
  });
});

const unscheduled = (message = '0/1 nodes are available'): Fields => ({
  spec: { containers: [{ name: 'nginx', image: 'nginx:1', resources: { requests: { cpu: '6' } } }] },
  status: {
    phase: 'Pending',
    conditions: [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message, lastTransitionTime: born }],
  },
});

describe('an unschedulable pod', () => {
  test('with too large a request gets a request that fits', () => {
    const { sentence, suggestion, reasoning } = only({ pod: unscheduled() });
    expect(sentence.en).toBe('Unschedulable: insufficient cpu');
    expect(reasoning.en).toContain('The pod requests 6 CPU. No eligible node has more than 4 CPU free.');
    expect(suggestion).toBe(
      'kubectl set resources deployment/web --containers=nginx --requests=cpu=2 --namespace=default',
    );
  });

  test('whose init container requests too much gets a patch for that container alone', () => {
    const spec = {
      initContainers: [{ name: 'migrate', resources: { requests: { memory: '900Gi' } } }],
      containers: [{ name: 'nginx', resources: { requests: { memory: '64Mi' } } }],
    };
    const patch = { initContainers: [{ name: 'migrate', resources: { requests: { memory: '4Gi' } } }] };
    expect(only({ spec, pod: { ...unscheduled(), spec } }).suggestion).toBe(
      `kubectl patch deployment/web --patch='${JSON.stringify({ spec: { template: { spec: patch } } })}' --namespace=default`,
    );
  });

  test('with a missing PersistentVolumeClaim names the claim', () => {
    const pod = { ...unscheduled('persistentvolumeclaim "data" not found') };
    const spec = {
      volumes: [{ name: 'd', persistentVolumeClaim: { claimName: 'data' } }],
      containers: [{ name: 'nginx' }],
    };
    const problem = only({ pod: { ...pod, spec } });
    expect(problem.key).toBe('volume/data/deployments.apps/default/web');
  });

  test('is explained by the scheduler message if the basic filters pass', () => {
    const pod = {
      ...unscheduled("0/1 nodes are available: 1 node(s) didn't satisfy existing pods anti-affinity rules."),
      spec: { containers: [{ name: 'nginx' }] },
    };
    expect(only({ pod }).sentence.en).toBe('Unschedulable: required pod anti-affinity excludes every eligible node');
  });
});

describe('a container', () => {
  const exited = (exitCode: number, reason: string): Fields =>
    status(
      { waiting: { reason: 'CrashLoopBackOff', message: 'back-off' } },
      { restartCount: 4, lastState: { terminated: { exitCode, reason } } },
    );

  test('that is OOMKilled may need twice the limit', () => {
    const { suggestion, sentence } = only({
      pod: exited(137, 'OOMKilled'),
      container: { resources: { limits: { memory: '64Mi' } } },
    });
    expect(sentence.en).toBe('OOMKilled: container nginx exceeded its memory limit of 64Mi');
    expect(suggestion).toBe(
      'kubectl set resources deployment/web --containers=nginx --limits=memory=128Mi --namespace=default',
    );
  });

  test('whose command does not exist', () => {
    expect(only({ pod: exited(127, 'Error') }).reasoning.en).toContain(
      '`127`: command not found in the image. Restarts: 4.',
    );
  });

  test('that the kubelet kills after a failed liveness probe', () => {
    const livenessProbe = { httpGet: { path: '/healthz', port: 80 } };
    const problem = only({
      pod: exited(137, 'Error'),
      container: { livenessProbe, ports: [{ containerPort: 80 }] },
      events: [['Unhealthy', 'Liveness probe failed: HTTP probe failed with statuscode: 500', 9]],
    });
    expect(problem.sentence.en).toBe('Liveness probe failed: the kubelet restarts container nginx');
    expect(problem.reasoning.en).toContain('GET `/healthz` on port `80` returns HTTP `500`.');
  });
});

test('a startup probe is reported only at its failure threshold', () => {
  const startupProbe = { tcpSocket: { port: 80 }, failureThreshold: 30 };
  const starting = (count: number): Given => ({
    pod: status({ running: {} }),
    container: { startupProbe, ports: [{ containerPort: 80 }] },
    events: [['Unhealthy', 'Startup probe failed: dial tcp 10.0.0.1:80: connect: connection refused', count]],
  });
  expect(problemsOf(modelOf(clusterOf(starting(29))))).toEqual([]);
  expect(only(starting(30)).sentence.en).toBe('Startup probe failed: the kubelet restarts container nginx');
});

test('fixes a probe whose named port does not exist', () => {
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

describe('missing configuration', () => {
  test.each([
    [
      'secret "login" not found',
      'Secret login was not found in namespace default',
      'kubectl create secret generic login --namespace=default --from-file=<PATH>',
    ],
    [
      "couldn't find key mode in ConfigMap default/web",
      'ConfigMap web has no key mode',
      'kubectl edit configmaps/web --namespace=default',
    ],
  ])('%s', (message, sentence, command) => {
    const problem = only({ pod: waits('CreateContainerConfigError', message) });
    expect([problem.sentence.en, problem.command, problem.suggestion]).toEqual([
      `CreateContainerConfigError: ${sentence}`,
      undefined,
      command,
    ]);
  });

  test('in a volume is read from events', () => {
    const problem = only({
      pod: waits('ContainerCreating', ''),
      spec: { volumes: [{ name: 'conf', configMap: { name: 'web-conf' } }] },
      events: [['FailedMount', 'MountVolume.SetUp failed for volume "conf" : configmap "web-conf" not found', 2]],
    });
    expect(problem.suggestion).toBe('kubectl create configmap web-conf --namespace=default --from-file=<PATH>');
  });
});

describe('rejected pods', () => {
  const rejected = (message: string, containers: readonly Fields[] = [{ name: 'nginx' }]): Given => ({
    replicas: 3,
    deployment: {
      spec: { replicas: 3, template: { spec: { containers } } },
      status: { conditions: [{ type: 'ReplicaFailure', status: 'True', message }] },
    },
  });

  test('the containers that already have the required amounts keep them', () => {
    const message = 'pods "web-1-b" is forbidden: failed quota: small: must specify requests.cpu for: proxy';
    const containers = [{ name: 'nginx', resources: { requests: { cpu: '2' } } }, { name: 'proxy' }];
    expect(only(rejected(message, containers)).suggestion).toBe(
      'kubectl set resources deployment/web --containers=proxy --requests=cpu=100m --namespace=default',
    );
  });

  test('an exceeded quota is raised for all missing pods', () => {
    const message =
      'pods "web-1-b" is forbidden: exceeded quota: small, requested: pods=1,requests.cpu=500m, used: pods=0,requests.cpu=0, limited: pods=0,requests.cpu=100m';
    expect(only(rejected(message)).suggestion).toBe(
      `kubectl patch resourcequota small --patch='{"spec":{"hard":{"pods":"3","requests.cpu":"1500m"}}}' --namespace=default`,
    );
  });

  test('a quota that was raised since is not reported', () => {
    const message =
      'pods "web-1-b" is forbidden: exceeded quota: small, requested: pods=1, used: pods=1, limited: pods=1';
    const quotaOf = (pods: string) => ({
      'resourcequotas/default/small': stored('ResourceQuota', 'small', { spec: { hard: { pods } } }),
    });
    expect(only({ ...rejected(message), others: quotaOf('1') }).key).toBe('quota/deployments.apps/default/web');
    expect(problemsOf(modelOf(clusterOf({ ...rejected(message), others: quotaOf('3') })))).toEqual([]);
  });

  test('a missing ServiceAccount is created', () => {
    const message =
      'pods "web-1-" is forbidden: error looking up service account default/shop: serviceaccount "shop" not found';
    expect(only(rejected(message)).command).toBe('kubectl create serviceaccount shop --namespace=default');
  });

  test('missing requests and limits get default values', () => {
    const message =
      'pods "web-1-b" is forbidden: failed quota: small: must specify limits.memory for: nginx; requests.cpu for: nginx';
    expect(only(rejected(message)).suggestion).toBe(
      'kubectl set resources deployment/web --containers=nginx --requests=cpu=100m --limits=memory=128Mi --namespace=default',
    );
  });
});

describe('a node', () => {
  const others = (name: string, object: ApiObject): Given => ({ replicas: 0, others: { [name]: object } });

  test('with an unknown Ready condition', () => {
    expect(only(others('nodes//worker-2', node('worker-2', {}, 'Unknown'))).sentence.en).toBe(
      'NotReady: the kubelet stopped posting node status',
    );
  });

  test('whose drain a PodDisruptionBudget blocks', () => {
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
    expect(problem.sentence.en).toBe('SchedulingDisabled: PodDisruptionBudget careful blocks the drain');
  });

  test('that is cordoned', () => {
    expect(only(others('nodes//worker-2', node('worker-2', { unschedulable: true }))).suggestion).toBe(
      'kubectl uncordon worker-2',
    );
  });
});

test('reports a failed Job', () => {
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
  expect(sentence.en).toBe('BackoffLimitExceeded: Job sum failed');
  expect(reasoning.en).toBe('It reached its `backoffLimit` and is not retried.');
});

test('a Service may select a label that only the pod has', () => {
  const service = stored('Service', 'one', { spec: { selector: { name: 'web-1-a' }, ports: [{ port: 80 }] } });
  const pod = { ...status({ waiting: { reason: 'ContainerCreating' } }) };
  const cluster = clusterOf({ pod, others: { 'services/default/one': service } });
  const own = cluster.get('pods/default/web-1-a') as ApiObject;
  const named = { ...own, metadata: { ...own.metadata, labels: { ...labels, name: 'web-1-a' } } };
  expect(problemsOf(modelOf(cluster.with([['pods/default/web-1-a', named]])))).toEqual([]);
});

describe('a selector that matches no pods', () => {
  const problemWith = (name: string, selector: Fields, container: Fields = {}): Problem => {
    const service = stored('Service', name, { spec: { selector, ports: [{ port: 8081, targetPort: 80 }] } });
    const pod = { status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] } };
    return only({ pod, container, others: { [`services/default/${name}`]: service } });
  };

  test.each([
    ['nothing in common', { app: 'result' }, {}],
    ['another port', { app: 'result' }, { ports: [{ containerPort: 9090 }] }],
    ['a label that it lacks', { component: 'result' }, {}],
  ])('is not blamed on the only workload, which has %s', (_, selector, container) => {
    const problem = problemWith('result', selector, container);
    expect(problem.workload).toBe('services/default/result');
    expect(problem.suggestion).toBeUndefined();
    expect(problem.command).toBeUndefined();
  });

  test.each([
    ['a similar name', 'web-service', { app: 'shop' }, {}],
    ['a similar label', 'shop', { app: 'Web' }, {}],
    ['the value under another key', 'shop', { name: 'web' }, {}],
    ['all labels but the version', 'shop', { app: 'web', version: 'v2' }, {}],
    ['the target port', 'shop', { app: 'shop' }, { ports: [{ containerPort: 80 }] }],
  ])('gets the labels of a workload that has %s', (_, name, selector, container) => {
    expect(problemWith(name, selector, container).suggestion).toBe(
      `kubectl set selector service ${name} app=web --namespace=default`,
    );
  });
});

test('the fix for an undeclared targetPort is uncertain for an unknown image', () => {
  const service = stored('Service', 'web', { spec: { selector: labels, ports: [{ port: 80, targetPort: 8080 }] } });
  const { sentence, reasoning, command, suggestion } = only({
    pod: { status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] } },
    container: { image: 'shop:1', ports: [{ containerPort: 80 }] },
    others: { 'services/default/web': service },
  });
  expect(sentence.en).toBe('Wrong targetPort: Service web targets port 8080, which its pods do not expose');
  expect(reasoning.en).toContain('Ignore this if the application also listens on `8080`.');
  expect(command).toBeUndefined();
  expect(suggestion).toBe(
    `kubectl patch service web --patch='{"spec":{"ports":[{"port":80,"targetPort":80}]}}' --namespace=default`,
  );
});

test('the FailedCreate event of a StatefulSet applies until a newer pod exists', () => {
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
  expect(problemsOf(modelOf(clusterOf({ replicas: 0, others: others('2026-12-24T01:06:00Z') })))).toEqual([]);
});

test('a Service with failing pods is reported with those pods', () => {
  const service = stored('Service', 'web', { spec: { selector: labels, ports: [{ port: 80 }] } });
  const problem = only({ pod: waits('ErrImagePull', 'not found'), others: { 'services/default/web': service } });
  expect(problem.reasoning.en).toContain('Service `web` has no ready endpoints.');
});

const problemsAfter = (seconds: number, given: Given): readonly Problem[] =>
  problemsOf(modelOf(clusterOf(given)), seconds);

test.each<[string, Given]>([
  ['ContainerCreating', { pod: waits('ContainerCreating', '') }],
  [
    'FailedAttachVolume',
    {
      pod: waits('ContainerCreating', ''),
      events: [['FailedAttachVolume', 'Multi-Attach error for volume "pvc-1"', 1]],
    },
  ],
  [
    'Readiness probe failed',
    {
      pod: status({ running: {} }),
      container: { readinessProbe: { tcpSocket: { port: 80 } } },
      events: [['Unhealthy', 'Readiness probe failed: connect: connection refused', 9]],
    },
  ],
  [
    'Terminating',
    {
      replicas: 0,
      others: {
        'pods/default/old': stored(
          'Pod',
          'old',
          { spec: { nodeName: 'worker-1', containers: [] } },
          { deletionTimestamp: born },
        ),
      },
    },
  ],
  [
    'Pending',
    {
      replicas: 0,
      others: {
        'services/default/web': stored('Service', 'web', { spec: { type: 'LoadBalancer', selector: labels } }),
      },
      pod: { status: { conditions: [{ type: 'Ready', status: 'True' }] } },
    },
  ],
])('%s is normal during a rollout, and a problem after a minute', (reason, given) => {
  expect(problemsAfter(59, given)).toEqual([]);
  expect(only(given, 60).reason).toBe(reason);
});

const rejectedWith = (message: string): Given => ({
  pod: {
    spec: { containers: [] },
    status: { conditions: [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message }] },
  },
});
const withCondition = (condition: Fields): Given => ({ deployment: { status: { conditions: [condition] } } });

test.each<[string, Given, RegExp]>([
  [
    'a pod sandbox that cannot be created',
    {
      pod: waits('ContainerCreating', ''),
      events: [['FailedCreatePodSandBox', 'failed to setup network for sandbox: cni plugin not initialized', 5]],
    },
    /^FailedCreatePodSandBox: .*CNI plugin/,
  ],
  [
    "a pod sandbox beyond the user's kernel keys",
    {
      pod: waits('ContainerCreating', ''),
      events: [['FailedCreatePodSandBox', 'OCI runtime create failed: create keyring `7c3e`: Disk quota exceeded', 5]],
    },
    /^FailedCreatePodSandBox: .*kernel\.keys\.maxkeys/,
  ],
  [
    'a node under disk pressure',
    {
      replicas: 0,
      others: {
        'nodes//worker-2': stored('Node', 'worker-2', {
          status: { conditions: ['Ready', 'DiskPressure'].map((type) => ({ type, status: 'True' })) },
        }),
      },
    },
    /^DiskPressure: .*disk space/,
  ],
  [
    'an unreachable webhook',
    withCondition({
      type: 'ReplicaFailure',
      status: 'True',
      reason: 'FailedCreate',
      message: 'Internal error occurred: failed calling webhook "a.example.com": connection refused',
    }),
    /^FailedCreate: an admission webhook is unreachable/,
  ],
  [
    'a volume on another node',
    rejectedWith('0/1 nodes are available: 1 node(s) had volume node affinity conflict.'),
    /^Unschedulable: the PersistentVolume is tied to another node/,
  ],
  ['a node at its pod limit', rejectedWith('0/1 nodes are available: 1 Too many pods.'), /^Unschedulable: .*pod limit/],
  [
    'a probe with the wrong scheme',
    {
      pod: status({ running: {} }),
      container: { readinessProbe: { httpGet: { port: 80, scheme: 'HTTPS' } } },
      events: [['Unhealthy', 'Readiness probe failed: http: server gave HTTP response to HTTPS client', 9]],
    },
    /^Readiness probe failed: .*`scheme`/,
  ],
])('explains %s', (_, given, finding) => {
  const { sentence, reasoning, nextStep } = only(given, 90);
  expect(`${sentence.en} ${reasoning.en}`).toMatch(finding);
  expect(nextStep).toMatch(/^kubectl /);
});

describe('a crash loop', () => {
  const run = { startedAt: born, finishedAt: born };

  test('is not blamed on the probes that fail because of it', () => {
    const probe = { tcpSocket: { port: 80 } };
    const problem = only(
      {
        pod: status(
          { waiting: { reason: 'CrashLoopBackOff' } },
          { restartCount: 4, lastState: { terminated: { exitCode: 1, ...run } } },
        ),
        container: { readinessProbe: probe, livenessProbe: probe },
        events: ['Readiness', 'Liveness'].map((kind) => ['Unhealthy', `${kind} probe failed: connection refused`, 9]),
      },
      300,
    );
    expect(problem.reason).toBe('CrashLoopBackOff');
  });

  const restarted = (reason: string): Given => ({
    pod: {
      status: {
        conditions: [{ type: 'Ready', status: 'True' }],
        containerStatuses: [
          {
            name: 'nginx',
            ready: true,
            restartCount: 3,
            state: { running: { startedAt: born } },
            lastState: { terminated: { exitCode: 255, reason, ...run } },
          },
        ],
      },
    },
  });

  test('is reported between two crashes, until the container has kept running', () => {
    expect(only(restarted('Error'), 5).nextStep).toContain('--previous');
    expect(problemsAfter(61, restarted('Error'))).toEqual([]);
  });

  test('is not inferred from node restarts', () => expect(problemsAfter(5, restarted('Unknown'))).toEqual([]));

  /** A container that ran from 00:50 to 00:55, and whose pod's sandbox has changed at the given time. */
  const withSandbox = (status: string, changedAt: string, exit: Fields, isRunning: boolean): Given => {
    const terminated = { ...exit, startedAt: '2026-12-24T00:50:00Z', finishedAt: '2026-12-24T00:55:00Z' };
    const states = isRunning
      ? { state: { running: { startedAt: born } }, lastState: { terminated } }
      : { state: { terminated } };
    const conditions = [
      { type: 'Ready', status: isRunning ? 'True' : 'False', lastTransitionTime: born },
      { type: 'PodReadyToStartContainers', status, lastTransitionTime: changedAt },
    ];
    const containerStatuses = [{ name: 'nginx', ready: isRunning, restartCount: 3, ...states }];
    return { spec: { restartPolicy: 'Always' }, pod: { status: { phase: 'Running', conditions, containerStatuses } } };
  };

  describe.each([
    { exitCode: 0, reason: 'Completed' },
    { exitCode: 1, reason: 'Error' },
    { exitCode: 137, reason: 'Error' },
    { exitCode: 143, reason: 'Error' },
  ])('with exit code $exitCode', (exit) => {
    test('is not inferred from a graceful stop of the node', () => {
      expect(problemsAfter(5, withSandbox('True', born, exit, true))).toEqual([]);
    });

    test('is not inferred while the node is starting the pod again', () => {
      expect(problemsAfter(5, withSandbox('False', born, exit, false))).toEqual([]);
    });

    test('is reported if the container has exited since the node started', () => {
      expect(only(withSandbox('True', '2026-12-24T00:50:00Z', exit, true), 5).reason).toBe('CrashLoopBackOff');
    });
  });
});

describe('a Warning event', () => {
  const readySince = (lastTransitionTime: string): Given => ({
    pod: { status: { conditions: [{ type: 'Ready', status: 'True', lastTransitionTime }] } },
    events: [['DNSConfigForming', 'Nameserver limits were exceeded', 2]],
  });
  const about = (involvedObject: Fields): Given => ({
    replicas: 0,
    others: {
      'events/default/e': stored('Event', 'e', {
        type: 'Warning',
        reason: 'Failed',
        involvedObject: { namespace: 'default', name: 'a', ...involvedObject },
      }),
    },
  });

  test('is reported for ten minutes', () => {
    expect(only(readySince('2026-12-24T00:00:00Z'), 600)).toMatchObject({
      reason: 'DNSConfigForming',
      workload: 'deployments.apps/default/web',
    });
    expect(problemsAfter(601, readySince('2026-12-24T00:00:00Z'))).toEqual([]);
  });

  test('is reported for a custom resource', () => {
    expect(only(about({ apiVersion: 'example.com/v1', kind: 'Policy' })).workload).toBe(
      'policies.example.com/default/a',
    );
  });

  test('is ignored if the pod became ready afterwards', () =>
    expect(problemsAfter(30, readySince('2026-12-24T01:00:09Z'))).toEqual([]));

  test('is ignored if the object is gone', () =>
    expect(problemsAfter(30, about({ apiVersion: 'v1', kind: 'Pod' }))).toEqual([]));
});
