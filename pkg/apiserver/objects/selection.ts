import { at } from '../../api/behavior.ts';
import type { Features } from '../../api/features/features.ts';
import { parseFieldSelector, exactFieldValue, type FieldRequirement } from '../../api/selectors/field-selector.ts';
import { matchesLabels, SelectorError, type Labels } from '../../api/selectors/label-selector.ts';
import { parseLabelSelector } from '../../api/selectors/parse-label-selector.ts';
import { parseShardSelector } from '../../api/selectors/shard-selector.ts';
import { metadataOf } from '../../api/meta/accessors.ts';
import type { JsonObject, JsonValue } from '../../base/json.ts';
import { badRequest } from '../contracts/api-error.ts';
import type { ServedResource } from '../resources/served-resource.ts';
import type { Stored, WatchedField } from '../storage/storage.ts';

/** The objects of a collection that labelSelector, fieldSelector and shardSelector select. */
export interface Selection {
  /** Tests an object in the stored version; undefined: every object matches. */
  readonly matches?: (object: JsonObject) => boolean;
  /** Set when only the object of this name can match. */
  readonly name?: string;
  /** Set when only objects with this value can match. */
  readonly field?: WatchedField;
  /** The shard selector that was applied. */
  readonly shard?: string;
}

const nameOf = ({ key }: Stored): string => key.name;
const nodeNameOf = ({ object }: Stored): string => textOf(at(object, 'spec', 'nodeName'));

/** A selector is matched against every object of a list, and against every change for as long as a watch lasts. */
export const selectorLengthMax = 256 * 1024;
export const selectorRequirementsMax = 256;

function withinLimit(name: string, text: string): string {
  if (text.length > selectorLengthMax) throw badRequest(`${name} may have at most ${selectorLengthMax} characters`);
  return text;
}

/** Throws 400 for an invalid selector and for fields that the kind cannot select by. */
export function readSelection(served: ServedResource, query: URLSearchParams, features: Features): Selection {
  try {
    const labelText = query.get('labelSelector') ?? '';
    const fieldText = query.get('fieldSelector') ?? '';
    const labels = parseLabelSelector(withinLimit('labelSelector', labelText));
    const fields = parseFieldSelector(withinLimit('fieldSelector', fieldText));
    if (labels.length + fields.length > selectorRequirementsMax)
      throw badRequest(`selectors may have at most ${selectorRequirementsMax} requirements`);
    checkFields(served, fields);
    const name = exactFieldValue(fields, 'metadata.name');
    const shardText = features.enabled('ShardedListAndWatch') ? (query.get('shardSelector') ?? '') : '';
    const shard = shardText === '' ? undefined : parseShardSelector(withinLimit('shardSelector', shardText));
    if (labels.length === 0 && fields.length === 0 && shard === undefined) return {};
    const fits = fieldMatcher(served, fields);
    const isPod = served.row.kind === 'Pod' && served.custom === undefined;
    const nodeName = isPod ? exactFieldValue(fields, 'spec.nodeName') : undefined;
    return {
      ...(nodeName === undefined ? {} : { field: { of: nodeNameOf, value: nodeName } }),
      ...(name === undefined ? {} : { name, field: { of: nameOf, value: name } }),
      ...(shard && { shard: shard.text }),
      matches: (object) =>
        matchesLabels(labels, metadataOf(object)['labels'] as Labels | undefined) &&
        fits(object) &&
        (shard?.matches(object) ?? true),
    };
  } catch (err) {
    if (err instanceof SelectorError) throw badRequest(err.message);
    throw err;
  }
}

/** Fields that every kind can be selected by, unless it has a list of its own. */
const defaultFields: readonly string[] = ['metadata.name', 'metadata.namespace'];

function checkFields({ row, group, version }: ServedResource, fields: readonly FieldRequirement[]): void {
  const unknown = fields.find(({ field }) => !(row.fieldSelectors ?? defaultFields).includes(field))?.field;
  if (unknown === undefined) return;
  if (row.fieldSelectors === undefined)
    throw badRequest(`"${unknown}" is not a known field selector: only "metadata.name", "metadata.namespace"`);
  if (row.kind === 'Job' && group === 'batch')
    throw badRequest(`field label "${unknown}" not supported for batchv1.Job`);
  if (row.kind === 'ResourceSlice')
    throw badRequest(`field label not supported for ${group}/${version}, Kind=ResourceSlice: ${unknown}`);
  throw badRequest(`field label not supported: ${unknown}`);
}

/**
 * Matches by the field names of the served kind. In events.k8s.io a field is called `regarding` that is
 * `involvedObject` in the stored object.
 */
function fieldMatcher(served: ServedResource, fields: readonly FieldRequirement[]): (object: JsonObject) => boolean {
  if (fields.length === 0) return () => true;
  const terms = fields.map(({ field, operator, value }) => {
    const storedField = field
      .replace(/^regarding\./, 'involvedObject.')
      .replace(/^reportingController$/, 'reportingComponent');
    return { field, storedField, path: storedField.split('.'), wanted: operator === '=', value };
  });
  return (object) => {
    const own = served.behavior.selectableFields?.(object) ?? {};
    return terms.every(({ field, storedField, path, wanted, value }) => {
      const found = defaultFields.includes(field)
        ? at(object, ...path)
        : (own[field] ?? own[storedField] ?? at(object, ...path));
      return wanted === (textOf(found) === value);
    });
  };
}

function textOf(value: JsonValue | undefined): string {
  return value === undefined || value === null ? '' : String(value as string);
}
