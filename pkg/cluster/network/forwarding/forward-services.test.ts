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
import type { HostListener, PortRequest } from './forward-listen.ts';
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
