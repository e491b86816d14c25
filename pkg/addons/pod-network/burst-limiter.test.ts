import { VirtualClock } from '../../base/clock.ts';
import { runServices } from '../../base/lifecycle.ts';
import { silentLogger } from '../../base/log.ts';
import { aborted } from '../../base/signals.ts';
import { advanceSeconds } from '../../client/testing/virtual-time.ts';
import type { CommandRunner } from '../../base/iptables/iptables.ts';
import { burstBytes, BurstLimiter } from './burst-limiter.ts';
import { parseResult, type Attachments, type PodAttachment } from './policy/cni-results.ts';

/** The libcni cache entry of a pod whose traffic is limited in the given directions. */
function result(name: string, bandwidth: object): PodAttachment {
  const cached = {
    cniArgs: [['K8S_POD_NAME', name]],
    capabilityArgs: { bandwidth },
    result: {
      ips: [{ address: '172.16.1.2/24' }],
      interfaces: [
        { name: 'cni0' },
        { name: `veth${name}` },
        { name: 'eth0', sandbox: '/run/netns/1' },
        { name: `bwp${name}` },
      ],
    },
  };
  const parsed = parseResult(JSON.stringify(cached));
  if (parsed === undefined) throw new Error('not a result');
  return parsed;
}

test("parses a pod's bandwidth limits as written by containerd and other runtimes", () => {
  const both = [
    { device: 'vetha', bitsPerSecond: 1_000_000 },
    { device: 'bwpa', bitsPerSecond: 2_000_000 },
  ];
  expect(result('a', { IngressRate: 1_000_000, EgressRate: 2_000_000 }).limits).toEqual(both);
  expect(result('a', { ingressRate: 1_000_000, egressRate: 2_000_000 }).limits).toEqual(both);
  // containerd names both directions, with 0 for one without a limit.
  expect(result('a', { IngressRate: 0, EgressRate: 2_000_000 }).limits).toEqual([both[1]]);
  expect(result('a', {}).limits).toEqual([]);
});

test('a burst is 100 ms of traffic, bounded by the needs of a connection and the maximum of tc', () => {
  expect([1_000, 10_000_000, 1e15].map(burstBytes)).toEqual([15_000, 125_000, 536_870_912]);
});

test('changes each burst once, tries again after a failure, and runs nothing for pods without limits', async () => {
  const clock = new VirtualClock(0);
  let attached: readonly PodAttachment[] = [result('a', {})];
  let notify = (): void => undefined;
  const attachments: Attachments = {
    name: 'attachments',
    run: aborted,
    list: () => attached,
    onChange: (listener) => (notify = listener),
  };
  let response = { code: 0, stdout: '', stderr: '' };
  const commands: string[] = [];
  const run: CommandRunner = (executable, _, input) => {
    commands.push(`${executable} ${input.trim()}`);
    return Promise.resolve(response);
  };
  const stop = new AbortController();
  const running = runServices([new BurstLimiter({ attachments, run, clock, logger: silentLogger })], stop.signal);
  const change = async (...rows: readonly PodAttachment[]): Promise<readonly string[]> => {
    attached = rows;
    notify();
    await advanceSeconds(clock, 0.1);
    return commands.splice(0);
  };
  expect(await change(result('a', {}))).toEqual([]);
  const slow = result('b', { IngressRate: 10_000_000 });
  const command = 'tc qdisc change dev vethb root handle 1: tbf rate 10000000bit burst 125000b latency 25ms';
  expect(await change(slow)).toEqual([command]);
  expect(await change(slow, result('a', {}))).toEqual([]);

  response = { code: 1, stdout: '', stderr: 'RTNETLINK answers: Device or resource busy\nCommand failed -:1\n' };
  expect((await change(result('c', { IngressRate: 10_000_000 }))).length).toBeGreaterThan(1);
  response = { code: 1, stdout: '', stderr: 'Cannot find device "vethc"\nCommand failed -:1\n' };
  await advanceSeconds(clock, 10);
  commands.splice(0);
  await advanceSeconds(clock, 600);
  expect(commands).toEqual([]);
  stop.abort(new Error('test over'));
  await running;
});
