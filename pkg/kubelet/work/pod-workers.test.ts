import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { configMaps, nodes, pods, secrets } from '../../client/resources.ts';
import type { Pod, Volume } from '../../generated/types/core-v1.ts';
import { fnv1a32 } from '../../api/hash.ts';
import { containerHashAnnotation } from '../contracts/labels.ts';
import { chooseLog } from '../server/log-request.ts';
import { KubeletRig } from '../testing/kubelet-rig.ts';

// Time is virtual, but file I/O is real and slow on a busy host.
jest.setTimeout(240_000);

let rig: KubeletRig;
beforeEach(async () => {
  rig = new KubeletRig();
  await rig.start();
});
afterEach(async () => {
  await rig.end();
});

const containerId = (name: string): string | undefined => rig.pod(name)?.status?.containerStatuses?.[0]?.containerID;

test('a pod with a lost sandbox continues in a new one, with only the new address, and can be deleted', async () => {
  rig.run('web');
  await rig.until('it is ready', () => rig.isReady('web'));
  const old = rig.pod('web')?.status?.podIP;
  rig.runtime.loseSandboxes();
  await rig.until('it has another address', () => rig.isReady('web') && rig.pod('web')?.status?.podIP !== old);
  const { podIP, podIPs, containerStatuses } = rig.pod('web')?.status ?? {};
  expect(podIPs).toEqual([{ ip: podIP }]);
  expect(containerStatuses?.[0]?.restartCount).toBe(1);
  await rig.delete('web');
  await rig.until('it is gone', () => rig.pod('web') === undefined);
});

test.each([
  ['while it waits for a large image', { image: 'large:latest' }],
  ['while its postStart hook runs', { image: 'web:1', lifecycle: { postStart: { sleep: { seconds: 500 } } } }],
])('a pod is deleted at once %s', async (_, container) => {
  rig.runtime.endless.add('docker.io/library/large:latest');
  rig.run('web', { containers: [{ name: 'web', ...container }] });
  rig.run('other', { containers: [{ name: 'other', image: 'other:latest' }] });
  await rig.advanceSeconds(5);
  rig.problems.length = 0;
  await rig.delete('web');
  await rig.advanceSeconds(5);
  expect(rig.pod('web')).toBeUndefined();
  expect(rig.runtime.running.map(({ name }) => name)).toEqual(['other']);
  expect(rig.problems).toEqual([]);
});

test("a pod reports unreadiness immediately while an ephemeral container's image is still being pulled", async () => {
  const readinessProbe = { exec: { command: ['ready'] }, periodSeconds: 1, failureThreshold: 1 };
  rig.run('web', { containers: [{ name: 'web', image: 'web:1', readinessProbe }] });
  await rig.until('it is ready', () => rig.isReady('web'));
  rig.runtime.endless.add('docker.io/library/large:latest');
  const ephemeralContainers = [{ name: 'debug', image: 'large:latest' }] as Pod['spec']['ephemeralContainers'];
  rig.server.change(pods, 'default/web', (pod) => ({
    ...pod,
    spec: { ...pod.spec, ephemeralContainers } as Pod['spec'],
  }));
  await rig.advanceSeconds(5);
  rig.runtime.exitCodes.set('web', 1);
  await rig.advanceSeconds(5);
  expect(rig.isReady('web')).toBe(false);
});

test('a pod that was marked unready while its kubelet was down becomes ready only by its probe', async () => {
  const readinessProbe = { exec: { command: ['ready'] }, periodSeconds: 5, failureThreshold: 100 };
  rig.run('web', { containers: [{ name: 'web', image: 'web:1', readinessProbe }] });
  await rig.until('it is ready', () => rig.isReady('web'));
  await rig.stopKubelet();
  rig.runtime.exitCodes.set('web', 1);
  rig.server.change(pods, 'default/web', (pod) => {
    const conditions = pod.status.conditions?.map((one) => (one.type === 'Ready' ? { ...one, status: 'False' } : one));
    return { ...pod, status: { ...pod.status, conditions } };
  });
  rig.startKubelet();
  await rig.advanceSeconds(20);
  expect(rig.isReady('web')).toBe(false);
  rig.runtime.exitCodes.set('web', 0);
  await rig.until('it is ready again', () => rig.isReady('web'));
});

test('a pod that is deleted before it has a container fails, and its conditions name the unready container', async () => {
  rig.run('web', { volumes: [{ name: 'missing', configMap: { name: 'missing' } }] as unknown as readonly Volume[] });
  await rig.advanceSeconds(2);
  rig.server.change(pods, 'default/web', (pod) => ({ ...pod, metadata: { ...pod.metadata, finalizers: ['a/b'] } }));
  rig.problems.length = 0;
  await rig.delete('web');
  await rig.advanceSeconds(30);
  const { phase, conditions = [] } = rig.pod('web')?.status ?? {};
  expect([phase, conditions.find(({ type }) => type === 'Ready')?.reason]).toEqual(['Failed', 'ContainersNotReady']);
});

test('a pod is deleted on time although its liveness probe has a long grace period', async () => {
  const livenessProbe = { exec: { command: ['live'] }, periodSeconds: 1, failureThreshold: 1 };
  rig.run('web', { containers: [{ name: 'web', image: 'web:1', livenessProbe }], terminationGracePeriodSeconds: 600 });
  await rig.until('it is ready', () => rig.isReady('web'));
  rig.runtime.busy.add('web');
  rig.runtime.exitCodes.set('web', 1);
  await rig.until('it is told to stop', () => rig.runtime.graceSeconds.length === 1);
  await rig.delete('web');
  await rig.advanceSeconds(1);
  expect(rig.runtime.graceSeconds).toEqual([600, 2]);
  rig.runtime.exit('web', 137);
  await rig.until('it is gone', () => rig.pod('web') === undefined);
  expect(rig.runtime.starts).toEqual(['web']);
});

test('a pod evicted twice keeps the first reason and the shorter grace period', async () => {
  rig.run('web', { terminationGracePeriodSeconds: 600 });
  await rig.until('it is ready', () => rig.isReady('web'));
  const uid = rig.pod('web')?.metadata.uid ?? '';
  const end = (message: string, graceSecondsMax: number): boolean =>
    rig.kubelet.parts.workers.end(uid, { reason: 'Evicted', message, graceSecondsMax });
  expect([end('soft', 60), end('hard', 1)]).toEqual([true, false]);
  await rig.until('it has failed', () => rig.pod('web')?.status?.phase === 'Failed');
  expect([rig.runtime.graceSeconds, rig.pod('web')?.status?.message]).toEqual([[2], 'soft']);
});

test('a running pod sees a changed ConfigMap within a second, also after an API server outage', async () => {
  rig.server.seed(configMaps, {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'settings', namespace: 'default' },
    data: { colour: 'blue' },
  });
  rig.run('web', { volumes: [{ name: 'settings', configMap: { name: 'settings' } }] as unknown as readonly Volume[] });
  await rig.until('it is ready', () => rig.isReady('web'));
  const uid = rig.pod('web')?.metadata.uid ?? '';
  const file = path.join(rig.directory, 'pods', uid, 'volumes/kubernetes.io~configmap/settings/colour');
  const change = (colour: string): void => {
    rig.server.change(configMaps, 'default/settings', (map) => ({ ...map, data: { colour } }));
  };
  await rig.advanceSeconds(25);
  for (const colour of ['red', 'green']) {
    change(colour);
    await rig.advanceSeconds(1);
    expect(await readFile(file, 'utf8')).toBe(colour);
  }
  await rig.stopKubelet();
  change('white');
  rig.startKubelet();
  await rig.advanceSeconds(25);
  expect(await readFile(file, 'utf8')).toBe('white');
});

test.each([
  ['secret', { secret: { secretName: 'cert', optional: true } }],
  ['projected', { projected: { sources: [{ secret: { name: 'cert', optional: true } }] } }],
])('a pod soon sees the Secret that it creates at startup, in a %s volume', async (plugin, source) => {
  rig.run('operator', { volumes: [{ name: 'cert', ...source }] as unknown as readonly Volume[] });
  await rig.until('it is ready', () => rig.isReady('operator'));
  const metadata = { name: 'cert', namespace: 'default' };
  rig.server.seed(secrets, { apiVersion: 'v1', kind: 'Secret', metadata, data: { key: btoa('issued') } });
  await rig.advanceSeconds(3);
  const uid = rig.pod('operator')?.metadata.uid ?? '';
  const file = path.join(rig.directory, 'pods', uid, `volumes/kubernetes.io~${plugin}/cert/key`);
  expect(await readFile(file, 'utf8')).toBe('issued');
});

describe('a crashed container is restarted', () => {
  const volumes = [{ name: 'settings', configMap: { name: 'settings' } }] as unknown as readonly Volume[];
  const seedSettings = (): void => {
    rig.server.seed(configMaps, {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'settings', namespace: 'default' },
      data: { colour: 'blue' },
    });
  };
  const restarts = async (): Promise<void> => {
    const [before] = rig.runtime.named('web');
    rig.runtime.exit('web', 1);
    await rig.until('it runs again', () =>
      rig.runtime.named('web').some(({ id, state }) => id !== before?.id && state === 'CONTAINER_RUNNING'),
    );
  };

  test('even if its mounted ConfigMap was deleted, which is reported', async () => {
    seedSettings();
    rig.run('web', { volumes });
    await rig.until('it is ready', () => rig.isReady('web'));
    rig.server.remove(configMaps, 'default/settings');
    await rig.until('the refresh fails', () =>
      rig.events.includes(
        'FailedMount: MountVolume.SetUp failed for volume "settings" : configmap "settings" not found',
      ),
    );
    await restarts();
    await rig.stopKubelet();
    rig.startKubelet();
    await rig.until('the next kubelet knows it', () =>
      rig.kubelet.parts.workers.pods().some(({ status }) => status?.phase === 'Running'),
    );
    await restarts();
  });

  test('even while the API server is unreachable, with the same environment', async () => {
    seedSettings();
    rig.run('web', {
      volumes,
      containers: [{ name: 'web', image: 'busybox:1', envFrom: [{ configMapRef: { name: 'settings' } }] }],
    });
    await rig.until('it is ready', () => rig.isReady('web'));
    rig.transport.isAway = true;
    rig.server.cutWatches();
    await rig.advanceSeconds(40);
    await restarts();
    expect(rig.runtime.named('web')[0]?.config.envs).toContainEqual({ key: 'colour', value: 'blue' });
  });

  test('while it waits for the restart, its last log is the previous one', async () => {
    rig.run('web');
    await rig.until('it is ready', () => rig.isReady('web'));
    await restarts();
    const [crashed] = rig.runtime.named('web');
    rig.runtime.exit('web', 1);
    await rig.until(
      'it waits',
      () => rig.pod('web')?.status?.containerStatuses?.[0]?.state?.waiting?.reason === 'CrashLoopBackOff',
    );
    const pod = rig.kubelet.parts.workers.find('default', 'web') as Pod;
    expect(chooseLog(pod, 'web', true, { ...rig.kubelet.parts, logsDir: '' }).file).toBe(crashed?.logPath);
    expect(chooseLog(pod, 'web', false, { ...rig.kubelet.parts, logsDir: '' }).file).toBe(crashed?.logPath);
  });
});

test('a container that keeps failing its liveness probe is restarted, even if it exits with 0', async () => {
  const livenessProbe = { exec: { command: ['check'] }, periodSeconds: 1, failureThreshold: 1 };
  rig.run('web', { restartPolicy: 'OnFailure', containers: [{ name: 'web', image: 'busybox:1', livenessProbe }] });
  await rig.until('it is ready', () => rig.isReady('web'));
  rig.runtime.busy.add('web');
  for (const times of [1, 2, 3]) {
    rig.runtime.exitCodes.set('web', 1);
    await rig.advanceSeconds(3);
    rig.runtime.exitCodes.set('web', 0);
    rig.runtime.exit('web', 0);
    await rig.until(`it runs again, ${times}`, () => {
      const { phase, containerStatuses: [web] = [] } = rig.pod('web')?.status ?? {};
      // The API server rejects any later status once a container has terminated for good.
      expect([phase, web?.state?.terminated]).toEqual(['Running', undefined]);
      return web?.restartCount === times && web.state?.running !== undefined;
    });
  }
});

test('a terminating pod still runs its readiness probe, but not its liveness probe', async () => {
  const probe = { exec: { command: ['true'] }, periodSeconds: 1, failureThreshold: 1 };
  rig.run('web', { containers: [{ name: 'web', image: 'busybox:1', readinessProbe: probe, livenessProbe: probe }] });
  await rig.until('it is ready', () => rig.isReady('web'));
  rig.runtime.busy.add('web');
  await rig.delete('web');
  await rig.advanceSeconds(3);
  expect(rig.isReady('web')).toBe(true);
  rig.runtime.exitCodes.set('web', 1);
  await rig.until('it is not ready', () => !rig.isReady('web'));
  expect(rig.runtime.named('web')[0]?.state).toBe('CONTAINER_RUNNING');
  expect(rig.events.filter((event) => event.includes('Killing'))).toHaveLength(1);
  rig.runtime.exit('web', 0);
  await rig.until('it is gone', () => rig.pod('web') === undefined);
});

describe('admission', () => {
  const ports = [{ containerPort: 80, hostPort: 8080 }];

  test('the second of two pods with the same host port fails with the reason', async () => {
    rig.run('first', { containers: [{ name: 'first', image: 'busybox:1', ports }] });
    await rig.until('the first is ready', () => rig.isReady('first'));
    rig.run('second', { containers: [{ name: 'second', image: 'busybox:1', ports }] });
    await rig.until('the second is refused', () => rig.pod('second')?.status?.phase === 'Failed');
    const second = rig.pod('second');
    expect(second?.metadata.generation).toBeGreaterThan(0);
    expect(second?.status).toMatchObject({
      observedGeneration: second?.metadata.generation,
      reason: 'NodePorts',
      message:
        "Pod was rejected: Predicate NodePorts failed: node(s) didn't have free ports for the requested pod ports",
    });
    expect(second?.status?.containerStatuses).toBeUndefined();
    expect(rig.runtime.named('second')).toEqual([]);
  });

  test('the successor of a force-deleted pod does not wait for it to terminate', async () => {
    const spec = { terminationGracePeriodSeconds: 600, containers: [{ name: 'web', image: 'busybox:1', ports }] };
    rig.run('web', spec);
    await rig.until('it is ready', () => rig.isReady('web'));
    const [first] = rig.kubelet.parts.workers.pods();
    rig.runtime.stopContainer = async () => Promise.reject(new Error('it does not stop'));
    rig.server.remove(pods, 'default/web');
    rig.run('web', spec);
    await rig.until('the second is ready', () => rig.isReady('web'));
    expect(rig.kubelet.parts.workers.pods()).toHaveLength(2);
    expect(rig.kubelet.parts.workers.find('default', 'web')?.metadata.uid).not.toBe(first?.metadata.uid);
  });

  test('a pod is not rejected because the kubelet has outdated node labels', async () => {
    await rig.until('the node is there', () => rig.server.get(nodes, 'w1') !== undefined);
    // The watch of nodes is interrupted, but the node can be read.
    rig.server.failNext(Infinity, 503, 'ServiceUnavailable', (_, url) => url === '/api/v1/nodes');
    rig.server.cutWatches();
    rig.label({ disk: 'ssd' });
    rig.run('web', { nodeSelector: { disk: 'ssd' } });
    await rig.until('it is ready', () => rig.isReady('web'));
  });
});

test('a pod with resource claims does not run without its devices', async () => {
  rig.run('web', { resourceClaims: [{ name: 'gpu', resourceClaimName: 'gpu' }] });
  const message =
    'Failed to prepare dynamic resources: failed to fetch ResourceClaim gpu referenced by pod web: not found';
  await rig.until('it is told', () => rig.events.includes(`FailedPrepareDynamicResources: ${message}`));
  expect([rig.pod('web')?.status?.phase, await rig.runtime.listPodSandboxes()]).toEqual(['Pending', []]);
});

test('a pod is ready once the condition of its readiness gate is set', async () => {
  rig.run('web', { readinessGates: [{ conditionType: 'example.org/in-service' }] });
  await rig.until(
    'the gate holds it back',
    () => rig.pod('web')?.status?.conditions?.some(({ reason }) => reason === 'ReadinessGatesNotReady') === true,
  );
  const condition = { type: 'example.org/in-service', status: 'True' } as const;
  rig.server.change(pods, 'default/web', (pod: Pod) => ({
    ...pod,
    status: { ...pod.status, conditions: [...(pod.status?.conditions ?? []), condition] },
  }));
  await rig.until('it is ready', () => rig.isReady('web'));
  expect(rig.pod('web')?.status?.conditions).toContainEqual(condition);
});

test.each([
  ['this version', undefined],
  ['the version before', (name: string) => fnv1a32(`{"image":"busybox:1","name":"${name}"}`).toString(16)],
])('a kubelet restarts nothing that one of %s started', async (_, hash) => {
  rig.run('web');
  await rig.until('it is ready', () => rig.isReady('web'));
  const [container] = rig.runtime.named('web');
  if (container !== undefined && hash !== undefined)
    container.annotations = { ...container.annotations, [containerHashAnnotation]: hash('web') };
  const before = containerId('web');
  await rig.stopKubelet();
  rig.startKubelet();
  await rig.advanceSeconds(60);
  expect([containerId('web'), rig.runtime.named('web').length, rig.isReady('web')]).toEqual([before, 1, true]);
});

test('a volume that no container uses does not hold up the pod', async () => {
  rig.run('web', {
    volumes: [{ name: 'unused', configMap: { name: 'absent', items: [] } }],
    containers: [{ name: 'web', image: 'busybox:1', volumeMounts: [] }],
  });
  await rig.until('it is ready', () => rig.isReady('web'));
});
