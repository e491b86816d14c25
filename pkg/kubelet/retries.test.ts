import path from 'node:path';
import { configMaps, pods } from '../client/resources.ts';
import { criError } from '../cri/client/cri-error.ts';
import { KubeletRig } from './testing/kubelet-rig.ts';

// Time is virtual, but file I/O is real and slow on a busy host.
jest.setTimeout(240_000);

const check = { exec: { command: ['check'] }, periodSeconds: 1, failureThreshold: 1 };

// test/slow/kubelet/stuck-pods.test.ts holds a pod in each error state for an hour.
describe('a pod that is stuck', () => {
  let rig: KubeletRig;
  beforeEach(async () => {
    rig = new KubeletRig();
    await rig.start();
  });
  afterEach(() => rig.end());

  test.each([
    ['runPodSandbox', 7],
    ['createContainer', 5],
    ['startContainer', 5],
    ['imageStatus', 5],
  ] as const)('at %s backs off although each error has another message', async (call, attemptsMax) => {
    let attempts = 0;
    rig.runtime[call] = (): Promise<never> => Promise.reject(criError(2, `in /tmp/${attempts++}`));
    rig.run('web');
    for (let second = 0; second < 20 && attempts <= attemptsMax; second++) await rig.advanceSeconds(1);
    expect(attempts).toBeLessThanOrEqual(attemptsMax);
    expect(attempts).toBeGreaterThan(2);
  });

  test('in a container is not retried sooner because the probe of another keeps changing', async () => {
    const envFrom = [{ secretRef: { name: 'missing' } }];
    rig.run('web', {
      containers: [
        { name: 'flapping', image: 'web:1', readinessProbe: check },
        { name: 'stuck', image: 'web:1', envFrom },
      ],
    });
    for (let second = 0; second < 120; second++) {
      rig.runtime.exitCodes.set('flapping', second % 2);
      await rig.advanceSeconds(1);
    }
    const calls = rig.transport.takeCalls();
    expect(calls['patch pods/status']).toBeGreaterThan(60);
    expect(calls['get secrets']).toBeLessThanOrEqual(16);
  });

  test('is retried at once when it is edited', async () => {
    rig.runtime.fails = (name) => name === 'runPodSandbox';
    rig.run('web');
    await rig.advanceSeconds(100);
    rig.runtime.fails = () => false;
    rig.server.change(pods, 'default/web', (pod) => ({ ...pod, metadata: { ...pod.metadata, labels: { a: 'b' } } }));
    await rig.advanceSeconds(1);
    expect(rig.isReady('web')).toBe(true);
  });

  test('without its ConfigMap starts as soon as that exists', async () => {
    rig.run('web', { volumes: [{ name: 'settings', configMap: { name: 'settings', items: [] } }] });
    await rig.advanceSeconds(400);
    const metadata = { name: 'settings', namespace: 'default' };
    rig.server.seed(configMaps, { apiVersion: 'v1', kind: 'ConfigMap', metadata });
    await rig.advanceSeconds(1);
    expect(rig.isReady('web')).toBe(true);
  });

  test('without its volumes has an event for each, and fails at its deadline', async () => {
    const hostPath = { path: path.join(rig.directory, 'no/file'), type: 'FileOrCreate' } as const;
    rig.run('web', {
      activeDeadlineSeconds: 200,
      volumes: [
        { name: 'file', hostPath },
        { name: 'settings', configMap: { name: 'settings', items: [] } },
      ],
    });
    await rig.advanceSeconds(202);
    expect(rig.events.filter((event) => event.startsWith('FailedMount'))).toEqual([
      `FailedMount: MountVolume.SetUp failed for volume "file" : open ${hostPath.path}: no such file or directory`,
      'FailedMount: MountVolume.SetUp failed for volume "settings" : configmap "settings" not found',
    ]);
    expect(rig.pod('web')?.status).toMatchObject({ phase: 'Failed', reason: 'DeadlineExceeded' });
  });

  test.each(['createContainer', 'startContainer'] as const)(
    'at %s shows the error without its gRPC status',
    async (call) => {
      jest.spyOn(rig.runtime, call).mockRejectedValue(criError(2, 'no such user'));
      rig.run('web');
      await rig.advanceSeconds(1);
      expect(rig.events).toContain('Failed: Error: no such user');
      expect(rig.pod('web')?.status?.containerStatuses?.[0]?.state?.waiting?.message).toBe('no such user');
    },
  );

  test('with a status that a webhook rewrites does not write it again for its own change', async () => {
    const send = rig.transport.send.bind(rig.transport);
    let writes = 0;
    rig.transport.send = async (request) => {
      if (!request.path.endsWith('/pods/web/status') || writes > 100) return send(request);
      const patch = JSON.parse(request.body ?? '') as { readonly status: object };
      const status = { ...patch.status, message: `write ${writes++}` };
      return send({ ...request, body: JSON.stringify({ ...patch, status }) });
    };
    rig.run('web');
    await rig.advanceSeconds(10);
    expect(rig.isReady('web')).toBe(true);
    expect(writes).toBeLessThanOrEqual(6);
  });

  test('without a source is removed no more often than upstream retries', async () => {
    rig.run('web');
    await rig.until('it is ready', () => rig.isReady('web'));
    await rig.stopKubelet();
    rig.server.remove(pods, 'default/web');
    const stop = jest.spyOn(rig.runtime, 'stopContainer').mockRejectedValue(criError(2, 'it is busy'));
    rig.startKubelet();
    await rig.advanceSeconds(300);
    expect(stop.mock.calls.length).toBeLessThanOrEqual(31);
    expect(stop.mock.calls.length).toBeGreaterThan(10);
  });
});
