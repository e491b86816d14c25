import type { JsonObject } from '../../base/json.ts';

/** Schema fragments shared by the snapshot and group snapshot CRDs. */

export const textSchema = (description: string, more: JsonObject = {}): JsonObject => ({
  type: 'string',
  description,
  ...more,
});
export const booleanSchema = (description: string): JsonObject => ({ type: 'boolean', description });
export const int64Schema = (description: string, more: JsonObject = {}): JsonObject => ({
  type: 'integer',
  format: 'int64',
  description,
  ...more,
});

export interface SchemaRule {
  readonly message: string;
  readonly rule: string;
}
export const rules = (...list: readonly SchemaRule[]): JsonObject => ({
  'x-kubernetes-validations': list.map((each) => ({ ...each })),
});
export const immutableField = (field: string): JsonObject =>
  rules({ message: `${field} is immutable`, rule: 'self == oldSelf' });
export const keptOnceSet = (field: string): SchemaRule => ({
  message: `${field} is required once set`,
  rule: `!has(oldSelf.${field}) || has(self.${field})`,
});
export const exactlyOneOf = (a: string, b: string): SchemaRule => ({
  message: `exactly one of ${a} and ${b} must be set`,
  rule: `(has(self.${a}) && !has(self.${b})) || (!has(self.${a}) && has(self.${b}))`,
});

export function objectSchema(description: string, properties: JsonObject, more: JsonObject = {}): JsonObject {
  return { type: 'object', description, properties, ...more };
}

/** The fields of an ObjectReference. */
export const reference = (description: string, ...list: readonly SchemaRule[]): JsonObject =>
  objectSchema(
    description,
    {
      apiVersion: textSchema('Its API version.'),
      fieldPath: textSchema('Not used.'),
      kind: textSchema('Its kind.'),
      name: textSchema('Its name.'),
      namespace: textSchema('Its namespace.'),
      resourceVersion: textSchema('The resource version of the referent.'),
      uid: textSchema('The UID of the referent, set once the objects are bound.'),
    },
    { 'x-kubernetes-map-type': 'atomic', ...rules(...list) },
  );
export const parameters = (more: JsonObject = {}): JsonObject => ({
  type: 'object',
  description: 'Driver-specific parameters.',
  additionalProperties: { type: 'string' },
  ...more,
});

export const deletionPolicy = textSchema(
  'Whether the snapshot in the storage system is deleted with its VolumeSnapshot or retained.',
  {
    enum: ['Delete', 'Retain'],
  },
);
export const error = objectSchema('The last error during snapshot creation. Cleared on success.', {
  message: textSchema('The error message. It may be logged, so it must not contain secrets.'),
  time: textSchema('The time of the error.', { format: 'date-time' }),
});
export const quantitySchema =
  '^(\\+|-)?(([0-9]+(\\.[0-9]*)?)|(\\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\\+|-)?(([0-9]+(\\.[0-9]*)?)|(\\.[0-9]+))))?$';

type Column = readonly [name: string, type: string, jsonPath: string];
export const ageColumn: Column = ['Age', 'date', '.metadata.creationTimestamp'];

export interface DefinitionParts {
  readonly group: string;
  /** All versions have the same schema. The last one is the storage version. */
  readonly versions: readonly string[];
  /** Not served, but possibly stored. The API server rejects a CRD that drops a stored version. */
  readonly earlierVersions?: readonly string[];
  readonly kind: string;
  readonly plural: string;
  readonly shortNames: readonly string[];
  readonly scope: 'Cluster' | 'Namespaced';
  readonly approval: number;
  readonly columns: readonly Column[];
  readonly schema: JsonObject;
  readonly hasStatus: boolean;
}

/** Returns the CustomResourceDefinition. */
export function definition(source: DefinitionParts): JsonObject {
  const { group, kind, plural, shortNames, scope, approval, columns, schema, hasStatus } = source;
  const { versions, earlierVersions = [] } = source;
  const meta = { apiVersion: { type: 'string' }, kind: { type: 'string' }, metadata: { type: 'object' } };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: {
      name: `${plural}.${group}`,
      // CRDs in k8s.io groups must name the API review that approved them.
      annotations: {
        'api-approved.kubernetes.io': `https://github.com/kubernetes-csi/external-snapshotter/pull/${approval}`,
      },
    },
    spec: {
      group,
      names: { kind, listKind: `${kind}List`, plural, singular: kind.toLowerCase(), shortNames },
      scope,
      versions: [...versions, ...earlierVersions].map((name) => ({
        name,
        served: versions.includes(name),
        storage: name === versions.at(-1),
        additionalPrinterColumns: columns.map(([column, type, jsonPath]) => ({ name: column, type, jsonPath })),
        schema: { openAPIV3Schema: { ...schema, properties: { ...meta, ...(schema['properties'] as JsonObject) } } },
        subresources: hasStatus ? { status: {} } : {},
      })),
    },
  };
}
