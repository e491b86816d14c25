import { expect, test } from '@jest/globals';
import { featuresOfVersion } from '../../api/features/features-of-version.ts';
import { formatFieldError } from '../../api/field-errors.ts';
import { behaviorOf } from '../../api/kinds/behaviors.ts';
import type { JsonObject } from '../../base/json.ts';
import { groupSnapshotDefinitions } from './group-snapshot-crds.ts';
import { snapshotDefinitions } from './snapshot-crds.ts';

const behavior = behaviorOf('apiextensions.k8s.io', 'v1', 'CustomResourceDefinition', featuresOfVersion('1.36'));

/** Returns the validation errors of a CRD that has these stored versions. */
function wrongWith(definition: JsonObject, storedVersions: readonly string[]): readonly string[] {
  const whole = behavior?.defaults?.(definition) ?? definition;
  return (behavior?.validate?.({ ...whole, status: { storedVersions: [...storedVersions] } }) ?? []).map(
    formatFieldError,
  );
}

test('the CRDs are valid, even if a CSI driver installed its own versions earlier', () => {
  expect(snapshotDefinitions.flatMap((each) => wrongWith(each, ['v1beta1', 'v1']))).toEqual([]);
  expect(groupSnapshotDefinitions.flatMap((each) => wrongWith(each, ['v1beta1', 'v1beta2']))).toEqual([]);
});
