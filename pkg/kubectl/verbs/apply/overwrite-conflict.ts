import { typeNameOf } from '../../../api/codec/find-type.ts';
import { patchSchemaOf } from '../../../api/patch/patch-schema.ts';
import { yamlText } from '../../../api/yaml/yaml-text.ts';
import { isJsonObject, type JsonObject, type JsonValue } from '../../../base/json.ts';
import { patchesConflict } from '../../changes/strategic-patch.ts';
import { appliedBefore, twoWayPatch } from '../../changes/three-way-patch.ts';
import type { Kind } from '../../server/kind.ts';
import { fromJson, type KubeObject } from '../../server/object.ts';

function withoutOrder(value: JsonValue | undefined): JsonValue | undefined {
  if (Array.isArray(value)) return (value as readonly JsonValue[]).map((item) => withoutOrder(item) ?? null);
  if (!isJsonObject(value)) return value;
  const members = Object.entries(value).filter(([key]) => !key.startsWith('$setElementOrder/'));
  return Object.fromEntries(members.map(([key, member]) => [key, withoutOrder(member)]));
}

/**
 * For --overwrite=false: describes how a patch conflicts with the changes since the last apply, or returns undefined.
 * As in upstream, the last-applied annotation counts as such a change, and custom resources are not checked.
 */
export function overwriteConflict(live: KubeObject, patch: JsonObject, kind: Kind): string | undefined {
  const typeName = typeNameOf(kind.group, kind.version, kind.kind);
  if (typeName === undefined) return undefined;
  const changes = withoutOrder(twoWayPatch(fromJson(appliedBefore(live)), live, kind).body) as JsonObject;
  if (!patchesConflict(patch, changes, patchSchemaOf(typeName))) return undefined;
  return `patch:\n${yamlText(patch)}\nconflicts with changes made from original to current:\n${yamlText(changes)}\n`;
}
