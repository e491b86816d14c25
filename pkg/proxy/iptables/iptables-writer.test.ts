import { expect, test } from '@jest/globals';
import { Iptables, type CommandRunner } from '../../base/iptables/iptables.ts';
import type { ServicePortModel } from '../service-model.ts';
import { IptablesWriter } from './iptables-writer.ts';
import { mostCommented } from './render.ts';

const options = {
  podTraffic: undefined,
  masqueradeAll: false,
  masqueradeBit: 14,
  nodePortIps: { allBut: undefined },
  nodeIps: [],
};

/** A Service with this many backends. */
const port = (backends: number): ServicePortModel => ({
  ...{ id: 'a/web', service: 'a/web', protocol: 'TCP', clusterIp: '10.96.0.7', port: 80, nodePort: 0, healthPort: 0 },
  ...{ externalIps: [], loadBalancerIps: [], sourceRanges: [], affinitySeconds: 0, readyHere: [], serving: [] },
  ...{ externalLocal: false, internalLocal: false, local: [] },
  cluster: Array.from({ length: backends }, (_, n) => ({ ip: `172.16.${n >> 8}.${n & 255}`, port: 80, local: false })),
});

test('writes all rules and jumps in one transaction, with comments only if there are few backends', async () => {
  const inputs: string[] = [];
  const run: CommandRunner = (command, _, input) => {
    if (command.endsWith('-restore')) inputs.push(input);
    return Promise.resolve({ code: 0, stdout: '', stderr: '' });
  };
  const writer = new IptablesWriter(new Iptables('legacy', run));
  for (const backends of [mostCommented, mostCommented + 1]) await writer.write([port(backends)], options, true);
  const [few = '', many = ''] = inputs;
  expect(inputs).toHaveLength(2);
  expect(few).toContain('--comment "a/web -> 172.16.0.1:80"');
  expect(many).not.toContain('a/web ->');
  for (const input of inputs) {
    expect(input.match(/^\*\w+$/gm)).toEqual(['*nat', '*filter', '*mangle']);
    expect(input).toMatch(/^-I OUTPUT -m comment --comment "kubernetes service portals" -j KUBE-SERVICES$/m);
    expect(input).toContain('--comment "a/web cluster IP"');
  }
});
