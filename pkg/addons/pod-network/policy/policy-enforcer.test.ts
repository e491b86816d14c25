import { rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { VirtualClock } from '../../../base/clock.ts';
import { runServices } from '../../../base/lifecycle.ts';
import { silentLogger } from '../../../base/log.ts';
import { SeededRandom } from '../../../base/random.ts';
import { aborted } from '../../../base/signals.ts';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { Informer } from '../../../client/informer.ts';
import { namespaces, networkPolicies, nodes, pods } from '../../../client/resources.ts';
import { FakeApiServer } from '../../../client/testing/fake-api-server.ts';
import { MemoryTransport } from '../../../client/testing/memory-transport.ts';
import { advanceSeconds } from '../../../client/testing/virtual-time.ts';
import { type CommandRunner, Iptables } from '../../../base/iptables/iptables.ts';
import { MemoryTables } from '../../../base/iptables/testing/memory-tables.ts';
import { CniResults, type PodAttachment, type RefreshableAttachments } from './cni-results.ts';
import { PolicyEnforcer } from './policy-enforcer.ts';

/** Keeps the verdict of each address in the map of one direction, as the scripts change it. */
class Kernel {
  exists = false;
  scripts = 0;
  hasNft = true;
  readonly tables = new MemoryTables();
  readonly ingress = new Map<string, string>();
  readonly run: CommandRunner = (command, args, input) => {
    const ofTables = this.tables.run(command, args, input);
    if (ofTables !== undefined) return Promise.resolve(ofTables);
    if (!this.hasNft) return Promise.resolve({ code: 1, stdout: '', stderr: 'Protocol not supported\n' });
    if (args[0] === '-t') return Promise.resolve({ code: this.exists ? 0 : 1, stdout: '', stderr: '' });
    this.scripts++;
    for (const line of input.split('\n')) {
      if (line.startsWith('delete table')) this.ingress.clear();
      this.exists = line.startsWith('delete table') ? false : this.exists || line.startsWith('add');
      const [, verb, elements = ''] = /^(add|delete) element \S+ \S+ ingress-pods-ipv4 \{ (.*) \}/.exec(line) ?? [];
      for (const element of elements.split(', ').filter((text) => text !== '')) {
        const [address = '', verdict = ''] = element.split(' : ');
        if (verb === 'add') this.ingress.set(address, verdict.split('-')[0] as string);
        else this.ingress.delete(address);
      }
    }
    return Promise.resolve({ code: 0, stdout: '', stderr: '' });
  };
}

const pod = (name: string, ip: string | undefined, uid = name): object => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, namespace: 'default', uid, labels: { app: name } },
  spec: { nodeName: 'w1', containers: [{ name: 'main', image: 'nginx' }] },
  status: { phase: 'Running', ...(ip !== undefined && { podIPs: [{ ip }] }) },
});

test('rules exist only while there are policies, and a pod has its own before the API knows its address', async () => {
  const clock = new VirtualClock(Date.parse('2026-11-20T14:00:00Z'));
  const deps = { clock, random: new SeededRandom(3), logger: silentLogger };
  const server = new FakeApiServer(deps);
  const transport = new MemoryTransport(server);
  const client = transport.client(deps);
  const kernel = new Kernel();
  const informer = new Informer(client, nodes, {}, deps);
  const web = { key: 'default/web', uid: 'web', addresses: ['172.16.1.2'], limits: [] };
  let attached: readonly PodAttachment[] = [web];
  let notify = (): void => undefined;
  const attachments: RefreshableAttachments = {
    refresh: () => Promise.resolve(),
    name: 'attachments',
    run: aborted,
    list: () => attached,
    onChange: (listener) => (notify = listener),
  };
  const enforcer = new PolicyEnforcer('w1', {
    ...deps,
    client,
    nodes: informer,
    attachments: () => attachments,
    run: kernel.run,
    iptables: (family) => new Iptables('nft', kernel.run, family),
  });
  server.seed(nodes, {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name: 'w1' },
    spec: { podCIDRs: ['172.16.1.0/24'] },
    status: {},
  });
  server.seed(namespaces, { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'default' } });
  server.seed(pods, pod('web', '172.16.1.2') as never);
  // This pod has lost its address in a reboot, so the next pod with that address must not be open.
  server.seed(pods, pod('former', '172.16.1.3') as never);
  const reports: unknown[] = [];
  enforcer.onChange(() => reports.push([enforcer.hasRules, kernel.exists]));
  const stop = new AbortController();
  const running = runServices([informer, enforcer], stop.signal);
  await advanceSeconds(clock, 600);
  expect(Object.keys(transport.takeCalls()).sort()).toEqual([
    ...['list networkpolicies', 'list nodes', 'watch networkpolicies', 'watch nodes'],
  ]);
  expect([kernel.exists, kernel.scripts]).toEqual([false, 0]);

  server.seed(networkPolicies, {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: 'closed', namespace: 'default' },
    spec: { podSelector: { matchLabels: { app: 'db' } } },
  });
  await advanceSeconds(clock, 1);
  expect([...kernel.ingress]).toEqual([['172.16.1.2', 'accept']]);
  server.seed(pods, pod('db', undefined) as never);
  attached = [web, { key: 'default/db', uid: 'db', addresses: ['172.16.1.3'], limits: [] }];
  notify();
  await advanceSeconds(clock, 0.1);
  expect([...kernel.ingress]).toEqual([
    ['172.16.1.2', 'accept'],
    ['172.16.1.3', 'goto pods'],
  ]);

  const { scripts } = kernel;
  await advanceSeconds(clock, 300);
  expect(kernel.scripts).toBe(scripts);
  kernel.exists = false;
  await advanceSeconds(clock, 61);
  expect([kernel.exists, kernel.ingress.size]).toEqual([true, 2]);
  expect(kernel.tables.text()).not.toContain('COXSWAIN-NP');
  server.remove(networkPolicies, 'default/closed');
  await advanceSeconds(clock, 1);
  expect([kernel.exists, enforcer.problem]).toEqual([false, undefined]);
  expect(reports).toEqual([
    [false, false],
    [true, true],
    [false, true],
  ]);

  kernel.hasNft = false;
  server.seed(networkPolicies, {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: 'closed', namespace: 'default' },
    spec: { podSelector: {} },
  });
  await advanceSeconds(clock, 1);
  expect(enforcer.hasRules).toBe(true);
  expect(kernel.tables.text()).toContain('-A FORWARD -j COXSWAIN-NP-EGRESS');
  server.remove(networkPolicies, 'default/closed');
  await advanceSeconds(clock, 1);
  expect(kernel.tables.text()).not.toContain('COXSWAIN-NP');
  stop.abort(new Error('test over'));
  await running;
  expect(clock.pendingTimers).toBe(0);
});

test("reads addresses from the runtime's cache, the newest owner last", async () => {
  const directory = temporaryDirectory('results-');
  const results = new CniResults(directory, silentLogger);
  const write = (id: string, name: string, address: string): Promise<void> =>
    writeFile(
      path.join(directory, `coxswain-${id}-eth0`),
      JSON.stringify({
        cniArgs: [
          ['K8S_POD_NAMESPACE', 'default'],
          ['K8S_POD_NAME', name],
          ['K8S_POD_UID', 'u'],
        ],
        result: { ips: [{ address: `${address}/24` }] },
      }),
    );
  await write('a', 'web', '172.16.1.2');
  await writeFile(path.join(directory, 'cni-loopback-a-lo'), '{}');
  await writeFile(path.join(directory, 'coxswain-half-eth0'), '{"cniArgs":[["K8S_');
  const stop = new AbortController();
  const changed = (): Promise<void> => new Promise((resolve) => results.onChange(resolve));
  const first = changed();
  const running = results.run(stop.signal);
  await first;
  const second = changed();
  await write('b', 'db', '172.16.1.3');
  await second;
  expect(results.list()).toEqual([
    { key: 'default/web', uid: 'u', addresses: ['172.16.1.2'], limits: [] },
    { key: 'default/db', uid: 'u', addresses: ['172.16.1.3'], limits: [] },
  ]);
  const third = changed();
  await rm(path.join(directory, 'coxswain-a-eth0'));
  await third;
  expect(results.list()).toHaveLength(1);
  stop.abort(new Error('test over'));
  await running;
});
