import { startControlPlane } from './recorded-control-plane.ts';

test.each([
  [{ featureGates: { HPAScaleToZero: true } }, 'featureGates: unknown option; valid options are access, after,'],
  [{ nodes: '3' }, 'nodes: must be a whole number'],
  [{ scheduler: 'false' }, 'scheduler: must be true or false'],
  [{ containers: 'real' }, 'containers: must be simulated or simulated-strict'],
])('startControlPlane rejects %j', async (options, message) => {
  await expect(startControlPlane(options as never)).rejects.toMatchObject({
    name: 'ClusterError',
    message: expect.stringContaining(message),
  });
});

test('a fork rejects an unknown option, and undefined stands for the default', async () => {
  const controlPlane = await startControlPlane({ controllers: [], scheduler: false, kubernetesVersion: undefined });
  try {
    await expect(controlPlane.fork({ workers: 2 } as never)).rejects.toThrow('workers: unknown option');
  } finally {
    await controlPlane.stop();
  }
});
