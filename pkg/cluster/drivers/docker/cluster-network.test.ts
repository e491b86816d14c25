import type Docker from 'dockerode';
import { rangesOverlap } from '../../model/config/address-ranges.ts';
import { createNetwork, type NetworkRequest } from './cluster-network.ts';

/** Creates a network on an engine that has 192.168.208.0/20 and offers `offered`. Returns the network's ranges. */
async function create(offered: string | undefined, request: Partial<NetworkRequest>): Promise<readonly string[]> {
  const existing = '192.168.208.0/20';
  let created: readonly string[] = [];
  const engine = {
    listNetworks: () => Promise.resolve([{ IPAM: { Config: [{ Subnet: existing }] } }, { IPAM: { Config: null } }]),
    getNetwork: () => ({ inspect: () => Promise.resolve({ IPAM: { Config: [{ Subnet: offered }] } }) }),
    createNetwork: ({ IPAM }: Docker.NetworkCreateOptions) => {
      created = IPAM?.Config?.map(({ Subnet = '' }) => Subnet) ?? [];
      if (created.some((cidr) => rangesOverlap(cidr, existing))) return Promise.reject(new Error('Pool overlaps'));
      if (IPAM === undefined && offered === undefined)
        return Promise.reject(new Error('all predefined address pools have been fully subnetted'));
      return Promise.resolve({ id: 'id', remove: () => Promise.resolve() });
    },
  };
  const defaults = { name: 'nodes', labels: {}, reserved: ['172.16.0.0/16'], hostRoutes: ['0.0.0.0/0'] };
  await createNetwork(engine as unknown as Docker, { ...defaults, ...request });
  return created;
}

test.each([
  ['172.18.0.0/16', {}, ['172.18.0.0/16']],
  ['172.18.0.0/16', { reserved: ['172.16.0.0/12'] }, ['192.168.224.0/24']],
  ['172.18.0.0/16', { hostRoutes: ['172.18.4.0/24'] }, ['192.168.224.0/24']],
  ['192.168.0.0/20', { reserved: ['192.168.0.0/16'] }, ['10.213.213.0/24']],
  [undefined, {}, ['192.168.224.0/24']],
])('if the engine offers %s, the request %j gets %j', async (offered, request, ranges) => {
  expect(await create(offered, request)).toEqual(ranges);
});
