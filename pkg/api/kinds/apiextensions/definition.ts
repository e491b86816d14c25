import { at } from '../../behavior.ts';
import type { ScalePaths } from '../../structural/scale.ts';
import {
  isJsonObject,
  jsonObjects,
  type JsonObject,
  type JsonValue,
  textOrEmpty,
  textsOf,
} from '../../../base/json.ts';

/** A CustomResourceDefinition with its optional fields filled in. */
export interface Definition {
  readonly object: JsonObject;
  readonly name: string;
  readonly uid: string;
  readonly group: string;
  readonly namespaced: boolean;
  readonly requested: Names;
  readonly accepted: Names;
  readonly versions: readonly VersionSpec[];
  readonly conditions: readonly JsonObject[];
  readonly conversion: JsonObject | undefined;
  readonly deleted: boolean;
}

export interface Names {
  readonly plural: string;
  readonly singular: string;
  readonly kind: string;
  readonly listKind: string;
  readonly shortNames: readonly string[];
  readonly categories: readonly string[];
}

export interface VersionSpec {
  readonly name: string;
  readonly served: boolean;
  readonly storage: boolean;
  readonly deprecated: boolean;
  readonly deprecationWarning: string | undefined;
  /** The schema as JSONSchemaProps. */
  readonly schema: JsonObject;
  readonly hasStatus: boolean;
  readonly scale: ScalePaths | undefined;
  readonly columns: readonly JsonObject[];
  readonly selectable: readonly string[];
}

export const cleanupFinalizer = 'customresourcecleanup.apiextensions.k8s.io';

function namesOf(value: JsonValue | undefined): Names {
  const names = isJsonObject(value) ? value : {};
  return {
    plural: textOrEmpty(names['plural']),
    singular: textOrEmpty(names['singular']),
    kind: textOrEmpty(names['kind']),
    listKind: textOrEmpty(names['listKind']),
    shortNames: textsOf(names['shortNames']),
    categories: textsOf(names['categories']),
  };
}

function versionOf(version: JsonObject): VersionSpec {
  const schema = at(version, 'schema', 'openAPIV3Schema');
  const scale = at(version, 'subresources', 'scale');
  const warning = version['deprecationWarning'];
  return {
    name: textOrEmpty(version['name']),
    served: version['served'] === true,
    storage: version['storage'] === true,
    deprecated: version['deprecated'] === true,
    deprecationWarning: typeof warning === 'string' ? warning : undefined,
    schema: isJsonObject(schema) ? schema : { type: 'object', 'x-kubernetes-preserve-unknown-fields': true },
    hasStatus: isJsonObject(at(version, 'subresources', 'status')),
    scale: isJsonObject(scale) ? scaleOf(scale) : undefined,
    columns: jsonObjects(version['additionalPrinterColumns']),
    selectable: jsonObjects(version['selectableFields']).map((field) => textOrEmpty(field['jsonPath'])),
  };
}

function scaleOf(scale: JsonObject): ScalePaths {
  const selector = textOrEmpty(scale['labelSelectorPath']);
  return {
    specReplicasPath: textOrEmpty(scale['specReplicasPath']),
    statusReplicasPath: textOrEmpty(scale['statusReplicasPath']),
    ...(selector === '' ? {} : { labelSelectorPath: selector }),
  };
}

export function definitionOf(object: JsonObject): Definition {
  const conversion = at(object, 'spec', 'conversion');
  return {
    object,
    name: textOrEmpty(at(object, 'metadata', 'name')),
    uid: textOrEmpty(at(object, 'metadata', 'uid')),
    group: textOrEmpty(at(object, 'spec', 'group')),
    namespaced: at(object, 'spec', 'scope') === 'Namespaced',
    requested: namesOf(at(object, 'spec', 'names')),
    accepted: namesOf(at(object, 'status', 'acceptedNames')),
    versions: jsonObjects(at(object, 'spec', 'versions')).map(versionOf),
    conditions: jsonObjects(at(object, 'status', 'conditions')),
    conversion: isJsonObject(conversion) ? conversion : undefined,
    deleted: textOrEmpty(at(object, 'metadata', 'deletionTimestamp')) !== '',
  };
}

export function conditionOf(definition: Definition, type: string): JsonObject | undefined {
  return definition.conditions.find((condition) => condition['type'] === type);
}

export function isTrue(definition: Definition, type: string): boolean {
  return conditionOf(definition, type)?.['status'] === 'True';
}

export interface ConditionText {
  readonly type: string;
  readonly status: 'True' | 'False' | 'Unknown';
  readonly reason: string;
  readonly message: string;
}

/**
 * Returns the CRD's object with a condition set. The transition time changes only with the status. Returns the same
 * object when nothing changes.
 */
export function withCondition(
  object: JsonObject,
  { type, status, reason, message }: ConditionText,
  now: string,
): JsonObject {
  const all = definitionOf(object).conditions;
  const old = all.find((condition) => condition['type'] === type);
  if (old !== undefined && old['status'] === status && old['reason'] === reason && old['message'] === message)
    return object;
  const lastTransitionTime = old !== undefined && old['status'] === status ? old['lastTransitionTime'] : now;
  const next: JsonObject = { type, status, lastTransitionTime, reason, message };
  const conditions =
    old === undefined ? [...all, next] : all.map((condition) => (condition === old ? next : condition));
  return withStatus(object, { conditions });
}

export function withoutCondition(object: JsonObject, type: string): JsonObject {
  const all = definitionOf(object).conditions;
  return all.some((condition) => condition['type'] === type)
    ? withStatus(object, { conditions: all.filter((condition) => condition['type'] !== type) })
    : object;
}

export function withStatus(object: JsonObject, members: JsonObject): JsonObject {
  const { status } = object;
  return { ...object, status: { ...(isJsonObject(status) ? status : {}), ...members } };
}
