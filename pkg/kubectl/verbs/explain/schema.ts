import type { GroupVersionKind } from '../../../generated/types/meta-v1.ts';

/** The parts of an OpenAPI v3 schema that `explain` reads. */
export interface ExplainedSchema {
  readonly $ref?: string;
  readonly type?: string;
  readonly description?: string;
  readonly required?: readonly string[];
  readonly enum?: readonly unknown[];
  readonly properties?: Readonly<Record<string, ExplainedSchema>>;
  readonly items?: ExplainedSchema;
  readonly additionalProperties?: ExplainedSchema | boolean;
  readonly allOf?: readonly ExplainedSchema[];
  readonly 'x-kubernetes-group-version-kind'?: readonly GroupVersionKind[];
}

export class Document {
  readonly #schemas: Readonly<Record<string, ExplainedSchema>>;
  constructor(schemas: Readonly<Record<string, ExplainedSchema>>) {
    this.#schemas = schemas;
  }

  ofKind(wanted: GroupVersionKind): ExplainedSchema | undefined {
    return Object.values(this.#schemas).find((schema) =>
      schema['x-kubernetes-group-version-kind']?.some(
        ({ group, version, kind }) => group === wanted.group && version === wanted.version && kind === wanted.kind,
      ),
    );
  }

  resolved(schema: ExplainedSchema): ExplainedSchema {
    return schema.$ref === undefined ? schema : (this.#schemas[schema.$ref.split('/').at(-1) ?? ''] ?? schema);
  }

  /** Returns the nested schemas: list items, map values and allOf parts. */
  inner(schema: ExplainedSchema): readonly ExplainedSchema[] {
    const { items, additionalProperties: member, allOf = [] } = this.resolved(schema);
    return [...allOf, ...(items ? [items] : []), ...(typeof member === 'object' ? [member] : [])];
  }

  /** Returns undefined if the field does not exist. */
  field(schema: ExplainedSchema, name: string): ExplainedSchema | undefined {
    const own = this.resolved(schema).properties?.[name];
    if (own !== undefined) return own;
    for (const part of this.inner(schema)) {
      const found = this.field(part, name);
      if (found !== undefined) return found;
    }
    return undefined;
  }

  /** Returns the description of a schema, followed by those of its nested schemas. */
  description(schema: ExplainedSchema): string {
    const { description = '' } = this.resolved(schema);
    const inner = this.inner(schema).map((part) => this.description(part));
    return `${description === '' ? '' : `${description}\n`}${inner.join('')}`;
  }

  /** Returns a type name such as string, Object, []Container or map[string]string. */
  typeText(schema: ExplainedSchema): string {
    const { items, additionalProperties: member, allOf = [], properties, $ref, type = 'Object' } = schema;
    if (items) return `[]${this.typeText(items)}`;
    if (typeof member === 'object') return `map[string]${this.typeText(member)}`;
    const [only, ...more] = allOf;
    if (only !== undefined && more.length === 0 && properties === undefined) return this.typeText(only);
    if ($ref === undefined) return type === 'object' ? 'Object' : type;
    const target = this.resolved(schema).type ?? 'object';
    return target === 'object' ? ($ref.split(/[/.]/).at(-1) ?? 'Object') : target;
  }
}
