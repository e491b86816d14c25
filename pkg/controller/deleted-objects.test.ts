import type { Resource } from '../client/resource.ts';
import { jobs, persistentVolumeClaims, podDisruptionBudgets, pods, secrets } from '../client/resources.ts';
import { change, changeAll, inOrder, remove, type Step } from '../client/testing/idempotence/steps.ts';
import { runScript } from './testing/virtual-cluster.ts';

// jose signs on another thread, for which virtual time does not wait.
jest.mock('../base/crypto/sign-token.ts', () => ({ signToken: () => Promise.resolve('token') }));

/** Deletes an object that an operator's finalizer keeps. */
function deleteHeld(resource: Resource, name: string): Step {
  return inOrder(change(resource, name, { metadata: { finalizers: ['example.com/hold'] } }), remove(resource, name));
}

test('a deleted Job reports that its pods have ended, and creates no more', async () => {
  const { server } = await runScript('job-controller', {
    steps: { 5: deleteHeld(jobs, 'web'), 10: changeAll(pods, { status: { phase: 'Succeeded', conditions: [] } }) },
  });
  expect(server.get(jobs, 'default/web')?.status.active).toBeUndefined();
  expect(server.all(pods).map(({ metadata }) => metadata.finalizers ?? [])).toEqual([[], []]);
});

test('a deleted Job is not suspended', async () => {
  const { server } = await runScript('job-controller', {
    steps: { 5: deleteHeld(jobs, 'web'), 10: change(jobs, 'web', { spec: { suspend: true } }) },
  });
  expect(server.get(jobs, 'default/web')?.status.active).toBe(2);
  expect(server.get(jobs, 'default/web')?.status.conditions).toBeUndefined();
});

test('a deleted PodDisruptionBudget keeps counting its pods', async () => {
  const { server } = await runScript('disruption-controller', {
    steps: { 5: deleteHeld(podDisruptionBudgets, 'web'), 10: remove(pods, 'web-1') },
  });
  expect(server.get(podDisruptionBudgets, 'default/web')?.status).toMatchObject({
    currentHealthy: 1,
    disruptionsAllowed: 0,
  });
});

test('a deleted claim is still bound', async () => {
  const { server } = await runScript('persistentvolume-binder-controller', {
    steps: { 0: deleteHeld(persistentVolumeClaims, 'data') },
  });
  expect(server.get(persistentVolumeClaims, 'default/data')?.status.phase).toBe('Bound');
});

test('a deleted token Secret is still filled', async () => {
  const { server } = await runScript('serviceaccount-token-controller', {
    steps: { 0: deleteHeld(secrets, 'robot-token') },
  });
  expect(server.get(secrets, 'default/robot-token')?.data).toHaveProperty('token');
});

test('a NoExecute taint marks a pod that is already terminating', async () => {
  const { server } = await runScript('taint-eviction-controller', {
    steps: { 0: deleteHeld(pods, 'web-1') },
    others: () => undefined,
  });
  expect(server.get(pods, 'default/web-1')?.status.conditions).toContainEqual(
    expect.objectContaining({ type: 'DisruptionTarget', reason: 'DeletionByTaintManager' }),
  );
});
