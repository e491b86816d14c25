import { endpoints, endpointSlices, pods, services } from '../../client/resources.ts';
import { change, create, inOrder, remove, type Step } from '../../client/testing/idempotence/steps.ts';
import { runScript } from '../testing/virtual-cluster.ts';

const name = 'endpoints-controller';

test('a manual edit stays until a pod changes', async () => {
  const subsets = [{ addresses: [{ ip: '192.0.2.1' }], ports: [{ port: 80 }] }];
  const edit: Step = ({ server }) => server.change(endpoints, 'default/web', (old) => ({ ...old, subsets }));
  const edited = await runScript(name, { steps: { 5: edit } });
  expect(edited.server.get(endpoints, 'default/web')?.subsets).toEqual(subsets);
  const synced = await runScript(name, { steps: { 5: edit, 10: remove(pods, 'web-1') } });
  expect(synced.server.get(endpoints, 'default/web')?.subsets).toBeUndefined();
});

test('ports that have the same addresses share a subset', async () => {
  const pod = (podName: string, containerPort: number): Step =>
    create(pods, podName, {
      metadata: { labels: { app: 'web' } },
      spec: { containers: [{ ports: [{ name: 'http', containerPort }] }] },
      status: { phase: 'Pending' },
    });
  const ports = [
    { name: 'a', port: 80, targetPort: 'http' },
    { name: 'b', port: 81, targetPort: 81 },
    { name: 'c', port: 82, targetPort: 82 },
  ];
  const { server } = await runScript(name, {
    steps: {
      0: inOrder(remove(pods, 'web-1'), pod('x', 8080), pod('y', 9090), change(services, 'web', { spec: { ports } })),
    },
  });
  const subsets = server.get(endpoints, 'default/web')?.subsets?.map((subset) => ({
    pods: subset.addresses?.map(({ targetRef }) => targetRef?.name),
    ports: subset.ports?.map(({ port }) => port),
  }));
  expect(subsets).toEqual([
    { pods: ['x', 'y'], ports: [81, 82] },
    { pods: ['x'], ports: [8080] },
    { pods: ['y'], ports: [9090] },
  ]);
});

test('subsets with the same ports are mirrored to one slice, with each address once', async () => {
  const subsets = [['192.0.2.1'], ['192.0.2.1', '192.0.2.2']].map((ips) => ({
    addresses: ips.map((ip) => ({ ip })),
    ports: [{ port: 80 }],
  }));
  const edit: Step = ({ server }) => server.change(endpoints, 'default/web', (old) => ({ ...old, subsets }));
  const { server } = await runScript('endpointslice-mirroring-controller', { steps: { 5: edit } });
  expect(server.all(endpointSlices)).toMatchObject([
    { endpoints: [{ addresses: ['192.0.2.1'] }, { addresses: ['192.0.2.2'] }] },
  ]);
});
