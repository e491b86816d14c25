import type { JsonObject } from '../../../base/json.ts';
import { defaultKubernetesVersion } from '../../../base/kubernetes-version.ts';
import { parseIgnoreRules } from '../state/fields.ts';
import { stateOf } from '../testing/state-of.ts';
import { invalidObjects } from './stored-objects.ts';

const app = (spec: JsonObject): JsonObject => ({
  ...{ apiVersion: 'example.com/v1', kind: 'App', spec, status: { legacy: true } },
  metadata: { namespace: 'default', name: 'a', uid: 'a' },
});
const version = (name: string, storage: boolean, spec: JsonObject): JsonObject => ({
  ...{ name, storage, served: true },
  schema: { openAPIV3Schema: { type: 'object', properties: { spec: { type: 'object', ...spec } } } },
});
const size = { type: 'integer' };

function problems(versions: readonly JsonObject[], { strategy = 'None', migrated = app({ size: 1 }) } = {}) {
  const crd = {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: 'apps.example.com' },
    spec: { group: 'example.com', names: { kind: 'App' }, versions, conversion: { strategy } },
  };
  const [before, after] = [stateOf([app({ size: 1 })]), stateOf([crd, migrated])];
  return invalidObjects(before, after, parseIgnoreRules([]), defaultKubernetesVersion).flatMap(
    ({ details }) => details,
  );
}

test.each([
  [{ properties: { size } }, []],
  [{ properties: { size, zone: { type: 'string', default: 'a' } }, required: ['zone'] }, []],
  [{ properties: { size, zone: { type: 'string' } }, required: ['zone'] }, ['spec.zone: Required value']],
  [{ properties: { size: { ...size, minimum: 3 } } }, [expect.stringContaining('greater than or equal to 3')]],
  [
    { properties: { size }, 'x-kubernetes-validations': [{ rule: 'self.size > 1', message: 'too small' }] },
    [expect.stringContaining('too small')],
  ],
  [{ properties: { replicas: size } }, ['spec.size is pruned']],
])('the schema %j', (spec, expected) => {
  expect(problems([version('v1', true, spec)])).toEqual(expected);
});

test('an object that the operator has migrated is valid', () => {
  const versions = [version('v1', true, { properties: { size: { ...size, minimum: 3 } } })];
  expect(problems(versions, { migrated: app({ size: 3 }) })).toEqual([]);
});

test('a new storage version applies only without a conversion webhook', () => {
  const versions = [
    version('v1', false, { properties: { size } }),
    version('v2', true, { properties: { replicas: size } }),
  ];
  expect(problems(versions)).toEqual(['spec.size is pruned']);
  expect(problems(versions, { strategy: 'Webhook' })).toEqual([]);
});
