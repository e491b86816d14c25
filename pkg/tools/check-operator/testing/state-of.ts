import { storedAt } from '../../../apiserver/contracts/stored-resources.ts';
import type { JsonObject } from '../../../base/json.ts';
import { captureObjects, type State } from '../state/capture.ts';
import { parseIgnoreRules } from '../state/fields.ts';

/** Returns the state of a cluster that holds these objects. */
export function stateOf(objects: readonly JsonObject[], ignore: readonly string[] = []): State {
  const items = new Map(objects.map((object, index) => [`${index}`, { key: { namespace: '', name: '' }, object }]));
  const snapshot = new Map([['all', { resource: storedAt('', 'configmaps'), items }]]);
  return { objects: captureObjects(snapshot, parseIgnoreRules(ignore)), commands: [] };
}
