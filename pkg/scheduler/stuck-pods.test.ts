import { deviceClasses, persistentVolumes, pods, resourceClaims } from '../client/resources.ts';
import { change, create, inOrder, remove, type Step } from '../client/testing/idempotence/steps.ts';
import { attemptsEvery, type StuckState, testStuckState } from '../client/testing/idempotence/stuck-objects.ts';
import { claimSpec, claimUser, gpu, node, pod, scheduler, starts } from './testing/scheduler-trials.ts';

const badSelector = { selectors: [{ cel: { expression: 'device.attributes["gpu.com"].absent == 1' } }] };
const states: Readonly<Record<string, StuckState>> = {
  'a pod that does not fit': { start: pod('large', { cpu: '3' }), shows: /Insufficient cpu/, requestsMax: 0 },
  'a pod without its claim': { start: claimUser, shows: /"status":\{"phase":"Pending"\}/, requestsMax: 0 },
  'a selector that fails': {
    start: inOrder(
      gpu,
      change(deviceClasses, 'gpu', { spec: badSelector }),
      create(resourceClaims, 'gpu', { spec: claimSpec, status: {} }),
      claimUser,
    ),
    shows: /"reason":"SchedulerError","message":"running \\"DynamicResources\\" filter plugin: /,
    requestsMax: 0,
  },
  'a victim that does not terminate': {
    start: inOrder(
      starts['preemption'] as Step,
      change(pods, 'cheap', { metadata: { finalizers: ['example.com/hold'] } }),
    ),
    shows: /"nominatedNodeName":"one"/,
    requestsMax: 0,
  },
  'a volume that is never provisioned': {
    start: inOrder(starts['a volume'] as Step, remove(persistentVolumes, 'disk')),
    shows: /"reason":"SchedulerError","message":"[^}]*binding volumes: context deadline exceeded/,
    // Each attempt nominates the pod, selects the node for the claim, and reports the timeout.
    requestsMax: 3 * attemptsEvery(600),
  },
};

for (const [name, state] of Object.entries(states)) {
  testStuckState(name, scheduler, { ...state, start: inOrder(node, state.start) });
}
