import { configDefaults } from '../../api/componentconfig/kubelet-defaults.ts';
import { readDuration } from '../../base/duration.ts';
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';

/** Numeric fields for which 0 means unset. In all other fields, 0 is an explicit value. */
const unsetAtZero = new Set([
  'port',
  'registryBurst',
  'eventBurst',
  'nodeLeaseDurationSeconds',
  'maxPods',
  'maxOpenFiles',
  'kubeAPIBurst',
]);

/** Applies defaults to missing fields, and to the empty strings and zero durations that kubeadm writes. */
export function withDefaults(fields: JsonObject): JsonObject {
  const { nodeStatusUpdateFrequency, maxParallelImagePulls, evictionHard, mergeDefaultEvictionSettings } = fields;
  const complete = fill(fields, {
    ...configDefaults,
    // As upstream, the report frequency follows an explicitly set update frequency.
    ...(isUnset('nodeStatusUpdateFrequency', nodeStatusUpdateFrequency)
      ? {}
      : { nodeStatusReportFrequency: nodeStatusUpdateFrequency }),
    serializeImagePulls: typeof maxParallelImagePulls !== 'number' || maxParallelImagePulls < 2,
  });
  // Signals missing from the list are not monitored, unless the defaults are merged in.
  return isJsonObject(evictionHard) && mergeDefaultEvictionSettings !== true ? { ...complete, evictionHard } : complete;
}

function fill(fields: JsonObject, defaults: JsonObject): JsonObject {
  const complete = new Map(Object.entries(fields).filter(([, value]) => value !== null && value !== undefined));
  for (const [name, value] of Object.entries(defaults)) {
    const current = complete.get(name);
    if (isJsonObject(current) && isJsonObject(value)) complete.set(name, fill(current, value));
    else if (value !== undefined && isUnset(name, current)) complete.set(name, value);
  }
  return Object.fromEntries(complete);
}

function isUnset(name: string, value: JsonValue | undefined): boolean {
  if (value === undefined || value === null || value === '') return true;
  return value === 0 ? unsetAtZero.has(name) : typeof value === 'string' && readDuration(value) === 0n;
}
