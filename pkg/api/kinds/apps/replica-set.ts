import type { ReplicaSet } from '../../../generated/types/apps-v1.ts';
import { behaviorFor, type FieldError } from '../../behavior.ts';
import { age, cells, columnsOf, containerCells, nameOf, numberAt } from '../../columns.ts';
import { templateDefaults } from '../core/pod-defaults.ts';
import {
  immutableSelector,
  validateAlwaysTemplate,
  validateSelectorAndTemplate,
  workloadWarnings,
} from '../core/template-validation.ts';
import { nonNegative } from '../../field-errors.ts';
import { formatLabelSelector } from '../../selectors/label-selector.ts';
import { setAbsent, strategy, mapMember } from '../../strategy.ts';
import { statusCountErrors } from './status-counts.ts';
import { perFeatures } from '../../features/features.ts';
import { podOptions, type PodOptions } from '../core/pod-options.ts';

function validate(object: ReplicaSet, options: PodOptions): readonly FieldError[] {
  const { spec } = object;
  const { selector, template = { metadata: {} } } = spec;
  return [
    ...nonNegative('spec.replicas', spec.replicas),
    ...nonNegative('spec.minReadySeconds', spec.minReadySeconds),
    ...validateSelectorAndTemplate({ selector, template }, 'deployment', () =>
      validateAlwaysTemplate(template, options),
    ),
  ];
}

export const replicaSet = perFeatures((features) =>
  behaviorFor<ReplicaSet>({
    ...strategy({ generation: true, status: true, initialStatus: { replicas: 0 } }),
    generation: true,
    allowUnconditionalUpdate: true,
    defaultPropagation: 'Background',
    defaults: (object) =>
      mapMember(object, 'spec', (spec) => templateDefaults(setAbsent(spec, { replicas: 1 }), features)),
    validate: (object) => validate(object, podOptions(features)),
    validateUpdate: (object, old) => [
      ...validate(object, podOptions(features, old.spec.template?.spec)),
      ...immutableSelector(object.spec.selector, old.spec.selector),
    ],
    validateStatusUpdate: (object, old) =>
      statusCountErrors(object, old, {
        counts: [
          'replicas',
          'fullyLabeledReplicas',
          'readyReplicas',
          'availableReplicas',
          'observedGeneration',
          'terminatingReplicas',
        ],
        parts: ['fullyLabeledReplicas', 'readyReplicas', 'availableReplicas'],
        readyWord: 'readyReplicas',
      }),
    warnings: (object, old) => workloadWarnings(object, old, object.spec.template),
    columns: columnsOf(
      'Name',
      'Desired:integer',
      'Current:integer',
      'Ready:integer',
      'Age',
      '*Containers',
      '*Images',
      '*Selector',
    ),
    row: (object, nowMs) => {
      const { spec } = object;
      return cells(
        nameOf(object),
        spec.replicas ?? 0,
        numberAt(object, 'status', 'replicas'),
        numberAt(object, 'status', 'readyReplicas'),
        age(object, nowMs),
        ...containerCells(spec.template),
        formatLabelSelector(spec.selector),
      );
    },
    selectableFields: (object) => ({ 'status.replicas': String(numberAt(object, 'status', 'replicas')) }),
  }),
);
