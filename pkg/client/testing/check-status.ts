import { featuresOfVersion } from '../../api/features/features-of-version.ts';
import { formatFieldErrors } from '../../api/field-errors.ts';
import { behaviorOf } from '../../api/kinds/behaviors.ts';
import type { JsonObject } from '../../base/json.ts';
import { newestKubernetesVersion } from '../../base/kubernetes-version.ts';
import type { KindRow } from '../../generated/schema-types.ts';
import { invalidWrites } from '../invalid-writes.ts';
import { FakeStatusError, type StoredObject } from './fake-store.ts';

/** Validates a write of a status as the API server does. A rejection also fails the test. */
export function checkStatus({ group, version, kind }: KindRow, next: StoredObject, old: StoredObject): void {
  // Benchmarks use the fake server too, and must not count this work.
  if (invalidWrites.onRejected === undefined) return;
  const behavior = behaviorOf(group, version, kind, featuresOfVersion(newestKubernetesVersion));
  const validate = behavior?.validateStatusUpdate;
  if (validate === undefined) return;
  // Tests seed objects without the defaults and the initial status that the API server would set.
  const seededErrors = new Set(validate(old, old).map(({ field, message }) => `${field} ${message}`));
  const hasQosClass = (old['status'] as JsonObject | undefined)?.['qosClass'] !== undefined;
  const { status } = behavior?.defaults?.(next) ?? next;
  const errors = validate(status === undefined ? next : { ...next, status }, old).filter(
    ({ field, message }) => !seededErrors.has(`${field} ${message}`) && (hasQosClass || field !== 'status.qosClass'),
  );
  if (errors.length === 0) return;
  const message = `${kind} "${next.metadata.name ?? ''}" is invalid: ${formatFieldErrors(errors)}`;
  invalidWrites.onRejected(message);
  throw new FakeStatusError(422, 'Invalid', message);
}
