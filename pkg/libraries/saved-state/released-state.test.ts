import path from 'node:path';
import { CoreV1Api, CustomObjectsApi, KubeConfig } from '@kubernetes/client-node';
import { startControlPlane } from '../embedded/control-plane.ts';
import { readSavedState } from './read-state.ts';

test('a state file written by release 29933703 opens completely', async () => {
  const file = path.resolve(__dirname, '../../../test/repository/releases/stores/29933703/control-plane.db');
  const { snapshot, leftOut } = readSavedState(file, Date.now());
  expect(leftOut).toEqual([]);
  const controlPlane = await startControlPlane({ from: snapshot, controllers: [], scheduler: false });
  try {
    const config = new KubeConfig();
    config.loadFromString(controlPlane.kubeconfig);
    const core = config.makeApiClient(CoreV1Api);
    const namespace = 'sample';
    expect((await core.listNode()).items.map(({ metadata }) => metadata?.name)).toEqual(['node-1', 'node-2']);
    expect((await core.readNamespacedPod({ namespace, name: 'web-75c7d5dd64-x5797' })).status?.phase).toBe('Running');
    expect((await core.readNamespacedService({ namespace, name: 'web' })).spec?.clusterIP).toBe('10.110.235.39');
    expect((await core.readNamespacedSecret({ namespace, name: 'password' })).data).toEqual({
      password: btoa('example'),
    });
    expect(await core.readNamespacedConfigMap({ namespace, name: 'settings' })).toMatchObject({
      data: { greeting: 'Grüße, 안녕', answer: '42' },
      binaryData: { bytes: '/u3+7QAB/w==' },
    });
    const thing = { group: 'example.com', version: 'v1', plural: 'things', namespace, name: 't' };
    expect(await config.makeApiClient(CustomObjectsApi).getNamespacedCustomObject(thing)).toMatchObject({
      spec: { count: 3 },
    });
  } finally {
    await controlPlane.stop();
  }
});
