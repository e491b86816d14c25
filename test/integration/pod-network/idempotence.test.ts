import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { VirtualClock } from '../../../pkg/base/clock.ts';
import { runServices } from '../../../pkg/base/lifecycle.ts';
import { silentLogger } from '../../../pkg/base/log.ts';
import { SeededRandom } from '../../../pkg/base/random.ts';
import { testIdempotence } from '../../../pkg/base/testing/idempotence.ts';
import type { FaultyRun } from '../../../pkg/base/testing/faulty-run.ts';
import { Informer } from '../../../pkg/client/informer.ts';
import { nodes } from '../../../pkg/client/resources.ts';
import { FakeApiServer } from '../../../pkg/client/testing/fake-api-server.ts';
import { MemoryTransport } from '../../../pkg/client/testing/memory-transport.ts';
import { advanceSeconds } from '../../../pkg/client/testing/virtual-time.ts';
import type { Node } from '../../../pkg/generated/types/core-v1.ts';
import { Iptables } from '../../../pkg/base/iptables/iptables.ts';
import { faultyRunner } from '../../../pkg/base/iptables/testing/faulty-runner.ts';
import { NodeNetwork } from '../../../pkg/addons/pod-network/node-network.ts';
import { Kernel } from '../../../pkg/addons/pod-network/testing/kernel.ts';

interface World {
  readonly directory: string;
  readonly kernel: Kernel;
  problem: string | undefined;
}

const makeNode = (index: number, annotations = {}): Node => ({
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name: `w${index}`, annotations },
  spec: { podCIDRs: [`172.16.${index}.0/24`] },
  status: { addresses: [{ type: 'InternalIP', address: `192.168.1.10${index}` }] },
});

async function run(world: World, faultyRun: FaultyRun, hasPolicies: boolean): Promise<void> {
  const clock = new VirtualClock(Date.parse('2026-11-20T14:00:00Z'));
  const deps = { clock, random: new SeededRandom(3), logger: silentLogger };
  const server = new FakeApiServer(deps);
  server.seed(nodes, makeNode(1, { 'coxswain.io/load-balancer-addresses': '192.168.1.200' }));
  for (const index of [2, 3]) server.seed(nodes, makeNode(index));
  const client = new MemoryTransport(server).client(deps);
  const informer = new Informer(client, nodes, {}, deps);
  const command = faultyRunner(world.kernel.run, faultyRun);
  const network = new NodeNetwork(
    {
      nodeName: 'w1',
      clusterCidrs: ['172.16.0.0/16'],
      tunnel: 'auto',
      cniConfDir: path.join(world.directory, 'net.d'),
      mtu: 1500,
    },
    {
      ...deps,
      policies: { hasRules: hasPolicies, onChange: () => undefined },
      client,
      nodes: informer,
      iptables: () => new Iptables('nft', command),
      run: command,
    },
  );
  const stop = new AbortController();
  const running = runServices([informer, network], stop.signal);
  await advanceSeconds(clock, 5);
  world.problem = network.problem;
  stop.abort(new Error('test over'));
  await running;
}

function outcome({ directory, kernel, problem }: World): unknown {
  const config = path.join(directory, 'net.d');
  const names = existsSync(config) ? readdirSync(config).filter((name) => name.endsWith('.conflist')) : [];
  return {
    problem,
    files: names.map((name) => [name, readFileSync(path.join(config, name), 'utf8')]),
    routes: [...kernel.routes],
    devices: [...kernel.devices],
    addresses: [...kernel.addresses],
    announced: [...kernel.announced],
    rules: kernel.tables.text().split('\n').sort(),
  };
}

describe.each([false, true])('with policies: %s', (hasPolicies) => {
  testIdempotence<World>('the network of pods', {
    world: () => ({
      directory: mkdtempSync(path.join(tmpdir(), 'network-')),
      kernel: new Kernel(),
      problem: undefined,
    }),
    directory: ({ directory }) => directory,
    run: async (world, faultyRun) => run(world, faultyRun, hasPolicies),
    outcome,
    // Policies do not affect how user changes are handled, so test them only once.
    changes: hasPolicies
      ? {}
      : {
          'the CNI configuration by adding a network': ({ directory }) => {
            mkdirSync(path.join(directory, 'net.d'), { recursive: true });
            writeFileSync(path.join(directory, 'net.d/87-podman.conflist'), '{}');
          },
          'the kernel state by adding rules and addresses': ({ kernel }) => {
            kernel.tables.run(
              'iptables-nft',
              ['-t', 'filter', '-I', 'FORWARD', '-s', '10.8.0.0/24', '-j', 'ACCEPT'],
              '',
            );
            kernel.addresses.set('192.168.1.150', 'scope global secondary eth0');
          },
        },
    end: ({ directory }) => rmSync(directory, { recursive: true }),
  });
});
