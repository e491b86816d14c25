import { compile, perCallCostLimit } from '../../cel/compile.ts';
import { declareEnvironment } from '../../cel/environment.ts';
import { toCel } from '../../cel/schema/to-cel.ts';
import { isJsonObject, type JsonObject } from '../../base/json.ts';
import { boolType, formatType, listOf, mapOf, objectType, stringType, type CelType } from '../../cel/types.ts';
import type { RequestCondition } from './webhook.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';

function texts(...names: readonly string[]): Record<string, CelType> {
  return Object.fromEntries(names.map((name) => [name, stringType]));
}

const attributeNames = ['namespace', 'verb', 'group', 'version', 'resource', 'subresource', 'name'] as const;

const requirement = (name: string): CelType =>
  objectType(name, { ...texts('key', 'operator'), values: listOf(stringType) });
const selector = (name: string): CelType =>
  objectType(`kubernetes.${name}Attributes`, {
    rawSelector: stringType,
    requirements: listOf(requirement(`kubernetes.${name}Requirement`)),
  });

const requestType = objectType('kubernetes.SubjectAccessReviewSpec', {
  ...texts('user', 'uid'),
  groups: listOf(stringType),
  extra: mapOf(stringType, listOf(stringType)),
  resourceAttributes: objectType('kubernetes.ResourceAttributes', {
    ...texts(...attributeNames),
    fieldSelector: selector('FieldSelector'),
    labelSelector: selector('LabelSelector'),
  }),
  nonResourceAttributes: objectType('kubernetes.NonResourceAttributes', texts('path', 'verb')),
});
const environment = declareEnvironment({ variables: { request: requestType } });

/**
 * Fills in the empty fields that a review omits. If a missing attribute caused an evaluation error, a webhook that
 * should deny the request would be skipped.
 */
function whole(spec: JsonObject): JsonObject {
  const { resourceAttributes: resource } = spec;
  const empty = Object.fromEntries(attributeNames.map((name) => [name, '']));
  return {
    ...{ user: '', uid: '', groups: [], extra: {} },
    ...spec,
    ...(isJsonObject(resource) ? { resourceAttributes: { ...empty, ...resource } } : {}),
  };
}

/**
 * Compiles CEL over `request`, the spec of a SubjectAccessReview. Throws when it does not compile or does not return a
 * bool.
 */
export function compileMatchCondition(expression: string, version: KubernetesVersion): RequestCondition {
  const program = compile(expression, { ...environment, libraryVersion: () => version });
  if (program.resultType.kind !== boolType.kind)
    throw new Error(`must evaluate to bool, not ${formatType(program.resultType)}`);
  return (request) =>
    program.evaluate({ request: toCel(whole(request), requestType) }, { costLimit: perCallCostLimit }) === true;
}
