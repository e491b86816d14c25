import { collectGarbage } from '../base/memory/heap.ts';
import type { ChainPart } from './iptables/chains.ts';
import { renderRules } from './iptables/render.ts';
import { renderTable } from './nftables/render.ts';
import type { PortPart } from './nftables/service-table.ts';
import type { RenderOptions } from './render-options.ts';
import { RuleCache } from './rule-cache.ts';
import type { ServicePortModel } from './service-model.ts';

const options: RenderOptions = {
  podTraffic: undefined,
  masqueradeAll: false,
  masqueradeBit: 14,
  nodePortIps: { allBut: undefined },
  nodeIps: [],
};

const web = (last: number, backends: number): ServicePortModel => ({
  ...{ id: `a/s${last}`, service: `a/s${last}`, protocol: 'TCP', clusterIp: `10.96.0.${last}`, port: 80 },
  ...{ nodePort: 30_000 + last, externalIps: ['198.51.100.1'], loadBalancerIps: [], sourceRanges: [] },
  ...{
    affinitySeconds: 10,
    externalLocal: true,
    internalLocal: false,
    healthPort: 0,
    readyHere: [],
    serving: [],
    local: [],
  },
  cluster: Array.from({ length: backends }, (_, i) => ({ ip: `172.16.${last}.${i}`, port: 80, local: false })),
});

test('caches rules by port and options', () => {
  const port = web(1, 1);
  const cache = new RuleCache<object>();
  const first = cache.under(options)(port, () => ({}));
  expect(cache.under({ ...options })(port, () => ({}))).toBe(first);
  expect(cache.under({ ...options, masqueradeAll: true })(port, () => ({}))).not.toBe(first);
  expect(cache.under(options)({ ...port }, () => ({}))).not.toBe(first);
});

test('rules of a port that was replaced do not stay in memory', async () => {
  const cache = new RuleCache<object>();
  const replaced = new WeakRef(cache.under(options)(web(1, 1), () => ({})));
  // A WeakRef keeps its target alive until the current task ends.
  await new Promise(setImmediate);
  collectGarbage();
  expect(replaced.deref()).toBeUndefined();
  expect(cache.under(options)(web(2, 1), () => options)).toBe(options);
});

test('cached rules equal freshly rendered rules', () => {
  const [one, two, three] = [web(1, 2), web(2, 0), web(3, 1)];
  const rules = new RuleCache<readonly ChainPart[]>().under(options);
  const parts = new RuleCache<PortPart>().under(options);
  for (const ports of [[one], [one, two, three], [two, three], [one, two, three]]) {
    expect(renderRules(ports, options, rules)).toEqual(renderRules(ports, options));
    expect(renderTable(ports, options, 'IPv4', parts)).toEqual(renderTable(ports, options, 'IPv4'));
  }
});
