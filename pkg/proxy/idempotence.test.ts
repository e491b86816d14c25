import { testIdempotence } from '../base/testing/idempotence.ts';
import { Iptables, type CommandRunner } from '../base/iptables/iptables.ts';
import { faultyRunner } from '../base/iptables/testing/faulty-runner.ts';
import { IptablesWriter } from './iptables/iptables-writer.ts';
import { IpvsWriter } from './ipvs/ipvs-writer.ts';
import { NftablesWriter } from './nftables/nftables-writer.ts';
import type { RuleWriter } from './rule-writer.ts';
import { MemoryKernel } from './testing/memory-kernel.ts';
import { ProxyRig } from './testing/proxy-rig.ts';

interface Node {
  readonly kernel: MemoryKernel;
  /** Services by number. */
  readonly services: Set<number>;
  /** The problem that the last proxy reports. */
  problem: string | undefined;
}

const writers: Readonly<Record<string, (run: CommandRunner) => RuleWriter>> = {
  iptables: (run) => new IptablesWriter(new Iptables('nft', run)),
  nftables: (run) => new NftablesWriter(run, 'IPv4'),
  ipvs: (run) =>
    new IpvsWriter({ scheduler: 'rr', excludeCidrs: ['10.1.0.0/16'] }, new Iptables('nft', run), run, 'IPv4'),
};

const command = async (kernel: MemoryKernel, line: string): Promise<unknown> => {
  const [executable = '', ...args] = line.split(' ');
  return kernel.run(executable, args, '');
};

describe.each(Object.entries(writers))('%s', (_, writerOf) => {
  testIdempotence<Node>('the rules of Services', {
    world: () => ({ kernel: new MemoryKernel(), services: new Set([1, 2]), problem: undefined }),
    directory: () => '/nowhere',
    run: async (node, faultyRun) => {
      const rig = new ProxyRig();
      for (const index of node.services) rig.serve(index);
      rig.start('IPv4', writerOf(faultyRunner(node.kernel.run, faultyRun)));
      await rig.advanceSeconds(5);
      node.problem = rig.problem;
      await rig.end();
    },
    outcome: ({ kernel, problem }) => ({ kernel: kernel.picture, problem }),
    changes: {
      'rules of their own': async ({ kernel }) => {
        await command(kernel, 'iptables-nft -t nat -N MINE');
        await command(kernel, 'iptables-nft -t nat -A MINE -j ACCEPT');
        await command(kernel, 'iptables-nft -t nat -I PREROUTING -j MINE');
        await command(kernel, 'iptables-nft -t filter -A INPUT -p tcp --dport 22 -j ACCEPT');
      },
      'a virtual server of their own': ({ kernel }) => kernel.servers.set('10.1.0.9:80', new Map()),
      'a virtual server for marked packets': ({ kernel }) => (kernel.marked = '192.168.1.7:0'),
    },
  });
});
