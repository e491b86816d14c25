import { endpoints, endpointSlices, nodes, pods, services } from '../../client/resources.ts';
import type { Endpoints, Node, Pod, Service } from '../../generated/types/core-v1.ts';
import type { Endpoint, EndpointSlice } from '../../generated/types/discovery-v1.ts';
import { endpointsController } from '../endpoints/endpoints-controller.ts';
import { withRig, type ControllerRig } from '../testing/rig.ts';
import { endpointSliceController } from './endpointslice-controller.ts';
import { endpointSliceMirroringController } from './mirroring-controller.ts';
import { placeEndpoints } from './slice-changes.ts';
import { TriggerTimes } from './trigger-times.ts';

const service = (spec: object): Service =>
  ({
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { namespace: 'x', name: 's', labels: { team: 'red' } },
    spec: { clusterIP: '10.96.0.9', ipFamilies: ['IPv4'], selector: { app: 'e' }, ...spec },
  }) as unknown as Service;
const pod = (name: string, ip: string, extra: object = {}): Pod =>
  ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { namespace: 'x', name, labels: { app: 'e' } },
    spec: {
      nodeName: 'n',
      containers: [{ name: 'c', image: 'i', ports: [{ name: 'web', containerPort: 8080 }] }],
      ...extra,
    },
    status: { phase: 'Running', podIP: ip, podIPs: [{ ip }], conditions: [{ type: 'Ready', status: 'True' }] },
  }) as unknown as Pod;
const node: Node = {
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name: 'n', labels: { 'topology.kubernetes.io/zone': 'z1' } },
  spec: {},
  status: {},
} as unknown as Node;
const addresses = (rig: ControllerRig): string =>
  rig.server
    .all(endpointSlices)
    .flatMap((slice) => slice.endpoints ?? [])
    .map((endpoint) => endpoint.addresses[0])
    .sort()
    .join();

test('the trigger time is the creation of the service first, then the earliest change of a pod', () => {
  const times = new TriggerTimes();
  const born = {
    metadata: { namespace: 'x', name: 's', creationTimestamp: '2020-01-01T00:00:00Z' },
    spec: {},
  } as unknown as Service;
  const since = (name: string, lastTransitionTime: string): Pod =>
    ({
      metadata: { name },
      spec: {},
      status: { conditions: [{ type: 'Ready', status: 'True', lastTransitionTime }] },
    }) as unknown as Pod;
  const [first, second] = [since('a', '2020-01-01T00:00:05Z'), since('b', '2020-01-01T00:00:09Z')];
  expect([times.next(born, [first]), times.next(born, [first]), times.next(born, [first, second])]).toEqual([
    '2020-01-01T00:00:00Z',
    undefined,
    '2020-01-01T00:00:09Z',
  ]);
});

test('Endpoints that a user created for a service without selector are mirrored, and the slice is deleted with them', async () => {
  await withRig([endpointSliceMirroringController], async (rig) => {
    rig.server.seed(services, service({ selector: undefined, ports: [{ port: 80 }] }));
    rig.server.seed(endpoints, {
      apiVersion: 'v1',
      kind: 'Endpoints',
      metadata: { namespace: 'x', name: 's', labels: { l: '1' } },
      subsets: [{ addresses: [{ ip: '10.9.9.9' }], ports: [{ port: 80, protocol: 'TCP' }] }],
    });
    await rig.until('mirrored', () => addresses(rig) === '10.9.9.9');
    expect(rig.server.all(endpointSlices)[0]).toMatchObject({
      metadata: {
        generateName: 's-',
        labels: {
          l: '1',
          'kubernetes.io/service-name': 's',
          'endpointslice.kubernetes.io/managed-by': 'endpointslicemirroring-controller.k8s.io',
        },
        ownerReferences: [{ kind: 'Endpoints', name: 's' }],
      },
      endpoints: [{ addresses: ['10.9.9.9'], conditions: { ready: true } }],
      ports: [{ name: '', port: 80, protocol: 'TCP' }],
    });
    rig.server.remove(endpoints, 'x/s');
    await rig.until('gone', () => rig.server.all(endpointSlices).length === 0);
  });
});

test('the Endpoints of an ExternalName service are mirrored only if it has no selector', async () => {
  await withRig([endpointSliceMirroringController], async (rig) => {
    rig.server.seed(services, service({ type: 'ExternalName', selector: undefined }));
    rig.server.seed(endpoints, {
      apiVersion: 'v1',
      kind: 'Endpoints',
      metadata: { namespace: 'x', name: 's' },
      subsets: [{ addresses: [{ ip: '10.9.9.9' }], ports: [{ port: 80, protocol: 'TCP' }] }],
    });
    await rig.until('mirrored', () => addresses(rig) === '10.9.9.9');
    rig.server.change(services, 'x/s', (old) => ({ ...old, spec: { ...old.spec, selector: { app: 'a' } } }));
    await rig.until('gone', () => rig.server.all(endpointSlices).length === 0);
  });
});

test('an event reports addresses that exceed the mirroring limit; slices of terminating Endpoints are kept', async () => {
  await withRig([endpointSliceMirroringController], async (rig) => {
    rig.server.seed(services, service({ selector: undefined, ports: [{ port: 80 }] }));
    const many = Array.from({ length: 1002 }, (_, i) => ({ ip: `10.9.${i >> 8}.${i & 255}` }));
    rig.server.seed(endpoints, {
      apiVersion: 'v1',
      kind: 'Endpoints',
      metadata: { namespace: 'x', name: 's', finalizers: ['example.com/mine'] },
      subsets: [{ addresses: many, ports: [{ port: 80, protocol: 'TCP' }] }],
    });
    await rig.until('the event', () =>
      rig
        .events()
        .includes(
          'TooManyAddressesToMirror: A max of 1000 addresses can be mirrored to EndpointSlices per Endpoints subset. 2 addresses were skipped',
        ),
    );
    await rig.until('the slice', () => rig.server.all(endpointSlices).length === 1);
    rig.server.remove(endpoints, 'x/s');
    rig.server.change(endpoints, 'x/s', (old) => ({
      ...old,
      subsets: [{ addresses: [{ ip: '10.9.9.9' }], ports: [{ port: 80 }] }],
    }));
    await rig.until('followed', () => addresses(rig) === '10.9.9.9');
  });
});

describe('endpointslice and endpoints controllers', () => {
  test('ready, unready and terminating pods; named ports', async () => {
    await withRig([endpointSliceController(100), endpointsController], async (rig) => {
      rig.server.seed(nodes, node);
      rig.server.seed(services, service({ ports: [{ name: 'http', port: 80, targetPort: 'web', protocol: 'TCP' }] }));
      await rig.until(
        'placeholder',
        () => rig.server.all(endpointSlices).length === 1 && rig.server.get(endpoints, 'x/s') !== undefined,
      );
      expect(rig.server.all(endpointSlices)[0]).toMatchObject({ endpoints: [], ports: [], addressType: 'IPv4' });
      rig.server.seed(pods, pod('p1', '10.1.0.1'));
      rig.server.seed(pods, {
        ...pod('p2', '10.1.0.2'),
        status: { phase: 'Running', podIP: '10.1.0.2', conditions: [{ type: 'Ready', status: 'False' }] },
      } as Pod);
      await rig.until(
        'both',
        () =>
          addresses(rig) === '10.1.0.1,10.1.0.2' &&
          rig.server.get(endpoints, 'x/s')?.subsets?.[0]?.notReadyAddresses !== undefined,
      );
      const [slice] = rig.server.all(endpointSlices);
      expect(rig.server.all(endpointSlices)).toHaveLength(1);
      expect(slice?.metadata).toMatchObject({
        generateName: 's-',
        labels: {
          team: 'red',
          'kubernetes.io/service-name': 's',
          'endpointslice.kubernetes.io/managed-by': 'endpointslice-controller.k8s.io',
        },
        ownerReferences: [{ kind: 'Service', name: 's', controller: true, blockOwnerDeletion: true }],
      });
      expect(slice?.ports).toEqual([{ name: 'http', protocol: 'TCP', port: 8080 }]);
      expect(slice?.endpoints?.[0]).toEqual({
        addresses: ['10.1.0.1'],
        conditions: { ready: true, serving: true, terminating: false },
        nodeName: 'n',
        zone: 'z1',
        targetRef: { kind: 'Pod', namespace: 'x', name: 'p1', uid: rig.server.get(pods, 'x/p1')?.metadata.uid },
      });
      expect(rig.server.get(endpoints, 'x/s')).toMatchObject({
        metadata: { labels: { 'endpoints.kubernetes.io/managed-by': 'endpoint-controller' } },
        subsets: [
          {
            addresses: [{ ip: '10.1.0.1', nodeName: 'n', targetRef: { kind: 'Pod', name: 'p1' } }],
            notReadyAddresses: [{ ip: '10.1.0.2' }],
            ports: [{ name: 'http', port: 8080, protocol: 'TCP' }],
          },
        ],
      });
      rig.server.store.delete(rig.server.store.collection('', 'v1', 'pods'), 'x/p1', { graceSeconds: 30 });
      await rig.until(
        'terminating',
        () =>
          rig.server
            .all(endpointSlices)[0]
            ?.endpoints?.some(
              ({ conditions }) =>
                conditions?.terminating === true && conditions.serving === true && conditions.ready === false,
            ) === true,
      );
      await rig.until('left Endpoints', () => rig.server.get(endpoints, 'x/s')?.subsets?.[0]?.addresses === undefined);
      rig.server.remove(services, 'x/s');
      await rig.until('Endpoints gone', () => rig.server.get(endpoints, 'x/s') === undefined);
    });
  });

  test('slices are filled to the limit, shrink and are reused; a service without selector gets none', async () => {
    await withRig([endpointSliceController(2)], async (rig) => {
      rig.server.seed(nodes, node);
      rig.server.seed(services, service({ ports: [{ port: 80 }] }));
      for (let i = 1; i <= 5; i++) rig.server.seed(pods, pod(`p${i}`, `10.1.0.${i}`));
      await rig.until('five', () => addresses(rig).split(',').length === 5);
      expect(
        rig.server
          .all(endpointSlices)
          .map((slice) => slice.endpoints?.length)
          .sort(),
      ).toEqual([1, 2, 2]);
      for (let i = 1; i <= 5; i++) rig.server.remove(pods, `x/p${i}`);
      await rig.until('one empty', () => rig.server.all(endpointSlices).length === 1 && addresses(rig) === '');
      rig.server.seed(services, {
        ...service({ selector: undefined }),
        metadata: { namespace: 'x', name: 'manual' },
      } as Service);
      rig.server.seed(pods, pod('p6', '10.1.0.6'));
      await rig.until('the other service', () => addresses(rig) === '10.1.0.6');
      expect(rig.server.all(endpointSlices)).toHaveLength(1);
    });
  });

  test('headless services: label, host names, unready addresses; pods with different numbers for a named port get separate slices', async () => {
    await withRig([endpointSliceController(100), endpointsController], async (rig) => {
      rig.server.seed(nodes, node);
      rig.server.seed(
        services,
        service({
          clusterIP: 'None',
          publishNotReadyAddresses: true,
          ports: [{ name: 'http', port: 80, targetPort: 'web' }],
        }),
      );
      rig.server.seed(pods, pod('p1', '10.1.0.1', { hostname: 'one', subdomain: 's' }));
      rig.server.seed(pods, {
        ...pod('p2', '10.1.0.2', {
          containers: [{ name: 'c', image: 'i', ports: [{ name: 'web', containerPort: 9090 }] }],
        }),
        status: { phase: 'Running', podIP: '10.1.0.2' },
      } as Pod);
      await rig.until(
        'two slices',
        () => rig.server.all(endpointSlices).length === 2 && addresses(rig) === '10.1.0.1,10.1.0.2',
      );
      const all = rig.server.all(endpointSlices);
      expect(all.map((slice) => slice.ports?.[0]?.port).sort()).toEqual([8080, 9090]);
      expect(all.every((slice) => slice.metadata.labels?.['service.kubernetes.io/headless'] === '')).toBe(true);
      expect(
        all
          .flatMap((slice) => slice.endpoints ?? [])
          .map(({ hostname, conditions }) => `${hostname ?? ''} ${conditions?.ready}`)
          .sort(),
      ).toEqual([' true', 'one true']);
      await rig.until('two subsets', () => rig.server.get(endpoints, 'x/s')?.subsets?.length === 2);
    });
  });

  test('ignores slices of an earlier service and slices whose labels were changed', async () => {
    await withRig([endpointSliceController(100)], async (rig) => {
      rig.server.seed(nodes, node);
      rig.server.seed(pods, pod('p1', '10.1.0.1'));
      const labels = {
        'kubernetes.io/service-name': 's',
        'endpointslice.kubernetes.io/managed-by': 'endpointslice-controller.k8s.io',
      };
      const ownerReferences = [{ apiVersion: 'v1', kind: 'Service', name: 's', uid: 'earlier' }];
      rig.server.seed(endpointSlices, {
        apiVersion: 'discovery.k8s.io/v1',
        kind: 'EndpointSlice',
        metadata: { namespace: 'x', name: 's-old', labels, ownerReferences },
        addressType: 'IPv4',
        endpoints: [],
        ports: [],
      } as EndpointSlice);
      const { uid } = rig.server.seed(services, service({ ports: [{ port: 80 }] })).metadata;
      await rig.until(
        'only its own',
        () => rig.server.all(endpointSlices).length === 1 && addresses(rig) === '10.1.0.1',
      );
      const [own] = rig.server.all(endpointSlices);
      expect(own?.metadata.ownerReferences).toMatchObject([{ uid }]);
      const key = `x/${own?.metadata.name ?? ''}`;
      rig.server.change(endpointSlices, key, (old) => ({ ...old, metadata: { ...old.metadata, labels: {} } }));
      await rig.until('another one', () => rig.server.all(endpointSlices).length === 2);
    });
  });

  test('a service that waits for load balancer cleanup still drops terminated pods', async () => {
    await withRig([endpointSliceController(100), endpointsController], async (rig) => {
      rig.server.seed(nodes, node);
      for (const name of ['p1', 'p2']) rig.server.seed(pods, pod(name, `10.1.0.${name.slice(1)}`));
      const held = service({ ports: [{ port: 80 }] });
      rig.server.seed(services, { ...held, metadata: { ...held.metadata, finalizers: ['example.com/balancer'] } });
      await rig.until('both', () => addresses(rig) === '10.1.0.1,10.1.0.2');
      rig.server.remove(services, 'x/s');
      rig.server.remove(pods, 'x/p1');
      await rig.until('one', () => addresses(rig) === '10.1.0.2');
      await rig.until('one here too', () => rig.server.get(endpoints, 'x/s')?.subsets?.[0]?.addresses?.length === 1);
    });
  });

  test('user-created Endpoints are deleted with their service, and kept without one', async () => {
    await withRig([endpointsController], async (rig) => {
      const byHand = (name: string): Endpoints => ({
        apiVersion: 'v1',
        kind: 'Endpoints',
        metadata: { namespace: 'x', name },
        subsets: [{ addresses: [{ ip: '10.9.9.9' }] }],
      });
      for (const name of ['s', 'free']) rig.server.seed(endpoints, byHand(name));
      rig.server.seed(services, service({ selector: undefined }));
      rig.server.seed(services, { ...service({}), metadata: { namespace: 'x', name: 'other' } } as Service);
      await rig.until('all are seen', () => rig.server.get(endpoints, 'x/other') !== undefined);
      rig.server.remove(services, 'x/s');
      await rig.until('gone', () => rig.server.get(endpoints, 'x/s') === undefined);
      expect(rig.server.get(endpoints, 'x/free')).toBeDefined();
    });
  });
});

test('new endpoints go to one slice with capacity for all of them, or to a new one', () => {
  const endpointsOf = (...ips: readonly string[]): Endpoint[] => ips.map((ip) => ({ addresses: [ip] }));
  const slice = (name: string, ...ips: readonly string[]): EndpointSlice =>
    ({
      metadata: { name },
      addressType: 'IPv4',
      ports: [],
      endpoints: endpointsOf(...ips),
    }) as unknown as EndpointSlice;
  const existing = [slice('a', '1', '2'), slice('b', '3')];
  const placed = (...ips: readonly string[]): unknown =>
    placeEndpoints(new Map([['', { ports: [], endpoints: endpointsOf(...ips) }]]), existing, 3).filled.map(
      (draft) =>
        `${draft.existing?.metadata.name ?? 'new'}: ${draft.endpoints.flatMap((it) => it.addresses).join(' ')}`,
    );
  expect(placed('1', '2', '3', '4')).toEqual(['a: 1 2 4', 'b: 3']);
  expect(placed('1', '2', '3', '4', '5')).toEqual(['a: 1 2', 'b: 3 4 5']);
  expect(placed('1', '2', '3', '4', '5', '6')).toEqual(['a: 1 2', 'b: 3', 'new: 4 5 6']);
  expect(placed('1', '3', '4', '5', '6')).toEqual(['a: 1 4 5', 'b: 3 6']);
});
