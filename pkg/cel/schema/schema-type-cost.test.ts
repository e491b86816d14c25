import { defaultKubernetesVersion } from '../../base/kubernetes-version.ts';
import { withinWork } from '../../base/work.ts';
import { schemaTypeOf } from './schema-type.ts';

test('building the type of a schema counts toward the work limit', () => {
  const properties = Object.fromEntries(Array.from({ length: 1000 }, (_, index) => [`f${index}`, { type: 'string' }]));
  const meter = { steps: 0 };
  withinWork(() => schemaTypeOf({ type: 'object', properties }, false, 'object', defaultKubernetesVersion), meter);
  expect(meter.steps).toBeGreaterThanOrEqual(1000);
});
