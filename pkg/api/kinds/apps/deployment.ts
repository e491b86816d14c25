import type { JsonObject } from '../../../base/json.ts';
import type { Deployment, DeploymentSpec } from '../../../generated/types/apps-v1.ts';
import { behaviorFor, type FieldError } from '../../behavior.ts';
import { age, cells, columnsOf, containerCells, nameOf, numberAt } from '../../columns.ts';
import { templateDefaults } from '../core/pod-defaults.ts';
import {
  immutableSelector,
  validateAlwaysTemplate,
  validateSelectorAndTemplate,
  workloadWarnings,
} from '../core/template-validation.ts';
import { forbidden, invalid, nonNegative, notSupported } from '../../field-errors.ts';
import { formatLabelSelector } from '../../selectors/label-selector.ts';
import { setAbsent, strategy, mapMember } from '../../strategy.ts';
import { countErrors, isZeroCount, notOver100Percent, displayRollingUpdate } from './counts.ts';
import { statusCountErrors } from './status-counts.ts';
import { perFeatures, type Features } from '../../features/features.ts';
import { podOptions, type PodOptions } from '../core/pod-options.ts';

function defaults(object: JsonObject, features: Features): JsonObject {
  return mapMember(object, 'spec', (spec) => {
    const own = templateDefaults(
      setAbsent(spec, { replicas: 1, strategy: {}, revisionHistoryLimit: 10, progressDeadlineSeconds: 600 }),
      features,
    );
    return mapMember(own, 'strategy', (given) => {
      const typed = setAbsent(given, { type: 'RollingUpdate' });
      return typed['type'] === 'RollingUpdate'
        ? {
            ...typed,
            rollingUpdate: setAbsent(typed['rollingUpdate'] as JsonObject | undefined, {
              maxUnavailable: '25%',
              maxSurge: '25%',
            }),
          }
        : typed;
    });
  });
}

function strategyErrors(spec: DeploymentSpec): readonly FieldError[] {
  const { type, rollingUpdate } = spec.strategy ?? {};
  if (type === 'Recreate')
    return rollingUpdate === undefined
      ? []
      : [forbidden('spec.strategy.rollingUpdate', "may not be specified when strategy `type` is 'Recreate'")];
  if (type !== 'RollingUpdate')
    return [
      notSupported('spec.strategy', { Type: type ?? '', RollingUpdate: displayRollingUpdate(rollingUpdate) }, [
        'Recreate',
        'RollingUpdate',
      ]),
    ];
  const { maxUnavailable, maxSurge } = rollingUpdate ?? {};
  const field = 'spec.strategy.rollingUpdate';
  const errors = [
    ...countErrors(maxUnavailable ?? 0, `${field}.maxUnavailable`),
    ...countErrors(maxSurge ?? 0, `${field}.maxSurge`),
  ];
  if (isZeroCount(maxUnavailable) && isZeroCount(maxSurge))
    errors.push(invalid(`${field}.maxUnavailable`, maxUnavailable ?? 0, 'may not be 0 when `maxSurge` is 0'));
  return [...errors, ...notOver100Percent(maxUnavailable, `${field}.maxUnavailable`)];
}

function validate(object: Deployment, options: PodOptions): readonly FieldError[] {
  const { spec } = object;
  const deadline = spec.progressDeadlineSeconds;
  return [
    ...nonNegative('spec.replicas', spec.replicas),
    ...validateSelectorAndTemplate(spec, 'deployment', () => validateAlwaysTemplate(spec.template, options)),
    ...strategyErrors(spec),
    ...nonNegative('spec.minReadySeconds', spec.minReadySeconds),
    ...nonNegative('spec.revisionHistoryLimit', spec.revisionHistoryLimit),
    ...nonNegative('spec.progressDeadlineSeconds', deadline),
    ...(deadline !== undefined && deadline <= (spec.minReadySeconds ?? 0)
      ? [invalid('spec.progressDeadlineSeconds', deadline, 'must be greater than minReadySeconds')]
      : []),
  ];
}

export const deployment = perFeatures((features) =>
  behaviorFor<Deployment>({
    // Annotations of a Deployment are copied to its ReplicaSets, so changing them counts as a new generation.
    ...strategy({ generation: true, alsoCounts: 'annotations', status: true, keepLabels: true, initialStatus: {} }),
    generation: true,
    allowUnconditionalUpdate: true,
    defaultPropagation: 'Background',
    defaults: (object) => defaults(object, features),
    validate: (object) => validate(object, podOptions(features)),
    validateUpdate: (object, old) => [
      ...validate(object, podOptions(features, old.spec.template.spec)),
      ...immutableSelector(object.spec.selector, old.spec.selector),
    ],
    validateStatusUpdate: (object, old) =>
      statusCountErrors(object, old, {
        counts: [
          'observedGeneration',
          'replicas',
          'updatedReplicas',
          'readyReplicas',
          'availableReplicas',
          'unavailableReplicas',
          'terminatingReplicas',
          'collisionCount',
        ],
        parts: ['updatedReplicas', 'readyReplicas', 'availableReplicas'],
        readyWord: 'readyReplicas',
      }),
    warnings: (object, old) => workloadWarnings(object, old, object.spec.template),
    columns: columnsOf('Name', 'Ready', 'Up-to-date', 'Available', 'Age', '*Containers', '*Images', '*Selector'),
    row: (object, nowMs) => {
      const { spec } = object;
      return cells(
        nameOf(object),
        `${String(numberAt(object, 'status', 'readyReplicas'))}/${String(spec.replicas ?? 0)}`,
        numberAt(object, 'status', 'updatedReplicas'),
        numberAt(object, 'status', 'availableReplicas'),
        age(object, nowMs),
        ...containerCells(spec.template),
        formatLabelSelector(spec.selector),
      );
    },
  }),
);
