import type { JsonObject } from '../../base/json.ts';
import { put, type TestDeps } from '../authentication/testdata/deps.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import { admit, namespaceWith, pod, refusal } from './testdata/admit.ts';

describe('ResourceQuota', () => {
  const quota = (hard: JsonObject, spec: JsonObject = {}) => ({
    kind: 'ResourceQuota',
    apiVersion: 'v1',
    metadata: { namespace: 'ns', name: 'q' },
    spec: { hard, ...spec },
    status: { hard, used: Object.fromEntries(Object.keys(hard).map((name) => [name, '0'])) },
  });
  const sized = (name: string, cpu: string, memory: string) =>
    pod(name, { containers: [{ name: 'c', image: 'x', resources: { requests: { cpu }, limits: { memory } } }] });

  test('adds the usage of new objects and rejects what exceeds the quota', async () => {
    const deps = await namespaceWith();
    await put(deps, '', 'resourcequotas', quota({ 'requests.cpu': '1', 'limits.memory': '1Gi' }));
    await expect(admit(deps, pod('none'))).rejects.toMatchObject(
      refusal('pods "none" is forbidden: failed quota: q: must specify limits.memory for: c; requests.cpu for: c'),
    );
    await admit(deps, sized('dry', '1', '512Mi'), { dryRun: true });
    await admit(deps, sized('ok', '500m', '512Mi'));
    await expect(admit(deps, sized('over', '600m', '512Mi'))).rejects.toMatchObject(
      refusal(
        'pods "over" is forbidden: exceeded quota: q, requested: requests.cpu=600m, used: requests.cpu=500m, limited: requests.cpu=1',
      ),
    );
    await expect(admit(deps, sized('both', '2', '2Gi'))).rejects.toMatchObject(
      refusal(
        'pods "both" is forbidden: exceeded quota: q, requested: limits.memory=2Gi,requests.cpu=2, used: limits.memory=512Mi,requests.cpu=500m, limited: limits.memory=1Gi,requests.cpu=1',
      ),
    );
    const stored = await deps.storage.get(storedAt('', 'resourcequotas'), { namespace: 'ns', name: 'q' });
    expect((stored?.object['status'] as JsonObject)['used']).toEqual({
      'requests.cpu': '500m',
      'limits.memory': '512Mi',
    });
  });

  test('two concurrent requests cannot both consume the remaining quota', async () => {
    const deps = await namespaceWith();
    await put(deps, '', 'resourcequotas', quota({ 'count/configmaps': '3' }));
    const results = await Promise.allSettled(
      Array.from({ length: 8 }, (_, i) =>
        admit(deps, { kind: 'ConfigMap', metadata: { name: `c${i}` } }, { resource: 'configmaps' }),
      ),
    );
    expect(results.filter((result) => result.status === 'fulfilled')).toHaveLength(3);
  });

  test('a pod that one quota rejects is not charged to the others', async () => {
    const deps = await namespaceWith();
    const named = (name: string, pods: string) => ({
      ...quota({ pods }),
      metadata: { namespace: 'ns', name },
    });
    for (const [name, pods] of [
      ['a', '3'],
      ['b', '1'],
      ['c', '3'],
    ] as const)
      await put(deps, '', 'resourcequotas', named(name, pods));
    // Send concurrently, so that the remaining quota is consumed after the other requests have checked it.
    const results = await Promise.allSettled(Array.from({ length: 6 }, (_, i) => admit(deps, pod(`p${i}`))));
    expect(results.filter((result) => result.status === 'fulfilled')).toHaveLength(1);
    await expect(admit(deps, pod('late'))).rejects.toMatchObject({ status: 403 });
    for (const name of ['a', 'b', 'c']) {
      const stored = await deps.storage.get(storedAt('', 'resourcequotas'), { namespace: 'ns', name });
      expect(stored?.object['status']).toMatchObject({ used: { pods: '1' } });
    }
  });

  test('events do not count', async () => {
    const deps = await namespaceWith();
    await put(deps, '', 'resourcequotas', quota({ 'count/events': '0' }));
    await expect(
      admit(deps, { kind: 'Event', metadata: { name: 'e' } }, { resource: 'events' }),
    ).resolves.toBeDefined();
  });

  test('a quota without a status limits nothing', async () => {
    const deps = await namespaceWith();
    await put(deps, '', 'resourcequotas', { ...quota({ pods: '0' }), status: {} });
    await expect(admit(deps, pod('a'))).resolves.toBeDefined();
  });

  test('a limit without a usage rejects the objects that it applies to', async () => {
    const deps = await namespaceWith();
    const hard = { pods: '5', 'count/pods': '5', secrets: '5' };
    await put(deps, '', 'resourcequotas', { ...quota(hard), status: { hard, used: { pods: '0' } } });
    await expect(admit(deps, pod('a'))).rejects.toMatchObject(
      refusal('pods "a" is forbidden: status unknown for quota: q, resources: count/pods,pods'),
    );
  });

  test('scopes select pods', async () => {
    const deps = await namespaceWith();
    await put(deps, '', 'resourcequotas', quota({ pods: '0' }, { scopes: ['BestEffort'] }));
    await expect(admit(deps, pod('a'))).rejects.toMatchObject(
      refusal('pods "a" is forbidden: exceeded quota: q, requested: pods=1, used: pods=0, limited: pods=0'),
    );
    await expect(
      admit(deps, pod('b', { containers: [{ name: 'c', image: 'x', resources: { requests: { cpu: '1' } } }] })),
    ).resolves.toBeDefined();
  });

  const used = async (deps: TestDeps) =>
    (await deps.storage.get(storedAt('', 'resourcequotas'), { namespace: 'ns', name: 'q' }))?.object['status'];

  test('an update that moves a claim into a scope adds its whole usage', async () => {
    const deps = await namespaceWith();
    const hard = { persistentvolumeclaims: '1', 'requests.storage': '5Gi' };
    await put(
      deps,
      '',
      'resourcequotas',
      quota(hard, {
        scopeSelector: { matchExpressions: [{ scopeName: 'VolumeAttributesClass', operator: 'In', values: ['gold'] }] },
      }),
    );
    const claim = (volumeAttributesClassName: string) => ({
      kind: 'PersistentVolumeClaim',
      metadata: { name: 'c' },
      spec: { storageClassName: 'x', volumeAttributesClassName, resources: { requests: { storage: '2Gi' } } },
    });
    const about = { resource: 'persistentvolumeclaims' };
    await admit(deps, claim('silver'), about);
    expect(await used(deps)).toMatchObject({ used: { persistentvolumeclaims: '0' } });
    await admit(deps, claim('gold'), { ...about, old: claim('silver') });
    expect(await used(deps)).toMatchObject({ used: { persistentvolumeclaims: '1', 'requests.storage': '2Gi' } });
    await admit(deps, claim('gold'), { ...about, old: claim('gold') });
    expect(await used(deps)).toMatchObject({ used: { persistentvolumeclaims: '1', 'requests.storage': '2Gi' } });
    await expect(admit(deps, claim('gold'), { ...about, old: claim('silver') })).rejects.toMatchObject({ status: 403 });
  });

  test('setting a deadline later moves a pod into the Terminating quota', async () => {
    const deps = await namespaceWith();
    await put(deps, '', 'resourcequotas', quota({ pods: '1' }, { scopes: ['Terminating'] }));
    const ending = (name: string) =>
      pod(name, { containers: [{ name: 'c', image: 'x' }], activeDeadlineSeconds: 3600 });
    await admit(deps, pod('a'));
    await admit(deps, ending('a'), { old: pod('a') });
    await admit(deps, ending('a'), { old: ending('a') });
    expect(await used(deps)).toMatchObject({ used: { pods: '1' } });
    await expect(admit(deps, ending('b'))).rejects.toMatchObject({ status: 403 });
  });

  test('devices are counted by class, alternatives by the largest', async () => {
    const deps = await namespaceWith();
    const name = 'gpu.deviceclass.resource.k8s.io/devices';
    const requested = 'requests.example.com/gpu';
    await put(deps, '', 'resourcequotas', quota({ [name]: '10', [requested]: '10' }));
    await put(deps, 'resource.k8s.io', 'deviceclasses', {
      ...{ kind: 'DeviceClass', apiVersion: 'resource.k8s.io/v1', metadata: { name: 'gpu' } },
      spec: { extendedResourceName: 'example.com/gpu' },
    });
    const claim = (...requests: readonly JsonObject[]) =>
      admit(
        deps,
        { kind: 'ResourceClaim', metadata: { name: 'c' }, spec: { devices: { requests } } },
        { group: 'resource.k8s.io', resource: 'resourceclaims' },
      );
    const wanted = (count: number, deviceClassName = 'gpu') => ({
      deviceClassName,
      allocationMode: 'ExactCount',
      count,
    });
    await claim(
      { name: 'a', exactly: wanted(2) },
      {
        name: 'b',
        firstAvailable: [
          { name: 'x', ...wanted(4) },
          { name: 'y', ...wanted(1) },
          { name: 'z', ...wanted(9, 'nic') },
        ],
      },
    );
    expect(await used(deps)).toMatchObject({ used: { [name]: '6', [requested]: '6' } });
    await expect(
      claim({ name: 'all', exactly: { deviceClassName: 'gpu', allocationMode: 'All' } }),
    ).rejects.toMatchObject({
      message: expect.stringContaining(`requested: ${name}=32,${requested}=32, used: ${name}=6,`) as string,
    });
  });
});
