import { type JsonFieldPlan, jsonPlanOf } from '../decode/json-plan.ts';
import { PatchError } from './errors.ts';

/** The patch strategies of an object's fields. */
export interface PatchSchema {
  readonly name: string;
  /** Returns the schema and strategy of a field; throws PatchError when the type does not have it. */
  member(key: string): MemberSchema;
}

export interface MemberSchema {
  readonly schema: PatchSchema;
  readonly replace: boolean;
  readonly mergeLists: boolean;
  readonly mergeKey: string;
  /** Whether a patch lists the keys to keep, so that the other members of a union are cleared. */
  readonly retainKeys?: boolean;
}

/** For map values and fields without a schema: objects are merged, lists are replaced. */
const untypedSchema: PatchSchema = {
  name: 'map',
  member: () => ({ schema: untypedSchema, replace: false, mergeLists: false, mergeKey: '' }),
};

export function patchSchemaOf(typeName: string): PatchSchema {
  const plan = jsonPlanOf(typeName);
  return {
    name: plan.structName,
    member: (key) => {
      const field = plan.byName.get(key);
      if (field !== undefined) return memberSchema(field);
      if (plan.typeMeta && (key === 'kind' || key === 'apiVersion')) return untypedSchema.member(key);
      throw new PatchError(
        'internal',
        `unable to find api field in struct ${plan.structName} for the json field "${key}"`,
      );
    },
  };
}

function memberSchema(field: JsonFieldPlan): MemberSchema {
  const strategies = (field.row.patchStrategy ?? '').split(',');
  return {
    schema: field.shape === 'map' ? mapSchema(field) : schemaOfItem(field),
    replace: strategies.includes('replace'),
    mergeLists: strategies.includes('merge'),
    mergeKey: field.row.mergeKey ?? '',
    retainKeys: strategies.includes('retainKeys'),
  };
}

function mapSchema(field: JsonFieldPlan): PatchSchema {
  const item = schemaOfItem(field);
  return { name: 'map', member: () => ({ schema: item, replace: false, mergeLists: false, mergeKey: '' }) };
}

function schemaOfItem(field: JsonFieldPlan): PatchSchema {
  return field.scalar === undefined && field.form === undefined ? patchSchemaOf(field.row.type) : untypedSchema;
}
