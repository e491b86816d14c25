import type { JsonObject } from '../../../base/json.ts';
import type { Job, JobSpec } from '../../../generated/types/batch-v1.ts';
import { behaviorFor, type FieldError } from '../../behavior.ts';
import { age, columnsOf, containerCells, nameOf, numberAt, stringAt } from '../../columns.ts';
import { templateDefaults, withTemplateLabels } from '../core/pod-defaults.ts';
import { sameGeneration, validateTemplate, workloadWarnings } from '../core/template-validation.ts';
import {
  domainPath,
  immutable,
  immutableMessage,
  invalid,
  nonNegative,
  notSupported,
  optionalOneOf,
  required,
  tooLong,
} from '../../field-errors.ts';
import { isConditionTrue } from '../../meta/conditions.ts';
import { humanDuration, parseTime } from '../../meta/time.ts';
import { formatLabelSelector, selectorMatches, SelectorError } from '../../selectors/label-selector.ts';
import { validateLabelSelector } from '../../selectors/validate-selector.ts';
import { setAbsent, strategy, mapItems, mapMember } from '../../strategy.ts';
import { metadataOf } from '../../meta/accessors.ts';
import { checkDns1123Label } from '../../names.ts';
import { sortedKeys } from '../../text.ts';
import { structValue } from '../../struct-text.ts';
import { podFailurePolicyErrors, successPolicyErrors } from './job-policies.ts';
import { jobStatusErrors } from './job-status.ts';
import { perFeatures, type Features } from '../../features/features.ts';
import { podOptions, type PodOptions } from '../core/pod-options.ts';
import { sameMeaning } from '../../same-meaning.ts';

/** Sets the defaults of a Job. A CronJob's template gets them only when a Job is made from it. */
function jobSpecDefaults(given: JsonObject, features: Features): JsonObject {
  let spec = given;
  if (spec['completions'] === undefined && spec['parallelism'] === undefined)
    spec = { ...spec, completions: 1, parallelism: 1 };
  else if (spec['parallelism'] === undefined) spec = { ...spec, parallelism: 1 };
  const backoff =
    spec['backoffLimit'] === undefined
      ? { backoffLimit: spec['backoffLimitPerIndex'] === undefined ? 6 : 2147483647 }
      : {};
  spec = setAbsent(
    { ...spec, ...backoff },
    {
      completionMode: 'NonIndexed',
      suspend: false,
      manualSelector: false,
      podReplacementPolicy: spec['podFailurePolicy'] === undefined ? 'TerminatingOrFailed' : 'Failed',
    },
  );
  return nestedJobDefaults(spec, features);
}

/** Sets the defaults of the types inside a Job's spec, which also apply in a CronJob's template. */
export function nestedJobDefaults(spec: JsonObject, features: Features): JsonObject {
  return mapMember(templateDefaults(spec, features), 'podFailurePolicy', (policy) =>
    mapItems(policy, 'rules', (rule) =>
      mapItems(rule, 'onPodConditions', (pattern) =>
        (pattern['status'] ?? '') === '' ? { ...pattern, status: 'True' } : pattern,
      ),
    ),
  );
}

const labelPrefix = 'batch.kubernetes.io/';

/** Returns the labels that match pods to their Job, under their old names and with a prefix. */
const ownLabels = (
  { metadata }: Job,
  prefixes: readonly string[] = ['', labelPrefix],
): Readonly<Record<string, string>> =>
  Object.fromEntries(
    prefixes.flatMap((prefix) => [
      [`${prefix}controller-uid`, metadata.uid ?? ''],
      [`${prefix}job-name`, metadata.name ?? ''],
    ]),
  );

/**
 * Generates a selector by the Job's uid. Needs metadata.uid, which the registry sets before prepareForCreate. When the
 * Job's labels were copied from its template, they get the generated labels too, because upstream shares one map
 * between both; here the two are the same object until now.
 */
function generateSelector(object: Job): JsonObject {
  const { metadata, spec } = object;
  if (spec.manualSelector === true) return object;
  const labels: Readonly<Record<string, string>> = {
    ...ownLabels(object),
    ...spec.template.metadata?.labels,
  };
  const sorted = Object.fromEntries(sortedKeys(labels).map((key) => [key, labels[key] ?? '']));
  const isShared = metadata.labels !== undefined && metadata.labels === spec.template.metadata?.labels;
  const labelled = isShared ? { ...object, metadata: { ...metadataOf(object), labels: sorted } } : object;
  return mapMember(labelled, 'spec', (own) => {
    const selector = (own['selector'] ?? {}) as JsonObject;
    const wanted: JsonObject = {
      [`${labelPrefix}controller-uid`]: metadata.uid ?? '',
      ...(selector['matchLabels'] as JsonObject | undefined),
    };
    const matchLabels = Object.fromEntries(sortedKeys(wanted).map((key) => [key, wanted[key] ?? '']));
    const template = (own['template'] ?? {}) as JsonObject;
    return {
      ...own,
      selector: { ...selector, matchLabels },
      template: { ...template, metadata: { ...metadataOf(template), labels: sorted } },
    };
  });
}

function templateErrors(spec: JobSpec, field: string, options: PodOptions): readonly FieldError[] {
  const policy: string = spec.template.spec?.restartPolicy ?? '';
  const errors: FieldError[] = [...validateTemplate(spec.template, `${field}.template`, options)];
  if (policy === '' || policy === 'Always')
    errors.push(required(`${field}.template.spec.restartPolicy`, 'valid values: "OnFailure", "Never"'));
  else if (policy !== 'OnFailure' && policy !== 'Never')
    errors.push(notSupported(`${field}.template.spec.restartPolicy`, policy, ['OnFailure', 'Never']));
  else if (spec.podFailurePolicy !== undefined && policy !== 'Never')
    errors.push(
      invalid(
        `${field}.template.spec.restartPolicy`,
        policy,
        'only "Never" is supported when podFailurePolicy is specified',
      ),
    );
  return errors;
}

function countErrors(spec: JobSpec, field: string): readonly FieldError[] {
  const errors: FieldError[] = [];
  for (const name of [
    'parallelism',
    'completions',
    'activeDeadlineSeconds',
    'backoffLimit',
    'ttlSecondsAfterFinished',
    'backoffLimitPerIndex',
    'maxFailedIndexes',
  ] as const) {
    errors.push(...nonNegative(`${field}.${name}`, spec[name]));
  }
  if (spec.maxFailedIndexes !== undefined && spec.backoffLimitPerIndex === undefined)
    errors.push(required(`${field}.backoffLimitPerIndex`, 'when maxFailedIndexes is specified'));
  if (spec.managedBy !== undefined) {
    errors.push(...domainPath(`${field}.managedBy`, spec.managedBy));
    if (spec.managedBy.length > managedByMax) errors.push(tooLong(`${field}.managedBy`, managedByMax));
  }
  return [...errors, ...modeErrors(spec, field)];
}

const managedByMax = 63;
const indexedMax = 100_000;
/** With more completions than this, parallelism and maxFailedIndexes have a lower limit. */
const manyCompletions = 100_000;
const manyCompletionsMax = 10_000;

function modeErrors(spec: JobSpec, field: string): readonly FieldError[] {
  const errors: FieldError[] = [];
  const mode: string = spec.completionMode ?? 'NonIndexed';
  if (mode !== 'NonIndexed' && mode !== 'Indexed')
    errors.push(notSupported(`${field}.completionMode`, mode, ['NonIndexed', 'Indexed']));
  if (mode === 'Indexed') errors.push(...indexedErrors(spec, field));
  if (mode === 'NonIndexed') {
    for (const name of ['backoffLimitPerIndex', 'maxFailedIndexes'] as const)
      if (spec[name] !== undefined)
        errors.push(invalid(`${field}.${name}`, spec[name], 'requires indexed completion mode'));
  }
  errors.push(...podFailurePolicyErrors(spec, field), ...successPolicyErrors(spec, field));
  if (spec.podReplacementPolicy === undefined) return errors;
  return [
    ...errors,
    ...optionalOneOf(
      `${field}.podReplacementPolicy`,
      spec.podReplacementPolicy,
      spec.podFailurePolicy === undefined ? ['Failed', 'TerminatingOrFailed'] : ['Failed'],
    ),
  ];
}

function indexedErrors(
  { completions, parallelism, maxFailedIndexes, backoffLimitPerIndex }: JobSpec,
  field: string,
): readonly FieldError[] {
  const errors: FieldError[] = [];
  if (completions === undefined) errors.push(required(`${field}.completions`, 'when completion mode is Indexed'));
  if ((parallelism ?? 0) > indexedMax)
    errors.push(
      invalid(
        `${field}.parallelism`,
        parallelism,
        `must be less than or equal to ${String(indexedMax)} when completion mode is Indexed`,
      ),
    );
  if (completions !== undefined && (maxFailedIndexes ?? 0) > completions)
    errors.push(invalid(`${field}.maxFailedIndexes`, maxFailedIndexes, 'must be less than or equal to completions'));
  if ((maxFailedIndexes ?? 0) > indexedMax)
    errors.push(
      invalid(`${field}.maxFailedIndexes`, maxFailedIndexes, `must be less than or equal to ${String(indexedMax)}`),
    );
  if ((completions ?? 0) <= manyCompletions || backoffLimitPerIndex === undefined) return errors;
  const limit = `must be less than or equal to ${String(manyCompletionsMax)} when completions are above ${String(manyCompletions)} and used with backoff limit per index`;
  if (maxFailedIndexes === undefined)
    errors.push(
      required(`${field}.maxFailedIndexes`, `must be specified when completions is above ${String(manyCompletions)}`),
    );
  if ((parallelism ?? 0) > manyCompletionsMax) errors.push(invalid(`${field}.parallelism`, parallelism, limit));
  if ((maxFailedIndexes ?? 0) > manyCompletionsMax)
    errors.push(invalid(`${field}.maxFailedIndexes`, maxFailedIndexes, limit));
  return errors;
}

/** Validates the spec of a Job, or of a CronJob's template. */
export function validateJobSpec(spec: JobSpec, field: string, options: PodOptions): readonly FieldError[] {
  return [...countErrors(spec, field), ...templateErrors(spec, field, options)];
}

function selectorErrors(spec: JobSpec): readonly FieldError[] {
  const errors: FieldError[] = [];
  if (spec.selector === undefined) errors.push(required('spec.selector'));
  else errors.push(...validateLabelSelector(spec.selector, 'spec.selector'));
  const labels = spec.template.metadata?.labels;
  try {
    if (spec.selector === undefined || !selectorMatches(spec.selector, labels))
      errors.push(invalid('spec.template.metadata.labels', labels, '`selector` does not match template `labels`'));
  } catch (error) {
    if (!(error instanceof SelectorError)) throw error;
  }
  return errors;
}

/** Reports whether the selector matches. An invalid selector counts as matching, because it is reported elsewhere. */
function matchesOrInvalid(
  selector: NonNullable<JobSpec['selector']>,
  labels: Readonly<Record<string, string>>,
): boolean {
  try {
    return selectorMatches(selector, labels);
  } catch (error) {
    if (error instanceof SelectorError) return true;
    throw error;
  }
}

/**
 * Requires the generated labels unless the selector is manual. A Job whose old version had no prefixed labels does not
 * need them.
 */
function generatedSelectorErrors(job: Job, old: Job | undefined): readonly FieldError[] {
  const { spec } = job;
  // A missing selector is reported by selectorErrors.
  if (spec.manualSelector === true || spec.selector === undefined) return [];
  const before = old?.spec.template.metadata?.labels ?? {};
  const isPrefixed =
    old === undefined || ['controller-uid', 'job-name'].every((name) => Object.hasOwn(before, `${labelPrefix}${name}`));
  const expected = ownLabels(job, isPrefixed ? undefined : ['']);
  const labels = spec.template.metadata?.labels ?? {};
  return [
    ...Object.entries(expected).flatMap(([key, wanted]) => {
      const field = `spec.template.metadata.labels[${key}]`;
      if (!Object.hasOwn(labels, key)) return [required(field, `must be '${wanted}'`)];
      return labels[key] === wanted ? [] : [invalid(field, labels, `must be '${wanted}'`)];
    }),
    ...(matchesOrInvalid(spec.selector, expected)
      ? []
      : [invalid('spec.selector', spec.selector, '`selector` not auto-generated')]),
  ];
}

function validate(job: Job, options: PodOptions, old?: Job): readonly FieldError[] {
  return [
    ...generatedSelectorErrors(job, old),
    ...validateJobSpec(job.spec, 'spec', options),
    ...selectorErrors(job.spec),
    ...hostNameErrors(job),
  ];
}

/** Host names of an indexed Job's pods end with the index, and must be valid labels. */
function hostNameErrors({ metadata, spec }: Job): readonly FieldError[] {
  if (spec.completionMode !== 'Indexed' || (spec.completions ?? 0) <= 0) return [];
  const name = `${metadata.name ?? ''}-${String((spec.completions ?? 0) - 1)}`;
  return checkDns1123Label(name).length === 0
    ? []
    : [invalid('metadata.name', metadata.name, `will not able to create pod with invalid DNS label: ${name}`)];
}

/** Completions of an indexed Job may change together with parallelism. */
function completionsErrors(spec: JobSpec, before: JobSpec): readonly FieldError[] {
  if (spec.completionMode !== 'Indexed') return immutable('spec.completions', spec.completions, before.completions);
  if (
    spec.completions === undefined ||
    spec.completions === before.completions ||
    spec.completions === spec.parallelism
  )
    return [];
  return [invalid('spec.completions', spec.completions, 'can only be modified in tandem with spec.parallelism')];
}

const displayPodSpec = ({ template }: JobSpec): JsonObject => structValue('io.k8s.api.core.v1.PodSpec', template.spec);

type Template = JobSpec['template'];

/** Removes the metadata and the scheduling constraints. */
function withoutPlacement({ metadata, spec }: Template): Template {
  const { podAffinity, podAntiAffinity } = spec?.affinity ?? {};
  const unset = { nodeSelector: undefined, tolerations: undefined, schedulingGates: undefined };
  return {
    metadata: { ...metadata, labels: undefined, annotations: undefined },
    spec: { containers: [], ...spec, ...unset, affinity: { podAffinity, podAntiAffinity } },
  };
}

function withoutResources(spec: Template['spec']): object {
  const without = (containers: readonly object[] = []): readonly object[] =>
    containers.map((container) => ({ ...container, resources: undefined }));
  return { ...spec, containers: without(spec?.containers), initContainers: without(spec?.initContainers) };
}

function immutablePolicy(
  type: 'PodFailurePolicy' | 'SuccessPolicy',
  field: string,
  policy: object | undefined,
  before: object | undefined,
): readonly FieldError[] {
  return sameMeaning(policy, before)
    ? []
    : [invalid(field, policy && structValue(`io.k8s.api.batch.v1.${type}`, policy), immutableMessage)];
}

/**
 * Validates an update. The template may change only while the Job is suspended and has no pods, and then only its
 * metadata, scheduling constraints and resources.
 */
function validateUpdate(object: Job, old: Job, options: PodOptions): readonly FieldError[] {
  const { spec } = object;
  const before = old.spec;
  const { startTime, active = 0, conditions } = old.status ?? {};
  const { features } = options;
  const isIdle =
    before.suspend === true && active === 0 && (startTime === undefined || isConditionTrue(conditions, 'Suspended'));
  const free = isIdle && features.enabled('MutablePodResourcesForSuspendedJobs');
  const mayMove = features.enabled('MutableSchedulingDirectivesForSuspendedJobs')
    ? isIdle
    : before.suspend === true && startTime === undefined;
  const [next, current] = [spec.template, before.template].map((template) => {
    const placed = mayMove ? withoutPlacement(template) : template;
    return free ? withoutResources(placed.spec) : placed;
  });
  // Changes of the metadata are allowed in this case, so the error is about the spec.
  const templateField = free ? 'spec.template.spec' : 'spec.template';
  return [
    ...validate(object, options, old),
    ...validateJobSpec(spec, 'spec', options),
    ...selectorErrors(spec),
    ...completionsErrors(spec, before),
    ...immutable('spec.selector', spec.selector, before.selector),
    ...(sameMeaning(next, current)
      ? []
      : [
          invalid(
            templateField,
            free ? displayPodSpec(spec) : { ...spec.template.metadata, Spec: displayPodSpec(spec) },
            'field is immutable',
          ),
        ]),
    ...immutable('spec.completionMode', spec.completionMode, before.completionMode),
    ...immutablePolicy('PodFailurePolicy', 'spec.podFailurePolicy', spec.podFailurePolicy, before.podFailurePolicy),
    ...immutable('spec.backoffLimitPerIndex', spec.backoffLimitPerIndex, before.backoffLimitPerIndex),
    ...immutable('spec.managedBy', spec.managedBy, before.managedBy),
    ...immutablePolicy('SuccessPolicy', 'spec.successPolicy', spec.successPolicy, before.successPolicy),
  ];
}

function statusWord(job: Job): string {
  const conditions = job.status?.conditions;
  if (isConditionTrue(conditions, 'Complete')) return 'Complete';
  if (isConditionTrue(conditions, 'Failed')) return 'Failed';
  if (job.metadata.deletionTimestamp !== undefined) return 'Terminating';
  if (isConditionTrue(conditions, 'Suspended')) return 'Suspended';
  if (isConditionTrue(conditions, 'FailureTarget')) return 'FailureTarget';
  return isConditionTrue(conditions, 'SuccessCriteriaMet') ? 'SuccessCriteriaMet' : 'Running';
}

function row(job: Job, nowMs: number): { readonly cells: readonly (string | number)[] } {
  const done = String(numberAt(job, 'status', 'succeeded'));
  const { completions, parallelism = 0 } = job.spec;
  const progress =
    completions !== undefined
      ? `${done}/${String(completions)}`
      : parallelism > 1
        ? `${done}/1 of ${String(parallelism)}`
        : `${done}/1`;
  const start = parseTime(stringAt(job, 'status', 'startTime'));
  const end = parseTime(stringAt(job, 'status', 'completionTime'));
  const duration = start === undefined ? '' : humanDuration((end ?? nowMs) - start);
  return {
    cells: [
      nameOf(job),
      statusWord(job),
      progress,
      duration,
      age(job, nowMs),
      ...containerCells(job.spec.template),
      formatLabelSelector(job.spec.selector),
    ],
  };
}

const base = strategy({ generation: true, status: true, initialStatus: {} });

const [completionsAdvised, parallelismAdvised] = [100_000, 10_000];
const manyIndexes =
  'In Indexed Jobs with a number of completions higher than 10^5 and a parallelism higher than 10^4, Kubernetes might not be able to track completedIndexes when a big number of indexes fail';

/** Returns warnings for a Job or for a CronJob's template; `field` is the path of the Job's spec. */
export function jobWarnings(
  object: JsonObject,
  old: JsonObject | undefined,
  spec: JobSpec | undefined,
  field: string,
): readonly string[] {
  const warnings = workloadWarnings(object, old, spec?.template, `${field}.template.`);
  const many =
    spec?.completionMode === 'Indexed' &&
    (spec.completions ?? 0) > completionsAdvised &&
    (spec.parallelism ?? 0) > parallelismAdvised;
  return many && !sameGeneration(object, old) ? [`${field}: ${manyIndexes}`, ...warnings] : warnings;
}

export const job = perFeatures((features) =>
  behaviorFor<Job>({
    ...base,
    prepareForCreate: (object) => generateSelector((base.prepareForCreate?.(object) ?? object) as Job),
    whenStored: withTemplateLabels,
    generation: true,
    defaults: (object) =>
      withTemplateLabels(mapMember(object, 'spec', (spec) => jobSpecDefaults(spec, features)) as Job),
    validate: (object) => validate(object, podOptions(features)),
    validateUpdate: (object, old) => validateUpdate(object, old, podOptions(features, old.spec.template.spec)),
    validateStatusUpdate: jobStatusErrors,
    warnings: (object, old) => jobWarnings(object, old, object.spec, 'spec'),
    defaultPropagation: 'Orphan',
    columns: columnsOf('Name', 'Status', 'Completions', 'Duration', 'Age', '*Containers', '*Images', '*Selector'),
    row,
    selectableFields: (object) => ({ 'status.successful': String(numberAt(object, 'status', 'succeeded')) }),
  }),
);
