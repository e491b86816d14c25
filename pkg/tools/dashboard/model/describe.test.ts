import { recordedHistory } from '../../../../test/integration/dashboard/recorded-history.ts';
import { matchesGolden } from '../../../../test/integration/dashboard/golden.ts';
import type { ApiObject } from '../../../client/resource.ts';
import { watchedResources } from '../../history/watched-resources.ts';
import type { Change } from '../../history/change.ts';
import { isFailure, isRoutine, describeChange } from './describe.ts';

const { changes } = recordedHistory();

test('describes every change of a recorded cluster in both languages', () => {
  const lines = changes.map((change) => {
    const { en, ko } = describeChange(change);
    const { role, name } = change.author;
    return `${change.revision} ${isRoutine(change) ? '·' : '*'} ${name || role} ${en}\n    ${ko}`;
  });
  matchesGolden('pkg/tools/dashboard/model/testdata/descriptions.txt', `${lines.join('\n')}\n`);
});

const change = (id: string, before: object | undefined, after: object | undefined, role = 'controller'): Change =>
  ({
    revision: 1,
    at: 0,
    id,
    verb: before === undefined ? 'create' : after === undefined ? 'delete' : 'update',
    ...(before && { before: before as ApiObject }),
    ...(after && { after: after as ApiObject }),
    author: { role, name: '' },
  }) as Change;

const object = (rest: object = {}, metadata: object = {}): object => ({
  apiVersion: 'v1',
  kind: 'Thing',
  metadata: { name: 'x', namespace: 'default', ...metadata },
  ...rest,
});

test.each([
  ...watchedResources.map(({ plural, group }) => (group ? `${plural}.${group}` : plural)),
  'things.example.com',
])('describes %s that have no fields', (resource) => {
  const id = `${resource}/default/x`;
  const all = [
    change(id, undefined, object()),
    change(id, object(), object({ status: {} })),
    change(id, object(), object({ spec: {} }), 'person'),
    change(id, object(), object({}, { deletionTimestamp: '2026-12-24T01:00:00Z' })),
    change(id, object(), undefined),
  ];
  for (const { en, ko } of all.map(describeChange)) {
    expect(en).not.toMatch(/undefined|\[object/);
    expect(ko).not.toMatch(/undefined|\[object/);
    expect(ko).toMatch(/[가-힣]/);
  }
});

test('describes an unknown kind by its name', () => {
  const id = 'things.example.com/default/x';
  expect(describeChange(change(id, undefined, object())).en).toBe('created Thing `x`');
  expect(isRoutine(change(id, object(), object({ status: { seen: 1 } })))).toBe(true);
  expect(isRoutine(change(id, object(), object({ spec: { size: 1 } })))).toBe(false);
});

test('setting paused to its default is not described as a resumed rollout', () => {
  const [before, after] = [object({ spec: {} }), object({ spec: { paused: false } })];
  expect(describeChange(change('deployments.apps/default/x', before, after, 'person')).en).toBe(
    'updated Deployment `x`',
  );
});

const podWith = (status: object, metadata: object = {}): object =>
  object({ spec: { nodeName: 'worker-1', containers: [{ name: 'a' }] }, status }, metadata);

const container = (state: object): object => ({
  containerStatuses: [{ name: 'a', ready: false, restartCount: 0, state }],
});

test.each([
  [container({ terminated: { exitCode: 137, reason: 'Error' } }), 'reported exit code 137 for `x`: killed by SIGKILL'],
  [
    container({ terminated: { exitCode: 137, reason: 'OOMKilled' } }),
    'reported exit code 137 for `x`: OOMKilled, out of memory',
  ],
  [container({ waiting: { reason: 'CrashLoopBackOff' } }), 'reported CrashLoopBackOff for `x`: waiting to restart'],
  [container({ waiting: { reason: 'ErrImagePull' } }), 'reported ErrImagePull for `x`: the image cannot be pulled'],
  [container({ waiting: { reason: 'RunContainerError' } }), 'reported RunContainerError for `x`'],
  [{ phase: 'Failed', reason: 'Evicted' }, 'evicted `x` because of node pressure'],
  [{ phase: 'Failed', reason: 'UnexpectedAdmissionError' }, 'rejected `x`: UnexpectedAdmissionError'],
  [
    { conditions: [{ type: 'DisruptionTarget', status: 'True', reason: 'PreemptionByScheduler' }] },
    'preempted `x` for a pod with higher priority',
  ],
])('describes a pod whose state becomes %j', (status, described) => {
  expect(describeChange(change('pods/default/x', podWith({}), podWith(status), 'node')).en).toBe(described);
});

test('a forced deletion is one step, although it writes the pod first', () => {
  const id = 'pods/default/x';
  const running = object({ spec: { nodeName: 'n' } });
  const marked = object(
    { spec: { nodeName: 'n' } },
    { deletionTimestamp: '2026-12-24T01:00:00Z', deletionGracePeriodSeconds: 0 },
  );
  const changesOfPod = [change(id, running, marked, 'person'), change(id, marked, undefined, 'person')];
  expect(changesOfPod.filter((each) => !isRoutine(each)).map((each) => describeChange(each).en)).toEqual([
    'deleted pod `x`',
  ]);
});

test('crashes, failed pulls and unschedulable pods are failures, and starts are not', () => {
  const texts = (wanted: boolean): string =>
    changes.flatMap((one) => (!isRoutine(one) && isFailure(one) === wanted ? describeChange(one).en : [])).join('\n');
  for (const pattern of [/exit code [1-9]/, /CrashLoopBackOff/, /ErrImagePull/, /Unschedulable/]) {
    expect(texts(true)).toMatch(pattern);
    expect(texts(false)).not.toMatch(pattern);
  }
  expect(texts(true)).not.toMatch(/^(?:created|started|scheduled)|ContainerCreating|` Running$/m);
});

test('a nested condition of a custom resource that starts or stops failing is not routine', () => {
  const route = (status: string, message = ''): object =>
    object({ status: { parents: [{ conditions: [{ type: 'ResolvedRefs', status, reason: 'NoGrant', message }] }] } });
  const describe = (before: object, after: object): readonly unknown[] => {
    const one = change('things.example.com/default/x', before, after);
    return [describeChange(one).en, isRoutine(one), isFailure(one)];
  };
  expect(describe(route('True'), route('False'))).toEqual([
    'reported ResolvedRefs=False for `x`: NoGrant',
    false,
    true,
  ]);
  expect(describe(route('False'), route('True'))).toEqual(['reported ResolvedRefs=True for `x`', false, false]);
  expect(describe(route('False'), route('False', 'again'))).toEqual(['updated the status of Thing `x`', true, false]);
});
