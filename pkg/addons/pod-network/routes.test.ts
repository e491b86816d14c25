import { describe, expect, test } from '@jest/globals';
import type { Node } from '../../generated/types/core-v1.ts';
import { cniConfig } from './cni-config.ts';
import { ownRules, restoreText } from './cluster-rules.ts';
import { desiredRoutes, directAddresses, parseRoutes, routeChanges } from './routes.ts';

function node(name: string, ip: string, podCIDR?: string): Node {
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name },
    spec: { ...(podCIDR !== undefined && { podCIDR, podCIDRs: [podCIDR] }) },
    status: { addresses: [{ type: 'InternalIP', address: ip }] },
  };
}

const three = [
  node('m', '192.168.1.10', '172.16.0.0/24'),
  node('w1', '192.168.1.101', '172.16.1.0/24'),
  node('w2', '192.168.1.102'),
];

describe('routes', () => {
  test('one route to each other node with a pod range, none to itself', () => {
    expect(desiredRoutes(three, 'm')).toEqual([
      { destination: '172.16.1.0/24', gateway: '192.168.1.101', tunnel: false },
    ]);
    expect(desiredRoutes(three, 'w2')).toHaveLength(2);
  });

  test('changes replace moved routes, delete stale ones, and are empty if nothing differs', () => {
    const current = parseRoutes('172.16.1.0/24 via 192.168.1.99 dev eth0\n172.16.9.0/24 via 192.168.1.77 dev eth0\n');
    expect(routeChanges(current, desiredRoutes(three, 'm'), 158)).toEqual([
      'route del 172.16.9.0/24 proto 158',
      'route replace 172.16.1.0/24 via 192.168.1.101 proto 158',
    ]);
    expect(routeChanges(desiredRoutes(three, 'm'), desiredRoutes(three, 'm'), 158)).toEqual([]);
  });

  test('a node on another network is reached through the tunnel, as are pods of a family that the node lacks', () => {
    const shown =
      '10.2.0.2 via 10.1.0.1 dev eth0 src 10.1.0.2 uid 0 \\    cache \n10.1.0.9 dev eth0 src 10.1.0.2 \\    cache \n' +
      'fd00::2 from :: via fe80::1 dev eth0 src fd00::1 metric 1024 pref medium\n';
    expect([...directAddresses(shown)]).toEqual([
      ['10.2.0.2', false],
      ['10.1.0.9', true],
      ['fd00::2', false],
    ]);
    const far = desiredRoutes([node('w1', '10.2.0.2', '172.16.1.0/24')], 'm', () => false);
    const change = 'route replace 172.16.1.0/24 encap ip id 158 dst 10.2.0.2 dev coxswain-vxlan proto 158';
    expect(routeChanges([], far, 158)).toEqual([change]);
    const listing =
      '172.16.1.0/24  encap ip id 158 src 0.0.0.0 dst 10.2.0.2 ttl 0 tos 0 dev coxswain-vxlan scope link \n';
    expect(routeChanges(parseRoutes(listing), far, 158)).toEqual([]);
    expect(desiredRoutes([node('w1', '10.1.0.9', 'fd00::/64')], 'm')).toMatchObject([{ tunnel: true }]);
  });
});

test("the CNI configuration uses the node's own range", () => {
  const config = JSON.parse(JSON.stringify(cniConfig('coxswain', ['172.16.1.0/24'], 1500, false))) as {
    readonly plugins: readonly [{ readonly ipam: object }, object];
  };
  expect(config.plugins[0].ipam).toMatchObject({ type: 'host-local', ranges: [[{ subnet: '172.16.1.0/24' }]] });
});

test('our chains are written in one transaction', () => {
  expect(restoreText(ownRules('172.16.0.0/16')).split('\n')).toEqual([
    '*nat',
    ':COXSWAIN-POSTROUTING - [0:0]',
    '-A COXSWAIN-POSTROUTING -s 172.16.0.0/16 ! -d 172.16.0.0/16 -m addrtype ! --dst-type LOCAL -m comment --comment "traffic of pods that leaves the cluster" -j MASQUERADE',
    'COMMIT',
    '*filter',
    ':COXSWAIN-FORWARD - [0:0]',
    '-A COXSWAIN-FORWARD -s 172.16.0.0/16 -j ACCEPT',
    '-A COXSWAIN-FORWARD -d 172.16.0.0/16 -j ACCEPT',
    'COMMIT',
    '',
  ]);
});
