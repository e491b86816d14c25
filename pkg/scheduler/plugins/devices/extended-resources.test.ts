import { deviceClasses, resourceClaims } from '../../../client/resources.ts';
import type { ResourceClaim } from '../../../generated/types/resource-v1.ts';
import { deviceSteps, driver, gpu, seedNodes } from '../../testing/device-steps.ts';
import { SchedulerRig } from '../../testing/scheduler-rig.ts';

const resource = 'example.com/gpu';
let rig: SchedulerRig;
const { slice, isPlaced, rejected } = deviceSteps(() => rig);
const claims = (): readonly ResourceClaim[] => rig.server.all(resourceClaims);
const map = (): void => {
  rig.server.change(deviceClasses, 'gpu', (found) => ({
    ...found,
    spec: { ...found.spec, extendedResourceName: resource },
  }));
};
const user = (name: string, count = 1): void => {
  const requests = { [resource]: `${count}` };
  rig.pod(name, 0, '1', undefined, { containers: [{ name: 'c', image: 'i', resources: { requests } }] });
};

beforeEach(() => {
  rig = new SchedulerRig();
  seedNodes(rig);
});
afterEach(async () => rig.end());

test('a pod that requests an extended resource gets a claim, which is recorded in its status', async () => {
  slice('n1', [gpu('a', 'x'), gpu('b', 'x')]);
  user('p', 2);
  await rejected('p', `Insufficient ${resource}`);
  map();
  await rig.until('it is placed', () => isPlaced('p'));
  const [claim] = claims();
  expect(claim?.metadata).toMatchObject({
    name: expect.stringMatching(/^p-extended-resources-.{5}$/) as unknown,
    annotations: { 'resource.kubernetes.io/extended-resource-claim': 'true' },
    ownerReferences: [{ kind: 'Pod', name: 'p', controller: true }],
  });
  expect(claim?.status.allocation?.devices?.results?.map(({ device }) => device)).toEqual(['a', 'b']);
  expect(claim?.status.reservedFor).toMatchObject([{ name: 'p' }]);
  expect(rig.get('p')?.status?.extendedResourceClaimStatus).toEqual({
    resourceClaimName: claim?.metadata.name,
    requestMappings: [{ containerName: 'c', resourceName: resource, requestName: 'container-0-request-0' }],
  });
});

test('no device is allocated twice, and a node with a device plugin needs no claim', async () => {
  map();
  slice('n1', [gpu('a', 'x')]);
  for (const name of ['p', 'q']) user(name);
  await rig.until('one is placed', () => isPlaced('p') || isPlaced('q'));
  const other = isPlaced('p') ? 'q' : 'p';
  await rejected(other, 'cannot allocate all claims');
  expect(claims()).toHaveLength(1);
  rig.node('n3', { cpu: '4', pods: '110', [resource]: '1' });
  await rig.until('the other is placed', () => isPlaced(other));
  expect([rig.get(other)?.spec.nodeName, claims().length]).toEqual(['n3', 1]);
});

test('a claim whose pod could not be bound is deleted', async () => {
  map();
  slice('n1', [gpu('a', 'x')]);
  // The nomination is tried five times, and then the pod is told about its claim.
  rig.transport.conflicts.set('patch pods/status', 6);
  user('p');
  await rig.until('the first attempt has failed', () => rig.count('FailedScheduling p') > 0);
  await rig.until('it is placed', () => isPlaced('p'));
  expect(claims()).toHaveLength(1);
});

test('a claim left by an earlier scheduler does not hold the device', async () => {
  map();
  user('p');
  await rejected('p', 'cannot allocate all claims');
  const uid = rig.get('p')?.metadata.uid ?? '';
  rig.server.seed(resourceClaims, {
    apiVersion: 'resource.k8s.io/v1',
    kind: 'ResourceClaim',
    metadata: {
      namespace: 'x',
      name: 'left',
      annotations: { 'resource.kubernetes.io/extended-resource-claim': 'true' },
      finalizers: ['resource.kubernetes.io/delete-protection'],
      ownerReferences: [{ apiVersion: 'v1', kind: 'Pod', name: 'p', uid, controller: true }],
    },
    spec: {},
    status: { allocation: { devices: { results: [{ request: 'r', driver, pool: 'n1', device: 'a' }] } } },
  } as unknown as ResourceClaim);
  slice('n1', [gpu('a', 'x')]);
  await rig.until('it is placed', () => isPlaced('p'));
  expect(claims().map(({ metadata }) => metadata.name)).not.toContain('left');
});
