import type { JsonObject, JsonValue } from '../../../base/json.ts';
import type {
  CrossVersionObjectReference,
  HorizontalPodAutoscaler,
  HPAScalingRules,
  MetricSpec,
  MetricStatus,
  MetricTarget,
} from '../../../generated/types/autoscaling-v2.ts';
import { at, behaviorFor, type FieldError } from '../../behavior.ts';
import { age, columnsOf, nameOf, numberAt, stringAt } from '../../columns.ts';
import { containerResourceNameErrors } from '../core/resource-names.ts';
import {
  forbidden,
  invalid,
  invalidAll,
  nonNegative,
  notSupported,
  required,
  toleratingOld,
} from '../../field-errors.ts';
import { type Features, perFeatures } from '../../features/features.ts';
import { metadataOf, splitApiVersion } from '../../meta/accessors.ts';
import { checkDns1123Label, checkPathSegment } from '../../names.ts';
import { isNegativeQuantity, isZeroQuantity } from '../../quantity.ts';
import { setAbsent, strategy, withMetadata, mapMember } from '../../strategy.ts';

const scaleUpPolicies: JsonValue = [
  { type: 'Pods', value: 4, periodSeconds: 15 },
  { type: 'Percent', value: 100, periodSeconds: 15 },
];
const scaleDownPolicies: JsonValue = [{ type: 'Percent', value: 100, periodSeconds: 15 }];

/** Annotations in which older versions store the fields that they do not have. This version has a field for each. */
const roundTripAnnotations = new Set(
  ['metrics', 'current-metrics', 'conditions', 'behavior', 'scale-up-tolerance', 'scale-down-tolerance'].map(
    (name) => `autoscaling.alpha.kubernetes.io/${name}`,
  ),
);

function withoutRoundTripAnnotations(object: JsonObject): JsonObject {
  const annotations = Object.entries((metadataOf(object)['annotations'] ?? {}) as JsonObject);
  const own = annotations.filter(([name]) => !roundTripAnnotations.has(name));
  return own.length === annotations.length
    ? object
    : withMetadata(object, { annotations: own.length === 0 ? undefined : Object.fromEntries(own) });
}

function defaultsV2(object: JsonObject): JsonObject {
  return mapMember(withoutRoundTripAnnotations(object), 'spec', (spec) => {
    const own = setAbsent(spec, { minReplicas: 1 });
    const metrics = (own['metrics'] ?? []) as readonly JsonValue[];
    const withMetrics =
      metrics.length > 0
        ? own
        : {
            ...own,
            metrics: [
              { type: 'Resource', resource: { name: 'cpu', target: { type: 'Utilization', averageUtilization: 80 } } },
            ],
          };
    return mapMember(withMetrics, 'behavior', (behavior) => ({
      ...behavior,
      scaleUp: setAbsent(behavior['scaleUp'] as JsonObject | undefined, {
        stabilizationWindowSeconds: 0,
        selectPolicy: 'Max',
        policies: scaleUpPolicies,
      }),
      scaleDown: setAbsent(behavior['scaleDown'] as JsonObject | undefined, {
        selectPolicy: 'Max',
        policies: scaleDownPolicies,
      }),
    }));
  });
}

const sources: Readonly<Record<string, 'object' | 'pods' | 'resource' | 'containerResource' | 'external'>> = {
  Object: 'object',
  Pods: 'pods',
  Resource: 'resource',
  ContainerResource: 'containerResource',
  External: 'external',
};
const sourceTypes = ['ContainerResource', 'External', 'Object', 'Pods', 'Resource'];

function targetErrors(target: MetricTarget | undefined, field: string): readonly FieldError[] {
  const type: string = target?.type ?? '';
  const errors: FieldError[] = [];
  if (type === '') errors.push(required(`${field}.type`, 'must specify a metric target type'));
  if (!['Utilization', 'Value', 'AverageValue'].includes(type))
    errors.push(invalid(`${field}.type`, type, 'must be either Utilization, Value, or AverageValue'));
  for (const name of ['value', 'averageValue'] as const) {
    const value = target?.[name];
    if (value !== undefined && (isNegativeQuantity(value) || isZeroQuantity(value)))
      errors.push(invalid(`${field}.${name}`, value, 'must be positive'));
  }
  if (target?.averageUtilization !== undefined && target.averageUtilization < 1)
    errors.push(invalid(`${field}.averageUtilization`, target.averageUtilization, 'must be greater than 0'));
  return errors;
}

/** In upstream's order of validation. */
const sourceNames = ['object', 'external', 'pods', 'resource', 'containerResource'] as const;

function metricErrors(spec: MetricSpec, field: string): readonly FieldError[] {
  const type: string = spec.type ?? '';
  const errors: FieldError[] = [];
  if (type === '') errors.push(required(`${field}.type`, 'must specify a metric source type'));
  const expected = Object.hasOwn(sources, type) ? sources[type] : undefined;
  if (expected === undefined) errors.push(notSupported(`${field}.type`, type, sourceTypes));
  const present = sourceNames.filter((name) => spec[name] !== undefined);
  if (present[0] !== undefined) errors.push(...sourceErrors(spec, present[0], `${field}.${present[0]}`));
  // Upstream reports an unsupported type twice, once for the type and once for its source.
  if (expected === undefined) errors.push(notSupported(`${field}.type`, type, sourceTypes));
  else if (spec[expected] === undefined)
    errors.push(required(`${field}.${expected}`, 'must populate information for the given metric source'));
  if (present.length > 1)
    for (const other of present)
      if (other !== expected) errors.push(forbidden(`${field}.${other}`, 'must populate the given metric source only'));
  return errors;
}

function sourceErrors(spec: MetricSpec, name: (typeof sourceNames)[number], path: string): readonly FieldError[] {
  const target = spec[name]?.target;
  const missing = (member: 'averageValue' | 'averageUtilization', detail: string): FieldError =>
    required(`${path}.target.${member}`, detail);
  const errors: FieldError[] = [];
  if (name === 'resource' || name === 'containerResource') {
    const resource = spec[name]?.name ?? '';
    if (resource === '') errors.push(required(`${path}.name`, 'must specify a resource name'));
    if (name === 'containerResource') {
      const container = spec.containerResource?.container ?? '';
      if (resource !== '') errors.push(...containerResourceNameErrors(resource, `${path}.name`));
      errors.push(
        ...(container === ''
          ? [required(`${path}.container`, 'must specify a container')]
          : invalidAll(`${path}.container`, container, checkDns1123Label(container))),
      );
    }
    errors.push(...targetErrors(target, `${path}.target`));
    if (target?.averageUtilization === undefined && target?.averageValue === undefined)
      errors.push(missing('averageUtilization', 'must set either a target raw value or a target utilization'));
    if (target?.averageUtilization !== undefined && target.averageValue !== undefined)
      errors.push(
        forbidden(`${path}.target.averageValue`, 'may not set both a target raw value and a target utilization'),
      );
    return errors;
  }
  if (name === 'object') errors.push(...referenceErrors(spec.object?.describedObject, `${path}.describedObject`, true));
  const metric = spec[name]?.metric.name ?? '';
  if (metric === '') errors.push(required(`${path}.metric.name`, 'must specify a metric name'));
  else errors.push(...invalidAll(`${path}.metric.name`, metric, checkPathSegment(metric)));
  errors.push(...targetErrors(target, `${path}.target`));
  if (target?.averageValue === undefined) {
    if (name === 'pods') errors.push(missing('averageValue', 'must specify a positive target averageValue'));
    else if (target?.value === undefined)
      errors.push(
        missing(
          'averageValue',
          name === 'object'
            ? 'must set either a target value or averageValue'
            : 'must set either a target value for metric or a per-pod target',
        ),
      );
  } else if (name === 'external' && target.value !== undefined)
    errors.push(forbidden(`${path}.target.value`, 'may not set both a target value for metric and a per-pod target'));
  return errors;
}

const windowMax = 3600;
const periodMax = 1800;

function rulesErrors(rules: HPAScalingRules | undefined, field: string): readonly FieldError[] {
  if (rules === undefined) return [];
  const errors: FieldError[] = [];
  const window = rules.stabilizationWindowSeconds;
  if (window !== undefined && window < 0)
    errors.push(invalid(`${field}.stabilizationWindowSeconds`, window, 'must be greater than or equal to zero'));
  if (window !== undefined && window > windowMax)
    errors.push(
      invalid(`${field}.stabilizationWindowSeconds`, window, `must be less than or equal to ${String(windowMax)}`),
    );
  const select: string | undefined = rules.selectPolicy;
  if (select !== undefined && !['Disabled', 'Max', 'Min'].includes(select))
    errors.push(notSupported(`${field}.selectPolicy`, select, ['Disabled', 'Max', 'Min']));
  const policies = rules.policies ?? [];
  if (policies.length === 0) errors.push(required(`${field}.policies`, 'must specify at least one Policy'));
  policies.forEach((policy, index) => {
    const path = `${field}.policies[${String(index)}]`;
    if (policy.type !== 'Pods' && policy.type !== 'Percent')
      errors.push(notSupported(`${path}.type`, policy.type, ['Percent', 'Pods']));
    if (policy.value <= 0) errors.push(invalid(`${path}.value`, policy.value, 'must be greater than zero'));
    if (policy.periodSeconds <= 0)
      errors.push(invalid(`${path}.periodSeconds`, policy.periodSeconds, 'must be greater than zero'));
    if (policy.periodSeconds > periodMax)
      errors.push(
        invalid(`${path}.periodSeconds`, policy.periodSeconds, `must be less than or equal to ${String(periodMax)}`),
      );
  });
  if (rules.tolerance !== undefined && isNegativeQuantity(rules.tolerance))
    errors.push(invalid(`${field}.tolerance`, rules.tolerance, 'must be greater than or equal to 0'));
  return errors;
}

function referenceErrors(
  given: CrossVersionObjectReference | undefined,
  field: string,
  coreAllowed: boolean,
): readonly FieldError[] {
  const ref = given ?? { kind: '', name: '' };
  const errors: FieldError[] = [];
  for (const name of ['kind', 'name'] as const) {
    const text = ref[name] ?? '';
    if (text === '') errors.push(required(`${field}.${name}`));
    else errors.push(...invalidAll(`${field}.${name}`, text, checkPathSegment(text)));
  }
  const version = ref.apiVersion ?? '';
  if (version.split('/').length > 2)
    errors.push(invalid(`${field}.apiVersion`, version, `unexpected GroupVersion string: ${version}`));
  else if (!coreAllowed && splitApiVersion(version).group === '' && ref.kind !== 'ReplicationController')
    errors.push(invalid(`${field}.apiVersion`, version, 'apiVersion must specify API group'));
  return errors;
}

function validate(object: HorizontalPodAutoscaler, lowestMin = 1): readonly FieldError[] {
  const { spec } = object;
  const min = spec.minReplicas;
  const max = spec.maxReplicas ?? 0;
  const errors: FieldError[] = [];
  if (min !== undefined && min < lowestMin)
    errors.push(invalid('spec.minReplicas', min, `must be greater than or equal to ${lowestMin}`));
  if (max === 0) errors.push(required('spec.maxReplicas', 'must be set and greater than 0'));
  else if (max < 1) errors.push(invalid('spec.maxReplicas', max, 'must be greater than or equal to 1'));
  if (min !== undefined && max < min)
    errors.push(invalid('spec.maxReplicas', max, 'must be greater than or equal to `minReplicas`'));
  errors.push(...referenceErrors(spec.scaleTargetRef, 'spec.scaleTargetRef', false));
  (spec.metrics ?? []).forEach((metric, index) =>
    errors.push(...metricErrors(metric, `spec.metrics[${String(index)}]`)),
  );
  if (min === 0 && !(spec.metrics ?? []).some((metric) => metric.type === 'Object' || metric.type === 'External')) {
    errors.push(
      forbidden(
        'spec.metrics',
        'must specify at least one Object or External metric to support scaling to zero replicas',
      ),
    );
  }
  return [
    ...errors,
    ...rulesErrors(spec.behavior?.scaleUp, 'spec.behavior.scaleUp'),
    ...rulesErrors(spec.behavior?.scaleDown, 'spec.behavior.scaleDown'),
  ];
}

function targetText(spec: MetricSpec, status: MetricStatus | undefined): string {
  const name = sources[spec.type] ?? 'resource';
  const target = spec[name]?.target;
  const current = status?.[name]?.current;
  const prefix =
    name === 'resource' || name === 'containerResource'
      ? `${(spec[name] as { readonly name?: string } | undefined)?.name ?? ''}: `
      : '';
  if (target?.averageUtilization !== undefined && prefix !== '') {
    return `${prefix}${current?.averageUtilization === undefined ? '<unknown>' : `${String(current.averageUtilization)}%`}/${String(target.averageUtilization)}%`;
  }
  const missing = current === undefined ? '<unknown>' : '<nil>';
  if (target?.averageValue === undefined) return `${prefix}${current?.value ?? missing}/${target?.value ?? '<auto>'}`;
  return name === 'pods' || prefix !== ''
    ? `${prefix}${current?.averageValue ?? missing}/${target.averageValue}`
    : `${current?.averageValue ?? '<unknown>'}/${target.averageValue} (avg)`;
}

const shownMetricsMax = 2;

function targetsCell(hpa: HorizontalPodAutoscaler): string {
  const metrics = hpa.spec.metrics ?? [];
  if (metrics.length === 0) return '<none>';
  const texts = metrics.map((metric, index) => targetText(metric, hpa.status?.currentMetrics?.[index]));
  const shown = texts.slice(0, shownMetricsMax).join(', ');
  return texts.length > shownMetricsMax ? `${shown} + ${String(texts.length - shownMetricsMax)} more...` : shown;
}

const columns = columnsOf('Name', 'Reference', 'Targets', 'MinPods', 'MaxPods', 'Replicas', 'Age');

function cellsOf(
  object: HorizontalPodAutoscaler,
  targets: string,
  nowMs: number,
): { readonly cells: readonly (string | number)[] } {
  const { spec } = object;
  return {
    cells: [
      nameOf(object),
      `${spec.scaleTargetRef.kind}/${spec.scaleTargetRef.name}`,
      targets,
      spec.minReplicas === undefined ? '<unset>' : String(spec.minReplicas),
      spec.maxReplicas,
      numberAt(object, 'status', 'currentReplicas'),
      age(object, nowMs),
    ],
  };
}

/** Validates the only metric of autoscaling/v1 as the first of the list to which it is converted. */
function validateV1(object: HorizontalPodAutoscaler): readonly FieldError[] {
  const percentage = at(object, 'spec', 'targetCPUUtilizationPercentage');
  if (percentage === undefined || percentage === null) return validate(object);
  const metrics = [
    { type: 'Resource', resource: { name: 'cpu', target: { type: 'Utilization', averageUtilization: percentage } } },
  ];
  return validate(mapMember(object, 'spec', (spec) => ({ ...spec, metrics })) as HorizontalPodAutoscaler);
}

const statusErrors = (object: JsonObject): readonly FieldError[] =>
  ['currentReplicas', 'desiredReplicas'].flatMap((name) =>
    nonNegative(`status.${name}`, numberAt(object, 'status', name)),
  );

/** An autoscaler that already has `minReplicas: 0` may keep it without the feature gate. */
function lowestMinReplicas(features: Features, old?: HorizontalPodAutoscaler): number {
  return features.enabled('HPAScaleToZero') || old?.spec.minReplicas === 0 ? 0 : 1;
}

export const horizontalPodAutoscaler = perFeatures((features) =>
  behaviorFor<HorizontalPodAutoscaler>({
    ...strategy({ generation: features.enabled('HPAGeneration'), status: true, initialStatus: {} }),
    generation: features.enabled('HPAGeneration'),
    allowUnconditionalUpdate: true,
    defaults: defaultsV2,
    validate: (object) => validate(object, lowestMinReplicas(features)),
    validateUpdate: toleratingOld((object, old) => validate(object, lowestMinReplicas(features, old)), /\.apiVersion$/),
    validateStatusUpdate: statusErrors,
    columns,
    row: (object, nowMs) => cellsOf(object, targetsCell(object), nowMs),
  }),
);

/** autoscaling/v1 has a field for one metric, CPU utilization. Conversion stores the others in annotations. */
export const horizontalPodAutoscalerV1 = behaviorFor<HorizontalPodAutoscaler>({
  ...strategy({ status: true, initialStatus: { currentReplicas: 0, desiredReplicas: 0 } }),
  allowUnconditionalUpdate: true,
  defaults: (object) =>
    mapMember(object, 'spec', (spec) =>
      setAbsent(spec, {
        minReplicas: 1,
        ...(stringAt(object, 'metadata', 'annotations', 'autoscaling.alpha.kubernetes.io/metrics') === ''
          ? { targetCPUUtilizationPercentage: 80 }
          : {}),
      }),
    ),
  validate: validateV1,
  validateUpdate: toleratingOld(validateV1, /\.apiVersion$/),
  validateStatusUpdate: statusErrors,
  columns,
  // Tables are made from stored objects, which have the newer version.
  row: (object, nowMs) => cellsOf(object, targetsCell(object), nowMs),
});
