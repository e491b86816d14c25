import type { JsonObject } from '../../base/json.ts';
import type { ApiRequest } from '../../libraries/embedded/faults/fault-types.ts';
import { Activity } from './run/activity.ts';
import { marker, stepMark } from './run/operator-log.ts';
import type { Manifest } from './setup/manifests.ts';
import { idleStepWarnings, stepWrites, stuckStepWarnings } from './step-effects.ts';
import { stateOf } from './testing/state-of.ts';

const object = (kind: string, fields: JsonObject = {}, annotations = {}): Manifest => ({
  ...{ apiVersion: 'example.com/v1', kind, ...fields },
  metadata: { namespace: 'default', name: 'a', uid: kind, annotations },
});
const [app, child] = [object('App'), object('Child')];
const startup = { name: 'startup', deletes: false, objects: [], primary: [], conditions: [] };

/** Returns the writes and warnings of one step, in which the operator changes objects to `updated`. */
function effects(
  updated: readonly Manifest[],
  { deletes = false, after = [app, child], commands = [] as string[] } = {},
) {
  const activity = new Activity('operator', () => false);
  activity.step = 1;
  const request = { verb: 'patch', resource: 'things', subresource: '' } as ApiRequest;
  for (const one of updated) {
    const stored = { request, namespace: 'default', name: 'a', object: one, previous: object(one.kind) };
    activity.writes.push(...[activity.describe({ ...stored, operation: 'UPDATE' }) ?? []].flat());
  }
  const steps = [startup, { ...startup, name: 'scale', deletes, objects: [app], primary: [app] }];
  const run = { activity, states: [stateOf([app, child]), { ...stateOf(after), commands }], log: '' };
  return { writes: stepWrites(steps, run).flatMap(({ writes }) => writes), warnings: idleStepWarnings(steps, run) };
}

test('a write to another object, or an exec, is an effect', () => {
  expect(effects([object('Child', { size: 1 }), object('Child', { size: 2 })])).toEqual({
    writes: ['patch Child default/a: size (2 times)'],
    warnings: [],
  });
  expect(effects([], { commands: ['ctl reload'] })).toEqual({ writes: ['exec ctl reload'], warnings: [] });
});

test("the step's own status and a framework's bookkeeping are not", () => {
  const updated = [
    object('App', { status: { size: 1 } }),
    object('Child', {}, { 'kopf.zalando.org/touch-dummy': '1' }),
  ];
  expect(effects(updated)).toEqual({
    writes: ['patch App default/a: status.size'],
    warnings: ['step scale may have had no effect, because the operator made no writes to other objects'],
  });
});

test('a deletion needs no writes if the garbage collector removes objects', () => {
  expect(effects([], { deletes: true, after: [] }).warnings).toEqual([]);
  expect(effects([], { deletes: true, after: [child] }).warnings).toHaveLength(1);
});

test.each([
  '{"level":"error","msg":"Reconciler error","reconcileID":"ID","error":"no such disk","stacktrace":"..."}',
  '2026-01-01T00:00:00Z\tERROR\tReconciler error\t{"reconcileID": "ID", "error": "no such disk"}',
  'E0101 00:00:00.000000 1 controller.go:157] "re-queuing item" err="no such disk" key="ID"',
  'time=2026-01-01T00:00:00Z level=ERROR msg="sync failed" id=ID error="no such disk"',
])('warns if a step ends while the operator retries after %s', (line) => {
  const warnings = (count: number): readonly string[] => {
    const lines = Array.from({ length: count }, (_, index) => line.replace(/\bID\b/, String(index)));
    const log = [`${marker} ${stepMark('create')}`, ...lines, `${marker} ${stepMark('scale')}`, ''].join('\n');
    const steps = ['create', 'scale'].map((name) => ({ ...startup, name }));
    return stuckStepWarnings(steps, log);
  };
  expect(warnings(10)).toEqual(['step create may be incomplete, because the operator kept logging: no such disk']);
  expect(warnings(2)).toEqual([]);
});
