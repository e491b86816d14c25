import { at } from '../../../../pkg/api/behavior.ts';
import { isJsonObject, type JsonValue } from '../../../../pkg/base/json.ts';
import type { Path } from './paths.ts';

/** The parts of an OpenAPI schema that the generators read. */
export interface Schema {
  readonly $ref?: string | undefined;
  readonly allOf?: readonly Schema[];
  readonly type?: string;
  readonly format?: string;
  readonly description?: string;
  readonly enum?: readonly JsonValue[];
  readonly required?: readonly string[];
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema | boolean;
  readonly 'x-kubernetes-int-or-string'?: boolean;
}

/** A schema whose reference is resolved. It is one object for each field of a type, wherever the type is embedded. */
export interface Field extends Schema {
  /** The JSON name. The items of a list or map have that of their parent. */
  readonly name: string;
  /** Empty for a schema without a reference. */
  readonly typeName: string;
}

/** A place in an object that has a value, or could have one. */
export interface Slot {
  readonly field: Field;
  readonly path: Path;
  readonly value: JsonValue | undefined;
}

const untyped: Schema = {};

export class Schemas {
  readonly #definitions: Readonly<Record<string, Schema>>;
  readonly #fields = new WeakMap<Schema, Field>();
  constructor(definitions: Readonly<Record<string, Schema>>) {
    this.#definitions = definitions;
  }

  field(name: string, schema = untyped): Field {
    let field = this.#fields.get(schema);
    if (field === undefined) {
      const typeName = (schema.$ref ?? schema.allOf?.[0]?.$ref)?.split('/').pop() ?? '';
      field = { ...this.#definitions[typeName], ...schema, name, typeName };
      this.#fields.set(schema, field);
    }
    return field;
  }

  /** Returns the field of a list's items or of a map's values. */
  element({ name, items, additionalProperties }: Field): Field | undefined {
    const schema = items ?? additionalProperties;
    return typeof schema === 'object' ? this.field(name, schema) : undefined;
  }

  /** Returns every field that is set, and the unset fields of every struct that is set. */
  slots(schema: Schema, object: JsonValue): readonly Slot[] {
    const slots: Slot[] = [];
    const add = (field: Field, path: Path, value: JsonValue | undefined): void => {
      if (path.length > 0) slots.push({ field, path, value });
      if (typeof value !== 'object' || value === null || field.name === 'managedFields') return;
      const element = this.element(field);
      if (isJsonObject(value) && field.properties !== undefined) {
        for (const key in field.properties)
          if (path.length > 0 || (key !== 'kind' && key !== 'apiVersion'))
            add(this.field(key, field.properties[key]), [...path, key], value[key]);
      } else if (element !== undefined) {
        for (const key of Array.isArray(value) ? value.keys() : Object.keys(value))
          add(element, [...path, key], at(value, key));
      }
    };
    add(this.field('', schema), [], object);
    return slots;
  }
}
