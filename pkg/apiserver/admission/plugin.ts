import { at } from '../../api/behavior.ts';
import type { JsonObject } from '../../base/json.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { type ApiError, forbiddenRequest, resourceName } from '../contracts/api-error.ts';
import type { AdmissionAttributes, AdmissionOperation, AdmissionPlugin } from '../contracts/admission-plugin.ts';

export type MutateAttributes = AdmissionAttributes & { readonly object: JsonObject };
type Target = Pick<AdmissionAttributes, 'group' | 'resource' | 'subresource'>;

/** Returns the name of the object; before its name has been generated, the prefix. */
export function nameFor({ name, object }: Pick<AdmissionAttributes, 'name' | 'object'>): string {
  if (name !== '') return name;
  const own = at(object, 'metadata', 'name');
  if (typeof own === 'string' && own !== '') return own;
  const prefix = at(object, 'metadata', 'generateName');
  return typeof prefix === 'string' && prefix !== '' ? prefix : 'Unknown';
}

/** Returns a 403: RESOURCE "NAME" is forbidden: why. */
export function forbid(
  attributes: AdmissionAttributes,
  why: string,
  causes?: readonly { readonly [key: string]: string }[],
): ApiError {
  return forbiddenRequest(resourceName(attributes.group, attributes.resource), nameFor(attributes), why, causes);
}

/** Returns a `handles` for some operations on resources (or resource/subresource) of one group. */
export function forResource(
  operations: readonly AdmissionOperation[],
  group: string,
  ...paths: readonly string[]
): AdmissionPlugin['handles'] {
  return (operation: AdmissionOperation, target: Target) =>
    operations.includes(operation) &&
    target.group === group &&
    paths.includes(target.subresource === '' ? target.resource : `${target.resource}/${target.subresource}`);
}

/** Pods are plain JSON objects with the shape of the generated types. */
export function podOf(object: JsonObject): Pod {
  return object as Pod;
}

export function objectOf(pod: Pod): JsonObject {
  return pod;
}

/** Formats messages like a Go aggregate error: one is returned unchanged, several are joined in brackets. */
export function aggregateTexts(texts: readonly string[]): string {
  return texts.length === 1 ? (texts[0] as string) : `[${texts.join(', ')}]`;
}
