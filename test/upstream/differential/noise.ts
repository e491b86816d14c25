import { at } from '../../../pkg/api/behavior.ts';
import { readJson } from '../../../pkg/api/decode/json-text.ts';
import { metadataOf } from '../../../pkg/api/meta/accessors.ts';
import { mapItems, mapMember, withMembers, withMetadata } from '../../../pkg/api/strategy.ts';
import { jsonObjects, type JsonObject, type JsonValue } from '../../../pkg/base/json.ts';
import { caseName, isDryRun, type Answer, type Step } from './step.ts';
import { finalizersOf } from '../../../pkg/apiserver/contracts/object-meta.ts';

/** Returns an answer without what differs between two runs of the same server. */
export function withoutNoise(step: Step, { status, text, isWritten }: Answer): JsonObject {
  let body = readJson(text) as JsonObject;
  if (body['kind'] === 'CustomResourceDefinition' && !isDryRun(step)) return { status, body: withoutStatus(body) };
  const name = metadataOf(body)['name'];
  const isGenerated = step.method === 'POST' && !at(step.body, 'metadata', 'name') && typeof name === 'string';
  if (isGenerated) body = readJson(text.replaceAll(name, caseName)) as JsonObject;
  body = mapItems(stableObject(body), 'items', stableObject);
  body = mapItems(body, 'events', (event) => mapMember(event, 'object', stableObject));
  return { status, isWritten, body: 'events' in body ? { events: byObject(jsonObjects(body['events'])) } : body };
}

/** The server's own controllers write the status of a stored CRD at any time. */
function withoutStatus(definition: JsonObject): JsonObject {
  const entries = jsonObjects(metadataOf(definition)['managedFields']);
  const managedFields = entries.filter(({ manager }) => manager !== 'kube-apiserver');
  return stableObject(withMetadata(withMembers(definition, { status: undefined }), { managedFields }));
}

/** The deletion of a collection removes its objects in any order. */
function byObject(events: readonly JsonObject[]): readonly JsonObject[] {
  const nameOf = ({ object }: JsonObject): string =>
    String(at(object, 'metadata', 'name') ?? at(object, 'rows', 0, 'cells', 0));
  return [...events].sort((a, b) => nameOf(a).localeCompare(nameOf(b)));
}

function stableObject(object: JsonObject): JsonObject {
  if (object['kind'] === 'Table') return stableTable(object);
  // Upstream orders the finalizers of a deleted namespace by a Go map.
  if (object['kind'] === 'Namespace') object = withMetadata(object, { finalizers: [...finalizersOf(object)].sort() });
  // Any of the bindings that allow a request can be the reason.
  if (String(object['kind']).endsWith('AccessReview'))
    object = mapMember(object, 'status', (status) => withMembers(status, { reason: undefined }));
  const entries = jsonObjects(metadataOf(object)['managedFields']);
  // Managers are ordered by their time, in seconds.
  const writer = (entry: JsonObject): string =>
    ['manager', 'operation', 'subresource', 'apiVersion'].map((key) => entry[key]).join();
  if (entries.length < 2) return object;
  return withMetadata(object, { managedFields: [...entries].sort((a, b) => writer(a).localeCompare(writer(b))) });
}

/** The descriptions of the columns are Coxswain's own. */
function stableTable(table: JsonObject): JsonObject {
  const withoutAge = (cell: JsonValue): JsonValue =>
    typeof cell === 'string' ? cell.replace(/\b(\d+m)?\d+s\b/g, '0s') : cell;
  const stableRow = (row: JsonObject): JsonObject => ({
    ...mapMember(row, 'object', stableObject),
    cells: (row['cells'] as readonly JsonValue[]).map(withoutAge),
  });
  const plain = mapItems(table, 'columnDefinitions', (column) => withMembers(column, { description: undefined }));
  return mapItems(plain, 'rows', stableRow);
}
