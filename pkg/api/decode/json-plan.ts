import { types } from '../../generated/schema.ts';
import type { FieldRow, JsonForm } from '../../generated/schema-types.ts';

export type Scalar = 'string' | 'bool' | 'int32' | 'int64' | 'double' | 'bytes';

/** One JSON field of a type, prepared for decoding and output. */
export interface JsonFieldPlan {
  readonly row: FieldRow;
  /** The index in the type's `fields`. */
  readonly position: number;
  readonly name: string;
  /** Some Kubernetes versions do not have the field. */
  readonly isVersioned: boolean;
  readonly shape: 'single' | 'list' | 'map';
  /** Upstream's defaults round the resource lists of the core group up to thousandths. */
  readonly isRounded: boolean;
  readonly scalar: Scalar | undefined;
  /** The special JSON form of a type that is not an object with fields. */
  readonly form: JsonForm | undefined;
  /** Go's type name of one item (`itemGoType`) and of the whole field (`goType`), as in upstream's messages. */
  readonly itemGoType: string;
  readonly goType: string;
}

export interface JsonPlan {
  readonly typeName: string;
  /** The last part of the name, as upstream's messages call the struct. */
  readonly structName: string;
  readonly typeMeta: boolean;
  readonly form: JsonForm | undefined;
  /** In JSON output order, with inlined types expanded. */
  readonly fields: readonly JsonFieldPlan[];
  readonly byName: ReadonlyMap<string, JsonFieldPlan>;
}

const scalars = new Set<string>(['string', 'bool', 'int32', 'int64', 'double', 'bytes']);
const goScalars: Readonly<Record<Scalar, string>> = {
  string: 'string',
  bool: 'bool',
  int32: 'int32',
  int64: 'int64',
  double: 'float64',
  bytes: '[]uint8',
};
const plans = new Map<string, JsonPlan>();

const uid = 'types.UID';
const [capability, volume] = ['v1.Capability', 'v1.UniqueVolumeName'];

/** Named string types of Go that have no list of values. The tables know only the names of those that have one. */
const namedStrings: Readonly<Record<string, string>> = {
  'ObjectMeta.uid': uid,
  'OwnerReference.uid': uid,
  'ObjectReference.uid': uid,
  'BoundObjectReference.uid': uid,
  'Preconditions.uid': uid,
  'ResourceClaimConsumerReference.uid': uid,
  'UncountedTerminatedPods.succeeded': uid,
  'UncountedTerminatedPods.failed': uid,
  'Capabilities.add': capability,
  'Capabilities.drop': capability,
  'NodeStatus.volumesInUse': volume,
  'AttachedVolume.name': volume,
  'ResourceHealth.resourceID': 'v1.ResourceID',
};

/** Returns the plan of a built-in type. Throws on a type that the tables do not have, which is a bug of the caller. */
export function jsonPlanOf(typeName: string): JsonPlan {
  const known = plans.get(typeName);
  if (known !== undefined) return known;
  const row = Object.hasOwn(types, typeName) ? types[typeName] : undefined;
  if (row === undefined) throw new Error(`no such type: ${typeName}`);
  const structName = typeName.slice(typeName.lastIndexOf('.') + 1);
  const fields = flatten(row.fields ?? []).map((field, position) => fieldPlan(field, position, typeName, structName));
  const plan: JsonPlan = {
    typeName,
    structName,
    typeMeta: row.typeMeta === true,
    form: row.json,
    fields,
    byName: new Map(fields.map((field) => [field.name, field])),
  };
  plans.set(typeName, plan);
  return plan;
}

function flatten(rows: readonly FieldRow[]): readonly FieldRow[] {
  return rows.flatMap((row) => (row.inline === true ? flatten(types[row.type]?.fields ?? []) : [row]));
}

function fieldPlan(row: FieldRow, position: number, typeName: string, structName: string): JsonFieldPlan {
  const scalar = scalars.has(row.type) ? (row.type as Scalar) : undefined;
  const itemGoType =
    scalar === undefined
      ? shortGoName(row.type)
      : row.alias === undefined
        ? (namedStrings[`${structName}.${row.name}`] ?? goScalars[scalar])
        : shortGoName(row.alias);
  const goType = row.repeated === true ? `[]${itemGoType}` : row.map === true ? mapGoType(itemGoType) : itemGoType;
  return {
    row,
    position,
    name: row.name,
    isVersioned: (row.since ?? row.removedIn) !== undefined,
    shape: row.repeated === true ? 'list' : row.map === true ? 'map' : 'single',
    isRounded: row.map === true && typeName.startsWith('io.k8s.api.core.'),
    scalar,
    form: scalar === undefined ? types[row.type]?.json : undefined,
    itemGoType,
    goType,
  };
}

/** Reports whether a list field is one value for server-side apply, whose items have no owners. */
export const isAtomicListType = ({ listType }: FieldRow): boolean => listType !== 'set' && listType !== 'map';

function mapGoType(item: string): string {
  return item === 'resource.Quantity' ? 'v1.ResourceList' : `map[string]${item}`;
}

/** Returns v1.PodSpec for io.k8s.api.core.v1.PodSpec. */
function shortGoName(typeName: string): string {
  return typeName.split('.').slice(-2).join('.');
}
