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
 * The definitions of snapshot.storage.k8s.io/v1 as drivers, sidecars and backup programs expect them: names, fields,
 * rules with their messages and printer columns are those that the Kubernetes storage group publishes.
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
    'How a storage driver takes snapshots.',
    {
      driver: textSchema('The storage driver that serves this class.'),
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
        'Which snapshot this is, and of whom.',
        {
          deletionPolicy,
          driver: textSchema('The storage driver that has the snapshot.'),
          source: objectSchema(
            'A volume to take a snapshot of, or a snapshot that exists.',
            {
              volumeHandle: textSchema("The driver's name of the volume.", immutableField('volumeHandle')),
              snapshotHandle: textSchema("The driver's name of the snapshot.", immutableField('snapshotHandle')),
            },
            rules(
              keptOnceSet('volumeHandle'),
              keptOnceSet('snapshotHandle'),
              exactlyOneOf('volumeHandle', 'snapshotHandle'),
            ),
          ),
          sourceVolumeMode: textSchema(
            'The mode of the volume that the snapshot is of: Filesystem or Block.',
            immutableField('sourceVolumeMode'),
          ),
          volumeSnapshotClassName: textSchema('The class by which the snapshot was taken.'),
          volumeSnapshotRef: reference('The VolumeSnapshot that this content belongs to.', {
            message: 'both spec.volumeSnapshotRef.name and spec.volumeSnapshotRef.namespace must be set',
            rule: 'has(self.name) && has(self.__namespace__)',
          }),
        },
        {
          required: ['deletionPolicy', 'driver', 'source', 'volumeSnapshotRef'],
          ...rules(keptOnceSet('sourceVolumeMode')),
        },
      ),
      status: objectSchema('What the driver reports about the snapshot.', {
        creationTime: int64Schema('When it was taken, in nanoseconds since 1970.'),
        error,
        readyToUse: booleanSchema('Whether a volume can be made from it.'),
        restoreSize: int64Schema('The least size in bytes of a volume that is made from it.', { minimum: 0 }),
        snapshotHandle: textSchema("The driver's name of the snapshot."),
        volumeGroupSnapshotHandle: textSchema("The driver's name of the group that the snapshot was taken in."),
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
    'The state of a volume at one moment.',
    {
      spec: objectSchema(
        'What is wanted.',
        {
          source: objectSchema(
            'A claim to take a snapshot of, or a content with a snapshot that exists.',
            {
              persistentVolumeClaimName: textSchema(
                'A claim of this namespace.',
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
            "The VolumeSnapshotClass; without one, the default class of the volume's driver.",
            rules({ message: 'volumeSnapshotClassName must not be the empty string when set', rule: 'size(self) > 0' }),
          ),
        },
        { required: ['source'] },
      ),
      status: objectSchema('What has become of it.', {
        boundVolumeSnapshotContentName: textSchema('Its VolumeSnapshotContent, which has to point back.'),
        creationTime: textSchema('When it was taken.', { format: 'date-time' }),
        error,
        readyToUse: booleanSchema('Whether a claim can be made from it.'),
        restoreSize: textSchema('The least size of a claim that is made from it.', {
          pattern: quantitySchema,
          'x-kubernetes-int-or-string': true,
        }),
        volumeGroupSnapshotName: textSchema('The VolumeGroupSnapshot that it belongs to.'),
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
