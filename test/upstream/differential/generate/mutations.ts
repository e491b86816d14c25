import { isJsonObject, type JsonObject, type JsonValue } from '../../../../pkg/base/json.ts';
import { storedUid } from '../chosen-values.ts';
import type { CaseContext } from '../part.ts';
import type { Dice } from './dice.ts';
import { withValueAt, type Path } from './paths.ts';
import type { Schema, Slot } from './schemas.ts';

export interface Mutation {
  readonly path: Path;
  /** Undefined removes the field. */
  readonly value: JsonValue | undefined;
  readonly object: JsonObject;
}

export interface MutationOptions {
  /** Gets a path with dots. */
  readonly isAllowed?: ((path: string) => boolean) | undefined;
  /** A cause of upstream's last error. The mutation then tries to repair the field that it names. */
  readonly cause?: JsonObject | undefined;
}

const emptyValues: Readonly<Record<string, JsonValue>> = { array: [], object: {}, string: '', integer: 0 };
const mistypedValues: readonly JsonValue[] = [1.5, 'a', [null], { x: 1 }];

/** Changes one field of an object. */
export function mutate(
  { dice, catalog: { values } }: CaseContext,
  schema: Schema,
  object: JsonObject,
  options: MutationOptions = {},
): Mutation {
  const slots = values.schemas.slots(schema, object);
  const blamed = options.cause && blamedSlot(slots, String(options.cause['field']));
  const slot = blamed ?? chooseSlot(dice, slots, options.isAllowed);
  const generate = (isOdd: boolean): JsonValue => values.generate(dice, slot.field, isOdd);
  let value: JsonValue | undefined;
  if (blamed === undefined) value = changedValue(dice, slot, slots, generate);
  else if (options.cause?.['reason'] !== 'FieldValueForbidden' || dice.chance(0.4)) value = generate(false);
  return { path: slot.path, value, object: withValueAt(object, slot.path, value) };
}

function blamedSlot(slots: readonly Slot[], field: string): Slot | undefined {
  const wanted = `${field.replace(/\[(.*?)\]/g, '.$1')}.`;
  return slots.findLast(({ path }) => wanted.startsWith(`${path.join('.')}.`));
}

/** Most slots are unset, and many are metadata, so both are weighted. */
function chooseSlot(dice: Dice, slots: readonly Slot[], isAllowed: MutationOptions['isAllowed']): Slot {
  const isSet = dice.chance(0.45);
  const isMetadata = dice.chance(0.08);
  const preferred = slots.filter(
    ({ value, path }) => (value !== undefined) === isSet && path.includes('metadata') === isMetadata,
  );
  for (let tries = 0; ; tries++) {
    const slot = dice.pick(tries < 100 && preferred.length > 0 ? preferred : slots);
    if (tries > 1000 || (isAllowed?.(slot.path.join('.')) ?? true)) return slot;
  }
}

function changedValue(
  dice: Dice,
  { field, path, value }: Slot,
  slots: readonly Slot[],
  generate: (isOdd: boolean) => JsonValue,
): JsonValue | undefined {
  const choices: (() => JsonValue | undefined)[] = [
    ...[false, false, true, true].map((isOdd) => () => generate(isOdd)),
    () => dice.pick(dice.chance(0.15) ? mistypedValues : [null, emptyValues[field.type ?? ''] ?? null]),
  ];
  if (value !== undefined) choices.push(() => undefined);
  // Many rules compare two fields.
  if (field.type === 'string') choices.push(() => copiedText(dice, path, slots));
  if (isJsonObject(value)) choices.push(() => ({ ...value, ...[generate(dice.chance(0.3))].find(isJsonObject) }));
  if (Array.isArray(value)) {
    const items = value as readonly JsonValue[];
    choices.push(
      () => [...items, ...items.slice(0, 1)],
      () => [...items].reverse(),
      () => items.concat(generate(false)),
      () => dice.list([9, 33, 65], (index) => numbered(items[0] ?? null, index)),
    );
  }
  return dice.oneOf(choices);
}

/** Each server has its own UID, which gets no placeholder once it is stored as bytes. */
function copiedText(dice: Dice, path: Slot['path'], slots: readonly Slot[]): JsonValue | undefined {
  const text = dice.pick(slots.filter((slot) => typeof slot.value === 'string'))?.value;
  return /^(data|stringData|binaryData)$/.test(String(path[0])) && text === storedUid
    ? storedUid.replace('4', '1')
    : text;
}

function numbered(item: JsonValue, index: number): JsonValue {
  if (typeof item === 'string') return `a${index}`;
  return isJsonObject(item) && 'name' in item ? { ...item, name: `a${index}` } : item;
}
