import type { JsonObject } from '../../base/json.ts';
import {
  ageColumn,
  booleanSchema,
  definition,
  type DefinitionParts,
  deletionPolicy,
  error,
  exactlyOneOf,
  immutableField,
  int64Schema,
  keptOnceSet,
  objectSchema,
  parameters,
  quantitySchema,
  reference,
  rules,
  textSchema,
} from './crd-parts.ts';

/**
 * The CRDs of snapshot.storage.k8s.io/v1 as CSI drivers, sidecars and backup tools expect them. Names, fields,
 * validation rules and printer columns are those that SIG Storage publishes.
 */
const api = { group: 'snapshot.storage.k8s.io', versions: ['v1'], earlierVersions: ['v1beta1'] };

const volumeSnapshotClass: DefinitionParts = {
  ...api,
  kind: 'VolumeSnapshotClass',
  plural: 'volumesnapshotclasses',
  shortNames: ['vsclass', 'vsclasses'],
  scope: 'Cluster',
  approval: 814,
  columns: [['Driver', 'string', '.driver'], ['DeletionPolicy', 'string', '.deletionPolicy'], ageColumn],
  hasStatus: false,
  schema: objectSchema(
    'Parameters that a CSI driver uses to create volume snapshots.',
    {
      driver: textSchema('The name of the CSI driver that handles this class.'),
      deletionPolicy,
      parameters: parameters(),
    },
    { required: ['deletionPolicy', 'driver'] },
  ),
};

const volumeSnapshotContent: DefinitionParts = {
  ...api,
  kind: 'VolumeSnapshotContent',
  plural: 'volumesnapshotcontents',
  shortNames: ['vsc', 'vscs'],
  scope: 'Cluster',
  approval: 955,
  columns: [
    ['ReadyToUse', 'boolean', '.status.readyToUse'],
    ['RestoreSize', 'integer', '.status.restoreSize'],
    ['DeletionPolicy', 'string', '.spec.deletionPolicy'],
    ['Driver', 'string', '.spec.driver'],
    ['VolumeSnapshotClass', 'string', '.spec.volumeSnapshotClassName'],
    ['VolumeSnapshot', 'string', '.spec.volumeSnapshotRef.name'],
    ['VolumeSnapshotNamespace', 'string', '.spec.volumeSnapshotRef.namespace'],
    ageColumn,
  ],
  hasStatus: true,
  schema: objectSchema(
    'A snapshot in a storage system.',
    {
      spec: objectSchema(
        'The source of the snapshot and its binding.',
        {
          deletionPolicy,
          driver: textSchema('The name of the CSI driver that manages the snapshot.'),
          source: objectSchema(
            'The volume to snapshot, or an existing snapshot.',
            {
              volumeHandle: textSchema('The CSI handle of the source volume.', immutableField('volumeHandle')),
              snapshotHandle: textSchema('The CSI handle of the snapshot.', immutableField('snapshotHandle')),
            },
            rules(
              keptOnceSet('volumeHandle'),
              keptOnceSet('snapshotHandle'),
              exactlyOneOf('volumeHandle', 'snapshotHandle'),
            ),
          ),
          sourceVolumeMode: textSchema(
            'The mode of the source volume: Filesystem or Block.',
            immutableField('sourceVolumeMode'),
          ),
          volumeSnapshotClassName: textSchema('The VolumeSnapshotClass that was used to create the snapshot.'),
          volumeSnapshotRef: reference('The VolumeSnapshot that this content is bound to.', {
            message: 'both spec.volumeSnapshotRef.name and spec.volumeSnapshotRef.namespace must be set',
            rule: 'has(self.name) && has(self.__namespace__)',
          }),
        },
        {
          required: ['deletionPolicy', 'driver', 'source', 'volumeSnapshotRef'],
          ...rules(keptOnceSet('sourceVolumeMode')),
        },
      ),
      status: objectSchema('The status that the CSI driver reports.', {
        creationTime: int64Schema('The creation time, in nanoseconds since the Unix epoch.'),
        error,
        readyToUse: booleanSchema('Whether the snapshot is ready to restore a volume.'),
        restoreSize: int64Schema('The minimum size in bytes of a volume restored from the snapshot.', { minimum: 0 }),
        snapshotHandle: textSchema('The CSI handle of the snapshot.'),
        volumeGroupSnapshotHandle: textSchema('The CSI handle of the group snapshot that this snapshot is part of.'),
      }),
    },
    { required: ['spec'] },
  ),
};

const volumeSnapshot: DefinitionParts = {
  ...api,
  kind: 'VolumeSnapshot',
  plural: 'volumesnapshots',
  shortNames: ['vs'],
  scope: 'Namespaced',
  approval: 814,
  columns: [
    ['ReadyToUse', 'boolean', '.status.readyToUse'],
    ['SourcePVC', 'string', '.spec.source.persistentVolumeClaimName'],
    ['SourceSnapshotContent', 'string', '.spec.source.volumeSnapshotContentName'],
    ['RestoreSize', 'string', '.status.restoreSize'],
    ['SnapshotClass', 'string', '.spec.volumeSnapshotClassName'],
    ['SnapshotContent', 'string', '.status.boundVolumeSnapshotContentName'],
    ['CreationTime', 'date', '.status.creationTime'],
    ageColumn,
  ],
  hasStatus: true,
  schema: objectSchema(
    'A request for a point-in-time snapshot of a volume.',
    {
      spec: objectSchema(
        'The desired state.',
        {
          source: objectSchema(
            'The PersistentVolumeClaim to snapshot, or an existing VolumeSnapshotContent.',
            {
              persistentVolumeClaimName: textSchema(
                'The name of a PersistentVolumeClaim in the same namespace.',
                immutableField('persistentVolumeClaimName'),
              ),
              volumeSnapshotContentName: textSchema(
                'A VolumeSnapshotContent.',
                immutableField('volumeSnapshotContentName'),
              ),
            },
            rules(
              keptOnceSet('persistentVolumeClaimName'),
              keptOnceSet('volumeSnapshotContentName'),
              exactlyOneOf('volumeSnapshotContentName', 'persistentVolumeClaimName'),
            ),
          ),
          volumeSnapshotClassName: textSchema(
            "The name of the VolumeSnapshotClass. Defaults to the default class of the volume's driver.",
            rules({ message: 'volumeSnapshotClassName must not be the empty string when set', rule: 'size(self) > 0' }),
          ),
        },
        { required: ['source'] },
      ),
      status: objectSchema('The observed state.', {
        boundVolumeSnapshotContentName: textSchema(
          'The bound VolumeSnapshotContent, which must refer back to this object.',
        ),
        creationTime: textSchema('The time when the snapshot was taken.', { format: 'date-time' }),
        error,
        readyToUse: booleanSchema('Whether the snapshot is ready to restore a volume.'),
        restoreSize: textSchema('The minimum size of a volume restored from the snapshot.', {
          pattern: quantitySchema,
          'x-kubernetes-int-or-string': true,
        }),
        volumeGroupSnapshotName: textSchema('The VolumeGroupSnapshot that this snapshot is part of.'),
      }),
    },
    { required: ['spec'] },
  ),
};

export const snapshotDefinitions: readonly JsonObject[] = [
  volumeSnapshotClass,
  volumeSnapshotContent,
  volumeSnapshot,
].map(definition);
