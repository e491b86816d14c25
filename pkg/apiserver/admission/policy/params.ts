import { matchesLabels, requirementsOfSelector } from '../../../api/selectors/label-selector.ts';
import { at } from '../../../api/behavior.ts';
import { splitApiVersion } from '../../../api/meta/accessors.ts';
import { isJsonObject, type JsonObject } from '../../../base/json.ts';
import type { LabelSelector } from '../../../generated/types/meta-v1.ts';
import { toServed } from '../../resources/conversion.ts';
import type { ResourceTable, ServedResource } from '../../resources/served-resource.ts';
import type { Storage } from '../../storage/storage.ts';

export interface ParamKind {
  readonly apiVersion: string;
  readonly kind: string;
}

export interface ParamRef {
  readonly name: string;
  readonly namespace: string;
  readonly selector: LabelSelector | undefined;
  readonly notFound: 'Deny' | 'Allow';
}

/** A policy or binding that cannot be applied as configured; the failurePolicy decides what happens to the request. */
export class ConfigurationProblem extends Error {
  override readonly name = 'ConfigurationProblem';
}

export function paramKindOf(spec: JsonObject | undefined): ParamKind | undefined {
  const kind = spec?.['paramKind'];
  return isJsonObject(kind) ? { apiVersion: String(kind['apiVersion']), kind: String(kind['kind']) } : undefined;
}

export function paramRefOf(spec: JsonObject | undefined): ParamRef | undefined {
  const ref = spec?.['paramRef'];
  if (!isJsonObject(ref)) return undefined;
  const text = (member: string): string => (typeof ref[member] === 'string' ? ref[member] : '');
  return {
    name: text('name'),
    namespace: text('namespace'),
    selector: ref['selector'] as LabelSelector | undefined,
    notFound: text('parameterNotFoundAction') === 'Allow' ? 'Allow' : 'Deny',
  };
}

export function servedParamKind(kind: ParamKind, table: ResourceTable): ServedResource | undefined {
  return (table.ofVersion(kind.apiVersion) ?? []).find(
    (served) => served.kind === kind.kind && served.storage !== undefined,
  );
}

/** Returns the resource of a paramKind. Throws ConfigurationProblem if it is not served. */
export function paramResource(kind: ParamKind, table: ResourceTable): ServedResource {
  const found = servedParamKind(kind, table);
  const { group, version } = splitApiVersion(kind.apiVersion);
  if (found === undefined)
    throw new ConfigurationProblem(
      `failed to find resource referenced by paramKind: '${group}/${version}, Kind=${kind.kind}'`,
    );
  return found;
}

/**
 * Returns the parameters for which the policy is evaluated, once each. null: the policy has no paramKind, or the
 * binding no paramRef. An empty list means that no parameter was found and the binding allows the request in that case.
 * Throws ConfigurationProblem.
 */
export async function collectParams(
  resource: ServedResource | undefined,
  ref: ParamRef | undefined,
  namespace: string,
  storage: Storage,
): Promise<readonly (JsonObject | null)[]> {
  if (resource?.storage === undefined || ref === undefined) return [null];
  if (!resource.namespaced && ref.namespace !== '')
    throw new ConfigurationProblem('paramRef.namespace must not be provided for a cluster-scoped `paramKind`');
  const place = !resource.namespaced ? '' : ref.namespace !== '' ? ref.namespace : namespace;
  if (resource.namespaced && place === '')
    throw new ConfigurationProblem(
      'cannot use namespaced paramRef in policy binding that matches cluster-scoped resources',
    );
  const found =
    ref.name === ''
      ? await listed(resource, ref.selector, place, storage)
      : await named(resource, ref.name, place, storage);
  if (found.length === 0 && ref.notFound === 'Deny')
    throw new ConfigurationProblem('no params found for policy binding with `Deny` parameterNotFoundAction');
  return found.map((object) => (resource.custom === undefined ? toServed(resource, object) : object));
}

async function named(
  { storage: stored }: ServedResource,
  name: string,
  namespace: string,
  storage: Storage,
): Promise<readonly JsonObject[]> {
  if (stored === undefined) return [];
  const found = await storage.get(stored, { namespace, name }, { match: 'any' });
  return found === undefined ? [] : [found.object];
}

async function listed(
  { storage: stored }: ServedResource,
  selector: LabelSelector | undefined,
  namespace: string,
  storage: Storage,
): Promise<readonly JsonObject[]> {
  if (stored === undefined) return [];
  const requirements = requirementsOfSelector(selector ?? {}) ?? [];
  const { items } = await storage.list(stored, {
    namespace,
    match: 'any',
    filter: (object) =>
      matchesLabels(requirements, at(object, 'metadata', 'labels') as Readonly<Record<string, string>> | undefined),
  });
  return items.map(({ object }) => object);
}
