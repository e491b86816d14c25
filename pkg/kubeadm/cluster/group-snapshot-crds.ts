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
  reference,
  rules,
  type SchemaRule,
  textSchema,
} from './crd-parts.ts';

/**
 * The CRDs of groupsnapshot.storage.k8s.io, with the fields and rules that SIG Storage publishes. The deprecated
 * v1beta1 lists the snapshots of a content in a different form and is not served.
 */
const api = {
  group: 'groupsnapshot.storage.k8s.io',
  versions: ['v1', 'v1beta2'],
  earlierVersions: ['v1beta1'],
  approval: 1337,
};

const fixed = (what: string, verb = 'is'): SchemaRule => ({
  message: `${what} ${verb} immutable once set`,
  rule: 'self == oldSelf',
});
const list = (description: string, items: JsonObject, more: JsonObject = {}): JsonObject => ({
  type: 'array',
  description,
  items,
  ...more,
});
const string = { type: 'string' };

const volumeGroupSnapshotClass: DefinitionParts = {
  ...api,
  kind: 'VolumeGroupSnapshotClass',
  plural: 'volumegroupsnapshotclasses',
  shortNames: ['vgsclass', 'vgsclasses'],
  scope: 'Cluster',
  columns: [['Driver', 'string', '.driver'], ['DeletionPolicy', 'string', '.deletionPolicy'], ageColumn],
  hasStatus: false,
  schema: objectSchema(
    'Parameters that a CSI driver uses to create volume group snapshots.',
    {
      driver: textSchema('The name of the CSI driver that handles this class.', rules(fixed('driver'))),
      deletionPolicy: { ...deletionPolicy, ...rules(fixed('deletionPolicy')) },
      parameters: parameters(rules(fixed('parameters', 'are'))),
    },
    { required: ['deletionPolicy', 'driver'] },
  ),
};

const groupRef = reference(
  'The VolumeGroupSnapshot that this content is bound to.',
  {
    message: 'both volumeGroupSnapshotRef.name and volumeGroupSnapshotRef.namespace must be set',
    rule: 'has(self.name) && has(self.__namespace__)',
  },
  {
    message: 'volumeGroupSnapshotRef.name and volumeGroupSnapshotRef.namespace are immutable',
    rule: 'self.name == oldSelf.name && self.__namespace__ == oldSelf.__namespace__',
  },
  {
    message: 'volumeGroupSnapshotRef.uid is immutable once set',
    rule: '!has(oldSelf.uid) || (has(self.uid) && self.uid == oldSelf.uid)',
  },
);

const contentSource = objectSchema(
  'The volumes to snapshot, or an existing group snapshot.',
  {
    volumeHandles: list('The CSI handles of the volumes.', string, immutableField('volumeHandles')),
    groupSnapshotHandles: objectSchema(
      'The CSI handles of an existing group snapshot and its member snapshots.',
      {
        volumeGroupSnapshotHandle: textSchema('The CSI handle of the group snapshot.'),
        volumeSnapshotHandles: list('The CSI handles of the member snapshots.', string),
      },
      { required: ['volumeGroupSnapshotHandle', 'volumeSnapshotHandles'], ...immutableField('groupSnapshotHandles') },
    ),
  },
  rules(
    keptOnceSet('volumeHandles'),
    keptOnceSet('groupSnapshotHandles'),
    exactlyOneOf('volumeHandles', 'groupSnapshotHandles'),
  ),
);

const volumeGroupSnapshotContent: DefinitionParts = {
  ...api,
  kind: 'VolumeGroupSnapshotContent',
  plural: 'volumegroupsnapshotcontents',
  shortNames: ['vgsc', 'vgscs'],
  scope: 'Cluster',
  columns: [
    ['ReadyToUse', 'boolean', '.status.readyToUse'],
    ['DeletionPolicy', 'string', '.spec.deletionPolicy'],
    ['Driver', 'string', '.spec.driver'],
    ['VolumeGroupSnapshotClass', 'string', '.spec.volumeGroupSnapshotClassName'],
    ['VolumeGroupSnapshotNamespace', 'string', '.spec.volumeGroupSnapshotRef.namespace'],
    ['VolumeGroupSnapshot', 'string', '.spec.volumeGroupSnapshotRef.name'],
    ageColumn,
  ],
  hasStatus: true,
  schema: objectSchema(
    'A point-in-time snapshot of a group of volumes in the storage system.',
    {
      spec: objectSchema(
        'The source of the group snapshot and its binding.',
        {
          deletionPolicy,
          driver: textSchema('The name of the CSI driver that manages the group snapshot.', rules(fixed('driver'))),
          source: contentSource,
          volumeGroupSnapshotClassName: textSchema(
            'The VolumeGroupSnapshotClass that was used to create the group snapshot.',
            rules(fixed('volumeGroupSnapshotClassName')),
          ),
          volumeGroupSnapshotRef: groupRef,
        },
        { required: ['deletionPolicy', 'driver', 'source', 'volumeGroupSnapshotRef'] },
      ),
      status: objectSchema('The status that the CSI driver reports.', {
        creationTime: textSchema('The time when the group snapshot was taken.', { format: 'date-time' }),
        error,
        readyToUse: booleanSchema('Whether all member snapshots are ready to restore volumes.'),
        volumeGroupSnapshotHandle: textSchema(
          'The CSI handle of the group snapshot.',
          rules(fixed('volumeGroupSnapshotHandle')),
        ),
        volumeSnapshotInfoList: list(
          'The snapshots in the group.',
          objectSchema('One snapshot.', {
            creationTime: int64Schema('The creation time, in nanoseconds since the Unix epoch.'),
            readyToUse: booleanSchema('Whether the snapshot is ready to restore a volume.'),
            restoreSize: int64Schema('The minimum size in bytes of a volume restored from the snapshot.'),
            snapshotHandle: textSchema('The CSI handle of the snapshot.'),
            volumeHandle: textSchema('The CSI handle of the source volume.'),
          }),
        ),
      }),
    },
    { required: ['spec'] },
  ),
};

const selector = objectSchema(
  'Selects the PersistentVolumeClaims in this namespace to snapshot.',
  {
    matchExpressions: list(
      'Label selector requirements, all of which must match.',
      objectSchema(
        'One condition.',
        {
          key: textSchema('The label key.'),
          operator: textSchema('In, NotIn, Exists or DoesNotExist.'),
          values: list('The values for the operators In and NotIn.', string, { 'x-kubernetes-list-type': 'atomic' }),
        },
        { required: ['key', 'operator'] },
      ),
      { 'x-kubernetes-list-type': 'atomic' },
    ),
    matchLabels: {
      type: 'object',
      description: 'Labels that a PersistentVolumeClaim must have.',
      additionalProperties: string,
    },
  },
  { 'x-kubernetes-map-type': 'atomic', ...immutableField('selector') },
);

const volumeGroupSnapshot: DefinitionParts = {
  ...api,
  kind: 'VolumeGroupSnapshot',
  plural: 'volumegroupsnapshots',
  shortNames: ['vgs'],
  scope: 'Namespaced',
  columns: [
    ['ReadyToUse', 'boolean', '.status.readyToUse'],
    ['VolumeGroupSnapshotClass', 'string', '.spec.volumeGroupSnapshotClassName'],
    ['VolumeGroupSnapshotContent', 'string', '.status.boundVolumeGroupSnapshotContentName'],
    ['CreationTime', 'date', '.status.creationTime'],
    ageColumn,
  ],
  hasStatus: true,
  schema: objectSchema(
    'A request for a point-in-time snapshot of a group of volumes.',
    {
      spec: objectSchema(
        'The desired state.',
        {
          source: objectSchema(
            'The PersistentVolumeClaims to snapshot, or an existing VolumeGroupSnapshotContent.',
            {
              selector,
              volumeGroupSnapshotContentName: textSchema(
                'A VolumeGroupSnapshotContent.',
                immutableField('volumeGroupSnapshotContentName'),
              ),
            },
            rules(
              keptOnceSet('selector'),
              keptOnceSet('volumeGroupSnapshotContentName'),
              exactlyOneOf('selector', 'volumeGroupSnapshotContentName'),
            ),
          ),
          volumeGroupSnapshotClassName: textSchema(
            "The name of the VolumeGroupSnapshotClass. Defaults to the default class of the volumes' driver.",
            rules({
              message: 'volumeGroupSnapshotClassName must not be the empty string when set',
              rule: 'size(self) > 0',
            }),
          ),
        },
        { required: ['source'] },
      ),
      status: objectSchema('The observed state.', {
        boundVolumeGroupSnapshotContentName: textSchema(
          'The bound VolumeGroupSnapshotContent, which must refer back to this object.',
          rules(fixed('boundVolumeGroupSnapshotContentName')),
        ),
        creationTime: textSchema('The time when the group snapshot was taken.', { format: 'date-time' }),
        error,
        readyToUse: booleanSchema('Whether all member snapshots are ready to restore volumes.'),
      }),
    },
    { required: ['spec'] },
  ),
};

export const groupSnapshotDefinitions: readonly JsonObject[] = [
  volumeGroupSnapshotClass,
  volumeGroupSnapshotContent,
  volumeGroupSnapshot,
].map(definition);
