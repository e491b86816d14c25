import type { NodeSelectorTerm } from '../generated/types/core-v1.ts';
import type { ProfileSettings } from './scheduler-parts.ts';
import { SchedulerRig } from './testing/scheduler-rig.ts';

const everyScore = { disabled: [{ name: '*' }], enabled: [{ name: 'NodeResourcesFit' }] };
const resources = [{ name: 'cpu', weight: 1 }];

/** Returns the node that each profile chooses, out of two nodes of which the first is half full. */
async function placesOf(...profiles: readonly ProfileSettings[]): Promise<readonly unknown[]> {
  const rig = new SchedulerRig({ profiles });
  for (const name of ['used', 'empty']) rig.node(name, { cpu: '4', memory: '8Gi', pods: '110' });
  rig.pod('there', 0, '2', 'used');
  for (const { schedulerName } of profiles) rig.pod(schedulerName, 0, '100m', undefined, { schedulerName });
  rig.pod('foreign', 0, '100m', undefined, { schedulerName: 'another' });
  const placeOf = (name: string): unknown => rig.get(name)?.spec.nodeName;
  await rig.until('all are placed', () => profiles.every(({ schedulerName }) => placeOf(schedulerName) !== undefined));
  expect(placeOf('foreign')).toBeUndefined();
  await rig.end();
  return profiles.map(({ schedulerName }) => placeOf(schedulerName));
}

test('each pod is scheduled by the profile that it names', async () => {
  const packs = { type: 'MostAllocated', resources, shape: [] } as const;
  expect(
    await placesOf(
      { schedulerName: 'default-scheduler' },
      { schedulerName: 'packing', scoringStrategy: packs, plugins: { score: everyScore } },
    ),
  ).toEqual(['empty', 'used']);
});

test.each([
  ['fuller nodes', [0, 10], 'used'],
  ['emptier nodes', [10, 0], 'empty'],
])('a shape that prefers %s', async (_, scores, place) => {
  const shape = scores.map((score, i) => ({ utilization: i * 100, score }));
  const scoringStrategy = { type: 'RequestedToCapacityRatio', resources, shape } as const;
  const plugins = { score: everyScore };
  expect(await placesOf({ schedulerName: 'default-scheduler', scoringStrategy, plugins })).toEqual([place]);
});

test('a profile ignores a disabled filter, and evicts no pods if preemption is disabled', async () => {
  const rig = new SchedulerRig({
    profiles: [
      { schedulerName: 'default-scheduler', preempts: false },
      { schedulerName: 'blind', plugins: { filter: { enabled: [], disabled: [{ name: 'NodeResourcesFit' }] } } },
    ],
  });
  rig.node('full', { cpu: '1', memory: '8Gi', pods: '110' });
  rig.pod('there', 0, '1', 'full');
  rig.pod('important', 1000, '1');
  rig.pod('unchecked', 0, '1', undefined, { schedulerName: 'blind' });
  await rig.until('it is placed', () => rig.get('unchecked')?.spec.nodeName === 'full');
  await rig.until('it is told', () => rig.count('FailedScheduling important') > 0);
  expect(rig.get('there')?.metadata.deletionTimestamp).toBeUndefined();
  expect(rig.get('important')?.spec.nodeName).toBeUndefined();
  await rig.end();
});

const nodeIn = (key: string, value: string): NodeSelectorTerm => ({
  matchExpressions: [{ key, operator: 'In', values: [value] }],
});

test("a profile's addedAffinity applies to all of its pods", async () => {
  const rig = new SchedulerRig({
    profiles: [
      {
        schedulerName: 'default-scheduler',
        addedAffinity: {
          requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [nodeIn('pool', 'shared')] },
          preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, preference: nodeIn('disk', 'ssd') }],
        },
      },
    ],
  });
  const size = { cpu: '4', memory: '8Gi', pods: '110' };
  rig.node('private', size);
  rig.node('slow', size, { pool: 'shared' });
  rig.node('fast', size, { pool: 'shared', disk: 'ssd' });
  rig.pod('any', 0, '1');
  await rig.until('it is placed', () => rig.get('any')?.spec.nodeName === 'fast');
  rig.pod('bound', 0, '1', undefined, { nodeSelector: { 'kubernetes.io/hostname': 'private' } });
  await rig.until('it is rejected', () => rig.count('FailedScheduling bound') > 0);
  await rig.end();
});

test('a resource that a profile ignores is not checked', async () => {
  const wants = { resources: { requests: { 'example.com/widget': '1' } } };
  const rig = new SchedulerRig({
    profiles: [
      { schedulerName: 'default-scheduler' },
      { schedulerName: 'ignoring', isIgnored: (name) => name === 'example.com/widget' },
    ],
  });
  rig.node('plain', { cpu: '4', memory: '8Gi', pods: '110' });
  const containers = [{ name: 'main', image: 'app', ...wants }];
  rig.pod('checked', 0, '0', undefined, { containers });
  rig.pod('ignored', 0, '0', undefined, { containers, schedulerName: 'ignoring' });
  await rig.until('one is placed', () => rig.get('ignored')?.spec.nodeName === 'plain');
  await rig.until('one is rejected', () => rig.count('FailedScheduling checked') > 0);
  await rig.end();
});

test('a pod with a RestartAllContainers rule needs a kubelet that supports it', async () => {
  const rig = new SchedulerRig();
  rig.node('old', { cpu: '4', memory: '8Gi', pods: '110' });
  const rule = { action: 'RestartAllContainers', exitCodes: { operator: 'In', values: [9] } };
  const containers = [{ name: 'main', image: 'app', restartPolicy: 'Never', restartPolicyRules: [rule] }];
  rig.pod('modern', 0, '0', undefined, { containers });
  await rig.until('it is rejected', () => rig.count('FailedScheduling modern') > 0);
  rig.node('new', { cpu: '4', memory: '8Gi', pods: '110' }, {}, ['RestartAllContainersOnContainerExits']);
  await rig.until('it is placed', () => rig.get('modern')?.spec.nodeName === 'new');
  await rig.end();
});
