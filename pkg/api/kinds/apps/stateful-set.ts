import type { JsonObject } from '../../../base/json.ts';
import type { StatefulSet, StatefulSetSpec } from '../../../generated/types/apps-v1.ts';
import type { PodSpec } from '../../../generated/types/core-v1.ts';
import { behaviorFor, type FieldError } from '../../behavior.ts';
import { age, cells, columnsOf, containerCells, nameOf, numberAt } from '../../columns.ts';
import { validateClaimSpec } from '../core/claim-validation.ts';
import { podAnnotationErrors } from '../core/pod-annotations.ts';
import { claimSpecDefaults, templateDefaults } from '../core/pod-defaults.ts';
import {
  finishingErrors,
  sameGeneration,
  validateSelectorAndTemplate,
  validateTemplate,
} from '../core/template-validation.ts';
import { podWarnings } from '../core/pod-warnings.ts';
import { claimSpecWarnings } from '../core/volume-warnings.ts';
import { validateAnnotations, validateLabels } from '../../meta/validate.ts';
import {
  forbidden,
  immutable,
  immutableMessage,
  invalid,
  invalidAll,
  nonNegative,
  optionalOneOf,
  required,
} from '../../field-errors.ts';
import { checkDns1123Label } from '../../names.ts';
import { mapItems, setAbsent, strategy, mapMember } from '../../strategy.ts';
import { structValue } from '../../struct-text.ts';
import { countErrors, isZeroCount, notOver100Percent } from './counts.ts';
import { statusCountErrors } from './status-counts.ts';
import { type Features, perFeatures } from '../../features/features.ts';
import { podOptions, type PodOptions } from '../core/pod-options.ts';
import { sameMeaning } from '../../same-meaning.ts';

/** Sets an empty `rollingUpdate` only when the type is a default as well, like upstream. */
function updateStrategyDefaults(given: JsonObject, features: Features): JsonObject {
  const typed =
    (given['type'] ?? '') === '' ? setAbsent({ ...given, type: 'RollingUpdate' }, { rollingUpdate: {} }) : given;
  return typed['type'] === 'RollingUpdate'
    ? mapMember(typed, 'rollingUpdate', (rolling) =>
        setAbsent(rolling, {
          partition: 0,
          ...(features.enabled('MaxUnavailableStatefulSet') && { maxUnavailable: 1 }),
        }),
      )
    : typed;
}

function defaults(object: JsonObject, features: Features): JsonObject {
  return mapMember(object, 'spec', (spec) => {
    let own = templateDefaults(
      setAbsent(spec, {
        podManagementPolicy: 'OrderedReady',
        updateStrategy: {},
        replicas: 1,
        revisionHistoryLimit: 10,
        persistentVolumeClaimRetentionPolicy: {},
      }),
      features,
    );
    own = mapMember(own, 'persistentVolumeClaimRetentionPolicy', (policy) =>
      setAbsent(policy, { whenDeleted: 'Retain', whenScaled: 'Retain' }),
    );
    own = mapMember(own, 'updateStrategy', (given) => updateStrategyDefaults(given, features));
    return mapItems(own, 'volumeClaimTemplates', (claim) =>
      mapMember(
        {
          ...claim,
          kind: 'PersistentVolumeClaim',
          apiVersion: 'v1',
          status: setAbsent(claim['status'] as JsonObject | undefined, { phase: 'Pending' }),
        },
        'spec',
        claimSpecDefaults,
      ),
    );
  });
}

interface SetOptions extends PodOptions {
  readonly allowsRecreate: boolean;
}

/** `old` is the spec before an update. A set keeps its strategy if the gate is turned off later. */
function setOptions(features: Features, old?: StatefulSetSpec): SetOptions {
  const allowsRecreate = features.enabled('StatefulSetRecreateStrategy') || old?.updateStrategy?.type === 'Recreate';
  return { ...podOptions(features, old?.template.spec), allowsRecreate };
}

function strategyErrors(spec: StatefulSetSpec, allowsRecreate: boolean): readonly FieldError[] {
  const { type = '', rollingUpdate } = spec.updateStrategy ?? {};
  const field = 'spec.updateStrategy';
  if ((type as string) === '') return [required(field)];
  const shown =
    rollingUpdate === undefined
      ? null
      : { Partition: rollingUpdate.partition ?? 0, MaxUnavailable: rollingUpdate.maxUnavailable ?? null };
  if (type === 'OnDelete' || (type === 'Recreate' && allowsRecreate))
    return shown === null
      ? []
      : [invalid(`${field}.rollingUpdate`, shown, `only allowed for updateStrategy 'RollingUpdate'`)];
  if (type !== 'RollingUpdate') {
    const choices = allowsRecreate ? "'RollingUpdate', 'OnDelete', or 'Recreate'" : "'RollingUpdate' or 'OnDelete'";
    return [invalid(field, { Type: type, RollingUpdate: shown }, `must be ${choices}`)];
  }
  const { partition, maxUnavailable } = rollingUpdate ?? {};
  return [
    ...nonNegative(`${field}.rollingUpdate.partition`, partition),
    ...(maxUnavailable === undefined
      ? []
      : [
          ...countErrors(maxUnavailable, `${field}.rollingUpdate.maxUnavailable`),
          ...(isZeroCount(maxUnavailable)
            ? [invalid(`${field}.rollingUpdate.maxUnavailable`, maxUnavailable, 'cannot be 0')]
            : []),
          ...notOver100Percent(maxUnavailable, `${field}.rollingUpdate.maxUnavailable`),
        ]),
  ];
}

function validate(object: StatefulSet, options: SetOptions): readonly FieldError[] {
  const { spec } = object;
  const name = spec.serviceName ?? '';
  return [
    ...specErrors(spec, options),
    ...(name === '' ? [] : invalidAll('spec.serviceName', name, checkDns1123Label(name))),
    ...claimErrors(spec),
  ];
}

function claimErrors(spec: StatefulSetSpec): readonly FieldError[] {
  return (spec.volumeClaimTemplates ?? []).flatMap((claim, index) =>
    validateClaimSpec(claim.spec ?? {}, `spec.volumeClaimTemplates[${String(index)}].spec`),
  );
}

/** Validates labels and annotations a second time, because upstream lists their errors twice. */
function templateErrors(
  { template }: StatefulSetSpec,
  podSpec: PodSpec,
  options: SetOptions,
  checked: boolean,
): readonly FieldError[] {
  const field = 'spec.template';
  const { labels, annotations } = template.metadata ?? {};
  return [
    ...(checked ? validateTemplate({ ...template, spec: podSpec }, field, options) : []),
    ...validateLabels(`${field}.labels`, labels),
    ...validateAnnotations(`${field}.annotations`, annotations),
    ...podAnnotationErrors(annotations, podSpec, `${field}.annotations`),
  ];
}

/** Validates the parts that updates check as well. The service name and the claims are checked only on create. */
function specErrors(spec: StatefulSetSpec, options: SetOptions, templateChecked = true): readonly FieldError[] {
  const policy: string = spec.podManagementPolicy ?? '';
  const retention = spec.persistentVolumeClaimRetentionPolicy;
  return [
    ...(policy === ''
      ? [required('spec.podManagementPolicy')]
      : policy === 'OrderedReady' || policy === 'Parallel'
        ? []
        : [invalid('spec.podManagementPolicy', policy, "must be 'OrderedReady' or 'Parallel'")]),
    ...strategyErrors(spec, options.allowsRecreate),
    ...optionalOneOf('spec.persistentVolumeClaimRetentionPolicy.whenDeleted', retention?.whenDeleted, [
      'Retain',
      'Delete',
    ]),
    ...optionalOneOf('spec.persistentVolumeClaimRetentionPolicy.whenScaled', retention?.whenScaled, [
      'Retain',
      'Delete',
    ]),
    ...nonNegative('spec.replicas', spec.replicas),
    ...nonNegative('spec.minReadySeconds', spec.minReadySeconds),
    ...nonNegative('spec.ordinals.start', spec.ordinals?.start),
    ...validateSelectorAndTemplate(spec, 'statefulset', () =>
      templateErrors(spec, podSpecOf(spec), options, templateChecked),
    ),
    ...finishingErrors(spec.template, 'spec.template', 'StatefulSet'),
  ];
}

/**
 * Returns the template's pod spec with a volume for each claim template, which replaces a volume of the same name. The
 * controller sets the host names.
 */
function podSpecOf(spec: StatefulSetSpec): PodSpec {
  const inner = spec.template.spec ?? { containers: [] };
  const claims = new Set((spec.volumeClaimTemplates ?? []).map((claim) => claim.metadata.name ?? ''));
  const own = (inner.volumes ?? []).filter((volume) => !claims.has(volume.name));
  return {
    ...inner,
    hostname: undefined,
    subdomain: undefined,
    volumes: [...[...claims].map((name) => ({ name, persistentVolumeClaim: { claimName: name } })), ...own],
  };
}

const mutableFields = [
  'replicas',
  'ordinals',
  'template',
  'updateStrategy',
  'revisionHistoryLimit',
  'persistentVolumeClaimRetentionPolicy',
  'minReadySeconds',
] as const;
const updateMessage =
  "updates to statefulset spec for fields other than 'replicas', 'ordinals', 'template', 'updateStrategy', 'revisionHistoryLimit', 'persistentVolumeClaimRetentionPolicy' and 'minReadySeconds' are forbidden";

function comparedClaims({ volumeClaimTemplates = [] }: StatefulSetSpec): readonly object[] {
  return volumeClaimTemplates.map(({ metadata, spec, status }) => ({ metadata, spec, status }));
}

/** Before 1.37, one error covers all immutable fields. */
function forbiddenChangeErrors(spec: StatefulSetSpec, old: StatefulSetSpec): readonly FieldError[] {
  const immutablePart = (each: StatefulSetSpec): object => ({
    ...each,
    ...Object.fromEntries(mutableFields.map((name) => [name, undefined])),
    volumeClaimTemplates: comparedClaims(each),
  });
  return sameMeaning(immutablePart(spec), immutablePart(old)) ? [] : [forbidden('spec', updateMessage)];
}

function immutableFieldErrors(spec: StatefulSetSpec, old: StatefulSetSpec): readonly FieldError[] {
  // Upstream prints the metadata of a claim without their field name.
  const shownClaims = (): readonly JsonObject[] | undefined =>
    spec.volumeClaimTemplates?.map((claim) => {
      const { Metadata: metadata, ...rest } = structValue('io.k8s.api.core.v1.PersistentVolumeClaim', claim);
      return { ...(metadata as JsonObject | undefined), ...rest };
    });
  return [
    ...immutable('spec.selector', spec.selector, old.selector),
    ...(sameMeaning(comparedClaims(spec), comparedClaims(old))
      ? []
      : [invalid('spec.volumeClaimTemplates', shownClaims() ?? null, immutableMessage)]),
    ...immutable('spec.serviceName', spec.serviceName ?? '', old.serviceName ?? ''),
    ...immutable('spec.podManagementPolicy', spec.podManagementPolicy, old.podManagementPolicy),
  ];
}

function validateUpdate({ spec }: StatefulSet, old: StatefulSet, features: Features): readonly FieldError[] {
  const options = setOptions(features, old.spec);
  // Older versions did not validate templates, so an update may keep an invalid one.
  const wasValid = specErrors(old.spec, options).length === 0;
  const changeErrors = features.atLeast('1.37') ? immutableFieldErrors : forbiddenChangeErrors;
  return [...specErrors(spec, options, wasValid), ...changeErrors(spec, old.spec)];
}

/**
 * Returns warnings. The name is not checked, as pods get a number appended; claims and history are checked even when
 * they did not change.
 */
function statefulSetWarnings(object: StatefulSet, old?: JsonObject): readonly string[] {
  const { spec } = object;
  const history = spec.revisionHistoryLimit;
  return [
    ...(sameGeneration(object, old) ? [] : podWarnings(spec.template, 'spec.template.')),
    ...(spec.volumeClaimTemplates ?? []).flatMap((claim, index) =>
      claimSpecWarnings(claim.spec, `spec.volumeClaimTemplates[${String(index)}]${old === undefined ? '' : '.Spec'}`),
    ),
    ...(history !== undefined && history < 0
      ? ['spec.revisionHistoryLimit: a negative value retains all historical revisions; a value >= 0 is recommended']
      : []),
  ];
}

const base = strategy({ generation: true, status: true, initialStatus: { replicas: 0, availableReplicas: 0 } });

export const statefulSet = perFeatures((features) =>
  behaviorFor<StatefulSet>({
    ...base,
    generation: true,
    allowUnconditionalUpdate: true,
    defaultPropagation: 'Background',
    defaults: (object) => defaults(object, features),
    validate: (object) => validate(object, setOptions(features)),
    validateUpdate: (object, old) => validateUpdate(object, old, features),
    validateStatusUpdate: (object, old) =>
      statusCountErrors(object, old, {
        counts: [
          'replicas',
          'readyReplicas',
          'currentReplicas',
          'updatedReplicas',
          'availableReplicas',
          'observedGeneration',
          'collisionCount',
        ],
        parts: ['readyReplicas', 'currentReplicas', 'updatedReplicas', 'availableReplicas'],
        readyWord: 'status.readyReplicas',
      }),
    warnings: statefulSetWarnings,
    columns: columnsOf('Name', 'Ready', 'Age', '*Containers', '*Images'),
    row: (object, nowMs) => {
      const { spec } = object;
      return cells(
        nameOf(object),
        `${String(numberAt(object, 'status', 'readyReplicas'))}/${String(spec.replicas ?? 0)}`,
        age(object, nowMs),
        ...containerCells(spec.template),
      );
    },
  }),
);
