import { behaviorOf } from '../../api/kinds/behaviors.ts';
import { defaultFeatures } from '../../api/testing/default-features.ts';
import { must } from '../../base/assert.ts';
import type { JsonObject } from '../../base/json.ts';
import { ResourceTable, type ServedResource } from '../resources/served-resource.ts';
import { setChangedTimes, setStatusTimes, setTaintTimes } from './timestamps.ts';

const now = '2026-01-02T03:04:05Z';
const served = (group: string, resource: string, version = 'v1'): ServedResource =>
  must(
    new ResourceTable(behaviorOf, defaultFeatures, () => true).find(group, version, resource),
    'the resource is served',
  );

test('device taints get the time at which they were added', () => {
  const slice = (...taints: readonly JsonObject[]): JsonObject => ({
    spec: { devices: [{ name: 'a', taints }, { name: 'b' }] },
  });
  expect(
    setTaintTimes(
      served('resource.k8s.io', 'resourceslices'),
      slice({ key: 'k' }, { key: 'l', timeAdded: 'then' }),
      Date.parse(now),
    ),
  ).toEqual(slice({ key: 'k', timeAdded: now }, { key: 'l', timeAdded: 'then' }));
});

test("a DeviceTaintRule's timeAdded is reset when its effect changes", () => {
  const rules = served('resource.k8s.io', 'devicetaintrules', 'v1beta2');
  const rule = (effect: string, timeAdded: string): JsonObject => ({
    spec: { taint: { key: 'k', effect, timeAdded } },
  });
  const changed = (wanted: JsonObject): JsonObject =>
    setChangedTimes(rules, wanted, rule('None', 'then'), Date.parse(now));
  expect(changed(rule('NoExecute', 'then'))).toEqual(rule('NoExecute', now));
  expect(changed(rule('NoExecute', 'later'))).toEqual(rule('NoExecute', 'later'));
  expect(changed(rule('None', 'then'))).toEqual(rule('None', 'then'));
});

test('local APIServices are available from the start', () => {
  const services = served('apiregistration.k8s.io', 'apiservices');
  const fresh = (spec: JsonObject): unknown =>
    setStatusTimes(
      services,
      services.behavior.prepareForCreate?.({ metadata: { name: 'v1.a.b' }, spec }) ?? {},
      Date.parse(now),
    )['status'];
  expect(fresh({})).toEqual({
    conditions: [
      {
        type: 'Available',
        status: 'True',
        reason: 'Local',
        message: 'Local APIServices are always available',
        lastTransitionTime: now,
      },
    ],
  });
  expect(fresh({ service: { name: 's' } })).toEqual({});
});
