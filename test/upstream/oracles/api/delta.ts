import { isDeepStrictEqual } from 'node:util';
import type { AliasRow, FieldRow, TypeRow } from '../../../../pkg/generated/schema-types.ts';

/** What the Go program prints with -facts. */
export interface ApiFacts {
  readonly types: Readonly<Record<string, TypeRow>>;
  readonly aliases: Readonly<Record<string, AliasRow>>;
}

export interface ApiDelta {
  readonly typesAdded: Record<string, TypeRow>;
  readonly typesRemoved: string[];
  /** `after` names the preceding field. The first field of a type has none. */
  readonly fieldsAdded: Record<string, (FieldRow & { readonly after?: string | undefined })[]>;
  readonly fieldsRemoved: Record<string, { readonly name: string }[]>;
  /** By type, field and key: the old and the new value. */
  readonly fieldsChanged: Record<string, Record<string, Record<string, [unknown, unknown]>>>;
  readonly lifecycleChanged: Record<string, TypeRow['lifecycle']>;
  readonly aliasesAdded: Record<string, AliasRow>;
  readonly aliasesChanged: Record<string, { readonly added: string[] }>;
}

const packageOf = (typeName: string): string => typeName.slice(0, typeName.lastIndexOf('.'));

/**
 * Returns the types that Coxswain needs: the declared ones, new stable kinds, new kinds in a declared beta version,
 * and the types of their fields.
 */
function neededTypes(before: ApiFacts, after: ApiFacts, declared: readonly string[]): ReadonlySet<string> {
  const packages = new Set(declared.map(packageOf));
  const newKinds = Object.entries(after.types).filter(([name, { gvk }]) => {
    const isServed = /\.v\d+$/.test(packageOf(name)) || (name.includes('beta') && packages.has(packageOf(name)));
    return gvk !== undefined && before.types[name] === undefined && isServed;
  });
  const needed = new Set([...declared, ...newKinds.map(([name]) => name)]);
  for (const name of needed) {
    for (const { type } of after.types[name]?.fields ?? []) needed.add(type);
  }
  return needed;
}

function changedKeys(before: FieldRow, after: FieldRow): Record<string, [unknown, unknown]> {
  const keys = Object.keys({ ...before, ...after }) as (keyof FieldRow)[];
  return Object.fromEntries(
    keys
      .filter((key) => !isDeepStrictEqual(before[key], after[key]))
      .map((key) => [key, [before[key] ?? null, after[key] ?? null]]),
  );
}

function compareType(delta: ApiDelta, name: string, before: TypeRow, after: TypeRow): void {
  const oldFields = new Map(before.fields?.map((field) => [field.name, field]));
  for (const [index, field] of (after.fields ?? []).entries()) {
    const oldField = oldFields.get(field.name);
    oldFields.delete(field.name);
    if (oldField === undefined) {
      (delta.fieldsAdded[name] ??= []).push({ ...field, after: after.fields?.[index - 1]?.name });
    } else if (!isDeepStrictEqual(oldField, field)) {
      (delta.fieldsChanged[name] ??= {})[field.name] = changedKeys(oldField, field);
    }
  }
  if (oldFields.size > 0) delta.fieldsRemoved[name] = [...oldFields.keys()].map((field) => ({ name: field }));
  if (!isDeepStrictEqual(before.lifecycle, after.lifecycle)) delta.lifecycleChanged[name] = after.lifecycle;
}

/** `declared` names the types in proto/kubernetes. */
export function apiDelta(before: ApiFacts, after: ApiFacts, declared: readonly string[]): ApiDelta {
  const delta: ApiDelta = {
    typesAdded: {},
    typesRemoved: [],
    fieldsAdded: {},
    fieldsRemoved: {},
    fieldsChanged: {},
    lifecycleChanged: {},
    aliasesAdded: {},
    aliasesChanged: {},
  };
  const needed = [...neededTypes(before, after, declared)].toSorted();
  const neededBefore = neededTypes(before, before, declared);
  for (const name of needed) {
    const oldType = neededBefore.has(name) ? before.types[name] : undefined;
    const newType = after.types[name];
    if (oldType !== undefined && newType !== undefined) compareType(delta, name, oldType, newType);
    else if (newType !== undefined) delta.typesAdded[name] = newType;
    else if (oldType !== undefined) delta.typesRemoved.push(name);
  }
  const usedAliases = new Set(needed.flatMap((name) => after.types[name]?.fields?.map(({ alias }) => alias) ?? []));
  for (const [name, alias] of Object.entries(after.aliases)) {
    if (!usedAliases.has(name)) continue;
    const oldAlias = before.aliases[name];
    const added = (alias.values ?? []).filter((value) => oldAlias?.values?.includes(value) !== true);
    if (oldAlias === undefined) delta.aliasesAdded[name] = alias;
    else if (added.length > 0) delta.aliasesChanged[name] = { added };
  }
  return delta;
}
