import { setTimeout as sleep } from 'node:timers/promises';
import { CoreV1Api, KubeConfig } from '@kubernetes/client-node';
import { startControlPlane } from 'coxswain/testing';

let controlPlane;
beforeAll(async () => {
  controlPlane = await startControlPlane({ nodes: 2 });
}, 60_000);
afterEach(() => {
  controlPlane.faults.clear();
  return controlPlane.reset();
}, 60_000);
afterAll(() => controlPlane.stop(), 60_000);

test('a pod is scheduled and runs', async () => {
  const config = new KubeConfig();
  config.loadFromString(controlPlane.kubeconfig);
  const api = config.makeApiClient(CoreV1Api);
  const body = { metadata: { name: 'web' }, spec: { containers: [{ name: 'web', image: 'nginx' }] } };

  let pod = await api.createNamespacedPod({ namespace: 'default', body });
  while (pod.status.phase === 'Pending') {
    await sleep(100);
    pod = await api.readNamespacedPod({ namespace: 'default', name: 'web' });
  }
  expect(pod.status.phase).toBe('Running');
}, 60_000);
