import type { PodTemplate, PodTemplateSpec } from '../../../generated/types/core-v1.ts';
import { behaviorFor, type FieldError } from '../../behavior.ts';
import { columnsOf, containerCells, nameOf } from '../../columns.ts';
import { formatLabels } from '../../selectors/label-selector.ts';
import { strategy } from '../../strategy.ts';
import { templateDefaults } from './pod-defaults.ts';
import { podWarnings } from './pod-warnings.ts';
import { sameGeneration, validateTemplate } from './template-validation.ts';
import { perFeatures } from '../../features/features.ts';
import { podOptions, type PodOptions } from './pod-options.ts';

const templateOf = (object: PodTemplate): PodTemplateSpec => object.template ?? { metadata: {} };
const validate = (object: PodTemplate, options: PodOptions): readonly FieldError[] =>
  validateTemplate(templateOf(object), 'template', options);

export const podTemplate = perFeatures((features) =>
  behaviorFor<PodTemplate>({
    ...strategy({ generation: true }),
    generation: true,
    allowUnconditionalUpdate: true,
    defaults: (object) => templateDefaults(object, features),
    validate: (object) => validate(object, podOptions(features)),
    validateUpdate: (object, old) => validate(object, podOptions(features, templateOf(old).spec)),
    warnings: (object, old) => (sameGeneration(object, old) ? [] : podWarnings(templateOf(object), 'template.')),
    columns: columnsOf('Name', 'Containers', 'Images', 'Pod Labels'),
    row: (object) => ({
      cells: [nameOf(object), ...containerCells(templateOf(object)), formatLabels(templateOf(object).metadata?.labels)],
    }),
  }),
);
