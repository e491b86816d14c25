import { endpointSlices, nodes, pods, services } from '../../client/resources.ts';
import type { Persisted } from '../../client/resource.ts';
import type { Node, Pod, Service } from '../../generated/types/core-v1.ts';
import { withRig, type ControllerRig } from '../testing/rig.ts';
import type { WorkQueue } from '../../base/workqueue.ts';
import type { Informer, InformerEvent } from '../../client/informer.ts';
import { endpointSliceController } from './endpointslice-controller.ts';
import { enqueueServicesOfNodes } from './service-queue.ts';

const node = (zone: string, ready = 'True', cpu = '4'): Node =>
  ({
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name: `n-${zone}`, labels: { 'topology.kubernetes.io/zone': zone } },
    spec: {},
    status: { allocatable: { cpu }, conditions: [{ type: 'Ready', status: ready }] },
  }) as unknown as Node;
const pod = (index: number, zone: string): Pod => {
  const podIPs = [{ ip: `10.1.0.${index}` }, { ip: `fd00::${index}` }];
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { namespace: 'x', name: `p${index}`, labels: { app: 'e' } },
    spec: { nodeName: `n-${zone}`, containers: [{ name: 'c', image: 'i' }] },
    status: { phase: 'Running', podIP: podIPs[0]?.ip, podIPs, conditions: [{ type: 'Ready', status: 'True' }] },
  } as unknown as Pod;
};
const service = (annotations: object, ipFamilies: readonly string[] = ['IPv4']): Service =>
  ({
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { namespace: 'x', name: 's', annotations },
    spec: {
      clusterIP: '10.96.0.9',
      ipFamilies,
      selector: { app: 'e' },
      ports: [{ port: 80 }],
      trafficDistribution: 'PreferSameNode',
    },
  }) as unknown as Service;
const auto = { 'service.kubernetes.io/topology-mode': 'Auto' };

/** The hints of each slice, such as "a a b b". */
const hints = (rig: ControllerRig): readonly string[] =>
  rig.server.all(endpointSlices).map(({ endpoints = [] }) =>
    (endpoints ?? [])
      .map((row) => [...(row.hints?.forZones ?? []), ...(row.hints?.forNodes ?? [])].map(({ name }) => name).join('+'))
      .sort()
      .join(' '),
  );

test('a Service with the annotation gets zone hints, which follow readiness and CPU of the nodes', async () => {
  await withRig([endpointSliceController(100)], async (rig) => {
    for (const zone of ['a', 'b']) rig.server.seed(nodes, node(zone));
    for (const [index, zone] of ['a', 'a', 'a', 'b'].entries()) rig.server.seed(pods, pod(index + 1, zone));
    rig.server.seed(services, service({}));
    const ofDistribution = 'a+n-a a+n-a a+n-a b+n-b';
    await rig.until('hints of trafficDistribution', () => hints(rig).join() === ofDistribution);
    rig.server.change(services, 'x/s', (old) => ({ ...old, metadata: { ...old.metadata, annotations: auto } }));
    await rig.until('hints', () => hints(rig).join() === 'a a b b');
    const change = (to: Node): unknown =>
      rig.server.change(nodes, to.metadata.name ?? '', (old) => ({ ...old, status: to.status }));
    change(node('a', 'True', '12'));
    await rig.until('more for a', () => hints(rig).join() === 'a a a b');
    change(node('b', 'False'));
    await rig.until('none', () => hints(rig).join().trim() === '');
    change(node('b', 'True', '12'));
    await rig.until('hints again', () => hints(rig).join() === 'a a b b');
    rig.server.change(services, 'x/s', (old) => ({ ...old, metadata: { ...old.metadata, annotations: {} } }));
    await rig.until('those of trafficDistribution again', () => hints(rig).join() === ofDistribution);
    await rig.until('events', () => rig.events().length === 3);
    expect(rig.events()).toEqual([
      'TopologyAwareHintsEnabled: Topology Aware Hints has been enabled, addressType: IPv4',
      'TopologyAwareHintsDisabled: Insufficient Node information: allocatable CPU or zone not specified on one or more nodes, addressType: IPv4',
      'TopologyAwareHintsDisabled: Topology Aware Hints has been disabled, addressType: IPv4',
    ]);
  });
});

test('both address families get hints', async () => {
  await withRig([endpointSliceController(100)], async (rig) => {
    for (const zone of ['a', 'b']) rig.server.seed(nodes, node(zone));
    for (const index of [1, 2]) rig.server.seed(pods, pod(index, 'a'));
    rig.server.seed(services, service(auto, ['IPv4', 'IPv6']));
    await rig.until('hints', () => hints(rig).join() === 'a b,a b');
  });
});

test('a node heartbeat syncs no Service, a readiness change only annotated ones, and a zone change all', () => {
  const all = [service(auto), { ...service({}), metadata: { namespace: 'x', name: 'other' } } as Service];
  let [looks, notify] = [0, (_: InformerEvent<Node>): void => undefined];
  const added: string[] = [];
  enqueueServicesOfNodes(
    { list: () => (looks++, all) } as unknown as Informer<Service>,
    { onChange: (listener: typeof notify) => (notify = listener) } as unknown as Informer<Node>,
    { add: (key: string) => added.push(key) } as unknown as WorkQueue,
  );
  const after = (object: Node): string => {
    added.length = 0;
    notify({ kind: 'updated', object: object as Persisted<Node>, previous: node('a') as Persisted<Node> });
    return added.join();
  };
  const beat = { type: 'Ready', status: 'True', lastHeartbeatTime: '2030-01-01T00:00:00Z' };
  expect(after({ ...node('a'), status: { ...node('a').status, conditions: [beat] } } as unknown as Node)).toBe('');
  expect(looks).toBe(0);
  expect(after(node('a', 'Unknown'))).toBe('x/s');
  expect(after(node('b'))).toBe('x/s,x/other');
});
