import type { Node } from '../../generated/types/core-v1.ts';
import type { CommandRunner } from '../../base/iptables/iptables.ts';
import { syncBalancerAddresses } from './balancer-addresses.ts';

const self = (addresses: string): Node => ({
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name: 'w1', annotations: { 'coxswain.io/load-balancer-addresses': addresses } },
  spec: {},
  status: { addresses: [{ type: 'InternalIP', address: '192.168.1.101' }] },
});

const shown = `1: lo    inet 127.0.0.1/8 scope host lo\\       valid_lft forever preferred_lft forever
7: eth0    inet 192.168.1.101/24 scope global eth0\\       valid_lft forever preferred_lft forever
7: eth0    inet 192.168.1.9/32 scope global eth0\\       valid_lft forever preferred_lft forever
7: eth0    inet 192.168.1.200/32 metric 158 scope global eth0\\       valid_lft forever preferred_lft forever
7: eth0    inet6 fd00::7/64 scope global \\       valid_lft forever preferred_lft forever
`;

test('adds assigned addresses, removes only its own, and notifies neighbors', async () => {
  const calls: string[] = [];
  const later = { isFirst: false };
  const run = (
    command: string,
    args: readonly string[],
    input: string,
  ): Promise<{ code: number; stdout: string; stderr: string }> => {
    calls.push([command, ...args, input].join(' ').trim());
    return Promise.resolve({ code: 0, stdout: shown, stderr: '' });
  };
  expect(await syncBalancerAddresses(self('192.168.1.200'), run, later)).toEqual([]);
  calls.length = 0;
  expect(await syncBalancerAddresses(self('192.168.1.201,fd00::200'), run, later)).toEqual([
    'addr del 192.168.1.200/32 dev eth0',
    'addr add 192.168.1.201/32 dev eth0 metric 158',
    'addr add fd00::200/128 dev eth0 nodad metric 158',
  ]);
  expect(calls.filter((call) => call.startsWith('arping'))).toEqual(['arping -U -c 2 -w 2 -I eth0 192.168.1.201']);
});

test('neighbors are notified although one address is rejected', async () => {
  const announced: unknown[] = [];
  const run: CommandRunner = (command, args) => {
    if (command === 'arping') announced.push(args.at(-1));
    return Promise.resolve({ code: args.includes('-batch') ? 1 : 0, stdout: shown, stderr: 'IPv6 is disabled' });
  };
  await expect(syncBalancerAddresses(self('192.168.1.201,fd00::200'), run, { isFirst: false })).rejects.toThrow('IPv6');
  expect(announced).toEqual(['192.168.1.201']);
});
