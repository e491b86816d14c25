import { checkDns1123Label, checkDns1123Subdomain } from '../../api/names.ts';
import type { ApiObject } from '../../client/resource.ts';
import { SnapshotInputError } from './snapshot-input-error.ts';

/** The class parameters that name the Secret, and the kind used in their tokens. */
export interface SecretKeys {
  readonly parameter: 'snapshotter' | 'group-snapshotter';
  readonly kind: 'volumesnapshot' | 'volumegroupsnapshot';
}
export const snapshotSecretKeys: SecretKeys = { parameter: 'snapshotter', kind: 'volumesnapshot' };
export const groupSecretKeys: SecretKeys = { parameter: 'group-snapshotter', kind: 'volumegroupsnapshot' };

export interface SecretLocation {
  readonly namespace: string;
  readonly name: string;
}

/**
 * Returns the Secret that the driver needs to create and delete this snapshot, or undefined if the class parameters name
 * none. Expands tokens such as `${volumesnapshot.name}`. Throws SnapshotInputError if the parameters are invalid.
 */
export function deletionSecret(
  parameters: Readonly<Record<string, string>> = {},
  { metadata }: ApiObject,
  contentName: string,
  { parameter, kind }: SecretKeys,
): SecretLocation | undefined {
  const [name, namespace] = ['name', 'namespace'].map(
    (part) => parameters[`csi.storage.k8s.io/${parameter}-secret-${part}`],
  );
  const invalid = (why: string): Error =>
    new SnapshotInputError(`failed to get name and namespace template from params: ${why}`);
  if (name === undefined && namespace === undefined) return undefined;
  if (name === undefined || namespace === undefined)
    throw invalid('either name and namespace for Snapshotter secrets specified, Both must be specified');
  if (name === '' || namespace === '')
    throw invalid('Snapshotter secrets specified in parameters but value of either namespace or name is empty');
  const paths = {
    [`${kind}content.name`]: contentName,
    [`${kind}.namespace`]: metadata.namespace ?? '',
  };
  const found = {
    namespace: resolve(namespace, paths),
    name: resolve(name, { ...paths, [`${kind}.name`]: metadata.name ?? '' }),
  };
  for (const [template, resolved, check, what] of [
    [namespace, found.namespace, checkDns1123Label, 'namespace'],
    [name, found.name, checkDns1123Subdomain, 'secret'],
  ] as const) {
    if (resolved.includes('${'))
      throw new SnapshotInputError(`error resolving value "${template}": invalid tokens: ${resolved}`);
    if (check(resolved).length > 0)
      throw new SnapshotInputError(`"${template}" resolved to "${resolved}" which is not a valid ${what} name`);
  }
  return found;
}

/** Leaves unknown tokens unchanged. */
function resolve(template: string, names: Readonly<Record<string, string>>): string {
  return template.replace(/\$\{([^}]*)\}/g, (token, name: string) => names[name] ?? token);
}
