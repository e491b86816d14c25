import type { FieldError } from '../../../api/behavior.ts';
import { forbidden, invalid, notSupported, required, tooMany } from '../../../api/field-errors.ts';
import { compareQuantities, isWholeQuantity, parseQuantity, quantityToNumber } from '../../../api/quantity.ts';
import { resourceNames } from '../amounts.ts';
import { unsupportedIn } from '../policy.ts';
import { updateModes, type ContainerPolicy, type UpdatePolicy, type VerticalPodAutoscaler } from '../types.ts';

/** Returns the errors that the autoscaler's schema cannot detect. */
export function autoscalerErrors(autoscaler: VerticalPodAutoscaler): readonly FieldError[] {
  const { targetRef, updatePolicy, resourcePolicy, recommenders = [] } = autoscaler.spec;
  const unsupported = unsupportedIn(autoscaler);
  return [
    ...(targetRef === undefined ? [required('spec.targetRef')] : []),
    ...(unsupported === undefined ? [] : [forbidden(unsupported.field, unsupported.why)]),
    ...(updatePolicy === undefined ? [] : updateErrors(updatePolicy)),
    ...(resourcePolicy?.containerPolicies ?? []).flatMap((policy, index) =>
      policyErrors(policy, `spec.resourcePolicy.containerPolicies[${index}]`),
    ),
    ...(recommenders.length > 1 ? [tooMany('spec.recommenders', recommenders.length, 1)] : []),
  ];
}

/** Returns warnings about settings that are accepted but may surprise. */
export function autoscalerWarnings({ spec }: VerticalPodAutoscaler): readonly string[] {
  if (spec.updatePolicy?.updateMode !== 'Auto') return [];
  const others = updateModes.filter((mode) => mode !== 'Auto').join(', ');
  return [`spec.updatePolicy.updateMode: "Auto" is deprecated and means "Recreate". Use one of: ${others}`];
}

function updateErrors({ updateMode, minReplicas }: UpdatePolicy): readonly FieldError[] {
  const path = 'spec.updatePolicy';
  return [
    ...(updateMode === undefined
      ? [required(`${path}.updateMode`, 'updateMode is required if UpdatePolicy is used')]
      : []),
    ...(minReplicas !== undefined && minReplicas <= 0
      ? [invalid(`${path}.minReplicas`, minReplicas, 'minReplicas has to be positive')]
      : []),
  ];
}

function policyErrors(policy: ContainerPolicy, path: string): readonly FieldError[] {
  const { containerName = '', mode, controlledValues, controlledResources = [] } = policy;
  const { oomBumpUpRatio: ratio, oomMinBumpUp: bump } = policy;
  const supported: readonly string[] = resourceNames;
  return [
    ...(containerName === '' ? [required(`${path}.containerName`)] : []),
    ...rangeErrors(policy, path),
    ...(mode === 'Off' && controlledValues === 'RequestsAndLimits'
      ? [
          forbidden(
            `${path}.controlledValues`,
            "controlledValues shouldn't be specified if container scaling mode is off",
          ),
        ]
      : []),
    ...controlledResources.flatMap((name, index) =>
      supported.includes(name) ? [] : [notSupported(`${path}.controlledResources[${index}]`, name, supported)],
    ),
    ...(ratio !== undefined && quantityToNumber(ratio) < 1
      ? [invalid(`${path}.oomBumpUpRatio`, quantityToNumber(ratio), 'must be greater than or equal to 1.0')]
      : []),
    ...(bump !== undefined && quantityToNumber(bump) < 0
      ? [invalid(`${path}.oomMinBumpUp`, quantityToNumber(bump), 'must be greater than or equal to 0')]
      : []),
  ];
}

function rangeErrors({ minAllowed = {}, maxAllowed = {} }: ContainerPolicy, path: string): readonly FieldError[] {
  const fine = (field: string, name: string, value: string | number): readonly FieldError[] => {
    if (name === 'cpu' && parseQuantity(value).nano % 1_000_000n !== 0n)
      return [invalid(field, String(value), 'must be a whole number of milli CPUs')];
    return name === 'memory' && !isWholeQuantity(value)
      ? [invalid(field, String(value), 'must be a whole number of bytes')]
      : [];
  };
  return [
    ...Object.entries(minAllowed).flatMap(([name, min]) => {
      const max = maxAllowed[name];
      return [
        ...fine(`${path}.minAllowed[${name}]`, name, min),
        ...(max !== undefined && compareQuantities(String(max), String(min)) < 0
          ? [
              invalid(
                `${path}.maxAllowed[${name}]`,
                String(max),
                `max resource for ${name} is lower than min of "${min}"`,
              ),
            ]
          : []),
      ];
    }),
    ...Object.entries(maxAllowed).flatMap(([name, max]) => fine(`${path}.maxAllowed[${name}]`, name, max)),
  ];
}
