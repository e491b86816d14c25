import { runDuringTest, VirtualDependencies } from '../../base/testing/service-rig.ts';
import { stub } from '../../base/testing/stub.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { advanceSeconds } from '../../client/testing/virtual-time.ts';
import type { ResourceClaim } from '../../generated/types/resource-v1.ts';
import { webPod } from '../testing/web-pod.ts';
import { ClaimManager } from './claim-manager.ts';
import { podResourcesCalls } from './pod-resources.ts';

const app = { name: 'app', resources: { claims: [{ name: 'gpu', request: 'large' }] } };
const pod = webPod({
  initContainers: [{ name: 'init' }, { name: 'sidecar', restartPolicy: 'Always' }],
  containers: [app],
  resourceClaims: [{ name: 'gpu', resourceClaimName: 'shared' }],
});

test('lists the devices of running containers, and the healthy ones of the node', () => {
  const offered = new Map([
    ['a', { ID: 'a', health: 'Healthy' }],
    ['b', { ID: 'b', health: 'Unhealthy' }],
  ]);
  const devices = {
    grants: (_uid: string, name: string) => (name === 'app' ? [{ resource: 'gpu', byNode: { 1: ['a'] } }] : []),
    offers: { resources: () => ['gpu'], get: () => ({ devices: offered }) },
  };
  const pinning = { exclusiveCpus: () => [], allocatableCpus: [], memoryOf: () => [], allocatableMemory: [] };
  const calls = podResourcesCalls(
    stub(devices),
    () => [pod],
    () => [],
    pinning,
  );
  const call = (method: string, request: object = {}): unknown => calls[method]?.(request as never);
  expect(call('Get', { pod_namespace: 'shop', pod_name: 'web' })).toMatchObject({
    pod_resources: { containers: [{ name: 'sidecar' }, { devices: [{ topology: { nodes: [{ ID: 1 }] } }] }] },
  });
  expect(() => call('Get', { pod_namespace: 'other', pod_name: 'web' })).toThrow('not found');
  expect(call('GetAllocatableResources')).toMatchObject({ devices: [{ device_ids: ['a'] }] });
});

test("lists a claim's devices until they are released for a pod that has disappeared", async () => {
  const deps = new VirtualDependencies();
  const activePods = new Set(['u']);
  const driver = {
    prepare: async () =>
      ['large/first', 'small'].map((name) => ({ device_name: name, request_names: [name], share_id: 's' })),
    unprepare: jest.fn().mockRejectedValueOnce(new Error('busy')),
  };
  const claim = {
    metadata: { namespace: 'shop', name: 'shared', uid: 'c' },
    status: {
      reservedFor: [{ resource: 'pods', name: 'web', uid: 'u' }],
      allocation: { devices: { results: [{ driver: 'gpu' }] } },
    },
  };
  const claims = new ClaimManager({
    ...deps,
    file: `${temporaryDirectory('claims-')}/state`,
    drivers: { need: () => stub(driver) },
    claim: async () => stub<ResourceClaim>(claim),
    activePods: () => activePods,
  });
  runDuringTest(claims);
  await claims.prepare(pod);
  await advanceSeconds(deps.clock, 120);
  expect(claims.resources(pod, app)).toMatchObject([
    { claim_name: 'shared', claim_resources: [{ device_name: 'large/first', share_id: 's' }] },
  ]);
  activePods.clear();
  await advanceSeconds(deps.clock, 120);
  expect(deps.logged).toEqual(['failed to unprepare pod devices']);
  expect(claims.resources(pod, app)).toEqual([]);
});
