/** The rules of workload, storage and device kinds that differ between Kubernetes versions. */
import type { JsonObject } from '../../base/json.ts';
import { at, type FieldError, type KindBehavior } from '../behavior.ts';
import { featuresOfVersion } from '../features/features-of-version.ts';
import { withSpec } from '../strategy.ts';
import { behaviorOf } from './behaviors.ts';

/** Returns the result for 1.36 and for 1.37. */
function byVersion<T>(name: string, check: (behavior: KindBehavior) => T): readonly T[] {
  const [group = '', version = '', kind = ''] = name.split('/');
  return (['1.36', '1.37'] as const).map((each) =>
    check(behaviorOf(group, version, kind, featuresOfVersion(each)) ?? {}),
  );
}

function created({ defaults, prepareForCreate }: KindBehavior, object: JsonObject): JsonObject {
  const defaulted = defaults?.({ metadata: { name: 'a' }, ...object }) ?? object;
  return prepareForCreate?.(defaulted) ?? defaulted;
}

const texts = (errors: readonly FieldError[] | undefined): string =>
  (errors ?? []).map(({ field, message }) => `${field}: ${message}`).join('\n');

describe('StatefulSet', () => {
  const labels = { app: 'a' };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'c', image: 'i' }] } };
  const set = (spec: JsonObject = {}): JsonObject => ({
    spec: { selector: { matchLabels: labels }, template, ...spec },
  });

  test.each([
    [{}, [undefined, 1]],
    [{ rollingUpdate: { maxUnavailable: '50%' } }, [undefined, '50%']],
  ])('maxUnavailable of the strategy %j is %j', (updateStrategy, expected) => {
    const path = ['spec', 'updateStrategy', 'rollingUpdate', 'maxUnavailable'];
    expect(byVersion('apps/v1/StatefulSet', (kind) => at(created(kind, set({ updateStrategy })), ...path))).toEqual(
      expected,
    );
  });

  test.each([
    [{ serviceName: 'b' }, 'spec.serviceName: Invalid value: "b": field is immutable'],
    [{ podManagementPolicy: 'Parallel' }, 'spec.podManagementPolicy: Invalid value: "Parallel": field is immutable'],
    [
      { volumeClaimTemplates: [{ metadata: { name: 'd' }, spec: {} }] },
      'spec.volumeClaimTemplates: Invalid value: [{"name":"d",',
    ],
  ])('1.37 names the immutable field of %j', (change, expected) => {
    const [before, after] = byVersion('apps/v1/StatefulSet', (kind) =>
      texts(kind.validateUpdate?.(created(kind, set(change)), created(kind, set()))),
    );
    expect(before).toMatch(/^spec: Forbidden: updates to statefulset spec/);
    expect(after?.slice(0, expected.length)).toBe(expected);
  });
});

describe('HorizontalPodAutoscaler', () => {
  const name = 'autoscaling/v2/HorizontalPodAutoscaler';
  const external = { metric: { name: 'queue' }, target: { type: 'Value', value: '1' } };
  const autoscaler = (
    minReplicas: number,
    metrics: readonly JsonObject[] = [{ type: 'External', external }],
  ): JsonObject => ({
    spec: {
      scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'a' },
      minReplicas,
      maxReplicas: 2,
      metrics,
    },
  });
  const errorsOf = (object: JsonObject): readonly string[] =>
    byVersion(name, (kind) => texts(kind.validate?.(created(kind, object))));

  test('minReplicas may be 0 in 1.37, with an Object or External metric', () => {
    expect(errorsOf(autoscaler(0))).toEqual([
      'spec.minReplicas: Invalid value: 0: must be greater than or equal to 1',
      '',
    ]);
    expect(errorsOf(autoscaler(-1))[1]).toBe('spec.minReplicas: Invalid value: -1: must be greater than or equal to 0');
    expect(errorsOf(autoscaler(0, []))[1]).toMatch(
      /^spec.metrics: Forbidden: must specify at least one Object or External/,
    );
  });

  test('an update may keep minReplicas at 0', () => {
    expect(byVersion(name, (kind) => texts(kind.validateUpdate?.(autoscaler(0), autoscaler(0))))).toEqual(['', '']);
  });

  test('the generation is counted in 1.37', () => {
    const generations = byVersion(name, (kind) => {
      const old = created(kind, autoscaler(1));
      return [old, kind.prepareForUpdate?.(withSpec(old, { minReplicas: 2 }), old)].map((each) =>
        at(each, 'metadata', 'generation'),
      );
    });
    expect(generations).toEqual([
      [undefined, undefined],
      [1, 2],
    ]);
  });
});

test.each([
  [{}, [undefined, false]],
  [{ preventPodSchedulingIfMissing: true }, [undefined, true]],
])('preventPodSchedulingIfMissing of the CSIDriver %j is %j', (spec, expected) => {
  const stored = (kind: KindBehavior): unknown => at(created(kind, { spec }), 'spec', 'preventPodSchedulingIfMissing');
  expect(byVersion('storage.k8s.io/v1/CSIDriver', stored)).toEqual(expected);
});

test("1.37 reports the right limit for a VolumeAttachment's error message", () => {
  const object = { status: { attachError: { message: 'x'.repeat(1025) } } };
  expect(
    byVersion('storage.k8s.io/v1/VolumeAttachment', (kind) => texts(kind.validateStatusUpdate?.(object, {}))),
  ).toEqual([262_144, 1024].map((max) => `status.attachError.message: Too long: may not be more than ${max} bytes`));
});

test('1.37 allows a migration that has ended to be still running', () => {
  const conditions = ['Running', 'Succeeded'].map((type) => ({
    type,
    status: 'True',
    reason: 'A',
    lastTransitionTime: '2020-01-01T00:00:00Z',
  }));
  const errors = (kind: KindBehavior): number | undefined =>
    kind.validateStatusUpdate?.({ status: { conditions } }, {}).length;
  expect(byVersion('storagemigration.k8s.io/v1beta1/StorageVersionMigration', errors)).toEqual([1, 0]);
});

test('1.37 rejects a negative bound of a capacity range with steps', () => {
  const requestPolicy = { default: '0', validRange: { min: '-1', step: '1' } };
  const devices = [{ name: 'a', allowMultipleAllocations: true, capacity: { size: { value: '9', requestPolicy } } }];
  const spec = { driver: 'd.io', allNodes: true, pool: { name: 'p', resourceSliceCount: 1 }, devices };
  expect(byVersion('resource.k8s.io/v1/ResourceSlice', (kind) => texts(kind.validate?.({ spec })))).toEqual([
    '',
    'spec.devices[0].capacity[size].requestPolicy.validRange.min: Invalid value: "-1": must be greater than or equal to 0',
  ]);
});
