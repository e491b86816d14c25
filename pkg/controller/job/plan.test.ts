import { defaultFeatures } from '../../api/testing/default-features.ts';
import type { Job } from '../../generated/types/batch-v1.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { planJob } from './plan.ts';

test('at most 500 pods are uncounted at a time, and the others are counted later', () => {
  let job = { metadata: { name: 'j' }, spec: { completions: 600, parallelism: 600, template: {} } } as Job;
  let pods = Array.from({ length: 600 }, (_, index) => {
    const metadata = { name: `p${index}`, uid: `u${index}`, finalizers: ['batch.kubernetes.io/job-tracking'] };
    return { metadata, spec: {}, status: { phase: 'Succeeded' } } as unknown as Pod;
  });
  const syncs = [];
  for (let sync = 0; sync < 3; sync++) {
    const { status, release, create } = planJob(job, pods, 0, defaultFeatures);
    syncs.push([status.uncountedTerminatedPods?.succeeded?.length ?? 0, status.succeeded, create.length]);
    job = { ...job, status };
    pods = pods.filter((pod) => !release.includes(pod));
  }
  expect(syncs).toEqual([
    [500, 0, 0],
    [100, 500, 0],
    [0, 600, 0],
  ]);
});
