import { readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import path from 'node:path';
import { VirtualClock } from '../../../base/clock.ts';
import { silentLogger } from '../../../base/log.ts';
import { SeededRandom } from '../../../base/random.ts';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import type { Service } from '../../../generated/types/core-v1.ts';
import type { IngressClass } from '../../../generated/types/networking-v1.ts';
import type { ForwardedPort } from '../../model/contracts/node.ts';
import { parsePort } from '../../model/settings/spec-values.ts';
import type { HostListener, PortRequest } from './forward-listen.ts';
import type { Target } from './forward-plan.ts';
import { ServiceForwarder } from './forward-services.ts';

const labels = { 'app.kubernetes.io/name': 'nginx' };
const ingressClass: IngressClass = {
  apiVersion: 'networking.k8s.io/v1',
  kind: 'IngressClass',
  metadata: { labels },
  spec: {},
};
const services = ['ingress', 'mesh', 'nginx'].map(
  (name, age): Service => ({
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name, namespace: 'a', creationTimestamp: String(age), labels: name === 'nginx' ? labels : {} },
    spec: { type: 'LoadBalancer', ports: [{ port: 80 }] },
    status: { loadBalancer: { ingress: [{ ip: `192.0.2.${age}` }] } },
  }),
);

test.each([
  ['as root', 0, 80],
  ['without root', 1024, 8080],
])('the first Service with endpoints gets the best port, %s', async (_, lowestPort, best) => {
  const directory = temporaryDirectory('forward-');
  const stateFile = path.join(directory, 'ports.json');
  const taken = new Set<number>();
  let opened = 0;
  const listen = ({ candidates }: PortRequest): HostListener => {
    opened++;
    const port = candidates.find((each) => each >= lowestPort && !taken.has(each)) || 40_000 + opened;
    taken.add(port);
    return { port, server: Object.assign(createServer(), { close: () => taken.delete(port) }) };
  };
  const forwarder = new ServiceForwarder(
    { kubeconfig: '', stateFile, nodes: [], open: (requests) => Promise.resolve(requests.map(listen)) },
    { clock: new VirtualClock(), random: new SeededRandom(1), logger: silentLogger },
  );
  const rows = (): ForwardedPort[] => JSON.parse(readFileSync(stateFile, 'utf8')) as ForwardedPort[];
  const holderWith = async (count: number, ...withEndpoints: string[]): Promise<string | undefined> => {
    const serving = new Set(withEndpoints.map((name) => `a/${name}`));
    await forwarder.sync(services.slice(0, count), [ingressClass], [], serving);
    return rows().find(({ port }) => port === best)?.service;
  };
  expect(await holderWith(1)).toBe('a/ingress');
  expect(await holderWith(2)).toBe('a/mesh');
  expect(await holderWith(2, 'ingress')).toBe('a/ingress');
  expect(await holderWith(2, 'mesh')).toBe('a/mesh');
  const before = opened;
  expect(await holderWith(2, 'mesh', 'ingress')).toBe('a/mesh');
  expect(opened).toBe(before);
  expect(rows().find(({ service }) => service === 'a/ingress')?.usedBy).toEqual({ [best]: 'a/mesh' });
  expect(await holderWith(3, 'mesh', 'ingress')).toBe('a/mesh');
  expect(await holderWith(3, 'mesh', 'ingress', 'nginx')).toBe('a/nginx');
  expect(await holderWith(1, 'ingress')).toBe('a/ingress');
});

test("in the docker driver's container, a load balancer gets only its node port", async () => {
  const open = jest.fn(async (requests: readonly PortRequest[]) => requests.map(() => undefined));
  const stateFile = path.join(temporaryDirectory('forward-'), 'ports.json');
  const forwarder = new ServiceForwarder(
    { kubeconfig: '', stateFile, nodes: ['192.0.2.10'], isInContainer: true, open },
    { clock: new VirtualClock(), random: new SeededRandom(1), logger: silentLogger },
  );
  const spec = { type: 'LoadBalancer', ports: [{ port: 80, nodePort: 30080 }] } as const;
  const withNodePort = services.slice(0, 1).map((service) => ({ ...service, spec }));
  await forwarder.sync(withNodePort, []);
  expect(open.mock.calls).toMatchObject([[[{ candidates: [30080, 0] }]]]);
});

describe('a mapping that takes port 8080', () => {
  const node = '192.0.2.10';
  const ingress = '192.0.2.0';
  const application: Service = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'app', namespace: 'a' },
    spec: { type: 'NodePort', ports: [{ port: 3000, nodePort: 30080 }] },
    status: {},
  };

  async function targetHosts(
    mapping: string,
    { lowestPort = 1024, isServing = true } = {},
  ): Promise<readonly string[]> {
    const taken = new Set<number>();
    const listen = ({ candidates }: PortRequest): HostListener => {
      const port = candidates.find((each) => each >= lowestPort && !taken.has(each)) ?? 40_000;
      taken.add(port);
      return { port, server: createServer() };
    };
    const targetsOfPorts: (() => readonly Target[])[] = [];
    const forwarder = new ServiceForwarder(
      {
        kubeconfig: '',
        stateFile: path.join(temporaryDirectory('forward-'), 'ports.json'),
        nodes: [node],
        open: async (requests) => requests.map(listen),
        pass: (_, targets) => targetsOfPorts.push(targets),
      },
      { clock: new VirtualClock(), random: new SeededRandom(1), logger: silentLogger },
    );
    const serving = new Set(isServing ? ['a/ingress'] : []);
    await forwarder.sync([...services.slice(0, 1), application], [], [parsePort(mapping)], serving);
    return targetsOfPorts[0]?.().map(({ host }) => host) ?? [];
  }

  test.each([
    ['8080:3000', [node, ingress]],
    ['8080:3000@loadbalancer', [node, ingress]],
    ['8080:3000@a/missing', [ingress]],
    ['8080:3001@a/app', [ingress]],
  ])('%s falls back to the load balancer that had the port', async (mapping, hosts) => {
    expect(await targetHosts(mapping)).toEqual(hosts);
  });

  test.each(['8080:30080', '8080:3000@a/app', '0.0.0.0:8080:3000', '8080:3000/udp'])(
    '%s has no fallback',
    async (mapping) => {
      expect(await targetHosts(mapping)).not.toContain(ingress);
    },
  );

  test('it has no fallback to a load balancer that has port 80, or that has no endpoints', async () => {
    expect(await targetHosts('8080:3000', { lowestPort: 1 })).toEqual([node]);
    expect(await targetHosts('8080:3000', { isServing: false })).toEqual([node]);
  });
});
