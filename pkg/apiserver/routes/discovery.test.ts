import { at } from '../../api/behavior.ts';
import { featuresOfVersion } from '../../api/features/features-of-version.ts';
import { behaviorOf } from '../../api/kinds/behaviors.ts';
import type { JsonObject } from '../../base/json.ts';
import { ResourceTable } from '../resources/served-resource.ts';
import { aggregated } from './discovery.ts';

const tableWith = (...enabled: readonly string[]): ResourceTable =>
  new ResourceTable(behaviorOf, featuresOfVersion('1.36'), (version) => enabled.includes(version));

const versions = (...enabled: readonly string[]): readonly unknown[] => {
  const table = tableWith(...enabled);
  const groups = aggregated(table, false)['items'] as readonly JsonObject[];
  const group = groups.find((each) => at(each, 'metadata', 'name') === 'resource.k8s.io');
  return (group?.['versions'] as readonly JsonObject[]).map(({ version }) => version);
};

test('discovery lists versions enabled by --runtime-config after the default ones', () => {
  expect(versions()).toEqual(['v1']);
  expect(versions('resource.k8s.io/v1beta1', 'resource.k8s.io/v1beta2')).toEqual(['v1', 'v1beta2', 'v1beta1']);
});

test('a group that has no version by default is listed once one is turned on', () => {
  const names = (table: ResourceTable): readonly string[] => table.builtInGroups.map(({ group }) => group);
  expect(names(tableWith())).not.toContain('storagemigration.k8s.io');
  expect(names(tableWith('storagemigration.k8s.io/v1beta1'))).toContain('storagemigration.k8s.io');
});
