// How the prober counts and reports each outcome of a probe.
import { VirtualDependencies } from '../../base/testing/service-rig.ts';
import { stub } from '../../base/testing/stub.ts';
import { webPod } from '../testing/web-pod.ts';
import type { ProbeResult } from './http-probe.ts';
import { Prober } from './prober.ts';

function probing(outcome: ProbeResult['outcome']) {
  const deps = {
    ...new VirtualDependencies(),
    runProbe: jest.fn(async (): Promise<ProbeResult> => ({ outcome, output: 'text' })),
    events: { container: jest.fn() },
    hostIp: () => '192.0.2.1',
    onChange: jest.fn(),
  };
  const prober = new Prober(stub(deps));
  const pod = webPod({ containers: [{ name: 'app', livenessProbe: { periodSeconds: 10 } }] });
  const containers = [
    { id: 'c', name: 'app', state: 'CONTAINER_RUNNING', startedAtNs: (deps.clock.nowMs() + 1) * 1e6 },
  ];
  prober.follow(pod, stub({ containers, sandboxes: [] }), () => ({}));
  return { ...deps, pod, prober };
}

test.each([
  ['warning', 'successful', 1, 'ProbeWarning', 'Liveness probe warning: text'],
  ['failure', 'failed', 1, 'Unhealthy', 'Liveness probe failed: text'],
  ['unknown', 'unknown', 3, 'Unhealthy', 'Liveness probe errored and resulted in unknown state: text'],
] as const)('the outcome %s counts as %s after %i attempts', async (outcome, result, attempts, reason, message) => {
  const { clock, pod, prober, runProbe, events } = probing(outcome);
  await clock.advanceAsync(15_000);
  expect(runProbe).toHaveBeenCalledTimes(attempts);
  expect(events.container.mock.calls).toEqual([[pod, 'app', 'Warning', reason, message]]);
  expect(prober.counts()).toMatchObject([{ result, count: 1 }]);
  await clock.advanceAsync(20_000);
  expect(prober.livenessFailed('c')).toBe(outcome === 'failure');
  prober.stop();
  expect(clock.pendingTimers).toBe(0);
});

test('ignores a result that arrives after its pod has ended', async () => {
  const { clock, prober, events, runProbe } = probing('failure');
  clock.advance(15_000);
  prober.forgetPod('u');
  await clock.advanceAsync(60_000);
  expect(runProbe).toHaveBeenCalledTimes(1);
  expect(events.container).not.toHaveBeenCalled();
});
