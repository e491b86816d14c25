import { at } from '../../api/behavior.ts';
import { definitionOf, withStatus } from '../../api/kinds/apiextensions/definition.ts';
import { schemaOf, versionsOf } from '../../api/kinds/apiextensions/definition-parts.ts';
import { isBuiltIn, isPlaceholder, placeholderFields } from '../../api/placeholders.ts';
import { coerced } from '../../api/structural/custom-object.ts';
import { structuralOf } from '../../api/structural/schema.ts';
import { type JsonObject, jsonObjects, textsOf } from '../../base/json.ts';
import { sameJson } from '../../base/same-json.ts';
import { setMeta } from '../contracts/object-meta.ts';
import { unreserved } from '../objects/creation.ts';
import type { KindHooks } from '../objects/kind-hooks.ts';
import type { Storage } from '../storage/storage.ts';
import { rawResource } from './served-versions.ts';

/** A CRD with more objects than this counts as one whose objects could lose data. */
const objectsMax = 500;

export const apiServiceHooks: KindHooks = { isPlaceholder };

/** The add-on would otherwise release its fields with a patch, which costs as much as the creation of a large CRD. */
function withReleasedFields(definition: JsonObject): JsonObject {
  const [creator, ...others] = jsonObjects(at(definition, 'metadata', 'managedFields'));
  if (!isPlaceholder(definition) || others.length > 0) return definition;
  return setMeta(definition, { managedFields: [{ ...creator, fieldsV1: placeholderFields }] });
}

/** Lets another release replace the CRD of a built-in add-on, unless users' objects would lose data. */
export function definitionHooks(storage: Storage): KindHooks {
  const holdsForAll = async (definition: JsonObject, holds: (object: JsonObject) => boolean): Promise<boolean> => {
    const resource = rawResource(definitionOf(definition));
    const { items, next } = await storage.list(resource, { match: 'latest', limit: objectsMax });
    return next === undefined && items.every(({ object }) => isBuiltIn(object) || holds(object));
  };
  return {
    isPlaceholder,
    prepareCreate: withReleasedFields,
    keepsData: (wanted, old) => {
      const schemas = new Map(
        versionsOf(wanted).map((version) => [
          `${definitionOf(old).group}/${version['name'] as string}`,
          structuralOf(schemaOf(version) ?? {}),
        ]),
      );
      return holdsForAll(old, (object) => {
        const schema = schemas.get(object['apiVersion'] as string);
        return schema !== undefined && sameJson(coerced(schema, object).object['spec'], object['spec']);
      });
    },
    // The user's CRD can lack the placeholder's storage version, which matters only if users have stored objects.
    beforeUpdate: async (object, old) => {
      const stored = textsOf(at(object, 'status', 'storedVersions'));
      const kept = stored.filter((name) => versionsOf(object).some((version) => version['name'] === name));
      const canDrop = kept.length < stored.length && isPlaceholder(old) && (await holdsForAll(old, () => false));
      return unreserved(canDrop ? withStatus(object, { storedVersions: kept }) : object);
    },
  };
}
