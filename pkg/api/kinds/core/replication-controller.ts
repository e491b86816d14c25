import type { JsonObject } from '../../../base/json.ts';
import type { ReplicationController } from '../../../generated/types/core-v1.ts';
import { behaviorFor, type FieldError } from '../../behavior.ts';
import { age, columnsOf, containerCells, nameOf, numberAt } from '../../columns.ts';
import { invalid, nonNegative, required } from '../../field-errors.ts';
import { metadataOf } from '../../meta/accessors.ts';
import { formatLabels, matchesLabels, requirementsOfMap } from '../../selectors/label-selector.ts';
import { strategy, mapMember } from '../../strategy.ts';
import { templateDefaults, withTemplateLabels } from './pod-defaults.ts';
import { validateAlwaysTemplate, workloadWarnings } from './template-validation.ts';
import { statusCountErrors } from '../apps/status-counts.ts';
import { perFeatures, type Features } from '../../features/features.ts';
import { podOptions, type PodOptions } from './pod-options.ts';

type LabelMap = Readonly<Record<string, string>>;

/** Uses the template's labels when the selector or the labels are missing. */
function defaults(object: JsonObject, features: Features): JsonObject {
  const withSpec = mapMember(object, 'spec', (spec) => {
    const own = templateDefaults(spec, features);
    const labels = metadataOf((own['template'] ?? {}) as JsonObject)['labels'];
    return labels !== undefined && Object.keys((own['selector'] ?? {}) as object).length === 0
      ? { ...own, selector: labels }
      : own;
  });
  return withTemplateLabels(withSpec);
}

function validate(object: ReplicationController, options: PodOptions): readonly FieldError[] {
  const { spec } = object;
  const selector = (spec?.selector ?? {}) as LabelMap;
  const template = spec?.template;
  const errors: FieldError[] = [...nonNegative('spec.minReadySeconds', spec?.minReadySeconds)];
  if (Object.keys(selector).length === 0) errors.push(required('spec.selector'));
  errors.push(...nonNegative('spec.replicas', spec?.replicas));
  if (template === undefined) return [...errors, required('spec.template')];
  const labels = template.metadata?.labels;
  if (Object.keys(selector).length > 0 && !matchesLabels(requirementsOfMap(selector), labels))
    errors.push(invalid('spec.template.metadata.labels', labels, '`selector` does not match template `labels`'));
  return [...errors, ...validateAlwaysTemplate(template, options, 'spec.template', 'ReplicationController')];
}

export const replicationController = perFeatures((features) =>
  behaviorFor<ReplicationController>({
    ...strategy({ generation: true, status: true, initialStatus: { replicas: 0 } }),
    generation: true,
    allowUnconditionalUpdate: true,
    defaultPropagation: 'Orphan',
    defaults: (object) => defaults(object, features),
    whenStored: withTemplateLabels,
    validate: (object) => validate(object, podOptions(features)),
    validateUpdate: (object, old) => validate(object, podOptions(features, old.spec.template?.spec)),
    validateStatusUpdate: (object, old) =>
      statusCountErrors(object, old, {
        counts: ['replicas', 'fullyLabeledReplicas', 'readyReplicas', 'availableReplicas', 'observedGeneration'],
        parts: ['fullyLabeledReplicas', 'readyReplicas', 'availableReplicas'],
        readyWord: 'readyReplicas',
      }),
    warnings: (object, old) => {
      // Before 1.38, upstream checks the old template in an update.
      const checked = features.atLeast('1.38') ? object : (old ?? object);
      return workloadWarnings(object, old, (checked as ReplicationController).spec?.template);
    },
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
      return {
        cells: [
          nameOf(object),
          spec?.replicas ?? 0,
          numberAt(object, 'status', 'replicas'),
          numberAt(object, 'status', 'readyReplicas'),
          age(object, nowMs),
          ...containerCells(spec?.template),
          formatLabels(spec?.selector),
        ],
      };
    },
    selectableFields: (object) => ({ 'status.replicas': String(numberAt(object, 'status', 'replicas')) }),
  }),
);
