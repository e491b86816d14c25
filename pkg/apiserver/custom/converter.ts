import type { JsonObject } from '../../base/json.ts';
import type { VersionConverter } from '../contracts/version-converter.ts';

function renamed(object: JsonObject, apiVersion: string): JsonObject {
  return object['apiVersion'] === apiVersion ? object : { ...object, apiVersion };
}

/** Conversion strategy None: changes only the apiVersion. */
export const renamingConverter: VersionConverter = {
  immediate: renamed,
  convert: (objects, apiVersion) => Promise.resolve(objects.map((object) => renamed(object, apiVersion))),
};
