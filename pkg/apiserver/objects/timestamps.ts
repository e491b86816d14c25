import { at } from '../../api/behavior.ts';
import { formatTime } from '../../api/meta/time.ts';
import { mapItems, mapMember, setAbsent } from '../../api/strategy.ts';
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import type { ServedResource } from '../resources/served-resource.ts';

/** Kinds whose new objects already have conditions. */
const conditioned: ReadonlySet<string> = new Set(['pods', 'apiservices.apiregistration.k8s.io']);

/** Sets the times in the status of a new object that the behavior of its kind leaves out because it has no clock. */
export function setStatusTimes(served: ServedResource, object: JsonObject, nowMs: number): JsonObject {
  const { status } = object;
  if (!isJsonObject(status)) return object;
  const now = formatTime(nowMs);
  if (
    served.qualified === 'persistentvolumes' &&
    status['phase'] !== undefined &&
    status['lastPhaseTransitionTime'] === undefined
  ) {
    return { ...object, status: { ...status, lastPhaseTransitionTime: now } };
  }
  const conditions = at(status, 'conditions');
  if (!conditioned.has(served.qualified) || !Array.isArray(conditions)) return object;
  const dated = (conditions as readonly JsonValue[]).map((condition) =>
    isJsonObject(condition) ? { ...condition, lastTransitionTime: condition['lastTransitionTime'] ?? now } : condition,
  );
  return { ...object, status: { ...status, conditions: dated } };
}

/**
 * Sets a timestamp to now when its subject changed and the client supplied none: a PersistentVolume's
 * `lastPhaseTransitionTime` when its phase changes, and a DeviceTaintRule's `timeAdded` when its effect changes.
 */
export function setChangedTimes(
  served: ServedResource,
  object: JsonObject,
  old: JsonObject,
  nowMs: number,
): JsonObject {
  if (served.qualified === 'devicetaintrules.resource.k8s.io') {
    const [taint, before] = [at(object, 'spec', 'taint'), at(old, 'spec', 'taint')];
    const isOther = at(taint, 'effect') !== at(before, 'effect') && at(taint, 'timeAdded') === at(before, 'timeAdded');
    return isOther
      ? mapMember(object, 'spec', (spec) =>
          mapMember(spec, 'taint', (each) => ({ ...each, timeAdded: formatTime(nowMs) })),
        )
      : object;
  }
  const { status } = object;
  if (served.qualified !== 'persistentvolumes' || !isJsonObject(status)) return object;
  const before = at(old, 'status', 'lastPhaseTransitionTime');
  const since = status['lastPhaseTransitionTime'] ?? before;
  const moved = status['phase'] !== at(old, 'status', 'phase') && since === before;
  const lastPhaseTransitionTime = moved ? formatTime(nowMs) : since;
  return lastPhaseTransitionTime === undefined ? object : { ...object, status: { ...status, lastPhaseTransitionTime } };
}

/**
 * Sets `timeAdded` of device taints to now where the client did not. This default needs the clock, which the behavior
 * of a kind does not have.
 */
export function setTaintTimes(served: ServedResource, object: JsonObject, nowMs: number): JsonObject {
  const dated = (taint: JsonObject): JsonObject => setAbsent(taint, { timeAdded: formatTime(nowMs) });
  if (served.qualified === 'resourceslices.resource.k8s.io')
    return mapMember(object, 'spec', (spec) =>
      mapItems(spec, 'devices', (device) => mapItems(device, 'taints', dated)),
    );
  return served.qualified === 'devicetaintrules.resource.k8s.io'
    ? mapMember(object, 'spec', (spec) => mapMember(spec, 'taint', dated))
    : object;
}
