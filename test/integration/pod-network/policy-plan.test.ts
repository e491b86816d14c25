import { spawnSync } from 'node:child_process';
import * as fc from 'fast-check';
import { cidrContains, parseCidr } from '../../../pkg/api/addresses.ts';
import { selectorMatches, type Labels } from '../../../pkg/api/selectors/label-selector.ts';
import { type IpFamily, ipFamily } from '../../../pkg/base/ip-address.ts';
import { hostFeature, testWith } from '../../../pkg/base/testing/host-features.ts';
import type { LabelSelector } from '../../../pkg/generated/types/meta-v1.ts';
import type {
  NetworkPolicy,
  NetworkPolicyPeer,
  NetworkPolicyPort,
} from '../../../pkg/generated/types/networking-v1.ts';
import { emptied, emptyTable, tableChanges } from '../../../pkg/base/iptables/nft-table.ts';
import { blockRanges } from '../../../pkg/api/address-ranges.ts';
import {
  planPolicies,
  type Direction,
  type PolicyInput,
  type PolicyPlan,
} from '../../../pkg/addons/pod-network/policy/policy-plan.ts';
import type { PolicyPod, Protocol } from '../../../pkg/addons/pod-network/policy/policy-pod.ts';
import { renderIptables } from '../../../pkg/addons/pod-network/policy/render-iptables.ts';
import { policyTable, renderPolicies } from '../../../pkg/addons/pod-network/policy/render.ts';

interface Connection {
  readonly from: string;
  readonly to: string;
  readonly protocol: Protocol;
  readonly port: number;
}

function pod(
  name: string,
  namespace: string,
  labels: Labels,
  addresses: readonly string[],
  nodeName = 'w1',
): PolicyPod {
  const ports = [{ name: 'http', protocol: 'TCP' as const, port: labels['app'] === 'web' ? 80 : 8080 }];
  const key = `${namespace}/${name}`;
  return {
    key,
    uid: key,
    namespace,
    labels,
    groupKey: JSON.stringify([namespace, labels]),
    nodeName,
    addresses,
    ports,
  };
}

function policy(name: string, namespace: string, spec: NetworkPolicy['spec']): NetworkPolicy {
  return { apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata: { name, namespace }, spec };
}

/**
 * Evaluates a plan as the kernel evaluates the rendered rules: by sets and ranges, for the end of the connection that
 * is on this node.
 */
function planAllows(plan: PolicyPlan, connection: Connection, direction: Direction): boolean {
  const [own, other] = direction === 'ingress' ? [connection.to, connection.from] : [connection.from, connection.to];
  const keys = plan.pods.get(own)?.[direction] ?? [];
  if (keys.length === 0 || own === other) return true;
  const family = ipFamily(other) ?? 'IPv4';
  const number = parseCidr(`${other}/0`)?.bytes.reduce((sum, byte) => sum * 256n + BigInt(byte), 0n) ?? 0n;
  return keys.some((key) =>
    plan.policies
      .get(key)
      ?.some(
        ({ peers, ports }) =>
          (peers === undefined ||
            peers.podSets.some((name) => plan.podSets.get(name)?.includes(other)) ||
            blockRanges(peers.blocks, family).some(({ first, last }) => first <= number && number <= last)) &&
          (ports === undefined ||
            ports.some(
              (match) =>
                match.protocol === connection.protocol &&
                ('portSet' in match
                  ? plan.portSets
                      .get(match.portSet)
                      ?.some(([address, port]) => address === connection.to && port === connection.port)
                  : match.first <= connection.port && connection.port <= match.last),
            )),
      ),
  );
}

/** A literal implementation of the API's definition, without sets or groups. */
function referenceAllows(
  { policies, pods, namespaces }: PolicyInput,
  connection: Connection,
  direction: Direction,
): boolean {
  const [own, other] = direction === 'ingress' ? [connection.to, connection.from] : [connection.from, connection.to];
  const subject = pods.find(({ addresses }) => addresses.includes(own));
  if (subject === undefined || own === other) return true;
  const type = direction === 'ingress' ? 'Ingress' : 'Egress';
  const selecting = policies.filter(
    ({ metadata, spec }) =>
      metadata.namespace === subject.namespace &&
      (spec.policyTypes ?? ['Ingress', ...(spec.egress === undefined ? [] : ['Egress'])]).includes(type) &&
      selectorMatches(spec.podSelector ?? {}, subject.labels),
  );
  const destination = pods.find(({ addresses }) => addresses.includes(connection.to));
  const remote = pods.find(({ addresses }) => addresses.includes(other));
  const isPeer = ({ ipBlock, podSelector, namespaceSelector }: NetworkPolicyPeer, namespace: string): boolean => {
    const within = (cidr: string): boolean =>
      cidrContains(parseCidr(cidr) as NonNullable<ReturnType<typeof parseCidr>>, other);
    if (ipBlock !== undefined) return within(ipBlock.cidr) && !(ipBlock.except ?? []).some(within);
    if (remote === undefined || !selectorMatches(podSelector ?? {}, remote.labels)) return false;
    return namespaceSelector === undefined
      ? remote.namespace === namespace
      : selectorMatches(namespaceSelector, namespaces.get(remote.namespace));
  };
  const isPort = ({ protocol = 'TCP', port, endPort }: NetworkPolicyPort): boolean =>
    protocol === connection.protocol &&
    (port === undefined ||
      (typeof port === 'string'
        ? destination?.ports.some(
            (row) => row.name === port && row.protocol === protocol && row.port === connection.port,
          ) === true
        : port <= connection.port && connection.port <= (endPort ?? port)));
  return (
    selecting.length === 0 ||
    selecting.some(({ metadata: { namespace = '' }, spec }) =>
      (direction === 'ingress'
        ? (spec.ingress ?? []).map(({ from, ports }) => ({ peers: from, ports }))
        : (spec.egress ?? []).map(({ to, ports }) => ({ peers: to, ports }))
      ).some(
        ({ peers = [], ports = [] }) =>
          (peers.length === 0 || peers.some((row) => isPeer(row, namespace))) &&
          (ports.length === 0 || ports.some(isPort)),
      ),
    )
  );
}

const selector: fc.Arbitrary<LabelSelector> = fc.oneof(
  fc.constant({}),
  fc.record({ matchLabels: fc.record({ app: fc.constantFrom('web', 'db') }) }),
  fc.constant({ matchExpressions: [{ key: 'app', operator: 'NotIn' as const, values: ['web'] }] }),
);
const peers: fc.Arbitrary<NetworkPolicyPeer[]> = fc.array(
  fc.oneof(
    fc.record({ podSelector: selector }),
    fc.record({ namespaceSelector: selector }),
    fc.record({ podSelector: selector, namespaceSelector: selector }),
    fc.record({
      ipBlock: fc.constantFrom(
        { cidr: '172.16.0.0/16', except: ['172.16.1.0/30', '172.16.2.1/32'] },
        { cidr: '192.168.1.7/32' },
        { cidr: '0.0.0.0/0' },
        { cidr: 'fd00::/16', except: ['fd00::1:0/112'] },
      ),
    }),
  ),
  { maxLength: 3 },
);
const ports: fc.Arbitrary<NetworkPolicyPort[]> = fc.array(
  fc.oneof(
    fc.constantFrom<NetworkPolicyPort>(
      { port: 'http' },
      { protocol: 'UDP' },
      { port: 80 },
      { port: 79, endPort: 90 },
      { protocol: 'UDP', port: 53 },
      { protocol: 'SCTP', port: 80 },
    ),
  ),
  { maxLength: 3 },
);
const ingress = fc.array(fc.record({ from: peers, ports }, { requiredKeys: [] }), { maxLength: 3 });
const egress = fc.array(fc.record({ to: peers, ports }, { requiredKeys: [] }), { maxLength: 3 });
const policyTypes = fc.constantFrom<NonNullable<NetworkPolicy['spec']['policyTypes']>>(
  ['Ingress'],
  ['Egress'],
  ['Ingress', 'Egress'],
);
const policies = fc
  .array(
    fc.tuple(
      fc.constantFrom('a', 'b'),
      fc.record({ podSelector: selector, ingress, egress, policyTypes }, { requiredKeys: ['podSelector'] }),
    ),
    { maxLength: 4 },
  )
  .map((rows) => rows.map(([namespace, spec], i) => policy(`p${i}`, namespace, spec)));
const namespaces = new Map<string, Labels>([
  ['a', { app: 'web' }],
  ['b', {}],
]);
const pods = ['a', 'b'].flatMap((namespace, n) =>
  [{ app: 'web' }, { app: 'db' }, {}].map((labels: Labels, l) =>
    pod(`p${l}`, namespace, labels, [`172.16.${n + 1}.${l + 1}`, `fd00::${n + 1}:${l + 1}`]),
  ),
);
const podRanges = [
  { family: 'IPv4' as const, cidr: '172.16.0.0/16' },
  { family: 'IPv6' as const, cidr: 'fd00::/64' },
];

test('every plan agrees with a reference implementation of the API', async () => {
  const outside = ['192.168.1.7', '192.168.1.8', 'fd01::7'];
  const addresses = [...pods.flatMap((row) => row.addresses), ...outside];
  const connection = fc
    .record({
      from: fc.constantFrom(...addresses),
      to: fc.constantFrom(...addresses),
      protocol: fc.constantFrom<Protocol>('TCP', 'UDP', 'SCTP'),
      port: fc.constantFrom(53, 79, 80, 91, 8080),
    })
    .filter(({ from, to }) => ipFamily(from) === ipFamily(to));
  let rejected = 0;
  await fc.assert(
    fc.property(policies, fc.array(connection, { minLength: 10, maxLength: 40 }), (rows, connections) => {
      const input = { policies: rows, pods, namespaces, nodeName: 'w1' };
      const plan = planPolicies(input);
      for (const one of connections)
        for (const direction of ['ingress', 'egress'] as const) {
          const expected = referenceAllows(input, one, direction);
          if (!expected) rejected++;
          expect({ ...one, direction, allowed: planAllows(plan, one, direction) }).toEqual({
            ...one,
            direction,
            allowed: expected,
          });
        }
    }),
    { numRuns: 300 },
  );
  expect(rejected).toBeGreaterThan(1000);
});

test('only policies of pods on this node have rules, and equal selectors share a set', () => {
  const from = [{ podSelector: { matchLabels: { app: 'web' } } }];
  const input = {
    policies: [
      policy('one', 'a', { podSelector: {}, ingress: [{ from }] }),
      policy('two', 'a', { podSelector: { matchLabels: { app: 'db' } }, ingress: [{ from, ports: [{ port: 5432 }] }] }),
      policy('far', 'b', { podSelector: {} }),
    ],
    pods: [...pods.slice(0, 3), pod('far', 'b', {}, ['172.16.9.1'], 'w2')],
    namespaces,
    nodeName: 'w1',
  };
  const plan = planPolicies(input);
  expect([...plan.policies.keys()]).toEqual(['ingress a/one', 'ingress a/two']);
  expect([...plan.podSets.values()]).toEqual([['172.16.1.1', 'fd00::1:1']]);
  expect(plan.pods.get('172.16.1.2')).toEqual({ ingress: ['ingress a/one', 'ingress a/two'], egress: [] });
  expect(plan.pods.has('172.16.9.1')).toBe(false);
});

/** Runs in a network namespace of its own. Needs root and the kernel's nf_tables. */
const nft = (...scripts: readonly string[]): readonly [number | null, string] => {
  const steps = scripts.filter((script) => script !== '').map((script) => `nft -f - <<'END' || exit 1\n${script}END`);
  const { status, stderr } = spawnSync('unshare', ['-n', 'sh', '-c', steps.join('\n')]);
  return [status, String(stderr)];
};
const usable = nft('add table inet test\n')[0] === 0;

testWith(hostFeature('nftables as root', usable))('the kernel takes every way from one plan to another', async () => {
  await fc.assert(
    fc.property(fc.array(policies, { minLength: 2, maxLength: 4 }), (states) => {
      let applied = emptyTable;
      const scripts = [emptied(policyTable)];
      for (const [index, rows] of states.entries()) {
        const plan = planPolicies({ policies: rows, pods: pods.slice(index), namespaces, nodeName: 'w1' });
        const wanted = renderPolicies({ plan, podRanges });
        scripts.push(tableChanges(policyTable, applied, wanted));
        applied = wanted;
      }
      expect(nft(...scripts)).toEqual([0, '']);
    }),
    { numRuns: 25 },
  );
});

testWith(hostFeature('nftables as root', usable))('iptables takes the rules of every plan', async () => {
  await fc.assert(
    fc.property(policies, fc.constantFrom<IpFamily>('IPv4', 'IPv6'), (rows, family) => {
      const plan = planPolicies({ policies: rows, pods, namespaces, nodeName: 'w1' });
      const chains = [...renderIptables({ plan, podRanges }, family)];
      const declarations = chains.map(([name]) => `:${name} - [0:0]`);
      const rules = chains.flatMap(([name, lines]) => lines.map((line) => `-A ${name} ${line}`));
      const input = ['*mangle', ...declarations, ...rules, 'COMMIT\n'].join('\n');
      const restore = family === 'IPv4' ? 'iptables-restore' : 'ip6tables-restore';
      expect(spawnSync('unshare', ['-n', restore], { input, encoding: 'utf8' })).toMatchObject({
        status: 0,
        stderr: '',
      });
    }),
    { numRuns: 20 },
  );
});

test('1,000 pods and 200 policies need few rules, because sets replace per-pair rules', () => {
  const many = Array.from({ length: 1000 }, (_, i) =>
    pod(`p${i}`, `n${i % 20}`, { app: `app-${i % 50}` }, [`172.16.${i >> 8}.${i & 255}`], i % 3 === 0 ? 'w1' : 'w2'),
  );
  const rows = Array.from({ length: 200 }, (_, i) =>
    policy(`p${i}`, `n${i % 20}`, {
      podSelector: { matchLabels: { app: `app-${i % 50}` } },
      ingress: [
        {
          from: [{ namespaceSelector: {}, podSelector: { matchLabels: { app: `app-${i % 7}` } } }],
          ports: [{ port: 80 }],
        },
      ],
    }),
  );
  const plan = planPolicies({
    policies: rows,
    pods: many,
    namespaces: new Map(many.map((row) => [row.namespace, {}])),
    nodeName: 'w1',
  });
  const table = renderPolicies({ plan, podRanges: podRanges.slice(0, 1) });
  const rules = [...table.chains.values()].reduce((sum, chain) => sum + chain.rules.length, 0);
  expect(plan.pods.size).toBe(334);
  expect(rules).toBeLessThan(4 * plan.policies.size + 40);
  expect(plan.podSets.size).toBeLessThanOrEqual(7);
});
