import { defaultKubernetesVersion } from '../../base/kubernetes-version.ts';
import type { Pod, PodStatus } from '../../generated/types/core-v1.ts';
import { podStatus, type StatusInputs } from './status.ts';
import { emptyRuntimeState, type PodRuntimeState, type RuntimeContainer } from './runtime-state.ts';

const nowMs = Date.parse('2026-11-20T14:00:00Z');

const pod: Pod = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'p', namespace: 'default', uid: 'u', generation: 3 },
  spec: { restartPolicy: 'Always', containers: [{ name: 'c', image: 'nginx:1' }] },
  status: {},
};

function container(over: Partial<RuntimeContainer>): RuntimeContainer {
  return {
    id: 'c0',
    name: 'c',
    attempt: 0,
    state: 'CONTAINER_RUNNING',
    createdAtNs: 1,
    imageRef: 'sha256:1',
    image: 'docker.io/library/nginx:1',
    labels: {},
    annotations: {},
    startedAtNs: nowMs * 1e6,
    finishedAtNs: 0,
    exitCode: 0,
    reason: '',
    message: '',
    logPath: '',
    mounts: [],
    stopSignal: '',
    sandboxId: 's',
    reference: `cri-o://${over.id ?? 'c0'}`,
    restartCount: 0,
    hash: '',
    ...over,
  };
}

function state(containers: readonly RuntimeContainer[], ready = true): PodRuntimeState {
  const sandbox = {
    id: 's',
    metadata: { name: 'p', namespace: 'default', uid: 'u', attempt: 0 },
    createdAtNs: 1,
    labels: {},
    annotations: {},
    hostNetwork: false,
  };
  return {
    uid: 'u',
    name: 'p',
    namespace: 'default',
    containers,
    sandboxes: [{ ...sandbox, state: ready ? 'SANDBOX_READY' : 'SANDBOX_NOTREADY', ips: ['172.16.0.9'] }],
  };
}

function status(over: Partial<StatusInputs>): PodStatus {
  return podStatus({
    pod,
    version: defaultKubernetesVersion,
    state: emptyRuntimeState('u', 'p', 'default'),
    previous: undefined,
    waiting: new Map(),
    ready: () => true,
    started: () => true,
    hostIps: ['192.168.1.10'],
    nowMs,
    terminated: false,
    ...over,
  });
}

const conditions = (found: PodStatus): Record<string, string> =>
  Object.fromEntries((found.conditions ?? []).map(({ type, status: value }) => [type, value]));

describe('podStatus', () => {
  test('an init container that was removed has succeeded, if the containers after it have started', () => {
    const initContainers = [{ name: 'init', image: 'busybox:1' }];
    const found = status({ pod: { ...pod, spec: { ...pod.spec, initContainers } }, state: state([container({})]) });
    expect([found.phase, conditions(found)['Ready']]).toEqual(['Running', 'True']);
    expect(found.initContainerStatuses?.[0]).toMatchObject({ ready: true, state: { terminated: { exitCode: 0 } } });
  });
  test('a container stopped for an image change is not terminated, even with restartPolicy Never', () => {
    const found = status({
      pod: { ...pod, spec: { ...pod.spec, restartPolicy: 'Never' } },
      state: state([container({ state: 'CONTAINER_EXITED', exitCode: 143, isReplaced: true })]),
    });
    expect(found.phase).toBe('Running');
    expect(found.containerStatuses?.[0]).toMatchObject({
      state: { waiting: { reason: 'ContainerCreating' } },
      lastState: { terminated: { exitCode: 143 } },
    });
  });
  test('a pod keeps running only if a rule restarts its container', () => {
    const rules = [{ action: 'Restart', exitCodes: { operator: 'In', values: [42] } }];
    const ruled: Pod = {
      ...pod,
      spec: {
        ...pod.spec,
        restartPolicy: 'Never',
        containers: [{ name: 'c', image: 'nginx:1', restartPolicy: 'Never', restartPolicyRules: rules }],
      },
    };
    const exited = (exitCode: number): PodStatus =>
      status({ pod: ruled, state: state([container({ state: 'CONTAINER_EXITED', exitCode })]) });
    expect(exited(42).phase).toBe('Running');
    expect(exited(1).phase).toBe('Failed');
    expect(exited(0).phase).toBe('Succeeded');
  });

  test('containers removed for a restart are waiting, with their exit as last state', () => {
    const never: Pod = { ...pod, spec: { ...pod.spec, restartPolicy: 'Never' } };
    const terminated = { exitCode: 9, reason: 'Error' };
    const previous: PodStatus = {
      phase: 'Running',
      containerStatuses: [
        { name: 'c', image: 'nginx:1', imageID: '', ready: false, restartCount: 0, state: { terminated } },
      ],
    };
    const found = status({
      pod: never,
      previous,
      waiting: new Map([['c', { reason: 'ContainerCreating', message: '' }]]),
      state: state([]),
    });
    expect(found.phase).toBe('Running');
    expect(found.containerStatuses?.[0]).toMatchObject({
      state: { waiting: { reason: 'ContainerCreating' } },
      lastState: { terminated },
    });
  });

  test('a terminated pod is not ready to start containers, even if the runtime still lists its sandbox as ready', () => {
    const exited = container({ state: 'CONTAINER_EXITED' });
    const finalStatus = status({ state: state([exited]), terminated: true });
    expect(conditions(finalStatus)).toMatchObject({ PodReadyToStartContainers: 'False' });
  });

  test('before anything runs: Pending, ContainerCreating', () => {
    const found = status({});
    expect(found.phase).toBe('Pending');
    expect(found.containerStatuses?.[0]).toMatchObject({
      state: { waiting: { reason: 'ContainerCreating' } },
      ready: false,
      restartCount: 0,
      image: 'nginx:1',
      imageID: '',
    });
    expect(conditions(found)).toEqual({
      PodReadyToStartContainers: 'False',
      Initialized: 'True',
      Ready: 'False',
      ContainersReady: 'False',
      PodScheduled: 'True',
    });
    expect(found.conditions?.find(({ type }) => type === 'Ready')).toMatchObject({
      reason: 'ContainersNotReady',
      message: 'containers with unready status: [c]',
      observedGeneration: 3,
    });
  });

  test('running: addresses, container id, Ready', () => {
    const found = status({ state: state([container({})]) });
    expect(found).toMatchObject({
      phase: 'Running',
      podIP: '172.16.0.9',
      hostIP: '192.168.1.10',
      qosClass: 'BestEffort',
      observedGeneration: 3,
    });
    expect(found.containerStatuses?.[0]).toMatchObject({
      ready: true,
      started: true,
      containerID: 'cri-o://c0',
      state: { running: { startedAt: '2026-11-20T14:00:00Z' } },
    });
    expect(conditions(found)['Ready']).toBe('True');
  });

  test('resources: the allocated and the actual ones, formatted like in the spec if they are equal', () => {
    const resources = {
      requests: { cpu: '0.1', memory: '64Mi' },
      limits: { cpu: '500m', memory: '128Mi', 'ephemeral-storage': '1Gi' },
    };
    const sized: Pod = { ...pod, spec: { ...pod.spec, containers: [{ name: 'c', image: 'nginx:1', resources }] } };
    const held = {
      containers: { c: { requests: { cpu: '100m', memory: '32Mi' }, limits: { cpu: '250m', memory: '128Mi' } } },
    };
    const reported = { cpu_period: 100_000, cpu_quota: 25_000, cpu_shares: 102, memory_limit_in_bytes: 2 ** 27 };
    const expected = {
      requests: { cpu: '0.1', memory: '32Mi' },
      limits: { cpu: '250m', memory: '128Mi', 'ephemeral-storage': '1Gi' },
    };
    for (const row of [container({ resources: reported }), container({})]) {
      expect(status({ pod: sized, held, state: state([row]) }).containerStatuses?.[0]).toMatchObject({
        allocatedResources: resources.requests,
        resources: expected,
      });
    }
    const found = status({ pod: sized, held, state: state([container({ resources: reported })]) });
    expect(found).toMatchObject({
      allocatedResources: { cpu: '100m', memory: '64Mi' },
      resources: { requests: { cpu: '100m', memory: '32Mi' }, limits: { cpu: '250m', memory: '128Mi' } },
    });
    expect(
      status({ pod: sized, state: state([container({ state: 'CONTAINER_EXITED' })]) }).containerStatuses?.[0]
        ?.resources,
    ).toEqual(resources);
    const bare = status({
      state: state([container({ resources: { ...reported, cpu_quota: 0, cpu_shares: 2, memory_limit_in_bytes: 0 } })]),
    });
    expect([bare.containerStatuses?.[0]?.resources, bare.resources]).toEqual([{}, {}]);
  });

  test('resize conditions exist only during a resize', () => {
    const inProgress = { type: 'PodResizeInProgress', status: 'True' };
    const during = status({ state: state([container({})]), resizeConditions: [inProgress] });
    expect(conditions(during)).toMatchObject({ PodResizeInProgress: 'True', Ready: 'True' });
    expect(conditions(status({ state: state([container({})]), previous: during }))).not.toHaveProperty(
      'PodResizeInProgress',
    );
  });

  test('in back-off: waiting with the reason, the crash in lastState', () => {
    const dead = container({ state: 'CONTAINER_EXITED', exitCode: 3, restartCount: 2 });
    const found = status({
      state: state([dead]),
      waiting: new Map([['c', { reason: 'CrashLoopBackOff', message: 'back-off 20s' }]]),
    });
    expect(found.phase).toBe('Running');
    expect(found.containerStatuses?.[0]).toMatchObject({
      restartCount: 2,
      state: { waiting: { reason: 'CrashLoopBackOff' } },
      lastState: { terminated: { exitCode: 3, reason: 'Error' } },
    });
  });

  test('a restarted container reports its previous instance', () => {
    const found = status({
      state: state([
        container({ id: 'c1', restartCount: 1 }),
        container({ state: 'CONTAINER_EXITED', exitCode: 137, reason: 'OOMKilled' }),
      ]),
    });
    expect(found.containerStatuses?.[0]).toMatchObject({
      restartCount: 1,
      state: { running: {} },
      lastState: { terminated: { reason: 'OOMKilled', exitCode: 137 } },
    });
  });

  test.each([
    ['Never', 0, 'Succeeded'],
    ['Never', 1, 'Failed'],
    ['OnFailure', 0, 'Succeeded'],
    ['OnFailure', 1, 'Running'],
    ['Always', 0, 'Running'],
  ] as const)('%s and exit code %i is %s', (restartPolicy, exitCode, phase) => {
    const found = status({
      pod: { ...pod, spec: { ...pod.spec, restartPolicy } },
      state: state([container({ state: 'CONTAINER_EXITED', exitCode })]),
    });
    expect(found.phase).toBe(phase);
  });

  test('a deadline fails the pod only after all containers exited', () => {
    const verdict = { reason: 'DeadlineExceeded', message: 'too long' };
    expect(status({ state: state([container({})]), verdict }).phase).toBe('Running');
    expect(
      status({ state: state([container({ state: 'CONTAINER_EXITED', exitCode: 137 })]), verdict, terminated: true }),
    ).toMatchObject({ phase: 'Failed', reason: 'DeadlineExceeded' });
  });

  test('transition times change only with the status; conditions of others and startTime are kept', () => {
    const before = status({ state: state([container({})]) });
    const previous: PodStatus = {
      ...before,
      startTime: '2026-01-01T00:00:00Z',
      conditions: [...(before.conditions ?? []), { type: 'example.com/gate', status: 'True' }],
    };
    const later = status({ state: state([container({})]), previous, nowMs: nowMs + 60_000 });
    expect(later.startTime).toBe('2026-01-01T00:00:00Z');
    expect(later.conditions?.find(({ type }) => type === 'Ready')?.lastTransitionTime).toBe('2026-11-20T14:00:00Z');
    expect(later.conditions?.[0]).toMatchObject({ type: 'example.com/gate' });
  });

  test('a pod is Pending with PodInitializing until its init containers have finished', () => {
    const withInit = { ...pod, spec: { ...pod.spec, initContainers: [{ name: 'i' }] } };
    const found = status({ pod: withInit, state: state([container({ id: 'i0', name: 'i' })]) });
    expect(found.phase).toBe('Pending');
    expect(found.containerStatuses?.[0]?.state).toEqual({ waiting: { reason: 'PodInitializing' } });
    expect(found.conditions?.find(({ type }) => type === 'Initialized')).toMatchObject({
      status: 'False',
      reason: 'ContainersNotInitialized',
      message: 'containers with incomplete status: [i]',
    });
  });
});

describe('fields that follow upstream', () => {
  const withSpec = (spec: Partial<Pod['spec']>): Pod => ({ ...pod, spec: { ...pod.spec, ...spec } });
  const running = state([container({})]);
  const crashed = state([container({ state: 'CONTAINER_EXITED', exitCode: 3 })]);
  const backoff = new Map([['c', { reason: 'CrashLoopBackOff', message: '' }]]);
  const deleted: Pod = { ...pod, metadata: { ...pod.metadata, deletionTimestamp: '2026-11-20T14:00:00Z' } };

  test('only init containers are listed in the order of the spec', () => {
    const list = (...all: string[]): { name: string }[] => all.map((name) => ({ name }));
    const found = status({
      pod: withSpec({
        containers: list('b', 'a'),
        initContainers: list('j', 'i'),
        ephemeralContainers: list('f', 'e'),
      }),
    });
    expect(found).toMatchObject({
      containerStatuses: list('a', 'b'),
      initContainerStatuses: list('j', 'i'),
      ephemeralContainerStatuses: list('e', 'f'),
    });
  });

  test('an ephemeral container is never ready, and has no field started', () => {
    const found = status({
      pod: withSpec({ ephemeralContainers: [{ name: 'e' }] }),
      state: state([container({ name: 'e' })]),
    });
    expect(found.ephemeralContainerStatuses?.[0]).toMatchObject({ ready: false, state: { running: {} } });
    expect(found.ephemeralContainerStatuses?.[0]).not.toHaveProperty('started');
  });

  test.each([
    [
      'running',
      { state: running },
      { state: { waiting: {} }, lastState: { terminated: { reason: 'ContainerStatusUnknown' } }, restartCount: 1 },
    ],
    [
      'exited',
      { state: crashed },
      { state: { terminated: { exitCode: 3 } }, containerID: 'cri-o://c0', imageID: 'sha256:1' },
    ],
    [
      'backing off',
      { state: crashed, waiting: backoff },
      { state: { waiting: {} }, lastState: { terminated: { exitCode: 3 } } },
    ],
  ])('a pod stays Running if the runtime loses a container that was %s', (_, before, expected) => {
    const first = status({ state: state([]), previous: status(before) });
    for (const found of [first, status({ state: state([]), previous: first })])
      expect(found).toMatchObject({ phase: 'Running', containerStatuses: [expected] });
  });

  test('a running container whose state becomes unknown counts as terminated', () => {
    const found = status({
      state: state([container({ state: 'CONTAINER_UNKNOWN' })]),
      previous: status({ state: running }),
    });
    expect([found.phase, found.containerStatuses?.[0]?.state?.terminated?.reason]).toEqual([
      'Running',
      'ContainerStatusUnknown',
    ]);
  });

  test('a container of a deleted pod does not wait for a restart', () => {
    expect(status({ pod: deleted, state: crashed, waiting: backoff }).containerStatuses?.[0]?.state).toMatchObject({
      terminated: { exitCode: 3 },
    });
  });

  test('a pod that is deleted before it ran fails, with containers that are not ready', () => {
    const found = status({ pod: deleted, terminated: true });
    expect([found.phase, found.conditions?.find(({ type }) => type === 'Ready')?.reason]).toEqual([
      'Failed',
      'ContainersNotReady',
    ]);
  });

  test('a terminal phase that a controller has set stays, with its reason', () => {
    const theirs = { phase: 'Failed', reason: 'Terminated', message: 'by a controller' } as const;
    const found = status({ pod: { ...pod, status: theirs }, state: running });
    expect(found).toMatchObject(theirs);
    expect(conditions(found)['Ready']).toBe('False');
  });

  test('a pod is not ready once its deadline has passed', () => {
    const found = status({ state: running, verdict: { reason: 'DeadlineExceeded', message: '' } });
    expect([found.phase, conditions(found)['Ready']]).toEqual(['Running', 'False']);
  });

  test('in a new sandbox, a pod is Pending but initialized until its sidecar has started', () => {
    const withSidecar = withSpec({ initContainers: [{ name: 's', restartPolicy: 'Always' }] });
    const found = status({
      pod: withSidecar,
      started: () => false,
      state: state([container({ name: 's' }), container({ state: 'CONTAINER_EXITED', sandboxId: 'old' })]),
    });
    expect([found.phase, conditions(found)['Initialized']]).toEqual(['Pending', 'True']);
  });

  test('a readiness gate sees the current conditions of the kubelet', () => {
    const gated = withSpec({ readinessGates: [{ conditionType: 'PodReadyToStartContainers' }] });
    expect(conditions(status({ pod: gated, state: running, previous: status({ pod: gated }) }))['Ready']).toBe('True');
  });

  test.each([
    ['192.168.1.10', ['172.16.0.9', 'fd00::9']],
    ['fd01::1', ['fd00::9', '172.16.0.9']],
  ])('on a node with the address %s, the pod IPs are %j', (hostIp, expected) => {
    const sandboxes = running.sandboxes.map((one) => ({ ...one, ips: ['fd00::9', '172.16.0.9', '172.16.0.10'] }));
    expect(status({ state: { ...running, sandboxes }, hostIps: [hostIp] }).podIPs?.map(({ ip }) => ip)).toEqual(
      expected,
    );
  });
});
