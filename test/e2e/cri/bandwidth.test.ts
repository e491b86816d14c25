import { execFileSync } from 'node:child_process';
import { engines, type Engine } from './engines.ts';
import { podConfig } from './pods.ts';

describe.each(engines)('%s', (_, start) => {
  let engine: Engine;
  beforeAll(async () => {
    engine = await start();
  });
  afterAll(async () => {
    await engine?.stop();
  });

  test('the plugin limits what a pod receives and sends to its annotations, until the pod ends', async () => {
    const { cri } = engine;
    const rates = (): readonly string[] =>
      [
        ...execFileSync('tc', ['qdisc', 'show'])
          .toString()
          .matchAll(/tbf .* rate (\S+)/g),
      ]
        .map((match) => match[1] ?? '')
        .sort();
    const annotations = { 'kubernetes.io/ingress-bandwidth': '10M', 'kubernetes.io/egress-bandwidth': '5M' };
    const sandbox = await cri.runPodSandbox(podConfig({ annotations }));
    expect(rates()).toEqual(['10Mbit', '5Mbit']);
    await cri.stopPodSandbox(sandbox);
    expect(rates()).toEqual([]);
    await cri.removePodSandbox(sandbox);
  });

  test('an invalid limit is rejected', async () => {
    const refused = engine.cri.runPodSandbox(podConfig({ annotations: { 'kubernetes.io/ingress-bandwidth': '10' } }));
    await expect(refused).rejects.toThrow(
      'reading pod bandwidth annotations: resource is unreasonably small (< 1kbit)',
    );
  });
});
