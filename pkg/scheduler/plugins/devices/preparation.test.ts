import { resourceClaims, resourceSlices } from '../../../client/resources.ts';
import type { Device } from '../../../generated/types/resource-v1.ts';
import { deviceSteps, driver, gpu, one, seedNodes } from '../../testing/device-steps.ts';
import { SchedulerRig } from '../../testing/scheduler-rig.ts';

let rig: SchedulerRig;

beforeEach(() => {
  rig = new SchedulerRig();
  seedNodes(rig);
});
afterEach(async () => rig.end());

const { slice, claim, user, results, allocated, isPlaced } = deviceSteps(() => rig);
const attached = (name: string): Device =>
  gpu(name, 'x', {
    bindsToNode: true,
    bindingConditions: ['attached'],
    bindingFailureConditions: ['broken'],
  });

/** Reports the status of the claim's device, as its driver would. */
function report(name: string, type: string): void {
  rig.server.change(resourceClaims, `x/${name}`, (held) => ({
    ...held,
    status: {
      ...held.status,
      devices: results(name).map(({ pool, device }) => ({
        driver,
        pool,
        device,
        conditions: [
          {
            type,
            status: 'True' as const,
            reason: 'Fabric',
            message: 'port 3',
            lastTransitionTime: '2020-01-01T00:00:00Z',
          },
        ],
      })),
    },
  }));
}

/** Withdraws one node's device, and offers one on the other node. */
function replace(): void {
  slice('n1', [], { generation: 2 });
  slice('n2', [gpu('b', 'x')]);
}

test('a pod is bound when the driver has prepared its device', async () => {
  slice('n1', [attached('a')]);
  claim('c', one());
  user('p', ['c']);
  await rig.until('the event', () => rig.count('BindingConditionsPending p') === 1);
  expect(results('c')).toEqual([
    {
      request: 'r',
      driver,
      pool: 'n1',
      device: 'a',
      bindingConditions: ['attached'],
      bindingFailureConditions: ['broken'],
    },
  ]);
  await rig.pass(60);
  expect(isPlaced('p')).toBe(false);
  report('c', 'attached');
  await rig.until('it is placed', () => isPlaced('p'));
  expect(rig.count('FailedScheduling')).toBe(0);
});

test('a pod gets another device when the first one cannot be prepared', async () => {
  slice('n1', [attached('a')]);
  claim('c', one());
  user('p', ['c']);
  await rig.until('the device is allocated', () => rig.count('BindingConditionsPending p') === 1);
  replace();
  report('c', 'broken');
  await rig.until('it is placed', () => isPlaced('p'));
  expect(allocated('c')).toEqual(['r=n2/b']);
  expect(rig.server.get(resourceClaims, 'x/c')?.status.devices).toBeUndefined();
});

test('pods that share a claim get another device when the driver does not respond in time', async () => {
  slice('n1', [attached('a')]);
  claim('c', one());
  for (const name of ['p', 'q']) user(name, ['c']);
  await rig.until('both wait', () => ['p', 'q'].every((name) => rig.count(`BindingConditionsPending ${name}`) === 1));
  replace();
  await rig.pass(590);
  expect([isPlaced('p'), isPlaced('q')]).toEqual([false, false]);
  await rig.until('both are placed', () => isPlaced('p') && isPlaced('q'));
  expect(allocated('c')).toEqual(['r=n2/b']);
});

test('devices that need no preparation come first', async () => {
  slice('n1', [attached('a')]);
  slice('n2', [gpu('b', 'x')]);
  rig.server.change(resourceSlices, 'n2-1', ({ spec: { nodeName: _, ...spec }, ...held }) => ({
    ...held,
    spec: { ...spec, allNodes: true },
  }));
  await rig.pass(1);
  claim('c', one());
  rig.pod('p', 0, '1', undefined, {
    nodeSelector: { 'kubernetes.io/hostname': 'n1' },
    resourceClaims: [{ name: 'c', resourceClaimName: 'c' }],
  });
  await rig.until('it is placed', () => isPlaced('p'));
  expect(allocated('c')).toEqual(['r=n2/b']);
});
