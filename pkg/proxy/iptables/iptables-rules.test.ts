import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { featuresOfVersion } from '../../api/features/features-of-version.ts';
import { defaultFeatures } from '../../api/testing/default-features.ts';
import type { Service } from '../../generated/types/core-v1.ts';
import type { Endpoint, EndpointSlice } from '../../generated/types/discovery-v1.ts';
import { isServiceChain, serviceChains } from './chain-names.ts';
import { Features } from '../../api/features/features.ts';
import { staleFlows } from '../conntrack.ts';
import { nothingApplied, ruleDelta } from './delta.ts';
import type { RenderOptions } from '../render-options.ts';
import { rulesIn, type RuleSet } from './chains.ts';
import { masqueradeChains, renderRules } from './render.ts';
import { servicePorts, type ServicePortModel } from '../service-model.ts';

const here = { node: 'w1', zone: 'east', family: 'IPv4' } as const;
const options: RenderOptions = {
  podTraffic: { kind: 'range', range: '172.16.0.0/16' },
  masqueradeAll: false,
  masqueradeBit: 14,
  nodePortIps: { allBut: undefined },
  nodeIps: ['192.168.1.101'],
};

function service(spec: Partial<Service['spec']>): Service {
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'web', namespace: 'default' },
    spec: { clusterIP: '10.96.0.7', ports: [{ port: 80, protocol: 'TCP' }], ...spec },
    status: {},
  };
}

function slice(endpoints: readonly Endpoint[], port = 8080, protocol: 'TCP' | 'UDP' = 'TCP'): EndpointSlice {
  return {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { name: 'web-x' },
    addressType: 'IPv4',
    endpoints,
    ports: [{ name: '', port, protocol }],
  } as EndpointSlice;
}

function endpoint(ip: string, nodeName: string, conditions: Endpoint['conditions'] = { ready: true }): Endpoint {
  return { addresses: [ip], nodeName, conditions };
}

function ports(spec: Partial<Service['spec']>, endpoints: readonly Endpoint[]): readonly ServicePortModel[] {
  return servicePorts(service(spec), [slice(endpoints)], here);
}

/** Returns the DNAT targets that a packet can reach from a chain, following every jump. */
function reachable(rules: RuleSet, chain: string, match: (rule: string) => boolean): readonly string[] {
  return rulesIn(rules.nat.get(chain))
    .filter(match)
    .flatMap((rule) => {
      const target = /--to-destination (\S+)/.exec(rule)?.[1];
      if (target !== undefined) return [target];
      const jump = /-j (KUBE-(?:SVC|SVL|EXT|FW|SEP)-\S+)/.exec(rule)?.[1];
      return jump === undefined ? [] : reachable(rules, jump, () => true);
    });
}

const toCluster = (rule: string): boolean => rule.includes('-d 10.96.0.7');

describe('selection of backends', () => {
  test('uses ready backends, and falls back to serving, terminating ones', () => {
    const terminating = endpoint('172.16.1.9', 'w1', { ready: false, serving: true, terminating: true });
    expect(ports({}, [endpoint('172.16.1.2', 'w1'), terminating])[0]?.cluster.map((row) => row.ip)).toEqual([
      '172.16.1.2',
    ]);
    expect(
      ports({}, [endpoint('172.16.1.2', 'w1', { ready: false }), terminating])[0]?.cluster.map((row) => row.ip),
    ).toEqual(['172.16.1.9']);
  });

  const hinted = (ip: string, zone: string, node?: string): Endpoint => ({
    ...endpoint(ip, 'w2'),
    hints: { forZones: [{ name: zone }], ...(node !== undefined && { forNodes: [{ name: node }] }) },
  });
  const chosen = (...endpoints: readonly Endpoint[]): readonly (string | undefined)[] | undefined =>
    ports({}, endpoints)[0]?.cluster.map((row) => row.ip);

  test('hints restrict traffic to the node, else to the zone', () => {
    expect(chosen(hinted('172.16.1.2', 'east'), hinted('172.16.1.3', 'west'))).toEqual(['172.16.1.2']);
    expect(chosen(hinted('172.16.1.2', 'east', 'w2'), hinted('172.16.1.3', 'west', 'w1'))).toEqual(['172.16.1.3']);
  });

  test('hints are ignored if they are incomplete or name no endpoint for this node', () => {
    expect(chosen(hinted('172.16.1.2', 'east'), endpoint('172.16.1.3', 'w2'))).toEqual(['172.16.1.2', '172.16.1.3']);
    expect(chosen(hinted('172.16.1.2', 'north'), hinted('172.16.1.3', 'west'))).toEqual(['172.16.1.2', '172.16.1.3']);
  });

  test('headless and ExternalName services have no rules', () => {
    expect(ports({ clusterIP: 'None' }, [])).toEqual([]);
    expect(ports({ type: 'ExternalName', clusterIP: '' }, [])).toEqual([]);
    const labels = { 'service.kubernetes.io/headless': '' };
    const [web, backends] = [service({}), slice([endpoint('172.16.1.2', 'w1')])];
    expect(servicePorts({ ...web, metadata: { ...web.metadata, labels } }, [backends], here)).toEqual([]);
    const hidden = { ...backends, metadata: { ...backends.metadata, labels } };
    expect(servicePorts(web, [backends], here)[0]?.cluster).toHaveLength(1);
    expect(servicePorts(web, [hidden], here)[0]?.cluster).toEqual([]);
  });
});

describe('rules', () => {
  test('a cluster IP reaches every backend with equal probability', () => {
    const rules = renderRules(
      ports({}, [endpoint('172.16.1.2', 'w1'), endpoint('172.16.2.2', 'w2'), endpoint('172.16.2.3', 'w2')]),
      options,
    );
    expect(reachable(rules, 'KUBE-SERVICES', toCluster)).toEqual([
      '172.16.1.2:8080',
      '172.16.2.2:8080',
      '172.16.2.3:8080',
    ]);
    const chances = rulesIn(rules.nat.get(serviceChains('default/web', 'TCP').all))
      .map((rule) => /probability (\S+)/.exec(rule)?.[1])
      .filter((text) => text !== undefined);
    expect(chances).toEqual(['0.3333333333', '0.5000000000']);
  });

  test('without endpoints: rejected in the filter table and absent from nat', () => {
    const rules = renderRules(
      ports({ type: 'NodePort', ports: [{ port: 80, protocol: 'TCP', nodePort: 30080 }] }, []),
      options,
    );
    expect(rulesIn(rules.filter.get('KUBE-SERVICES'))[0]).toBe(
      '-m comment --comment "default/web has no endpoints" -m tcp -p tcp -d 10.96.0.7 --dport 80 -j REJECT',
    );
    expect(rulesIn(rules.filter.get('KUBE-EXTERNAL-SERVICES'))[0]).toContain('--dport 30080 -j REJECT');
    expect(reachable(rules, 'KUBE-SERVICES', toCluster)).toEqual([]);
  });

  test('a node port reaches all backends, masqueraded; with externalTrafficPolicy Local only local ones', () => {
    const nodePort = { type: 'NodePort' as const, ports: [{ port: 80, protocol: 'TCP' as const, nodePort: 30080 }] };
    const endpoints = [endpoint('172.16.1.2', 'w1'), endpoint('172.16.2.2', 'w2')];
    const all = renderRules(ports(nodePort, endpoints), options);
    expect(reachable(all, 'KUBE-NODEPORTS', () => true)).toHaveLength(2);
    expect(rulesIn(all.nat.get(serviceChains('default/web', 'TCP').external))[0]).toContain('-j KUBE-MARK-MASQ');
    const local = renderRules(ports({ ...nodePort, externalTrafficPolicy: 'Local' }, endpoints), options);
    expect(rulesIn(local.nat.get(serviceChains('default/web', 'TCP').external)).at(-1)).toBe(
      `-j ${serviceChains('default/web', 'TCP').local}`,
    );
    expect(reachable(local, serviceChains('default/web', 'TCP').local, () => true)).toEqual(['172.16.1.2:8080']);
  });

  test('externalTrafficPolicy Local without a local backend: outside traffic is dropped, pods and this node use other backends', () => {
    const rules = renderRules(
      ports(
        { type: 'NodePort', ports: [{ port: 80, protocol: 'TCP', nodePort: 30080 }], externalTrafficPolicy: 'Local' },
        [endpoint('172.16.2.2', 'w2')],
      ),
      options,
    );
    const svc = serviceChains('default/web', 'TCP').all;
    expect(
      rulesIn(rules.nat.get(serviceChains('default/web', 'TCP').external)).map((rule) =>
        rule.replace(/-m comment --comment "[^"]*" /, ''),
      ),
    ).toEqual([
      `-s 172.16.0.0/16 -j ${svc}`,
      '-m addrtype --src-type LOCAL -j KUBE-MARK-MASQ',
      `-m addrtype --src-type LOCAL -j ${svc}`,
    ]);
    expect(rulesIn(rules.filter.get('KUBE-EXTERNAL-SERVICES'))[0]).toMatch(
      /has no local endpoints" -m addrtype --dst-type LOCAL .* --dport 30080 -j DROP/,
    );
  });

  test('node ports are served only at the configured addresses', () => {
    const last = (nodePortIps: RenderOptions['nodePortIps']): readonly string[] =>
      rulesIn(renderRules([], { ...options, nodePortIps }).nat.get('KUBE-SERVICES')).map((rule) =>
        rule.replace(/-m comment --comment "[^"]*" /, ''),
      );
    expect(last({ allBut: '127.0.0.0/8' })).toEqual([
      '-m addrtype --dst-type LOCAL ! -d 127.0.0.0/8 -j KUBE-NODEPORTS',
    ]);
    expect(last(['192.168.1.101'])).toEqual(['-d 192.168.1.101 -j KUBE-NODEPORTS']);
  });

  test('addresses of an IPv6 Service are in brackets', () => {
    const six = { ...slice([endpoint('fd00::2', 'w1')]), addressType: 'IPv6' } as EndpointSlice;
    const both = service({ clusterIPs: ['10.96.0.7', 'fd01::7'] });
    const rules = renderRules(
      servicePorts(both, [six, slice([endpoint('172.16.1.2', 'w1')])], { ...here, family: 'IPv6' }),
      options,
    );
    expect(reachable(rules, 'KUBE-SERVICES', (rule) => rule.includes('-d fd01::7'))).toEqual(['[fd00::2]:8080']);
  });

  test('internalTrafficPolicy Local without a local backend drops', () => {
    const rules = renderRules(ports({ internalTrafficPolicy: 'Local' }, [endpoint('172.16.2.2', 'w2')]), options);
    expect(rulesIn(rules.filter.get('KUBE-SERVICES'))[0]).toContain('has no local endpoints');
  });

  test('session affinity checks the recent list first', () => {
    const rules = renderRules(
      ports({ sessionAffinity: 'ClientIP' }, [endpoint('172.16.1.2', 'w1'), endpoint('172.16.2.2', 'w2')]),
      options,
    );
    const chain = rulesIn(rules.nat.get(serviceChains('default/web', 'TCP').all));
    expect(chain.findIndex((rule) => rule.includes('--rcheck --seconds 10800'))).toBeLessThan(
      chain.findIndex((rule) => rule.includes('statistic')),
    );
  });

  test('source ranges restrict a load balancer address', () => {
    const balanced = {
      ...service({ type: 'LoadBalancer', loadBalancerSourceRanges: ['203.0.113.0/24'] }),
      status: { loadBalancer: { ingress: [{ ip: '198.51.100.1' }] } },
    };
    const rules = renderRules(servicePorts(balanced, [slice([endpoint('172.16.1.2', 'w1')])], here), options);
    expect(rulesIn(rules.nat.get(serviceChains('default/web', 'TCP').firewall))).toEqual([
      expect.stringContaining('-s 203.0.113.0/24'),
    ]);
    const own = renderRules(servicePorts(balanced, [slice([endpoint('172.16.1.2', 'w1')])], here), {
      ...options,
      nodeIps: ['203.0.113.9'],
    });
    expect(rulesIn(own.nat.get(serviceChains('default/web', 'TCP').firewall))[1]).toContain('-s 198.51.100.1 -j');
    expect(rulesIn(rules.filter.get('KUBE-PROXY-FIREWALL'))[0]).toContain('-j DROP');
  });
});

describe('delta', () => {
  const before = renderRules(ports({}, [endpoint('172.16.1.2', 'w1'), endpoint('172.16.2.2', 'w2')]), options);
  const after = renderRules(ports({}, [endpoint('172.16.1.2', 'w1')]), options);

  test('writes only changed chains, and deletes obsolete ones', () => {
    const text = ruleDelta(before, after) ?? '';
    expect(text.match(/^:KUBE-SVC-/gm)).toHaveLength(1);
    expect(text.match(/^-X KUBE-SEP-/gm)).toHaveLength(1);
    expect(text).not.toContain(':KUBE-SERVICES');
    expect(text).not.toContain('*filter');
    expect(ruleDelta(after, after)).toBeUndefined();
  });

  test('writes chains in reverse alphabetical order, which is four times faster with iptables-nft-restore', () => {
    const text = ruleDelta(nothingApplied, before) ?? '';
    const nat = text.slice(0, text.indexOf('COMMIT'));
    const declared = [...nat.matchAll(/^:(\S+)/gm)].map((match) => match[1]);
    const filled = [...new Set([...nat.matchAll(/^-A (\S+)/gm)].map((match) => match[1]))];
    expect(declared).toHaveLength(7);
    for (const chains of [declared, filled]) expect(chains).toEqual([...chains].sort().reverse());
  });

  test('removes leftovers of an earlier process', () => {
    const stale = serviceChains('default/long-gone', 'TCP').all;
    expect(ruleDelta(nothingApplied, after, { nat: { leftovers: [stale, 'KUBE-KUBELET-CANARY'] } })).toContain(
      `-X ${stale}`,
    );
  });

  test('every jump has an existing target chain', async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.tuple(fc.integer({ min: 1, max: 250 }), fc.boolean(), fc.boolean()), { maxLength: 6 }),
        fc.boolean(),
        fc.boolean(),
        fc.boolean(),
        (rows, externalLocal, internalLocal, affinity) => {
          const endpoints = rows.map(([n, local, ready]) => endpoint(`172.16.1.${n}`, local ? 'w1' : 'w2', { ready }));
          const rules = renderRules(
            ports(
              {
                type: 'NodePort',
                ports: [{ port: 80, protocol: 'TCP', nodePort: 30080 }],
                externalIPs: ['198.51.100.7'],
                externalTrafficPolicy: externalLocal ? 'Local' : 'Cluster',
                internalTrafficPolicy: internalLocal ? 'Local' : 'Cluster',
                sessionAffinity: affinity ? 'ClientIP' : 'None',
              },
              endpoints,
            ),
            options,
          );
          for (const chains of [rules.nat, rules.filter]) {
            for (const rule of [...chains.values()].flatMap(rulesIn)) {
              const target = /-j (KUBE-\S+)/.exec(rule)?.[1];
              if (target !== undefined) expect(chains.has(target)).toBe(true);
            }
          }
        },
      ),
    );
  });
});

describe('conntrack', () => {
  const udp = (endpoints: readonly Endpoint[]): readonly ServicePortModel[] =>
    servicePorts(service({ ports: [{ port: 53, protocol: 'UDP' }] }), [slice(endpoints, 53, 'UDP')], here);

  const flow = (to: string, from: string): string =>
    `udp      17 119 src=172.16.1.95 dst=${to} sport=12345 dport=53 src=${from} dst=172.16.1.95 sport=53 dport=12345 [ASSURED] mark=0 use=3`;
  const deleted = (from: string): readonly string[] =>
    `-D -p udp --orig-dst 10.96.0.7 --orig-port-dst 53 --reply-src ${from} --reply-port-src 53`.split(' ');

  test('deletes UDP flows to backends that are gone, and flows that started without a backend', () => {
    const listing = [
      flow('10.96.0.7', '172.16.1.2'),
      flow('10.96.0.7', '172.16.1.3'),
      flow('10.96.0.7', '10.96.0.7').replace(' src=10', ' [UNREPLIED] src=10'),
      flow('192.0.2.1', '192.0.2.1'),
    ].join('\n');
    expect(staleFlows(listing, udp([endpoint('172.16.1.3', 'w1')]), defaultFeatures)).toEqual([
      deleted('172.16.1.2'),
      deleted('10.96.0.7'),
    ]);
    // No other backend can serve the flow.
    expect(staleFlows(listing, udp([]), featuresOfVersion('1.36'))).toEqual([]);
  });

  test('from 1.37 on, deletes the flows of a Service without backends, except at its node port', () => {
    const listing = [flow('10.96.0.7', '172.16.1.2'), flow('192.0.2.1', '192.0.2.1')].join('\n');
    const ports = udp([]).map((port) => ({ ...port, nodePort: 53 }));
    expect(staleFlows(listing, ports, new Features('1.37'))).toEqual([deleted('172.16.1.2')]);
  });

  test('keeps a flow to a terminating backend only while it is serving', () => {
    const ending = (serving: boolean): Endpoint => ({
      ...endpoint('172.16.1.2', 'w1'),
      conditions: { ready: false, serving, terminating: true },
    });
    const listing = flow('10.96.0.7', '172.16.1.2');
    const other = endpoint('172.16.1.3', 'w2');
    expect(staleFlows(listing, udp([ending(true), other]), defaultFeatures)).toEqual([]);
    expect(staleFlows(listing, udp([ending(false), other]), defaultFeatures)).toEqual([deleted('172.16.1.2')]);
  });
});

test('chain names have a length that iptables accepts, and are recognised', () => {
  const name = serviceChains('kube-system/kube-dns:dns', 'UDP').all;
  // Upstream's name for this well-known service port.
  expect(name).toBe('KUBE-SVC-TCOU7JCQXEZGVUNU');
  expect(name.length).toBeLessThanOrEqual(28);
  expect(isServiceChain(name)).toBe(true);
  expect(isServiceChain('KUBE-SERVICES')).toBe(false);
});

test('a mark with the highest bit set is not negative', () => {
  expect(masqueradeChains({ ...options, masqueradeBit: 31 })['KUBE-MARK-MASQ']).toEqual([
    '-j MARK --or-mark 0x80000000',
  ]);
});
