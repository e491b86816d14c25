import { formatLabels, type Labels, formatLabelSelector } from '../../api/selectors/label-selector.ts';
import { at } from '../../api/behavior.ts';
import { must } from '../../base/assert.ts';
import type { LabelSelector } from '../../generated/types/meta-v1.ts';
import { type JsonObject, type JsonValue, isJsonObject } from '../../base/json.ts';
import { typeNameOf } from '../../api/codec/find-type.ts';
import { type ScalePaths, valueAt } from '../../api/structural/scale.ts';
import { ApiError } from '../contracts/api-error.ts';
import { canonicalObject } from '../../api/decode/decode.ts';
import { metadataOf } from '../../api/meta/accessors.ts';

export const scaleTypeName = must(typeNameOf('autoscaling', 'v1', 'Scale'), 'Scale is a built-in kind');
function selectorText(object: JsonObject): string {
  const selector = at(object, 'spec', 'selector');
  if (!isJsonObject(selector)) return '';
  return object['kind'] === 'ReplicationController'
    ? formatLabels(selector as Labels)
    : formatLabelSelector(selector as LabelSelector);
}

/** Throws 500 when the object does not have the field, as upstream does. */
function customReplicas(object: JsonObject, { specReplicasPath }: ScalePaths): JsonValue {
  const replicas = valueAt(object, specReplicasPath);
  if (replicas !== undefined) return replicas;
  const message = `the spec replicas field "${specReplicasPath}" does not exist`;
  throw new ApiError(500, 'InternalError', `Internal error occurred: ${message}`, { causes: [{ message }] });
}

function customSelector(object: JsonObject, { labelSelectorPath }: ScalePaths): JsonValue {
  return labelSelectorPath === undefined ? '' : (valueAt(object, labelSelectorPath) ?? '');
}

/** Returns the Scale of a workload: desired and current replicas, and the pod selector. */
export function scaleOf(object: JsonObject, paths?: ScalePaths): JsonObject {
  const { name, namespace, uid, resourceVersion, creationTimestamp } = metadataOf(object);
  return canonicalObject(scaleTypeName, {
    kind: 'Scale',
    apiVersion: 'autoscaling/v1',
    metadata: { name, namespace, uid, resourceVersion, creationTimestamp },
    ...(paths === undefined
      ? {
          spec: { replicas: at(object, 'spec', 'replicas') },
          status: { replicas: at(object, 'status', 'replicas') ?? 0, selector: selectorText(object) },
        }
      : {
          spec: { replicas: customReplicas(object, paths) },
          status: { replicas: valueAt(object, paths.statusReplicasPath) ?? 0, selector: customSelector(object, paths) },
        }),
  });
}
