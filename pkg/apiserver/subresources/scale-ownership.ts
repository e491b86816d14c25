import { parsedValue } from '../../api/decode/json-text.ts';
import { applyConfiguration, trackUpdate, type ManagedFields, type WriteScope } from '../../api/apply/field-manager.ts';
import { parentFieldsOf, scaleFieldsOf } from '../../api/apply/scale-fields.ts';
import { stepsOf } from '../../api/structural/scale.ts';
import { metadataOf } from '../../api/meta/accessors.ts';
import { formatTime } from '../../api/meta/time.ts';
import { jsonObjects, type JsonObject } from '../../base/json.ts';
import { setMeta } from '../contracts/object-meta.ts';
import { withKind, type ExpectedKind } from '../objects/decode.ts';
import type { Target } from '../objects/target.ts';
import { applyErrors, fieldsFormatOf, managerOf } from '../objects/managed-fields.ts';
import type { WriteOptions } from '../objects/request-options.ts';
import { awaited, runSliced } from '../../base/work.ts';

function scopeOf(target: Target, expected: ExpectedKind, manager: string): WriteScope {
  const { shape } = expected.schema;
  const apiVersion = `${expected.group}/${expected.version}`;
  return {
    kind: expected.kind,
    apiVersion,
    shape,
    subresource: 'scale',
    filter: undefined,
    manager,
    now: formatTime(target.server.clock.nowMs()),
    versions: {
      shape: (version) => (version === apiVersion ? shape : undefined),
      convert: (object) => awaited(object),
    },
  };
}

/** Returns the path of the replicas in a custom object; undefined for built-in workloads. */
function replicasPath(target: Target): readonly string[] | undefined {
  const paths = target.served.custom?.scale;
  return paths === undefined ? undefined : stepsOf(paths.specReplicasPath).map((step) => `f:${step}`);
}

/** Returns the Scale with the managers that own the replicas of its workload. */
export function withManagers(target: Target, scale: JsonObject, parent: JsonObject): JsonObject {
  return setMeta(scale, { managedFields: scaleFieldsOf(metadataOf(parent)['managedFields'], replicasPath(target)) });
}

/** Returns the managedFields that a workload gets from a write to its Scale. */
export function parentManagers(target: Target, scale: JsonObject, parent: JsonObject): ManagedFields {
  const written = jsonObjects(metadataOf(scale)['managedFields']);
  const stored = metadataOf(parent)['managedFields'];
  return parentFieldsOf(stored, written, target.served.apiVersion, replicasPath(target), fieldsFormatOf(target));
}

/** Returns the result of an update or patch that replaces `live` by `scale`. */
export function updatedScale(
  target: Target,
  expected: ExpectedKind,
  live: JsonObject,
  scale: JsonObject,
  options: WriteOptions,
): JsonObject {
  const scope = scopeOf(target, expected, managerOf(target, options));
  const fields = { stored: metadataOf(live)['managedFields'], sent: undefined };
  const after = expected.schema.canonical(scale);
  return setMeta(after, { managedFields: runSliced(trackUpdate(scope, live, after, fields)) });
}

/** Returns the result of a server-side apply to `live`. */
export function appliedScale(
  target: Target,
  expected: ExpectedKind,
  live: JsonObject,
  config: JsonObject,
  options: WriteOptions,
): JsonObject {
  const scope = scopeOf(target, expected, options.fieldManager);
  const empty = expected.schema.canonical({ kind: expected.kind, apiVersion: scope.apiVersion });
  const { object = live, managedFields } = applyErrors(() =>
    runSliced(applyConfiguration(scope, live, config, { force: options.force === true, empty })),
  );
  return setMeta(withKind(expected.schema.decode(parsedValue(object)).object, expected), { managedFields });
}
