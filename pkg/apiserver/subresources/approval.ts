import { formatTime } from '../../api/meta/time.ts';
import { isJsonObject, jsonObjects, type JsonObject } from '../../base/json.ts';
import { validateApproval } from '../../api/kinds/certificates/certificate-signing-request.ts';
import { validatePart, validateStatus } from '../objects/write-steps.ts';
import type { ServedResource } from '../resources/served-resource.ts';
import type { Target } from '../objects/target.ts';
import type { ChangeRules } from '../objects/change.ts';
import { partOfObject } from './partial-update.ts';
import type { Subresource } from './subresource.ts';
import { searched } from '../../api/list-search.ts';

function conditionsOf(object: JsonObject): readonly JsonObject[] {
  const status = object['status'];
  const value = isJsonObject(status) ? status['conditions'] : undefined;
  return jsonObjects(value);
}

/** Sets the times of new and changed conditions. */
function dated(object: JsonObject, old: JsonObject, now: string): readonly JsonObject[] {
  const before = conditionsOf(old);
  return conditionsOf(object).map((condition) => {
    const same = searched(before).find((other) => other['type'] === condition['type']);
    const moved = same === undefined || same['status'] !== condition['status'];
    return {
      ...condition,
      lastUpdateTime: condition['lastUpdateTime'] ?? now,
      lastTransitionTime: condition['lastTransitionTime'] ?? (moved ? now : same['lastTransitionTime']),
    };
  });
}

function withDates(object: JsonObject, old: JsonObject, target: Target): JsonObject {
  const conditions = dated(object, old, formatTime(target.server.clock.nowMs()));
  return {
    ...object,
    status: { ...(object['status'] as JsonObject | undefined), ...(conditions.length === 0 ? {} : { conditions }) },
  };
}

/** Returns certificatesigningrequests/status, which also sets the times of conditions. */
export function requestStatusSubresource(served: ServedResource): Subresource {
  return datedSubresource({
    prepare: (object, old) => served.behavior.prepareForStatusUpdate?.(object, old) ?? object,
    validate: validateStatus,
  });
}

/** Returns certificatesigningrequests/approval, which changes only the conditions of the status. */
export function approvalSubresource(): Subresource {
  return datedSubresource({
    prepare: (object, old) => ({
      ...object,
      spec: old['spec'],
      status: { ...(old['status'] as JsonObject | undefined), conditions: conditionsOf(object) },
    }),
    validate: (served, object, old) => {
      validatePart(served, object, old, validateApproval);
    },
  });
}

function datedSubresource(rules: ChangeRules): Subresource {
  const parts = (target: Target): ReturnType<typeof partOfObject> =>
    partOfObject({ ...rules, prepare: (object, old) => withDates(rules.prepare(object, old), old, target) });
  return {
    get: (target) => parts(target).get(target),
    update: (target) => parts(target).update(target),
    patch: (target) => parts(target).patch(target),
  };
}
