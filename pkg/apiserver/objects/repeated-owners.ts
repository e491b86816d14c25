import { metadataOf } from '../../api/meta/accessors.ts';
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import { warn, type Exchange } from '../responses/exchange.ts';
import { setMeta } from '../contracts/object-meta.ts';

/**
 * Returns the object without repeated owner references, and warns the client about them. `admitted`: mutating admission
 * has run, which the warning mentions.
 */
export function withoutRepeatedOwners(exchange: Exchange, object: JsonObject, admitted: boolean): JsonObject {
  const owners = metadataOf(object)['ownerReferences'];
  if (!Array.isArray(owners) || owners.length < 2) return object;
  const kept = new Map<string, JsonValue>();
  const repeated: string[] = [];
  for (const owner of owners as readonly JsonValue[]) {
    const text = isJsonObject(owner)
      ? jsonText(Object.entries(owner).sort(([a], [b]) => (a < b ? -1 : 1)))
      : jsonText(owner);
    if (kept.has(text)) repeated.push(isJsonObject(owner) && typeof owner['uid'] === 'string' ? owner['uid'] : '');
    else kept.set(text, owner);
  }
  if (repeated.length === 0) return object;
  const when = admitted ? ' after mutating admission happens' : '';
  warn(
    exchange,
    `.metadata.ownerReferences contains duplicate entries${when}; API server dedups owner references in 1.20+, and may reject such requests as early as 1.24; please fix your requests; duplicate UID(s) observed: ${repeated.join(', ')}`,
  );
  return setMeta(object, { ownerReferences: [...kept.values()] });
}
