import { featuresOfVersion } from '../../api/features/features-of-version.ts';
import { jobs } from '../../client/resources.ts';
import { change } from '../../client/testing/idempotence/steps.ts';
import { runScript } from '../testing/virtual-cluster.ts';

test.each([
  ['1.34', '2030-01-09T12:00:00Z'],
  ['1.36', undefined],
] as const)('in %s, the start time of a suspended Job is %s', async (version, startTime) => {
  const { server } = await runScript('job-controller', {
    steps: { 5: change(jobs, 'web', { spec: { suspend: true } }) },
    features: featuresOfVersion(version),
  });
  expect(server.get(jobs, 'default/web')?.status.startTime).toBe(startTime);
});
