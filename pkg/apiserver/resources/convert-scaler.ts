import { canonicalObject } from '../../api/decode/decode.ts';
import { attempt } from '../../base/errors.ts';
import { readJson } from '../../api/decode/json-text.ts';
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import { metadataOf } from '../../api/meta/accessors.ts';
import { setMeta } from '../contracts/object-meta.ts';
import {
  behaviorText,
  flatMetric,
  flatStatus,
  nestedMetric,
  nestedStatus,
  scalingBehaviorOf,
} from './scaler-metrics.ts';

/** Fields that autoscaling/v1 does not have are kept in annotations, as JSON. */
const prefix = 'autoscaling.alpha.kubernetes.io';
const annotationKeys = {
  metrics: `${prefix}/metrics`,
  'current-metrics': `${prefix}/current-metrics`,
  conditions: `${prefix}/conditions`,
  behavior: `${prefix}/behavior`,
} as const;

function objectAt(object: JsonObject, key: string): JsonObject {
  const value = object[key];
  return isJsonObject(value) ? value : {};
}

function listAt(object: JsonObject, key: string): readonly JsonValue[] {
  const value = object[key];
  return Array.isArray(value) ? (value as readonly JsonValue[]) : [];
}

function copyAnnotations(object: JsonObject): Record<string, JsonValue | undefined> {
  return { ...objectAt(metadataOf(object), 'annotations') };
}

/** Reports whether the metric is CPU utilization, which has a field of its own in v1. */
function isCpuUtilization(metric: JsonValue, holder: 'target' | 'current'): boolean {
  if (!isJsonObject(metric) || metric['type'] !== 'Resource') return false;
  const resource = objectAt(metric, 'resource');
  return resource['name'] === 'cpu' && objectAt(resource, holder)['averageUtilization'] !== undefined;
}

function utilization(metric: JsonValue | undefined, holder: 'target' | 'current'): JsonValue | undefined {
  return isJsonObject(metric) ? objectAt(objectAt(metric, 'resource'), holder)['averageUtilization'] : undefined;
}

function store(annotations: Record<string, JsonValue | undefined>, key: string, values: readonly JsonValue[]): void {
  if (values.length === 0) delete annotations[key];
  else annotations[key] = jsonText(values);
}

export function scalerFromV2(object: JsonObject): JsonObject {
  const { metrics: _, behavior, ...spec } = objectAt(object, 'spec');
  const { currentMetrics: __, conditions: ___, ...status } = objectAt(object, 'status');
  const metrics = listAt(objectAt(object, 'spec'), 'metrics');
  const current = listAt(objectAt(object, 'status'), 'currentMetrics');
  const target = metrics.find((metric) => isCpuUtilization(metric, 'target'));
  const now = current.findLast((metric) => isCpuUtilization(metric, 'current'));
  const annotations = copyAnnotations(object);
  store(
    annotations,
    annotationKeys.metrics,
    metrics.filter((metric) => !isCpuUtilization(metric, 'target')).map(flatMetric),
  );
  // The v1 field holds only the percentage of the CPU metric, so the annotation repeats the whole metric.
  store(annotations, annotationKeys['current-metrics'], current.map(flatStatus));
  store(annotations, annotationKeys.conditions, listAt(objectAt(object, 'status'), 'conditions'));
  if (isJsonObject(behavior)) annotations[annotationKeys.behavior] = behaviorText(behavior);
  else delete annotations[annotationKeys.behavior];
  const cpuTarget = utilization(target, 'target');
  const cpuNow = utilization(now, 'current');
  const shaped = {
    ...object,
    spec: { ...spec, ...(cpuTarget === undefined ? {} : { targetCPUUtilizationPercentage: cpuTarget }) },
    status: {
      currentReplicas: 0,
      desiredReplicas: 0,
      ...status,
      ...(cpuNow === undefined ? {} : { currentCPUUtilizationPercentage: cpuNow }),
    },
  };
  return Object.keys(annotations).length === 0 && metadataOf(object)['annotations'] === undefined
    ? shaped
    : setMeta(shaped, { annotations: annotations as JsonObject });
}

/** Removes an annotation. Returns its value, unless that is not JSON, or not a list of this type of v1. */
function parse(annotations: Record<string, JsonValue | undefined>, key: string, type?: string): JsonValue | undefined {
  const text = annotations[key];
  delete annotations[key];
  if (typeof text !== 'string') return undefined;
  return attempt(() => {
    const value = readJson(text);
    if (type !== undefined)
      for (const item of value as readonly JsonObject[]) canonicalObject(`io.k8s.api.autoscaling.v1.${type}`, item);
    return value;
  });
}

/** Ignores a behavior that is mistyped or empty. */
function behaviorOf(annotated: JsonValue | undefined): JsonObject | undefined {
  if (!isJsonObject(annotated)) return undefined;
  const type = 'io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerBehavior';
  const behavior = attempt(() => canonicalObject(type, scalingBehaviorOf(annotated) as JsonObject));
  return Object.keys(behavior ?? {}).length === 0 ? undefined : behavior;
}

function cpuMetric(holder: 'target' | 'current', value: JsonValue): JsonObject {
  const amount =
    holder === 'target' ? { type: 'Utilization', averageUtilization: value } : { averageUtilization: value };
  return { type: 'Resource', resource: { name: 'cpu', [holder]: amount } };
}

export function scalerToV2(object: JsonObject): JsonObject {
  const { targetCPUUtilizationPercentage: target, ...spec } = objectAt(object, 'spec');
  const { currentCPUUtilizationPercentage: now, ...status } = objectAt(object, 'status');
  const annotations = copyAnnotations(object);
  const others = parse(annotations, annotationKeys.metrics, 'MetricSpec');
  const annotatedStatus = parse(annotations, annotationKeys['current-metrics'], 'MetricStatus');
  const conditions = parse(annotations, annotationKeys.conditions, 'HorizontalPodAutoscalerCondition');
  const behavior = behaviorOf(parse(annotations, annotationKeys.behavior));
  const metrics = [
    ...(Array.isArray(others) ? (others as readonly JsonValue[]).map(nestedMetric) : []),
    ...(target === undefined || target === null ? [] : [cpuMetric('target', target)]),
  ];
  const byField = now === undefined || now === null ? [] : [cpuMetric('current', now)];
  const current = Array.isArray(annotatedStatus)
    ? (annotatedStatus as readonly JsonValue[]).map(nestedStatus)
    : byField;
  const shaped = {
    ...object,
    spec: {
      ...spec,
      ...(metrics.length === 0 ? {} : { metrics }),
      ...(behavior && { behavior }),
    },
    status: {
      ...status,
      currentMetrics: current.length === 0 ? null : current,
      ...(Array.isArray(conditions) ? { conditions } : {}),
    },
  };
  return setMeta(shaped, {
    annotations: Object.keys(annotations).length === 0 ? undefined : (annotations as JsonObject),
  });
}

/**
 * Upstream converts what webhooks have patched in v1 into the object that it had before. Only a CPU target replaces
 * the metrics of that object, so otherwise the first is repeated, and the others are left empty.
 */
export function withEarlierMetrics(object: JsonObject, patched: JsonObject, before: JsonObject): JsonObject {
  if (patched['apiVersion'] !== 'autoscaling/v1' || patched['kind'] !== 'HorizontalPodAutoscaler') return object;
  if (typeof objectAt(patched, 'spec')['targetCPUUtilizationPercentage'] === 'number') return object;
  const annotated = listAt(objectAt(scalerToV2(patched), 'spec'), 'metrics');
  const earlier = listAt(objectAt(before, 'spec'), 'metrics');
  const isKept = (index: number): boolean => index === 0 || annotated.length === 0;
  const metrics = [...annotated, ...earlier.map((metric, index) => (isKept(index) ? metric : { type: '' }))];
  return { ...object, spec: { ...objectAt(object, 'spec'), metrics } };
}
