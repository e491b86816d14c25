import type { Persisted } from '../client/resource.ts';
import type { Service } from '../generated/types/core-v1.ts';
import type { EndpointSlice } from '../generated/types/discovery-v1.ts';
import { ServicePorts, type PortChanges } from './service-ports.ts';

const view = { node: 'w1', zone: 'a', family: 'IPv4' } as const;

/** Services by number, each with one backend. */
class Cluster {
  readonly services = new Map<string, Service>();
  readonly #backends = new Map<string, string>();
  looked = 0;
  readonly ports = new ServicePorts(
    { get: (name) => this.services.get(name) as Persisted<Service> | undefined },
    {
      byIndex: (_, service) => {
        this.looked++;
        return [slice(this.#backends.get(service) ?? '') as Persisted<EndpointSlice>];
      },
    },
  );
  set(n: number, backend: string, spec: Partial<Service['spec']> = {}): void {
    const metadata = { name: `s${n}`, namespace: 'a' };
    const ports = [
      { name: 'web', port: 80 },
      { name: 'dns', port: 53, protocol: 'UDP' as const },
    ];
    this.services.set(`a/s${n}`, {
      ...{ apiVersion: 'v1', kind: 'Service', metadata, status: {} },
      spec: { clusterIP: `10.96.0.${n}`, ports, ...spec },
    });
    this.#backends.set(`a/s${n}`, backend);
    this.ports.touch(`a/s${n}`);
  }
  remove(n: number): void {
    this.services.delete(`a/s${n}`);
    this.ports.touch(`a/s${n}`);
  }
}
const slice = (ip: string): EndpointSlice => ({
  apiVersion: 'discovery.k8s.io/v1',
  kind: 'EndpointSlice',
  metadata: { name: 'x' },
  addressType: 'IPv4',
  ports: [{ name: 'web', port: 8080 }],
  endpoints: [{ addresses: [ip] }],
});
const short = ({ gone, came }: PortChanges): readonly string[] => [
  ...gone.map(({ id, cluster }) => `- ${id} ${cluster[0]?.ip ?? ''}`.trim()),
  ...came.map(({ id, cluster }) => `+ ${id} ${cluster[0]?.ip ?? ''}`.trim()),
];

test('recomputes only changed Services, with all of their ports', () => {
  const cluster = new Cluster();
  for (let n = 1; n <= 100; n++) cluster.set(n, '172.16.0.2');
  expect(cluster.ports.update(view).came).toHaveLength(200);
  cluster.ports.settle();
  expect(cluster.looked).toBe(100);

  cluster.set(7, '172.16.0.3');
  cluster.remove(8);
  const changes = ['- a/s7:web 172.16.0.2', '- a/s7:dns', '- a/s8:web 172.16.0.2', '- a/s8:dns'];
  expect(short(cluster.ports.update(view))).toEqual([...changes, '+ a/s7:web 172.16.0.3', '+ a/s7:dns']);
  expect(cluster.looked).toBe(101);
  expect(cluster.ports.all.map(({ id }) => id)).toEqual(
    [...cluster.services.keys()].flatMap((name) => [`${name}:dns`, `${name}:web`]).sort(),
  );
});

test('reports changes until they are in the kernel', () => {
  const cluster = new Cluster();
  cluster.set(1, '172.16.0.2');
  cluster.ports.update(view);
  cluster.ports.settle();
  cluster.set(1, '172.16.0.3');
  cluster.ports.update(view);
  cluster.set(1, '172.16.0.4');
  expect(short(cluster.ports.update(view))).toEqual([
    ...['- a/s1:web 172.16.0.2', '- a/s1:dns', '+ a/s1:web 172.16.0.4', '+ a/s1:dns'],
  ]);
  cluster.ports.settle();
  expect(short(cluster.ports.update(view))).toEqual([]);
});

test("recomputes all Services when the node's zone changes", () => {
  const cluster = new Cluster();
  for (const n of [1, 2]) cluster.set(n, '172.16.0.2');
  cluster.ports.update(view);
  cluster.ports.settle();
  expect(cluster.ports.update({ ...view, zone: 'b' }).came).toHaveLength(4);
});

test('tracks Services with a health check node port separately', () => {
  const cluster = new Cluster();
  const local = { type: 'LoadBalancer', externalTrafficPolicy: 'Local', healthCheckNodePort: 31_000 } as const;
  cluster.set(1, '172.16.0.2');
  cluster.set(2, '172.16.0.2', local);
  cluster.ports.update(view);
  expect(cluster.ports.withHealthPort.map(({ service }) => service)).toEqual(['a/s2', 'a/s2']);
  cluster.set(2, '172.16.0.2');
  cluster.ports.update(view);
  expect(cluster.ports.withHealthPort).toEqual([]);
});
