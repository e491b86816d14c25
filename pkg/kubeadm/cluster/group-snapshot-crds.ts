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
 * The definitions of groupsnapshot.storage.k8s.io, snapshots of several volumes at one moment, with the fields and rules
 * that the Kubernetes storage group publishes. v1beta1, which is deprecated, lists the snapshots of a content in
 * another form and is not served.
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
    'How a storage driver takes snapshots of several volumes at once.',
    {
      driver: textSchema('The storage driver that serves this class.', rules(fixed('driver'))),
      deletionPolicy: { ...deletionPolicy, ...rules(fixed('deletionPolicy')) },
      parameters: parameters(rules(fixed('parameters', 'are'))),
    },
    { required: ['deletionPolicy', 'driver'] },
  ),
};

const groupRef = reference(
  'The VolumeGroupSnapshot that this content belongs to.',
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
  'Volumes to take snapshots of, or a group of snapshots that exists.',
  {
    volumeHandles: list("The driver's names of the volumes.", string, immutableField('volumeHandles')),
    groupSnapshotHandles: objectSchema(
      "The driver's names of a group and of the snapshots in it.",
      {
        volumeGroupSnapshotHandle: textSchema("The driver's name of the group."),
        volumeSnapshotHandles: list("The driver's names of the snapshots.", string),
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
    'Snapshots of several volumes in a storage system, taken at one moment.',
    {
      spec: objectSchema(
        'Which snapshots these are, and of whom.',
        {
          deletionPolicy,
          driver: textSchema('The storage driver that has the snapshots.', rules(fixed('driver'))),
          source: contentSource,
          volumeGroupSnapshotClassName: textSchema(
            'The class by which the snapshots were taken.',
            rules(fixed('volumeGroupSnapshotClassName')),
          ),
          volumeGroupSnapshotRef: groupRef,
        },
        { required: ['deletionPolicy', 'driver', 'source', 'volumeGroupSnapshotRef'] },
      ),
      status: objectSchema('What the driver reports about the snapshots.', {
        creationTime: textSchema('When they were taken.', { format: 'date-time' }),
        error,
        readyToUse: booleanSchema('Whether volumes can be made from all of them.'),
        volumeGroupSnapshotHandle: textSchema(
          "The driver's name of the group.",
          rules(fixed('volumeGroupSnapshotHandle')),
        ),
        volumeSnapshotInfoList: list(
          'The snapshots in the group.',
          objectSchema('One snapshot.', {
            creationTime: int64Schema('When it was taken, in nanoseconds since 1970.'),
            readyToUse: booleanSchema('Whether a volume can be made from it.'),
            restoreSize: int64Schema('The least size in bytes of a volume that is made from it.'),
            snapshotHandle: textSchema("The driver's name of the snapshot."),
            volumeHandle: textSchema("The driver's name of the volume."),
          }),
        ),
      }),
    },
    { required: ['spec'] },
  ),
};

const selector = objectSchema(
  'Selects the claims of this namespace of which snapshots are taken.',
  {
    matchExpressions: list(
      'Conditions that the labels have to meet.',
      objectSchema(
        'One condition.',
        {
          key: textSchema('The name of the label.'),
          operator: textSchema('In, NotIn, Exists or DoesNotExist.'),
          values: list('The values that In and NotIn compare with.', string, { 'x-kubernetes-list-type': 'atomic' }),
        },
        { required: ['key', 'operator'] },
      ),
      { 'x-kubernetes-list-type': 'atomic' },
    ),
    matchLabels: {
      type: 'object',
      description: 'Labels that a claim has to have.',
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
    'The state of several volumes at one moment.',
    {
      spec: objectSchema(
        'What is wanted.',
        {
          source: objectSchema(
            'Claims to take snapshots of, or a content with snapshots that exist.',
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
            "The VolumeGroupSnapshotClass; without one, the default class of the volumes' driver.",
            rules({
              message: 'volumeGroupSnapshotClassName must not be the empty string when set',
              rule: 'size(self) > 0',
            }),
          ),
        },
        { required: ['source'] },
      ),
      status: objectSchema('What has become of it.', {
        boundVolumeGroupSnapshotContentName: textSchema(
          'Its VolumeGroupSnapshotContent, which has to point back.',
          rules(fixed('boundVolumeGroupSnapshotContentName')),
        ),
        creationTime: textSchema('When the snapshots were taken.', { format: 'date-time' }),
        error,
        readyToUse: booleanSchema('Whether claims can be made from all snapshots of the group.'),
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
