import { Iptables } from '../../base/iptables/iptables.ts';
import type { RenderOptions } from '../render-options.ts';
import type { ServicePortModel } from '../service-model.ts';
import { MemoryKernel } from '../testing/memory-kernel.ts';
import { ipvsDevice, IpvsWriter } from './ipvs-writer.ts';

const options: RenderOptions = {
  podTraffic: undefined,
  masqueradeAll: false,
  masqueradeBit: 14,
  nodePortIps: { allBut: undefined },
  nodeIps: [],
};
const port = (last: number, ...backends: readonly number[]): ServicePortModel => ({
  ...{ id: `a/s${last}`, service: `a/s${last}`, protocol: 'TCP', clusterIp: `10.96.0.${last}`, port: 80, nodePort: 0 },
  ...{ externalIps: [], loadBalancerIps: [], sourceRanges: [], affinitySeconds: 0, externalLocal: false },
  ...{ internalLocal: false, healthPort: 0, readyHere: [], serving: [], local: [] },
  cluster: backends.map((row) => ({ ip: `172.16.0.${row}`, port: 8080, local: false })),
});

let kernel: MemoryKernel;
let writer: IpvsWriter;
beforeEach(() => {
  kernel = new MemoryKernel();
  const iptables = new Iptables('nft', kernel.run);
  writer = new IpvsWriter({ scheduler: 'rr', excludeCidrs: ['10.1.0.0/16'] }, iptables, kernel.run, 'IPv4');
});

test('creates the virtual server before binding its address, and unbinds the address first on removal', async () => {
  kernel.servers.set('10.1.0.1:25', new Map());
  kernel.servers.set('10.96.0.99:80', new Map());
  expect(await writer.write([port(1, 2)], options, true)).toBe(true);
  expect(kernel.take()).toEqual([
    `link add ${ipvsDevice} type dummy`,
    '-A -t 10.96.0.1:80 -s rr',
    '-a -t 10.96.0.1:80 -r 172.16.0.2:8080 -m -w 1',
    '-D -t 10.96.0.99:80',
    `addr add 10.96.0.1/32 dev ${ipvsDevice}`,
  ]);
  expect(await writer.write([port(1, 2)], options, false)).toBe(false);
  await writer.write([port(3)], options, false);
  expect(kernel.take()).toEqual([
    `addr del 10.96.0.1/32 dev ${ipvsDevice}`,
    '-A -t 10.96.0.3:80 -s rr',
    '-D -t 10.96.0.1:80',
    `addr add 10.96.0.3/32 dev ${ipvsDevice}`,
  ]);
  expect([...kernel.servers.keys()]).toEqual(['10.1.0.1:25', '10.96.0.3:80']);
});

test('drains a removed backend until its last connection has ended', async () => {
  await writer.write([port(1, 2, 3)], options, true);
  const backend = kernel.servers.get('10.96.0.1:80')!.get('172.16.0.3:8080')!;
  backend.connections = 1;
  kernel.take();
  await writer.write([port(1, 2)], options, false);
  await writer.dropEnded();
  expect(kernel.take()).toEqual(['-e -t 10.96.0.1:80 -r 172.16.0.3:8080 -m -w 0']);
  expect(await writer.isIntact()).toBe(true);
  backend.connections = 0;
  await writer.dropEnded();
  expect(kernel.take()).toEqual(['-d -t 10.96.0.1:80 -r 172.16.0.3:8080']);
});

test('reports rejected changes and detects external removals', async () => {
  kernel.rejection = 'Memory allocation problem\n';
  await expect(writer.write([port(1, 2)], options, true)).rejects.toThrow('Memory allocation problem');
  kernel.rejection = '';
  await writer.write([port(1, 2)], options, true);
  expect(await writer.isIntact()).toBe(true);
  kernel.servers.get('10.96.0.1:80')?.clear();
  expect(await writer.isIntact()).toBe(false);
  await writer.write([port(1, 2)], options, true);
  kernel.addresses?.clear();
  expect(await writer.isIntact()).toBe(false);
});

test.each<readonly [string, () => unknown]>([
  ['a rule', () => kernel.tables.remove('nat', 'KUBE-MARK-MASQ')],
  ['a jump', () => kernel.tables.remove('nat', 'PREROUTING')],
  ['an element of a set', () => kernel.sets.get('KUBE-CLUSTER-IP')?.clear()],
  ['a set', () => kernel.sets.delete('KUBE-IPVS-IPS')],
])('restores %s after an external removal', async (_, removeOne) => {
  await writer.write([port(1, 2)], options, true);
  const whole = kernel.tables.text();
  expect(await writer.isIntact()).toBe(true);
  removeOne();
  expect(await writer.isIntact()).toBe(false);
  await writer.write([port(1, 2)], options, true);
  expect(await writer.isIntact()).toBe(true);
  expect(kernel.tables.text()).toBe(whole);
});
