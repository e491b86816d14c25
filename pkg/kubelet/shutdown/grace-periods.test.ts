import type { Pod } from '../../generated/types/core-v1.ts';
import { podsByStep, shutdownSteps } from './grace-periods.ts';

function pod(priority: number): Pod {
  return { apiVersion: 'v1', kind: 'Pod', metadata: {}, spec: { priority, containers: [] }, status: {} };
}
const none = { shutdownGracePeriodMs: 0, shutdownGracePeriodCriticalPodsMs: 0, shutdownGracePeriodByPodPriority: [] };

test('critical pods get the final part of the total grace period', () => {
  const fields = { ...none, shutdownGracePeriodMs: 30_000, shutdownGracePeriodCriticalPodsMs: 10_000 };
  expect(shutdownSteps(fields)).toEqual([
    { priority: 0, graceSeconds: 20 },
    { priority: 2_000_000_000, graceSeconds: 10 },
  ]);
  expect(shutdownSteps(none)).toEqual([]);
});

test('a pod belongs to the last step that is not above its priority, or to the first', () => {
  const steps = shutdownSteps({
    ...none,
    shutdownGracePeriodByPodPriority: [
      { priority: 100_000, shutdownGracePeriodSeconds: 10 },
      { priority: 0, shutdownGracePeriodSeconds: 60 },
      { priority: 1000, shutdownGracePeriodSeconds: 120 },
    ],
  });
  const pods = [-5, 0, 999, 1000, 99_999, 100_000, 2_000_001_000].map(pod);
  expect(
    podsByStep(steps, pods).map((step) => [step.graceSeconds, step.pods.map(({ spec }) => spec.priority)]),
  ).toEqual([
    [60, [-5, 0, 999]],
    [120, [1000, 99_999]],
    [10, [100_000, 2_000_001_000]],
  ]);
});
