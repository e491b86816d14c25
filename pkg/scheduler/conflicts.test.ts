import { checkDns1123Subdomain } from '../api/names.ts';
import { pods, resourceClaims } from '../client/resources.ts';
import type { Trial } from '../client/testing/idempotence/component-idempotence.ts';
import { runTrial, testConflicts } from '../client/testing/idempotence/conflicts.ts';
import { MemoryCluster } from '../client/testing/idempotence/memory-cluster.ts';
import { inOrder, type Step } from '../client/testing/idempotence/steps.ts';
import { uncoveredWrites } from '../client/testing/idempotence/uncovered-writes.ts';
import {
  gpu,
  node,
  others,
  pod,
  scheduler,
  schedulerOfVersion,
  trials,
  trialsOf138,
} from './testing/scheduler-trials.ts';

for (const [name, trial] of trials) testConflicts(name, scheduler, trial);
for (const [name, trial] of trialsOf138) testConflicts(name, schedulerOfVersion('1.38'), trial);

const extended = (name: string): Trial => ({
  start: inOrder(node, gpu, pod(name, { 'example.com/gpu': '1' })),
  others,
});

test('every write is covered', async () => {
  // The next test includes this conflict, after which the scheduler removes the claim again. The first five
  // conflicts go to the nomination.
  const conflict: Step = ({ server }) => server.failNext(6, 409, 'Conflict', (_, url) => url.endsWith('/user/status'));
  const undone = { others, start: inOrder(extended('user').start as Step, conflict) };
  const cases = [...trials.map(([, trial]) => trial), undone].map((trial) => [scheduler, trial] as const);
  for (const [, trial] of trialsOf138) cases.push([schedulerOfVersion('1.38'), trial]);
  // The count of a repeated Event is not part of the state that the trials compare.
  expect(await uncoveredWrites(__dirname, cases)).toEqual([expect.stringMatching(/^framework.pod-events/)]);
});

// The name of the claim is random, so the states of two runs differ.
test.each(['x', 'e.', '.o'])(
  'an extended resource gets one claim with a valid name after any conflict',
  async (filler) => {
    const trial = extended(`${'p'.padEnd(252, filler)}z`);
    for (let atWrite = 0; ; atWrite++) {
      const cluster = new MemoryCluster();
      await trial.start(cluster);
      await runTrial(cluster, scheduler, trial, { kind: 'conflicting', atWrite });
      const names = cluster.server.all(resourceClaims).map(({ metadata }) => metadata.name ?? '');
      expect(names.map(checkDns1123Subdomain)).toEqual([[]]);
      expect(cluster.server.all(pods)).toMatchObject([
        { spec: { nodeName: 'one' }, status: { extendedResourceClaimStatus: { resourceClaimName: names[0] } } },
      ]);
      if (cluster.traffic.failed.size === 0) break;
    }
  },
);
