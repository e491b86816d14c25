import { canonicalObject } from '../../api/decode/decode.ts';
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';

/**
 * Converts metrics of a HorizontalPodAutoscaler between the form of autoscaling/v2 (nested) and that of the annotations
 * of autoscaling/v1 (flat):
 *
 *   {"type":"Pods","pods":{"metric":{"name":"q"},"target":{"type":"AverageValue","averageValue":"5"}}}
 *   {"type":"Pods","pods":{"metricName":"q","targetAverageValue":"5"}}
 */

/** Fields of the flat form and their place in the nested one: [flat, outer, inner]. */
type Names = readonly (readonly [flat: string, outer: string, inner?: string])[];

/** Returns the names by metric type. The targets of a spec and the current values of a status have the same form. */
function namesOf(side: 'target' | 'current'): Readonly<Record<string, Names>> {
  const utilized: Names = [
    ['name', 'name'],
    ['container', 'container'],
    [`${side}AverageUtilization`, side, 'averageUtilization'],
    [`${side}AverageValue`, side, 'averageValue'],
  ];
  return {
    resource: utilized,
    containerResource: utilized,
    pods: [
      ['metricName', 'metric', 'name'],
      ['selector', 'metric', 'selector'],
      [`${side}AverageValue`, side, 'averageValue'],
    ],
    object: [
      ['target', 'describedObject'],
      ['metricName', 'metric', 'name'],
      ['selector', 'metric', 'selector'],
      [`${side}Value`, side, 'value'],
      ['averageValue', side, 'averageValue'],
    ],
    external: [
      ['metricName', 'metric', 'name'],
      ['metricSelector', 'metric', 'selector'],
      [`${side}Value`, side, 'value'],
      [`${side}AverageValue`, side, 'averageValue'],
    ],
  };
}

const targets = namesOf('target');
const currents = namesOf('current');

/** Quantities that the flat form always contains, as zero when unset. */
const zero = '0';
const requiredQuantities: ReadonlySet<string> = new Set([
  'pods.targetAverageValue',
  'object.targetValue',
  'resource.currentAverageValue',
  'containerResource.currentAverageValue',
  'pods.currentAverageValue',
  'object.currentValue',
  'external.currentValue',
]);

function memberOf(value: JsonValue | undefined, name: string): JsonValue | undefined {
  return isJsonObject(value) ? value[name] : undefined;
}

function flat(metric: JsonValue, names: Readonly<Record<string, Names>>): JsonObject {
  const sources = Object.entries(names).flatMap(([kind, members]): [string, JsonValue][] => {
    const source = memberOf(metric, kind);
    if (!isJsonObject(source)) return [];
    return [
      [
        kind,
        Object.fromEntries(
          members.flatMap(([name, outer, inner]) => {
            const value =
              (inner === undefined ? source[outer] : memberOf(source[outer], inner)) ??
              (requiredQuantities.has(`${kind}.${name}`) ? zero : undefined);
            return value === undefined ? [] : [[name, value]];
          }),
        ),
      ],
    ];
  });
  return { type: memberOf(metric, 'type'), ...Object.fromEntries(sources) };
}

function nested(metric: JsonValue, names: Readonly<Record<string, Names>>): JsonObject {
  const sources = Object.entries(names).flatMap(([kind, members]): [string, JsonValue][] => {
    const source = memberOf(metric, kind);
    if (!isJsonObject(source)) return [];
    const result: Record<string, JsonValue> = {};
    for (const [name, outer, inner] of members) {
      const value = source[name] ?? (requiredQuantities.has(`${kind}.${name}`) ? zero : undefined);
      if (value === undefined) continue;
      result[outer] =
        inner === undefined ? value : { ...(isJsonObject(result[outer]) ? result[outer] : {}), [inner]: value };
    }
    return [[kind, result]];
  });
  return { type: memberOf(metric, 'type'), ...Object.fromEntries(sources) };
}

/** Returns the target type, which the flat form leaves out: the fields that are set determine it. */
function targetType(kind: string, target: JsonObject): string {
  if (kind === 'pods') return 'AverageValue';
  if (kind === 'object') return target['averageValue'] === undefined ? 'Value' : 'AverageValue';
  if (kind === 'external') return target['value'] === undefined ? 'AverageValue' : 'Value';
  return target['averageUtilization'] === undefined ? 'AverageValue' : 'Utilization';
}

export function flatMetric(metric: JsonValue): JsonObject {
  return canonicalObject('io.k8s.api.autoscaling.v1.MetricSpec', flat(metric, targets));
}

export function flatStatus(metric: JsonValue): JsonObject {
  return canonicalObject('io.k8s.api.autoscaling.v1.MetricStatus', flat(metric, currents));
}

export function nestedMetric(metric: JsonValue): JsonObject {
  const result = nested(metric, targets);
  return Object.fromEntries(
    Object.entries(result).map(([kind, source]) => {
      if (!isJsonObject(source)) return [kind, source];
      const target = isJsonObject(source['target']) ? source['target'] : {};
      return [kind, { ...source, target: { type: targetType(kind, target), ...target } }];
    }),
  );
}

export function nestedStatus(metric: JsonValue): JsonObject {
  return nested(metric, currents);
}

const rules = ['StabilizationWindowSeconds', 'SelectPolicy', 'Policies', 'Tolerance'] as const;
const policyMembers = ['Type', 'Value', 'PeriodSeconds'] as const;

const lowered = (name: string): string => name.charAt(0).toLowerCase() + name.slice(1);

function capitalised(value: JsonValue | undefined, names: readonly string[]): JsonValue {
  return isJsonObject(value) ? Object.fromEntries(names.map((name) => [name, value[lowered(name)] ?? null])) : null;
}

/**
 * Encodes the scaling behavior as upstream does in the annotation: the JSON of an internal Go struct, with every field
 * and capitalized names.
 */
export function behaviorText(behavior: JsonObject): string {
  const shown = (direction: string): JsonValue => {
    const own = capitalised(behavior[direction], rules);
    const policies = memberOf(own, 'Policies');
    return isJsonObject(own) && Array.isArray(policies)
      ? { ...own, Policies: (policies as readonly JsonValue[]).map((policy) => capitalised(policy, policyMembers)) }
      : own;
  };
  return jsonText({ ScaleUp: shown('scaleUp'), ScaleDown: shown('scaleDown') });
}

/** Decodes the text of `behaviorText`. Nulls count as absent. */
export function scalingBehaviorOf(value: JsonValue): JsonValue {
  if (Array.isArray(value)) return (value as readonly JsonValue[]).map(scalingBehaviorOf);
  if (!isJsonObject(value)) return value;
  return Object.fromEntries(
    Object.entries(value).flatMap(([name, member]) =>
      member === null || member === undefined ? [] : [[lowered(name), scalingBehaviorOf(member)]],
    ),
  );
}
