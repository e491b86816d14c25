/**
 * Orders a merged list: items of the patch in the order of the patch, items that only the server has in the server's
 * order, interleaved by their positions on the server.
 */
import { type JsonObject, type JsonValue, isJsonObject } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import { PatchError } from './errors.ts';
import { spend } from '../../base/work.ts';

/** Returns the identity of an item: the value of its merge key, or the item itself. */
export function elementIdentity(item: JsonValue, mergeKey: string): string {
  const identity = jsonText(mergeKey === '' || !isJsonObject(item) ? item : mergeKeyValue(item, mergeKey));
  spend(6 + identity.length / 8);
  return identity;
}

function mergeKeyValue(item: JsonObject, mergeKey: string): JsonValue {
  const value = Object.hasOwn(item, mergeKey) ? item[mergeKey] : undefined;
  if (value === undefined) throw noMergeKey(item, mergeKey);
  return value;
}

export function noMergeKey(item: JsonObject, mergeKey: string): PatchError {
  return new PatchError('internal', `map: ${goText(item)} does not contain declared merge key: ${mergeKey}`);
}

export function orderItems(
  merged: readonly JsonValue[],
  patchOrder: readonly JsonValue[],
  serverOrder: readonly JsonValue[],
  mergeKey: string,
): readonly JsonValue[] {
  const inPatch = positions(patchOrder, mergeKey);
  const onServer = positions(serverOrder, mergeKey);
  const placed = merged.map((item) => {
    const identity = elementIdentity(item, mergeKey);
    return { item, patch: inPatch.get(identity) ?? -1, server: onServer.get(identity) ?? -1 };
  });
  const patchItems = placed.filter(({ patch }) => patch >= 0).sort((left, right) => left.patch - right.patch);
  const serverItems = placed.filter(({ patch }) => patch < 0).sort((left, right) => left.server - right.server);
  const ordered: JsonValue[] = [];
  let next = 0;
  for (const { item, server } of patchItems) {
    for (let other = serverItems[next]; other !== undefined; other = serverItems[++next]) {
      if (server < 0 || other.server < 0 || other.server >= server) break;
      ordered.push(other.item);
    }
    ordered.push(item);
  }
  return [...ordered, ...serverItems.slice(next).map(({ item }) => item)];
}

/** Returns the first position of each identity. */
export function positions(list: readonly JsonValue[], mergeKey: string): Map<string, number> {
  const found = new Map<string, number>();
  list.forEach((item, index) => {
    const identity = elementIdentity(item, mergeKey);
    if (!found.has(identity)) found.set(identity, index);
  });
  return found;
}

/** Checks that a list in a patch has its items in the order of $setElementOrder. Throws PatchError. */
export function checkSetElementOrder(
  patchList: readonly JsonValue[],
  order: readonly JsonValue[],
  mergeKey: string,
): void {
  if (order.length === 0) return;
  const kept = patchList.filter((item) => !isJsonObject(item) || item['$patch'] !== 'delete');
  let place = 0;
  for (const item of kept) {
    if (place < order.length && isJsonObject(item) && Object.hasOwn(item, '$patch')) continue;
    while (place < order.length && elementIdentity(order[place] ?? null, mergeKey) !== elementIdentity(item, mergeKey))
      place++;
    if (place >= order.length) {
      throw new PatchError(
        'internal',
        `The order in patch list:\n${goText(patchList)}\n doesn't match $setElementOrder list:\n${goText(order)}\n`,
      );
    }
    place++;
  }
}

/** Formats a JSON value as Go's %v does. */
export function goText(value: JsonValue | undefined): string {
  if (value === undefined || value === null) return '<nil>';
  if (Array.isArray(value)) return `[${value.map((item: JsonValue) => goText(item)).join(' ')}]`;
  if (!isJsonObject(value)) return String(value);
  return `map[${Object.keys(value)
    .sort()
    .map((key) => `${key}:${goText(value[key])}`)
    .join(' ')}]`;
}
