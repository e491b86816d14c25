import { at } from '../../api/behavior.ts';
import { stringAt } from '../../api/columns.ts';
import { optionalAnnotation } from '../../api/metrics-v1-api-service.ts';
import { isJsonObject, jsonObjects, type JsonObject } from '../../base/json.ts';
import type { ServiceReference } from '../contracts/service-reference.ts';

/** A parsed APIService. */
export interface Registration {
  readonly name: string;
  readonly uid: string;
  readonly group: string;
  readonly version: string;
  readonly groupPriority: number;
  readonly versionPriority: number;
  /** Absent: this server handles the version itself. */
  readonly service?: ServiceReference;
  /** The PEM CA bundle that verifies the server's certificate. */
  readonly ca?: string;
  readonly insecure: boolean;
  readonly available: boolean;
  /** It counts as available, but its server has yet to start. */
  readonly onDemand: boolean;
  /** Discovery omits it while it is unavailable. */
  readonly optional?: true;
  /** Its condition is `localAvailability`. */
  readonly markedLocal: boolean;
}

function number(object: JsonObject, fallback: number, ...path: readonly string[]): number {
  const value = at(object, ...path);
  return typeof value === 'number' ? value : fallback;
}

export function registrationOf(object: JsonObject): Registration {
  const bundle = stringAt(object, 'spec', 'caBundle');
  return {
    name: stringAt(object, 'metadata', 'name'),
    uid: stringAt(object, 'metadata', 'uid'),
    group: stringAt(object, 'spec', 'group'),
    version: stringAt(object, 'spec', 'version'),
    groupPriority: number(object, 0, 'spec', 'groupPriorityMinimum'),
    versionPriority: number(object, 0, 'spec', 'versionPriority'),
    ...(isJsonObject(at(object, 'spec', 'service'))
      ? {
          service: {
            namespace: stringAt(object, 'spec', 'service', 'namespace'),
            name: stringAt(object, 'spec', 'service', 'name'),
            port: number(object, 443, 'spec', 'service', 'port'),
          },
        }
      : {}),
    ...(bundle === '' ? {} : { ca: Buffer.from(bundle, 'base64').toString() }),
    insecure: at(object, 'spec', 'insecureSkipTLSVerify') === true,
    available: availableCondition(object)?.['status'] === 'True',
    onDemand: availableCondition(object)?.['reason'] === onDemandAvailability.reason,
    ...(stringAt(object, 'metadata', 'annotations', optionalAnnotation) === 'true' && { optional: true }),
    markedLocal: withAvailability(object, localAvailability, '') === object,
  };
}

export function availableCondition(object: JsonObject): JsonObject | undefined {
  const conditions = at(object, 'status', 'conditions');
  return jsonObjects(conditions).find(({ type }) => type === 'Available');
}

export interface Availability {
  readonly status: 'True' | 'False' | 'Unknown';
  readonly reason: string;
  readonly message: string;
}

export const localAvailability: Availability = {
  status: 'True',
  reason: 'Local',
  message: 'Local APIServices are always available',
};

export const onDemandAvailability: Availability = {
  status: 'True',
  reason: 'OnDemand',
  message: 'the server starts on its first request',
};

/** Returns the object with its condition Available; the same object when the condition is unchanged. */
export function withAvailability(
  object: JsonObject,
  { status, reason, message }: Availability,
  now: string,
): JsonObject {
  const before = availableCondition(object);
  if (before?.['status'] === status && before['reason'] === reason && before['message'] === message) return object;
  const condition = {
    type: 'Available',
    status,
    lastTransitionTime: before?.['status'] === status ? (before['lastTransitionTime'] ?? now) : now,
    reason,
    message,
  };
  const conditions = at(object, 'status', 'conditions');
  const others = Array.isArray(conditions)
    ? conditions.filter((one) => isJsonObject(one) && one['type'] !== 'Available')
    : [];
  return {
    ...object,
    status: { ...(isJsonObject(object['status']) ? object['status'] : {}), conditions: [...others, condition] },
  };
}
