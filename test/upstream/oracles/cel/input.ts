import type { JsonObject } from '../../../../pkg/base/json.ts';
import { declareEnvironment, type Environment } from '../../../../pkg/cel/environment.ts';
import type { CelSchema } from '../../../../pkg/cel/schema/cel-schema.ts';
import { schemaTypeOf } from '../../../../pkg/cel/schema/schema-type.ts';
import { dynType, type CelType } from '../../../../pkg/cel/types.ts';

export interface Input {
  readonly expression: string;
  readonly self: JsonObject;
  readonly oldSelf: JsonObject;
  /** Only the rule of a CRD has a schema. */
  readonly properties?: Readonly<Record<string, CelSchema>>;
}

export function selfType({ properties }: Input): CelType {
  if (properties === undefined) return dynType;
  return schemaTypeOf({ type: 'object', properties }, false, 'object', '1.36')?.type ?? dynType;
}

export const environmentOf = (type: CelType): Environment =>
  declareEnvironment({ variables: { self: type, oldSelf: type }, libraryVersion: () => '1.36' });
