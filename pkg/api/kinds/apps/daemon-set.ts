import type { JsonObject } from '../../../base/json.ts';
import type { DaemonSet, DaemonSetSpec } from '../../../generated/types/apps-v1.ts';
import { at, behaviorFor, type FieldError } from '../../behavior.ts';
import { age, cells, columnsOf, containerCells, nameOf, numberAt } from '../../columns.ts';
import { DecodeError } from '../../decode/errors.ts';
import { podWarnings } from '../core/pod-warnings.ts';
import { templateDefaults } from '../core/pod-defaults.ts';
import { immutableSelector, validateAlwaysTemplate } from '../core/template-validation.ts';
import { invalid, nonNegative, notSupported, required } from '../../field-errors.ts';
import { metadataOf } from '../../meta/accessors.ts';
import {
  formatLabels,
  formatLabelSelector,
  isEmptySelector,
  isInt64,
  selectorMatches,
  SelectorError,
} from '../../selectors/label-selector.ts';
import { validateLabelSelector } from '../../selectors/validate-selector.ts';
import { setAbsent, strategy, withMetadata, mapMember } from '../../strategy.ts';
import { countErrors, isZeroCount, notOver100Percent, displayRollingUpdate } from './counts.ts';
import { statusCountErrors } from './status-counts.ts';
import { perFeatures, type Features } from '../../features/features.ts';
import { podOptions, type PodOptions } from '../core/pod-options.ts';
import { sameMeaning } from '../../same-meaning.ts';

const generationAnnotation = 'deprecated.daemonset.template.generation';

/** Throws DecodeError if the annotation is not an integer, because upstream parses it when it decodes the object. */
export function checkTemplateGeneration(object: JsonObject): void {
  const text = String(at(object, 'metadata', 'annotations', generationAnnotation) ?? 0);
  if (!/^[+-]?\d+$/.test(text) || !isInt64(text))
    throw new DecodeError('value', `annotation ${generationAnnotation} must be an integer`);
}

function templateGenerationOf(object: JsonObject, least?: bigint): bigint {
  const text = String(at(object, 'metadata', 'annotations', generationAnnotation));
  const generation = /^[+-]?\d{1,19}$/.test(text) ? BigInt(text) : 0n;
  return least !== undefined && generation < least ? least : generation;
}

/**
 * Sets an annotation that upstream's conversion from old versions still adds to every DaemonSet. It is 0 if the client
 * omits it, starts at 1 when stored, and grows with every change of the template.
 */
function withTemplateGeneration(object: JsonObject, generation: bigint): JsonObject {
  const annotations = (metadataOf(object)['annotations'] ?? {}) as JsonObject;
  return withMetadata(object, { annotations: { ...annotations, [generationAnnotation]: String(generation) } });
}

function followTemplate(object: DaemonSet, old: DaemonSet): JsonObject {
  return withTemplateGeneration(
    object,
    templateGenerationOf(old, 1n) + (sameMeaning(object.spec.template, old.spec.template) ? 0n : 1n),
  );
}

function defaults(object: JsonObject, features: Features): JsonObject {
  return mapMember(withTemplateGeneration(object, templateGenerationOf(object)), 'spec', (spec) => {
    const own = templateDefaults(setAbsent(spec, { updateStrategy: {}, revisionHistoryLimit: 10 }), features);
    return mapMember(own, 'updateStrategy', (given) => {
      const typed = setAbsent(given, { type: 'RollingUpdate' });
      return typed['type'] === 'RollingUpdate'
        ? {
            ...typed,
            rollingUpdate: setAbsent(typed['rollingUpdate'] as JsonObject | undefined, {
              maxUnavailable: 1,
              maxSurge: 0,
            }),
          }
        : mapMember(typed, 'rollingUpdate', (unused) => setAbsent(unused, { maxUnavailable: 0, maxSurge: 0 }));
    });
  });
}

function strategyErrors(spec: DaemonSetSpec): readonly FieldError[] {
  const { type, rollingUpdate } = spec.updateStrategy ?? {};
  const field = 'spec.updateStrategy.rollingUpdate';
  if (type === 'OnDelete') return [];
  if (type !== 'RollingUpdate')
    return [
      notSupported('spec.updateStrategy', { Type: type ?? '', RollingUpdate: displayRollingUpdate(rollingUpdate) }, [
        'RollingUpdate',
        'OnDelete',
      ]),
    ];
  if (rollingUpdate === undefined) return [required(field)];
  const { maxUnavailable, maxSurge } = rollingUpdate;
  const errors: FieldError[] = [
    ...countErrors(maxUnavailable ?? 0, `${field}.maxUnavailable`),
    ...notOver100Percent(maxUnavailable, `${field}.maxUnavailable`),
    ...countErrors(maxSurge ?? 0, `${field}.maxSurge`),
    ...notOver100Percent(maxSurge, `${field}.maxSurge`),
  ];
  if (!isZeroCount(maxUnavailable) && !isZeroCount(maxSurge))
    errors.push(invalid(`${field}.maxSurge`, maxSurge, 'may not be set when maxUnavailable is non-zero'));
  else if (isZeroCount(maxUnavailable) && isZeroCount(maxSurge))
    errors.push(required(`${field}.maxUnavailable`, 'cannot be 0 when maxSurge is 0'));
  return errors;
}

function selectorErrors(spec: DaemonSetSpec): readonly FieldError[] {
  const errors: FieldError[] = [...validateLabelSelector(spec.selector, 'spec.selector')];
  const labels = spec.template.metadata?.labels;
  try {
    if (spec.selector === undefined || !selectorMatches(spec.selector, labels))
      errors.push(invalid('spec.template.metadata.labels', labels, '`selector` does not match template `labels`'));
  } catch (error) {
    // Invalid selectors are already reported above.
    if (!(error instanceof SelectorError)) throw error;
  }
  if (spec.selector !== undefined && isEmptySelector(spec.selector))
    errors.push(invalid('spec.selector', spec.selector, 'empty selector is invalid for daemonset'));
  return errors;
}

function validate(object: DaemonSet, options: PodOptions): readonly FieldError[] {
  const { spec } = object;
  return [
    ...selectorErrors(spec),
    ...validateAlwaysTemplate(spec.template, options, 'spec.template', 'DaemonSet'),
    ...nonNegative('spec.minReadySeconds', spec.minReadySeconds),
    ...strategyErrors(spec),
    ...nonNegative('spec.revisionHistoryLimit', spec.revisionHistoryLimit),
  ];
}

const base = strategy({
  generation: true,
  status: true,
  initialStatus: { currentNumberScheduled: 0, numberMisscheduled: 0, desiredNumberScheduled: 0, numberReady: 0 },
});

export const daemonSet = perFeatures((features) =>
  behaviorFor<DaemonSet>({
    ...base,
    prepareForCreate: (object) =>
      withTemplateGeneration(base.prepareForCreate?.(object) ?? object, templateGenerationOf(object, 1n)),
    prepareForUpdate: (object, old) =>
      followTemplate((base.prepareForUpdate?.(object, old) ?? object) as DaemonSet, old),
    prepareForStatusUpdate: (object, old) =>
      withTemplateGeneration(base.prepareForStatusUpdate?.(object, old) ?? object, templateGenerationOf(old)),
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
          'currentNumberScheduled',
          'numberMisscheduled',
          'desiredNumberScheduled',
          'numberReady',
          'observedGeneration',
          'updatedNumberScheduled',
          'numberAvailable',
          'numberUnavailable',
          'collisionCount',
        ],
      }),
    warnings: (object, old) =>
      sameMeaning(at(object, 'spec', 'template'), at(old, 'spec', 'template'))
        ? []
        : podWarnings(object.spec.template, 'spec.template.'),
    columns: columnsOf(
      'Name',
      'Desired:integer',
      'Current:integer',
      'Ready:integer',
      'Up-to-date:integer',
      'Available:integer',
      'Node Selector',
      'Age',
      '*Containers',
      '*Images',
      '*Selector',
    ),
    row: (object, nowMs) => {
      const { spec } = object;
      const count = (name: string): number => numberAt(object, 'status', name);
      return cells(
        nameOf(object),
        count('desiredNumberScheduled'),
        count('currentNumberScheduled'),
        count('numberReady'),
        count('updatedNumberScheduled'),
        count('numberAvailable'),
        formatLabels(spec.template.spec?.nodeSelector),
        age(object, nowMs),
        ...containerCells(spec.template),
        formatLabelSelector(spec.selector),
      );
    },
  }),
);
