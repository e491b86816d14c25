import { spawn, spawnSync, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { installed, testWith, userNamespaces } from '../../../pkg/base/testing/host-features.ts';
import { Iptables, type CommandRunner } from '../../../pkg/base/iptables/iptables.ts';

const test = testWith(userNamespaces, installed('iptables-nft'));

let holder: ChildProcessWithoutNullStreams;
beforeAll(async () => {
  holder = spawn('unshare', ['--map-root-user', '--net', 'sh', '-c', 'echo; cat']);
  await once(holder.stdout, 'data');
});
afterAll(() => void holder.stdin.end());

const run: CommandRunner = (command, args, input) => {
  const enter = ['--target', `${holder.pid}`, '--user', '--net', '--preserve-credentials', command, ...args];
  const { status, stdout, stderr } = spawnSync('nsenter', enter, { input, encoding: 'utf8' });
  return Promise.resolve({ code: status ?? 1, stdout, stderr });
};

/** Returns the chains and rules of 400 Services, in the order and the spelling of iptables-save. */
function services(first: number): { readonly chains: readonly string[]; readonly rules: readonly string[] } {
  const ports = Array.from({ length: 400 }, (_, index) => first + index);
  return {
    chains: ['ALL', ...ports.map((port) => `SVC-${port}`)],
    rules: [
      ...ports.map((port) => `-A ALL -p tcp -m tcp --dport ${port} -m comment --comment "a service" -j SVC-${port}`),
      ...ports.map(
        (port) => `-A SVC-${port} -p tcp -m comment --comment "a pod" -j DNAT --to-destination 192.0.2.1:80`,
      ),
    ],
  };
}

test('the nft back end writes and replaces more rules than a user namespace can send at once', async () => {
  const iptables = new Iptables('nft', run);
  const declare = (chains: readonly string[]): readonly string[] => chains.map((name) => `:${name} - [0:0]`);
  const [before, after, jump] = [services(1000), services(1200), '-A OUTPUT -j ALL'];
  const accept = ['*filter', '-A INPUT -j ACCEPT', 'COMMIT'];
  const first = [...accept, '*nat', ...declare(before.chains), ...before.rules, jump, 'COMMIT', ...accept, ''];
  await iptables.restore(first.join('\n'));
  expect(await iptables.rules('nat')).toEqual([jump, ...before.rules]);
  expect(await iptables.rules('filter')).toHaveLength(2);

  const gone = before.chains.filter((name) => !after.chains.includes(name));
  const changes = [...declare([...after.chains, ...gone]), ...after.rules, ...gone.map((name) => `-X ${name}`)];
  await iptables.restore(['*nat', ...changes, 'COMMIT', ''].join('\n'));
  expect([await iptables.chains('nat'), await iptables.rules('nat')]).toEqual([after.chains, [jump, ...after.rules]]);
}, 60_000);
