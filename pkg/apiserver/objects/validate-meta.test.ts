import { behaviorOf } from '../../api/kinds/behaviors.ts';
import { defaultFeatures } from '../../api/testing/default-features.ts';
import { must } from '../../base/assert.ts';
import type { JsonObject } from '../../base/json.ts';
import { ResourceTable } from '../resources/served-resource.ts';
import { newMetaErrors, repeatedMetaErrors } from './validate-meta.ts';

test('manager names in managedFields are validated like those of requests', () => {
  const configMaps = must(
    new ResourceTable(behaviorOf, defaultFeatures).find('', 'v1', 'configmaps'),
    'config maps are served',
  );
  const named = (...managers: readonly string[]): readonly string[] =>
    newMetaErrors(configMaps, {
      metadata: { name: 'a', namespace: 'n', managedFields: managers.map((manager) => ({ manager })) },
    }).map(({ field, message }) => `${field}: ${message}`);
  expect(named('m')).toEqual([]);
  expect(named('m', 'x'.repeat(129))).toEqual([
    'metadata.managedFields[1].manager: Too long: may not be more than 128 bytes',
  ]);
});

test.each([
  ['', 'configmaps', 4],
  ['', 'pods', 4],
  ['', 'services', 3],
  ['apps', 'deployments', 3],
  ['', 'persistentvolumes', 4],
  ['policy', 'poddisruptionbudgets', 2],
  ['rbac.authorization.k8s.io', 'roles', 4],
])('an invalid label in an update of %s/%s is listed %i times', (group, resource, times) => {
  const served = must(
    new ResourceTable(behaviorOf, defaultFeatures).find(group, 'v1', resource),
    'the resource is served',
  );
  const object = (labels: Record<string, string>): JsonObject => ({
    metadata: { name: 'a', ...(served.namespaced ? { namespace: 'n' } : {}), resourceVersion: '1', labels },
  });
  expect(repeatedMetaErrors(served, object({ a: 'b c' }), object({})).map(({ field }) => field)).toEqual(
    Array.from({ length: times }, () => 'metadata.labels'),
  );
  expect(repeatedMetaErrors(served, object({ a: 'b' }), object({}))).toEqual([]);
});

test.each([
  ['policy', 'poddisruptionbudgets', 0],
  ['', 'events', 0],
  ['events.k8s.io', 'events', 1],
  ['', 'configmaps', 1],
])('a name with a space in %s/%s has %i errors', (group, resource, problems) => {
  const served = must(
    new ResourceTable(behaviorOf, defaultFeatures).find(group, 'v1', resource),
    'the resource is served',
  );
  expect(newMetaErrors(served, { metadata: { name: 'A b', namespace: 'n' } })).toHaveLength(problems);
});

test.each([
  ['', 'configmaps', 1],
  ['coordination.k8s.io', 'leases', 0],
  ['node.k8s.io', 'runtimeclasses', 0],
  ['storage.k8s.io', 'storageclasses', 1],
])('a finalizer without a domain on %s/%s has %i errors', (group, resource, problems) => {
  const served = must(
    new ResourceTable(behaviorOf, defaultFeatures).find(group, 'v1', resource),
    'the resource is served',
  );
  const object = {
    metadata: {
      name: 'a',
      ...(served.namespaced ? { namespace: 'n' } : {}),
      resourceVersion: '1',
      finalizers: ['mine'],
    },
  };
  expect(newMetaErrors(served, object).map(({ field }) => field)).toEqual(
    Array.from({ length: problems }, () => 'metadata.finalizers[0]'),
  );
  expect(repeatedMetaErrors(served, object, { metadata: { ...object.metadata, finalizers: undefined } })).toHaveLength(
    2 * problems,
  );
});
