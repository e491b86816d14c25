import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { pods, resourceClaims, resourceSlices } from '../../client/resources.ts';
import { until } from '../../base/testing/until.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { ResourceClaim, ResourceSlice } from '../../generated/types/resource-v1.ts';
import { FixtureDraDriver } from '../testing/fixture-dra-driver.ts';
import { KubeletRig } from '../testing/kubelet-rig.ts';
import { readClaims, writeClaims } from './claim-checkpoint.ts';
import { ClaimManager, type ClaimManagerDeps } from './claim-manager.ts';

const driverName = 'gpu.com';
let rig: KubeletRig;
const drivers: FixtureDraDriver[] = [];

/** Sockets need real time, the kubelet's timers virtual time. */
const eventually = (what: string, condition: () => boolean): Promise<boolean> =>
  until(what, async () => {
    await rig.advanceSeconds(1);
    return condition();
  });

async function driver(version?: 'v1' | 'v1beta1'): Promise<FixtureDraDriver> {
  const directory = path.join(rig.directory, 'plugins_registry');
  await eventually('the plugin directory', () => existsSync(directory));
  const made = new FixtureDraDriver(directory, driverName, version);
  drivers.push(made);
  made.devices = ({ name }) => [
    { request_names: ['r'], pool_name: 'w1', device_name: 'a', cdi_device_ids: [`${driverName}/gpu=${name ?? ''}`] },
    { request_names: ['s'], pool_name: 'w1', device_name: 'b', cdi_device_ids: [`${driverName}/gpu=other`] },
  ];
  await made.serve();
  await eventually('it is registered', () => made.told.some((status) => status.plugin_registered === true));
  return made;
}

/** Runs pods that share one claim, allocated and reserved as the scheduler would. */
function run(...names: readonly string[]): void {
  for (const name of names)
    rig.run(name, {
      resourceClaims: [{ name: 'gpu', resourceClaimName: 'shared' }],
      containers: [{ name, image: 'busybox:1', resources: { claims: [{ name: 'gpu', request: 'r' }] } }],
    } as Partial<Pod['spec']>);
  reserveClaim(names);
}

function reserveClaim(names: readonly string[]): void {
  const results = ['r', 's'].map((request, i) => ({
    request,
    driver: driverName,
    pool: 'w1',
    device: i === 0 ? 'a' : 'b',
  }));
  rig.server.seed(resourceClaims, {
    apiVersion: 'resource.k8s.io/v1',
    kind: 'ResourceClaim',
    metadata: { namespace: 'default', name: 'shared' },
    spec: {},
    status: {
      allocation: { devices: { results } },
      reservedFor: names.map((name) => ({ resource: 'pods', name, uid: rig.pod(name)?.metadata.uid })),
    },
  } as unknown as ResourceClaim);
}
const cdi = (name: string): unknown => rig.runtime.named(name)[0]?.config.CDI_devices;

beforeEach(async () => {
  rig = new KubeletRig();
  await rig.start();
});
afterEach(async () => {
  for (const made of drivers.splice(0)) made.stop();
  await rig.end();
});

test.each(['v1', 'v1beta1'] as const)(
  'a %s driver prepares a claim for its first pod and unprepares it after the last',
  async (version) => {
    const made = await driver(version);
    run('p', 'q');
    await eventually('both run', () => rig.isReady('p') && rig.isReady('q'));
    expect([cdi('p'), cdi('q')]).toEqual([[{ name: 'gpu.com/gpu=shared' }], [{ name: 'gpu.com/gpu=shared' }]]);
    expect(made.prepared).toEqual(['shared']);
    await rig.delete('p');
    await eventually('the first is gone', () => rig.pod('p') === undefined);
    expect(made.unprepared).toEqual([]);
    await rig.delete('q');
    await eventually('the last is gone', () => rig.pod('q') === undefined);
    expect(made.unprepared).toEqual(['shared']);
    expect(await readClaims(path.join(rig.directory, 'dra_manager_state'))).toEqual([]);
  },
);

test('a pod waits and reports why while the driver is unavailable or fails', async () => {
  const hears = (text: string): Promise<boolean> =>
    eventually(text, () =>
      rig.events.some(
        (event) => event === `FailedPrepareDynamicResources: Failed to prepare dynamic resources: ${text}`,
      ),
    );
  run('p');
  await hears(`DRA driver ${driverName} is not registered`);
  const made = await driver();
  made.problem = 'the device is on fire';
  await hears('NodePrepareResources failed for claim default/shared: the device is on fire');
  expect(await rig.runtime.listPodSandboxes()).toEqual([]);
  made.problem = '';
  await eventually('it runs', () => rig.isReady('p'));
});

test('a pod that the claim is not reserved for does not run', async () => {
  await driver();
  run('p');
  rig.server.change(resourceClaims, 'default/shared', (claim) => ({ ...claim, status: {} }));
  await eventually('the reason', () =>
    rig.events.some((event) => event.includes('is not allowed to use ResourceClaim')),
  );
});

test('a new claim waits for one of the same name whose pod was deleted by force', async () => {
  const made = await driver();
  run('p');
  await eventually('it runs', () => rig.isReady('p'));
  made.problem = 'busy';
  rig.server.remove(pods, 'default/p');
  rig.server.remove(resourceClaims, 'default/shared');
  run('p');
  await eventually('the reason', () =>
    rig.events.some((event) => /old ResourceClaim with same name shared and different UID .* still exists/.test(event)),
  );
  expect(made.prepared).toEqual(['shared']);
  made.problem = '';
  await eventually('it runs', () => rig.isReady('p'));
  expect([made.prepared, made.unprepared.at(-1)]).toEqual([['shared', 'shared'], 'shared']);
});

test('a container gets devices that it requested as an extended resource', async () => {
  await driver();
  const resources = { requests: { 'gpu.com/card': '1' }, limits: { 'gpu.com/card': '1' } };
  rig.run('p', { nodeName: undefined, containers: [{ name: 'p', image: 'busybox:1', resources }] });
  reserveClaim(['p']);
  // The scheduler has written this status by the time that it binds the pod.
  rig.server.change(pods, 'default/p', (pod) => ({
    ...pod,
    spec: { ...pod.spec, nodeName: 'w1' },
    status: {
      ...pod.status,
      extendedResourceClaimStatus: {
        resourceClaimName: 'shared',
        requestMappings: [{ containerName: 'p', resourceName: 'gpu.com/card', requestName: 's' }],
      },
    },
  }));
  await eventually('it runs', () => rig.isReady('p'));
  expect(cdi('p')).toEqual([{ name: 'gpu.com/gpu=other' }]);
});

test('a restarted kubelet knows which claims to clean up', async () => {
  const made = await driver();
  run('p');
  await eventually('it runs', () => rig.isReady('p'));
  await rig.stopKubelet();
  rig.startKubelet();
  await eventually('the driver is registered again', () => made.told.length === 2);
  await rig.delete('p');
  await eventually('it is gone', () => rig.pod('p') === undefined);
  expect(made.unprepared).toEqual(['shared']);
});

test("checkpoints a claim's share of a device", async () => {
  const made = await driver();
  const shareId = 'ac051fac-2ead-46d9-b8b4-4e0fbeb7455d';
  made.devices = () => [
    { pool_name: 'w1', device_name: 'a', share_id: shareId },
    { pool_name: 'w1', device_name: 'b' },
  ];
  run('p');
  await eventually('it runs', () => rig.isReady('p'));
  const [claim] = await readClaims(path.join(rig.directory, 'dra_manager_state'));
  expect(claim?.DriverState[driverName]?.Devices).toMatchObject([
    { PoolName: 'w1', DeviceName: 'a', ShareID: shareId },
    { PoolName: 'w1', DeviceName: 'b', ShareID: null },
  ]);
});

test.each(['is removed', 'was killed'])('devices of a driver that %s are no longer offered', async (how) => {
  const made = await driver();
  for (const name of [driverName, 'other.com'])
    rig.server.seed(resourceSlices, {
      apiVersion: 'resource.k8s.io/v1',
      kind: 'ResourceSlice',
      metadata: { name },
      spec: { driver: name, nodeName: 'w1', pool: { name: 'w1', generation: 1, resourceSliceCount: 1 } },
    } as unknown as ResourceSlice);
  const left = (): readonly string[] => rig.server.all(resourceSlices).map(({ metadata }) => metadata.name ?? '');
  await eventually('the slices of a driver that never came are deleted', () => left().join() === driverName);
  if (how === 'was killed') await made.crash();
  else made.stop();
  await eventually('its own, too', () => left().length === 0);
});

test("the file has upstream's format", async () => {
  const directory = temporaryDirectory('claims-');
  const file = path.join(directory, 'dra_manager_state');
  const claims = [
    {
      ClaimUID: '067798be-454e-4be4-9047-1aa06aea63f7',
      ClaimName: 'example',
      Namespace: 'default',
      PodUIDs: { '139cdb46-f989-4f17-9561-ca10cfb509a6': {} },
      DriverState: {
        'test-driver.cdi.k8s.io': {
          Devices: [
            {
              PoolName: 'worker-1',
              DeviceName: 'dev-1',
              RequestNames: ['test request'],
              CDIDeviceIDs: ['example.com/example=cdi-example'],
            },
          ],
        },
      },
    },
  ];
  const data = JSON.stringify({
    kind: 'DRACheckpoint',
    apiVersion: 'checkpoint.dra.kubelet.k8s.io/v1',
    ClaimInfoStateList: claims,
  });
  await writeFile(file, JSON.stringify({ Data: data, Checksum: 1656016162 }));
  expect(await readClaims(file)).toEqual(claims);
  await writeClaims(file, claims);
  expect(await readClaims(file)).toEqual(claims);
  await writeFile(file, JSON.stringify({ Data: data, Checksum: 1 }));
  await expect(readClaims(file)).rejects.toThrow('checkpoint is corrupted');
  // Otherwise the next write would lose track of the prepared devices.
  const manager = new ClaimManager({ file } as unknown as ClaimManagerDeps);
  await expect(manager.load()).rejects.toThrow('checkpoint is corrupted');
});
