import { parsedValue } from '../../api/decode/json-text.ts';
import { applyConfiguration, trackUpdate, type ManagedFields, type WriteScope } from '../../api/apply/field-manager.ts';
import { parentFieldsOf, scaleFieldsOf } from '../../api/apply/scale-fields.ts';
import { stepsOf } from '../../api/structural/scale.ts';
import { metadataOf } from '../../api/meta/accessors.ts';
import { formatTime } from '../../api/meta/time.ts';
import type { JsonObject } from '../../base/json.ts';
import { withKind, type ExpectedKind } from '../objects/decode.ts';
import type { Target } from '../objects/target.ts';
import { applyErrors, managerOf } from '../objects/managed-fields.ts';
import type { WriteOptions } from '../objects/request-options.ts';
import { runSliced } from '../../base/work.ts';

/** A Scale after a write, and the managedFields that its workload gets from it. */
export interface OwnedScale {
  readonly scale: JsonObject;
  readonly parentFields: ManagedFields;
}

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
    versions: { shape: (version) => (version === apiVersion ? shape : undefined), convert: (object) => object },
  };
}

/** Returns the path of the replicas in a custom object; undefined for built-in workloads. */
function replicasPath(target: Target): readonly string[] | undefined {
  const paths = target.served.custom?.scale;
  return paths === undefined ? undefined : stepsOf(paths.specReplicasPath).map((step) => `f:${step}`);
}

/** Returns the result of an update or patch that replaces `live` by `scale`. */
export function updatedScale(
  target: Target,
  expected: ExpectedKind,
  parent: JsonObject,
  live: JsonObject,
  scale: JsonObject,
  options: WriteOptions,
): OwnedScale {
  const stored = metadataOf(parent)['managedFields'];
  const scope = scopeOf(target, expected, managerOf(target, options));
  const fields = runSliced(
    trackUpdate(scope, live, expected.schema.canonical(scale), {
      stored: scaleFieldsOf(stored, replicasPath(target)),
      sent: undefined,
    }),
  );
  return { scale, parentFields: parentFieldsOf(stored, fields, target.served.apiVersion, replicasPath(target)) };
}

/** Returns the result of a server-side apply to `live`. */
export function appliedScale(
  target: Target,
  expected: ExpectedKind,
  parent: JsonObject,
  live: JsonObject,
  config: JsonObject,
  options: WriteOptions,
): OwnedScale {
  const stored = metadataOf(parent)['managedFields'];
  const shown = {
    ...live,
    metadata: { ...metadataOf(live), managedFields: scaleFieldsOf(stored, replicasPath(target)) },
  };
  const empty = expected.schema.canonical({ kind: expected.kind, apiVersion: `${expected.group}/${expected.version}` });
  const result = applyErrors(() =>
    runSliced(
      applyConfiguration(scopeOf(target, expected, options.fieldManager), shown, config, {
        force: options.force === true,
        empty,
      }),
    ),
  );
  const scale =
    result.object === undefined ? live : withKind(expected.schema.decode(parsedValue(result.object)).object, expected);
  return {
    scale,
    parentFields: parentFieldsOf(stored, result.managedFields, target.served.apiVersion, replicasPath(target)),
  };
}
