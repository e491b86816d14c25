import type { JsonObject } from '../../../base/json.ts';
import type { CSIDriver, CSINode, CSIStorageCapacity, VolumeAttachment } from '../../../generated/types/storage-v1.ts';
import { at, behaviorFor, type FieldError } from '../../behavior.ts';
import { age, columnsOf, defaultColumns, defaultRow, nameOf } from '../../columns.ts';
import {
  duplicate,
  forbidden,
  immutable,
  immutableMessage,
  invalid,
  invalidAll,
  nonNegative,
  notSupported,
  required,
  toleratingOld,
  tooLong,
} from '../../field-errors.ts';
import { type Features, perFeatures } from '../../features/features.ts';
import { driverErrors } from '../core/driver-name.ts';
import { nodeSelectorWarnings } from '../core/node-label-warnings.ts';
import { inlineVolumeErrors } from '../core/persistent-volume.ts';
import { checkDns1123Subdomain, checkQualifiedName } from '../../names.ts';
import { isNegativeQuantity } from '../../quantity.ts';
import { validateLabelSelector } from '../../selectors/validate-selector.ts';
import { setAbsent, generationOf, specChanged, strategy, withMetadata, mapMember } from '../../strategy.ts';
import { structValue } from '../../struct-text.ts';
import { byteLength } from '../../text.ts';
import { sameTyped } from '../../../base/same-json.ts';
import { firstIndex } from '../../list-search.ts';
import { sameMeaning } from '../../same-meaning.ts';

const tokenSecondsMin = 600;
const updatePeriodMin = 10;
const nodeIdMax = 256;
const metadataBytesMax = 262_144;
const errorBytesMax = 1024;

function validateDriver(object: CSIDriver): readonly FieldError[] {
  const { spec } = object;
  const errors: FieldError[] = [];
  if (spec.attachRequired === undefined) errors.push(required('spec.attachedRequired'));
  const audiences = new Set<string>();
  (spec.tokenRequests ?? []).forEach((request, index) => {
    const field = `spec.tokenRequests[${String(index)}]`;
    if (audiences.has(request.audience)) {
      errors.push(duplicate(`${field}.audience`, request.audience));
      return;
    }
    audiences.add(request.audience);
    if ((request.expirationSeconds ?? 0) > 2 ** 32)
      errors.push(
        invalid(
          `${field}.expirationSeconds`,
          request.expirationSeconds,
          'may not specify a duration larger than 2^32 seconds',
        ),
      );
    if (request.expirationSeconds !== undefined && request.expirationSeconds < tokenSecondsMin)
      errors.push(
        invalid(
          `${field}.expirationSeconds`,
          request.expirationSeconds,
          'may not specify a duration less than 10 minutes',
        ),
      );
  });
  const policy: string | undefined = spec.fsGroupPolicy;
  if (policy !== undefined && !['File', 'None', 'ReadWriteOnceWithFSType'].includes(policy))
    errors.push(notSupported('spec.fsGroupPolicy', policy, ['File', 'None', 'ReadWriteOnceWithFSType']));
  const period = spec.nodeAllocatableUpdatePeriodSeconds;
  if (period !== undefined && period < updatePeriodMin)
    errors.push(
      invalid('spec.nodeAllocatableUpdatePeriodSeconds', period, 'must be greater than or equal to 10 seconds'),
    );
  if (spec.serviceAccountTokenInSecrets !== undefined && (spec.tokenRequests ?? []).length === 0) {
    errors.push(
      invalid(
        'spec.serviceAccountTokenInSecrets',
        spec.serviceAccountTokenInSecrets,
        'serviceAccountTokenInSecrets is set but no tokenRequests are specified',
      ),
    );
  }
  for (const mode of spec.volumeLifecycleModes ?? [])
    if (mode !== 'Persistent' && mode !== 'Ephemeral')
      errors.push(notSupported('spec.volumeLifecycleModes', mode, ['Persistent', 'Ephemeral']));
  return errors;
}

const tokenAdvice =
  'spec.serviceAccountTokenInSecrets is unset; if supported by this CSI driver, set to true to prevent possible logging of tokens in volume attributes';

/** Only updates add to the generation; a new driver has none. */
function prepareDriver(next: JsonObject, old: JsonObject): JsonObject {
  const generation = generationOf(old) + (specChanged(next, old) ? 1 : 0);
  return generation === 0 ? next : withMetadata(next, { generation });
}

export const csiDriver = perFeatures((features) =>
  behaviorFor<CSIDriver>({
    allowUnconditionalUpdate: false,
    prepareForUpdate: prepareDriver,
    warnings: (object, old) => {
      const { tokenRequests = [], serviceAccountTokenInSecrets } = object.spec;
      return features.enabled('CSIServiceAccountTokenSecrets') &&
        tokenRequests.length > 0 &&
        serviceAccountTokenInSecrets === undefined &&
        !sameTyped(tokenRequests, at(old, 'spec', 'tokenRequests'))
        ? [tokenAdvice]
        : [];
    },
    defaults: (object) =>
      mapMember(object, 'spec', (spec) =>
        setAbsent(spec, {
          attachRequired: true,
          podInfoOnMount: false,
          storageCapacity: false,
          fsGroupPolicy: 'ReadWriteOnceWithFSType',
          volumeLifecycleModes: ['Persistent'],
          requiresRepublish: false,
          seLinuxMount: false,
          ...(features.enabled('VolumeLimitScaling') && { preventPodSchedulingIfMissing: false }),
        }),
      ),
    validate: validateDriver,
    validateUpdate: (object, old) => [
      ...validateDriver(object),
      // Upstream misspelled the field before 1.38.
      ...immutable(
        features.atLeast('1.38') ? 'spec.attachRequired' : 'spec.attachedRequired',
        at(object, 'spec', 'attachRequired'),
        at(old, 'spec', 'attachRequired'),
      ),
      ...immutable(
        'spec.volumeLifecycleModes',
        at(object, 'spec', 'volumeLifecycleModes'),
        at(old, 'spec', 'volumeLifecycleModes'),
      ),
    ],
    columns: columnsOf(
      'Name',
      'AttachRequired:boolean',
      'PodInfoOnMount:boolean',
      'StorageCapacity:boolean',
      'TokenRequests',
      'RequiresRepublish:boolean',
      'Modes',
      'Age',
    ),
    row: (object, nowMs) => {
      const { spec } = object;
      const tokens = (spec.tokenRequests ?? []).map((request) => request.audience).join(',');
      return {
        cells: [
          nameOf(object),
          spec.attachRequired ?? true,
          spec.podInfoOnMount ?? false,
          spec.storageCapacity ?? false,
          spec.tokenRequests === undefined ? '<unset>' : tokens,
          spec.requiresRepublish ?? false,
          (spec.volumeLifecycleModes ?? []).length === 0 ? '<none>' : (spec.volumeLifecycleModes ?? []).join(','),
          age(object, nowMs),
        ],
      };
    },
  }),
);

function validateNode(object: CSINode): readonly FieldError[] {
  const names = new Set<string>();
  return (object.spec?.drivers ?? []).flatMap((driver, index): readonly FieldError[] => {
    const field = `spec.drivers[${String(index)}]`;
    const errors: FieldError[] = [...driverErrors(driver.name, `${field}.name`)];
    if (driver.nodeID === '') errors.push(required(`${field}.nodeID`));
    else if (driver.nodeID.length > nodeIdMax)
      errors.push(invalid(`${field}.nodeID`, driver.nodeID, `must be ${String(nodeIdMax)} characters or less`));
    errors.push(...nonNegative(`${field}.allocatable.count`, driver.allocatable?.count));
    if (names.has(driver.name)) errors.push(duplicate(`${field}.name`, driver.name));
    names.add(driver.name);
    const keys = driver.topologyKeys ?? [];
    keys.forEach((key, place) => {
      if (key === '') errors.push(required(field));
      if (firstIndex(keys, key) < place) errors.push(duplicate(field, key));
      errors.push(...invalidAll(field, key, checkQualifiedName(key)));
    });
    return errors;
  });
}

export const csiNode = perFeatures((features) =>
  behaviorFor<CSINode>({
    allowUnconditionalUpdate: false,
    validate: validateNode,
    validateUpdate: (object, old) => {
      const mutable = features.enabled('MutableCSINodeAllocatableCount') ? { allocatable: undefined } : {};
      const before = new Map((old.spec?.drivers ?? []).map((driver) => [driver.name, driver]));
      const changed = (object.spec?.drivers ?? []).filter(
        (driver) =>
          before.has(driver.name) && !sameTyped({ ...driver, ...mutable }, { ...before.get(driver.name), ...mutable }),
      );
      return [
        ...validateNode(object),
        ...changed.map((driver) =>
          invalid(
            'spec.drivers',
            structValue('io.k8s.api.storage.v1.CSINodeDriver', { ...driver, ...mutable }),
            'field is immutable',
          ),
        ),
      ];
    },
    columns: columnsOf('Name', 'Drivers:integer', 'Age'),
    row: (object, nowMs) => ({
      cells: [nameOf(object), (object.spec?.drivers ?? []).length, age(object, nowMs)],
    }),
  }),
);

function validateCapacity(object: CSIStorageCapacity): readonly FieldError[] {
  const { nodeTopology, storageClassName = '', capacity } = object;
  return [
    ...validateLabelSelector(nodeTopology, 'nodeTopology'),
    ...invalidAll('storageClassName', storageClassName, checkDns1123Subdomain(storageClassName)),
    ...(capacity !== undefined && isNegativeQuantity(capacity)
      ? [invalid('capacity', capacity, 'must be greater than or equal to 0')]
      : []),
  ];
}

export const csiStorageCapacity = behaviorFor<CSIStorageCapacity>({
  allowUnconditionalUpdate: false,
  validate: validateCapacity,
  validateUpdate: toleratingOld(
    (object, old) => [
      ...validateCapacity(object),
      ...(['nodeTopology', 'storageClassName'] as const).flatMap((field) =>
        immutable(field, object[field], old[field]),
      ),
    ],
    /^nodeTopology\..*\.values\[\d+\]$/,
  ),
  warnings: (object) => nodeSelectorWarnings(object.nodeTopology ?? {}, 'nodeTopology'),
  columns: defaultColumns,
  row: defaultRow,
});

function validateAttachment(object: VolumeAttachment): readonly FieldError[] {
  const { spec } = object;
  const { attacher = '', nodeName = '', source } = spec;
  const volume = source?.persistentVolumeName;
  const errors: FieldError[] = [...driverErrors(attacher, 'spec.attacher')];
  const oneSource = 'must specify exactly one of inlineVolumeSpec and persistentVolumeName';
  if (source?.inlineVolumeSpec === undefined && volume === undefined) errors.push(required('spec.source', oneSource));
  else if (source?.inlineVolumeSpec !== undefined && volume !== undefined)
    errors.push(forbidden('spec.source', oneSource));
  else if (volume === '')
    errors.push(required('spec.source.persistentVolumeName', 'must specify non empty persistentVolumeName'));
  else if (source?.inlineVolumeSpec !== undefined)
    errors.push(...inlineVolumeErrors(source.inlineVolumeSpec, 'spec.source.inlineVolumeSpec'));
  errors.push(...invalidAll('spec.nodeName', nodeName, checkDns1123Subdomain(nodeName)));
  if (volume !== undefined)
    errors.push(...invalidAll('spec.source.persistentVolumeName', volume, checkDns1123Subdomain(volume)));
  return errors;
}

function attachmentStatusErrors(object: VolumeAttachment, features: Features): readonly FieldError[] {
  const status = object.status;
  const size = Object.entries(status?.attachmentMetadata ?? {}).reduce(
    (sum, [key, value]) => sum + byteLength(key) + byteLength(value),
    0,
  );
  const errors: FieldError[] = size > metadataBytesMax ? [tooLong('status.attachmentMetadata', metadataBytesMax)] : [];
  for (const name of ['attachError', 'detachError'] as const) {
    const { message = '', errorCode = 0 } = status?.[name] ?? {};
    // Before 1.37, upstream's message names the limit of the metadata.
    const shownMax = features.atLeast('1.37') ? errorBytesMax : metadataBytesMax;
    if (byteLength(message) > errorBytesMax) errors.push(tooLong(`status.${name}.message`, shownMax));
    if (errorCode < 0)
      errors.push(invalid(`status.${name}.errorCode`, errorCode, 'must be between 0 and 2147483647, inclusive'));
  }
  return errors;
}

export const volumeAttachment = perFeatures((features) =>
  behaviorFor<VolumeAttachment>({
    ...strategy({ status: true, keepMetadata: true, initialStatus: { attached: false } }),
    allowUnconditionalUpdate: false,
    validate: validateAttachment,
    validateUpdate: (object, old) => [
      ...validateAttachment(object),
      ...(sameMeaning(object['spec'], old['spec'])
        ? []
        : [
            invalid(
              'spec',
              structValue('io.k8s.api.storage.v1.VolumeAttachmentSpec', object['spec']),
              immutableMessage,
            ),
          ]),
    ],
    validateStatusUpdate: (object) => attachmentStatusErrors(object, features),
    columns: columnsOf('Name', 'Attacher', 'PV', 'Node', 'Attached:boolean', 'Age').map((column) =>
      column.name === 'Attacher' ? { ...column, format: 'name' } : column,
    ),
    row: (object, nowMs) => {
      const { spec, status } = object;
      return {
        cells: [
          nameOf(object),
          spec.attacher,
          spec.source.persistentVolumeName ?? '',
          spec.nodeName,
          status?.attached === true,
          age(object, nowMs),
        ],
      };
    },
  }),
);
