import { conditionsOf } from './conditions.ts';

const withStatus = (status: unknown, generation = 1) => ({ metadata: { generation }, status });

test('finds nested conditions, names their scope, and puts failing ones first', () => {
  const conditions = [
    { type: 'Accepted', status: 'True' },
    { type: 'ResolvedRefs', status: 'False', reason: 'RefNotPermitted', observedGeneration: 1 },
  ];
  const status = {
    parents: [{ parentRef: { name: 'web', sectionName: 'http' }, conditions }],
    backup: { conditions: [{ type: 'Running', status: true }] },
  };
  expect(conditionsOf(withStatus(status, 2))).toMatchObject([
    { path: 'status.parents[0].conditions', scope: 'parent web/http', type: 'ResolvedRefs', isStale: true },
    { scope: 'backup', status: 'True', health: 'neutral' },
    { type: 'Accepted', health: 'healthy', isStale: false },
  ]);
});

test.each([
  ['Ready', 'False', '', 'failing'],
  ['Ready', 'Unknown', '', 'unknown'],
  ['Degraded', 'True', '', 'failing'],
  ['Conflicted', 'False', 'NoConflicts', 'healthy'],
  ['NetworkUnavailable', 'False', '', 'healthy'],
  ['NotReady', 'False', '', 'healthy'],
  ['Progressing', 'False', 'AsExpected', 'neutral'],
  ['Progressing', 'False', 'ProgressDeadlineExceeded', 'failing'],
  ['Paused', 'False', 'NoErrors', 'neutral'],
  ['NoErrors', 'True', '', 'neutral'],
])('%s=%s with the reason "%s" is %s', (type, status, reason, health) => {
  expect(conditionsOf(withStatus({ conditions: [{ type, status, reason }] }))).toMatchObject([{ health }]);
});

test.each([undefined, null, 'Ready', { conditions: 'Ready' }, { conditions: [null, 1, {}] }, { parents: [null] }])(
  'the status %j has no conditions',
  (status) => expect(conditionsOf(withStatus(status))).toEqual([]),
);
