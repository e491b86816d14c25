import { at } from '../../api/behavior.ts';
import { jsonObjects, type JsonObject } from '../../base/json.ts';
import { kinds } from '../../generated/schema.ts';
import type { OwnerReference } from '../../generated/types/meta-v1.ts';
import { type ServerDeps } from '../contracts/server-deps.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import type { AdmissionAttributes, AdmissionPlugin } from '../contracts/admission-plugin.ts';
import type { Authorizer, Decision } from '../contracts/authorizer.ts';
import { forbid } from './plugin.ts';
import { sameJson } from '../../base/same-json.ts';

interface Owned {
  readonly resource: string;
  readonly namespaced: boolean;
}

function ownersOf(object: JsonObject | undefined): readonly OwnerReference[] {
  return jsonObjects(at(object, 'metadata', 'ownerReferences')) as readonly OwnerReference[];
}

/**
 * Checks permissions for owner references. A dependent object is deleted with its owner, so setting one needs
 * permission to delete the object; blockOwnerDeletion delays the deletion of the owner, so it needs permission to
 * update the owner's finalizers.
 */
export class OwnerReferencesPermissionEnforcement implements AdmissionPlugin {
  readonly name = 'OwnerReferencesPermissionEnforcement';
  readonly #authorizer: Authorizer;
  readonly #deps: Pick<ServerDeps, 'storage'>;
  constructor(authorizer: Authorizer, deps: Pick<ServerDeps, 'storage'>) {
    this.#authorizer = authorizer;
    this.#deps = deps;
  }

  handles(
    operation: AdmissionAttributes['operation'],
    { group, resource, subresource }: Pick<AdmissionAttributes, 'group' | 'resource' | 'subresource'>,
  ): boolean {
    // An update of a pod's status cannot change its owners, and old kubelets send wrong ones there.
    return (
      (operation === 'CREATE' || operation === 'UPDATE') &&
      !(group === '' && resource === 'pods' && subresource === 'status')
    );
  }

  async validate(attributes: AdmissionAttributes): Promise<void> {
    const { object, oldObject, user, namespace, group, version, resource, subresource, name } = attributes;
    const next = ownersOf(object);
    const before = ownersOf(oldObject);
    if (sameJson(next as never, before as never)) return;
    const about = { user, resourceRequest: true, path: '' };
    const own = await this.#authorizer.authorize({
      ...about,
      verb: 'delete',
      group,
      version,
      resource,
      subresource,
      namespace,
      name,
    });
    if (own.allowed !== true)
      throw forbid(attributes, `cannot set an ownerRef on a resource you can't delete: ${reasonOf(own)}`);
    const blocked = new Map(before.toReversed().map(({ uid, blockOwnerDeletion }) => [uid, blockOwnerDeletion]));
    const blocking = next.filter((ref) => ref.blockOwnerDeletion === true && blocked.get(ref.uid) !== true);
    for (const { apiVersion, kind, name: owner } of blocking) {
      const slash = apiVersion.indexOf('/');
      const [ownerGroup, ownerVersion] =
        slash < 0 ? ['', apiVersion] : [apiVersion.slice(0, slash), apiVersion.slice(slash + 1)];
      const found = await this.#resourceOf(ownerGroup, kind);
      if (found === undefined)
        throw forbid(
          attributes,
          `cannot set blockOwnerDeletion in this case because cannot find RESTMapping for APIVersion ${apiVersion} Kind ${kind}: no matches for kind "${kind}" in version "${apiVersion}"`,
        );
      const decision = await this.#authorizer.authorize({
        ...about,
        verb: 'update',
        group: ownerGroup,
        version: ownerVersion,
        resource: found.resource,
        subresource: 'finalizers',
        namespace: found.namespaced ? namespace : '',
        name: owner,
      });
      if (decision.allowed !== true)
        throw forbid(
          attributes,
          `cannot set blockOwnerDeletion if an ownerReference refers to a resource you can't set finalizers on: ${reasonOf(decision)}`,
        );
    }
  }

  async #resourceOf(group: string, kind: string): Promise<Owned | undefined> {
    const row = kinds.find(
      (candidate) => candidate.group === group && candidate.kind === kind && candidate.etcdPrefix !== undefined,
    );
    if (row !== undefined) return { resource: row.plural, namespaced: row.namespaced === true };
    const { items } = await this.#deps.storage.list(storedAt('apiextensions.k8s.io', 'customresourcedefinitions'), {
      match: 'any',
    });
    const custom = items.find(
      ({ object }) => at(object, 'spec', 'group') === group && at(object, 'spec', 'names', 'kind') === kind,
    )?.object;
    return custom === undefined
      ? undefined
      : {
          resource: String(at(custom, 'spec', 'names', 'plural')),
          namespaced: at(custom, 'spec', 'scope') === 'Namespaced',
        };
  }
}

function reasonOf({ reason, error }: Decision): string {
  return `${reason}, ${error ?? '<nil>'}`;
}
