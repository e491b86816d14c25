import { recordedHistory } from '../../../test/integration/dashboard/recorded-history.ts';
import { matchesGolden } from '../../../test/integration/dashboard/golden.ts';
import type { ApiObject } from '../../client/resource.ts';
import { watchedResources } from '../../recording/watched-resources.ts';
import type { Change } from '../../recording/history/change.ts';
import { isRoutine, describeChange } from './describe.ts';

const { changes } = recordedHistory();

test('every change of a recorded cluster has a sentence in both languages', () => {
  const lines = changes.map((change) => {
    const { en, ko } = describeChange(change);
    const { role, name } = change.author;
    return `${change.revision} ${isRoutine(change) ? '·' : '*'} ${name || role} ${en}\n    ${ko}`;
  });
  matchesGolden('pkg/dashboard/model/testdata/descriptions.txt', `${lines.join('\n')}\n`);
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
])('objects of %s without any field are told of, too', (resource) => {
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

test('a kind that nobody knows is called by its name', () => {
  const id = 'things.example.com/default/x';
  expect(describeChange(change(id, undefined, object())).en).toBe('created Thing `x`');
  expect(isRoutine(change(id, object(), object({ status: { seen: 1 } })))).toBe(true);
  expect(isRoutine(change(id, object(), object({ spec: { size: 1 } })))).toBe(false);
});

const podWith = (status: object, metadata: object = {}): object =>
  object({ spec: { nodeName: 'worker-1', containers: [{ name: 'a' }] }, status }, metadata);

const container = (state: object): object => ({
  containerStatuses: [{ name: 'a', ready: false, restartCount: 0, state }],
});

test.each([
  [container({ terminated: { exitCode: 137, reason: 'Error' } }), 'saw `x` end with exit code 137: it was killed'],
  [
    container({ terminated: { exitCode: 137, reason: 'OOMKilled' } }),
    'saw `x` end with exit code 137: it wanted more memory than it may have',
  ],
  [container({ waiting: { reason: 'CrashLoopBackOff' } }), 'waits before it starts `x` again'],
  [container({ waiting: { reason: 'ErrImagePull' } }), 'cannot get the image of `x`'],
  [container({ waiting: { reason: 'RunContainerError' } }), 'cannot start `x`: RunContainerError'],
  [{ phase: 'Failed', reason: 'Evicted' }, 'evicted `x`, being short of something'],
  [{ phase: 'Failed', reason: 'UnexpectedAdmissionError' }, 'refused `x`: UnexpectedAdmissionError'],
  [
    { conditions: [{ type: 'DisruptionTarget', status: 'True', reason: 'PreemptionByScheduler' }] },
    'chose `x` to make room for a more important pod',
  ],
])('a pod whose state becomes %j', (status, told) => {
  expect(describeChange(change('pods/default/x', podWith({}), podWith(status), 'node')).en).toBe(told);
});
