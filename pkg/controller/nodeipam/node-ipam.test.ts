import { nodes, namespaces, serviceAccounts, configMaps } from '../../client/resources.ts';
import type { Namespace, Node } from '../../generated/types/core-v1.ts';
import { rootCaPublisher } from '../rootca/root-ca-publisher.ts';
import { serviceAccountController } from '../serviceaccount/service-account-controller.ts';
import { withRig } from '../testing/rig.ts';
import { CidrPool, formatCidrBlock, parseCidrBlock } from './cidr-pool.ts';
import { nodeIpamController } from './node-ipam-controller.ts';

const node = (name: string, spec: object = {}): Node =>
  ({ apiVersion: 'v1', kind: 'Node', metadata: { name }, spec, status: {} }) as unknown as Node;
const block = (value: string): { podCIDR: string; podCIDRs: string[] } => ({ podCIDR: value, podCIDRs: [value] });

test('every node gets its own block; existing blocks are kept; exhaustion is reported, and resolved when a node is deleted', async () => {
  const options = { clusterCidrs: ['172.16.0.0/22'], serviceCidrs: ['172.16.3.0/24'], maskIpv4: 24, maskIpv6: 64 };
  await withRig([nodeIpamController(options)], async (rig) => {
    rig.server.seed(nodes, node('old', block('172.16.1.0/24')));
    rig.server.seed(nodes, node('a'));
    rig.server.seed(nodes, node('b'));
    await rig.until('two blocks', () =>
      ['a', 'b'].every((name) => rig.server.get(nodes, name)?.spec.podCIDR !== undefined),
    );
    expect(['old', 'a', 'b'].map((name) => rig.server.get(nodes, name)?.spec.podCIDRs).sort()).toEqual([
      ['172.16.0.0/24'],
      ['172.16.1.0/24'],
      ['172.16.2.0/24'],
    ]);
    rig.server.seed(nodes, node('c'));
    await rig.until('the event', () =>
      rig.events().includes('CIDRNotAvailable: Node c status is now: CIDRNotAvailable'),
    );
    rig.server.remove(nodes, 'old');
    await rig.until('block reused', () => rig.server.get(nodes, 'c')?.spec.podCIDR === '172.16.1.0/24');
  });
});

test('a block that a deleted node shared with others is not given to a new one', async () => {
  const options = { clusterCidrs: ['172.16.0.0/22'], serviceCidrs: ['172.16.3.0/24'], maskIpv4: 24, maskIpv6: 64 };
  await withRig([nodeIpamController(options)], async (rig) => {
    rig.server.seed(nodes, node('one', block('172.16.0.0/24')));
    rig.server.seed(nodes, node('twin', block('172.16.0.0/24')));
    // This block was assigned with an earlier, larger mask.
    rig.server.seed(nodes, node('wide', block('172.16.2.0/23')));
    rig.server.seed(nodes, node('first'));
    await rig.until('the only free one', () => rig.server.get(nodes, 'first')?.spec.podCIDR === '172.16.1.0/24');
    for (const name of ['twin', 'wide']) rig.server.remove(nodes, name);
    for (const name of ['a', 'b']) rig.server.seed(nodes, node(name));
    await rig.until('none is left for one of them', () => rig.events().some((event) => event.startsWith('CIDRNot')));
    expect(['a', 'b'].map((name) => rig.server.get(nodes, name)?.spec.podCIDR).sort()).toEqual([
      '172.16.2.0/24',
      undefined,
    ]);
  });
});

test('pools', () => {
  const pool = new CidrPool(parseCidrBlock('fd00:10::/62'), 64);
  expect(['a', 'b', 'c', 'd', 'e'].map((holder) => pool.allocate(holder))).toEqual([
    'fd00:10::/64',
    'fd00:10:0:1::/64',
    'fd00:10:0:2::/64',
    'fd00:10:0:3::/64',
    undefined,
  ]);
  pool.release('b');
  expect(pool.allocate('f')).toBe('fd00:10:0:1::/64');
  // Two nodes share the block, and one of them is deleted.
  pool.hold('copy', [parseCidrBlock('fd00:10::/64')]);
  pool.release('a');
  expect(pool.allocate('g')).toBeUndefined();
  pool.release('copy');
  expect(pool.allocate('g')).toBe('fd00:10::/64');
  expect(formatCidrBlock(parseCidrBlock('10.1.2.3/8'))).toBe('10.0.0.0/8');
  expect(() => parseCidrBlock('010.1.1.1/8')).toThrow('is not a CIDR');
  expect(() => new CidrPool(parseCidrBlock('10.0.0.0/24'), 16)).toThrow('do not fit');
});

test('every active namespace has a default service account and the root certificate; both are restored when they are deleted', async () => {
  await withRig([serviceAccountController, rootCaPublisher('PEM')], async (rig) => {
    rig.server.seed(namespaces, {
      apiVersion: 'v1',
      kind: 'Namespace',
      metadata: { name: 'x' },
      status: { phase: 'Active' },
    } as unknown as Namespace);
    const complete = (): boolean =>
      rig.server.get(serviceAccounts, 'x/default') !== undefined &&
      rig.server.get(configMaps, 'x/kube-root-ca.crt')?.data?.['ca.crt'] === 'PEM';
    await rig.until('both', complete);
    rig.server.remove(serviceAccounts, 'x/default');
    rig.server.change(configMaps, 'x/kube-root-ca.crt', (old) => ({ ...old, data: {} }));
    await rig.until('both again', complete);
    rig.server.remove(configMaps, 'x/kube-root-ca.crt');
    await rig.until('and again', complete);
  });
});
