import type { ApiObject } from '../../../client/resource.ts';
import { ClusterState } from '../../history/cluster-state.ts';
import { modelOf } from '../model/model.ts';
import { problemsOf } from '../problems.ts';

function severities(id: string, kind: string, fields: object): readonly string[] {
  const metadata = { name: 'a', creationTimestamp: '2026-01-01T00:00:00Z' };
  const cluster = new ClusterState([[id, { apiVersion: 'example.com/v1', kind, metadata, ...fields } as ApiObject]]);
  return problemsOf(modelOf(cluster), { now: Date.parse('2026-01-02') }).map(({ severity }) => severity);
}

/** Takes conditions as `TYPE STATUS REASON`, the oldest first. */
const status = (...conditions: readonly string[]): object => ({
  status: {
    conditions: conditions
      .map((one) => one.split(' '))
      .map(([type, value, reason], index) => ({
        type,
        status: value,
        reason,
        lastTransitionTime: `2026-01-01T0${index}:00:00Z`,
      })),
  },
});

test.each<[string, object, readonly string[]]>([
  ['a failing summary condition', status('Ready False Broken'), ['error']],
  ['a type of unknown meaning', status('CronJobAvailable False'), ['warning']],
  ['a failing part of an available resource', status('Available True', 'Degraded True'), ['warning']],
  ['no update', status('UpdateAvailable False'), []],
  ['a history that ends well', status('Ready False Broken', 'Ready True'), []],
  ['a stopped resource', { spec: { running: false }, ...status('Ready False') }, ['note']],
  ['a nested failure', { status: { job: { state: 'FAILED' } } }, ['warning']],
  ['an earlier failure', { status: { history: [{ state: 'Failed' }], failurePolicy: 'Error' } }, []],
  ['a failed step', status('FailedScale True'), ['warning']],
  ['a failed phase', { status: { phase: 'Failed', message: 'no disk' } }, ['error']],
])('a custom resource with %s', (_, fields, expected) =>
  expect(severities('things.example.com/shop/a', 'Thing', fields)).toEqual(expected),
);

test.each([
  ['nodes//a', 'Node', status('Ready True', 'KernelDeadlock True')],
  [
    'persistentvolumeclaims/shop/a',
    'PersistentVolumeClaim',
    { spec: {}, status: { phase: 'Bound', conditions: [{ type: 'ControllerResizeError', status: 'True' }] } },
  ],
])('reports the other conditions of %s', (id, kind, fields) => expect(severities(id, kind, fields)).toHaveLength(1));
