import type { JsonObject } from '../../../base/json.ts';
import { parseIgnoreRules } from '../state/fields.ts';
import { stateOf } from '../testing/state-of.ts';
import { disruptions } from './disruptions.ts';

const template = (container: JsonObject): JsonObject => ({
  spec: { containers: [{ name: 'web', image: 'web:1', ...container }] },
});
const object = (apiVersion: string, kind: string, spec: JsonObject): JsonObject => ({
  ...{ apiVersion, kind, spec },
  metadata: { namespace: 'default', name: 'web', uid: kind },
});
const deployment = (container: JsonObject = {}): JsonObject =>
  object('apps/v1', 'Deployment', { template: template(container) });
const podOf = (hash: string): JsonObject => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: {
    ...{ namespace: 'default', name: `web-${hash}-abcde`, generateName: `web-${hash}-`, uid: hash },
    labels: { 'pod-template-hash': hash },
    ownerReferences: [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: `web-${hash}`, uid: `set-${hash}` }],
  },
});

const between = (before: readonly JsonObject[], after: readonly JsonObject[], ...ignore: readonly string[]) =>
  disruptions(stateOf(before), stateOf(after), parseIgnoreRules(ignore));

test('a rollout is one disruption, unless every change of the template is ignored', () => {
  const before = [deployment(), podOf('a')];
  const after = [deployment({ image: 'web:2' }), podOf('b')];
  expect(between(before, after)).toMatchObject([
    {
      workload: 'Deployment default/web',
      kind: 'pods-replaced',
      details: ['Pod default/web-* was replaced', 'spec.template.spec.containers[web].image: "web:1" -> "web:2"'],
    },
  ]);
  expect(between(before, after, 'Deployment:*.image')).toEqual([]);
  expect(between(before, after, 'Deployment:*.args')).toHaveLength(1);
});

test('a new pod is no disruption, and a deleted one is', () => {
  expect(between([deployment(), podOf('a')], [deployment(), podOf('a'), podOf('b')])).toEqual([]);
  expect(between([deployment(), podOf('a')], [deployment()])).toMatchObject([
    { details: ['Pod default/web-* was deleted'] },
  ]);
});

test.each([
  ['env', [{ name: 'A' }, { name: 'B' }]],
  ['args', ['-a', '-b']],
])('a new order of %s changes the template', (field, list) => {
  expect(between([deployment({ [field]: list })], [deployment({ [field]: list.toReversed() })])).toMatchObject([
    { kind: 'template-changed', details: [expect.stringContaining(`containers[web].${field}: same values`)] },
  ]);
});

test('an accepted image does not hide a new order of the arguments', () => {
  const [before, after] = [deployment({ args: ['-a', '-b'] }), deployment({ image: 'web:2', args: ['-b', '-a'] })];
  expect(between([before], [after], 'Deployment:*.image')).toMatchObject([
    { details: ['spec.template.spec.containers[web].args: same values, in another order or form'] },
  ]);
});

test.each([
  [
    'CronJob',
    (image: string) => object('batch/v1', 'CronJob', { jobTemplate: { spec: { template: template({ image }) } } }),
  ],
  ['custom workload', (image: string) => object('example.com/v1', 'Rollout', { template: template({ image }) })],
  ['pod', (image: string) => object('v1', 'Pod', { containers: [{ name: 'web', image }] })],
])('finds the new image of a %s', (_, make) => {
  expect(between([make('a')], [make('b')])).toMatchObject([
    { details: [expect.stringContaining('image: "a" -> "b"')] },
  ]);
});
