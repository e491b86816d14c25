import { featuresOfVersion } from '../../../api/features/features-of-version.ts';
import type { Device } from '../../../generated/types/resource-v1.ts';
import { deviceSteps, driver, gpu, one, seedNodes } from '../../testing/device-steps.ts';
import { SchedulerRig } from '../../testing/scheduler-rig.ts';

let rig: SchedulerRig;

beforeEach(() => {
  rig = new SchedulerRig();
  seedNodes(rig);
});
afterEach(async () => rig.end());

const { slice, claim, user, results, allocated, free, isPlaced, rejected } = deviceSteps(() => rig);
const shared = (name: string, memory: string, more: Partial<Device> = {}): Device =>
  gpu(name, 'x', {
    allowMultipleAllocations: true,
    capacity: { memory: { value: memory, requestPolicy: { default: '1Gi', validRange: { min: '1Gi', step: '1Gi' } } } },
    ...more,
  });
const memory = (amount: string) => one({ capacity: { requests: { memory: amount } } });

test('claims share a device until its capacity is used up', async () => {
  slice('n1', [shared('a', '10Gi')]);
  claim('first', memory('3500Mi'));
  user('p', ['first']);
  await rig.until('the first has its share', () => isPlaced('p'));
  expect(results('first')).toEqual([
    { request: 'r', driver, pool: 'n1', device: 'a', shareID: expect.any(String), consumedCapacity: { memory: '4Gi' } },
  ]);
  claim('large', memory('7Gi'));
  user('q', ['large']);
  await rejected('q', 'cannot allocate all claims');
  claim('small', memory('3Gi'));
  user('r', ['small']);
  await rig.until('the small one has its share, too', () => isPlaced('r'));
  expect(results('small')[0]?.shareID).not.toBe(results('first')[0]?.shareID);
  free('first');
  await rig.until('the large one gets what is free again', () => isPlaced('q'));
});

test('requests of one claim can share a device, unless a constraint requires distinct devices', async () => {
  slice('n1', [
    shared('a', '10Gi', { attributes: { id: { string: 'a' } } }),
    shared('b', '10Gi', { attributes: { id: { string: 'b' } } }),
  ]);
  const requests = ['r', 's'].map((name) => ({
    name,
    exactly: { deviceClassName: 'gpu', capacity: { requests: { memory: '5Gi' } } },
  }));
  claim('together', { requests });
  user('p', ['together']);
  await rig.until('the first is placed', () => isPlaced('p'));
  expect(allocated('together')).toEqual(['r=n1/a', 's=n1/a']);
  free('together');
  claim('apart', { requests, constraints: [{ distinctAttribute: `${driver}/id` }] });
  user('q', ['apart']);
  await rig.until('the second is placed', () => isPlaced('q'));
  expect(allocated('apart')).toEqual(['r=n1/a', 's=n1/b']);
});

test('in 1.36, a request for all devices skips those that are full', async () => {
  await rig.end();
  rig = new SchedulerRig({ features: featuresOfVersion('1.36') });
  seedNodes(rig);
  slice('n1', [shared('a', '4Gi'), shared('b', '8Gi')]);
  claim('first', memory('4Gi'));
  user('p', ['first']);
  await rig.until('one device is full', () => isPlaced('p'));
  claim('all', one({ allocationMode: 'All', capacity: { requests: { memory: '2Gi' } } }));
  user('q', ['all']);
  await rig.until('the other is given', () => isPlaced('q'));
  expect([allocated('first'), allocated('all')]).toEqual([['r=n1/a'], ['r=n1/b']]);
});

test('an unshared device is allocated to one claim, regardless of the requested capacity', async () => {
  slice('n1', [gpu('a', 'x', { capacity: { memory: { value: '10Gi' } } })]);
  claim('first', memory('1Gi'));
  user('p', ['first']);
  await rig.until('it is given', () => isPlaced('p'));
  expect(results('first')).toEqual([{ request: 'r', driver, pool: 'n1', device: 'a' }]);
  claim('second', memory('1Gi'));
  user('q', ['second']);
  await rejected('q', 'cannot allocate all claims');
});

test.each([
  ['matchAttribute', ['r=n1/a', 's=n1/c']],
  ['distinctAttribute', ['r=n1/a', 's=n1/b']],
])('%s compares the items of list attributes', async (constraint, expected) => {
  const withLanes = (name: string, ...ints: number[]): Device => ({ name, attributes: { lanes: { ints } } });
  const unrelated = withLanes('b', 3);
  const overlapping = withLanes('c', 2, 3);
  const others = constraint === 'matchAttribute' ? [unrelated, overlapping] : [overlapping, unrelated];
  slice('n1', [withLanes('a', 1, 2), ...others]);
  const requests = ['r', 's'].map((name) => ({ name, exactly: { deviceClassName: 'gpu' } }));
  claim('pair', { requests, constraints: [{ [constraint]: `${driver}/lanes` }] });
  user('p', ['pair']);
  await rig.until('the pod is placed', () => isPlaced('p'));
  expect(allocated('pair')).toEqual(expected);
});
