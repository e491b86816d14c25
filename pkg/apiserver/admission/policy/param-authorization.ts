import { at } from '../../../api/behavior.ts';
import { forbidden } from '../../../api/field-errors.ts';
import { splitApiVersion } from '../../../api/meta/accessors.ts';
import { isJsonObject, type JsonObject } from '../../../base/json.ts';
import { type ServerDeps } from '../../contracts/server-deps.ts';
import { storedAt } from '../../contracts/stored-resources.ts';
import { type User, mastersGroup } from '../../contracts/user.ts';
import type { AdmissionAttributes, AdmissionPlugin } from '../../contracts/admission-plugin.ts';
import type { Authorizer } from '../../contracts/authorizer.ts';
import type { RequestAttributes } from '../../contracts/request-attributes.ts';
import { invalidObject } from '../../contracts/api-error.ts';
import type { ResourceTable } from '../../resources/served-resource.ts';
import { nameFor } from '../plugin.ts';
import { paramKindOf, paramRefOf, servedParamKind, type ParamKind } from './params.ts';
import { sameJson } from '../../../base/same-json.ts';

const group = 'admissionregistration.k8s.io';
const policiesOf: Readonly<Record<string, string>> = {
  validatingadmissionpolicybindings: 'validatingadmissionpolicies',
  mutatingadmissionpolicybindings: 'mutatingadmissionpolicies',
};

const resources = [...Object.keys(policiesOf), ...Object.values(policiesOf)];

interface Deps extends Pick<ServerDeps, 'storage'> {
  readonly table: ResourceTable;
  readonly authorizer: Authorizer;
}

/**
 * A user who writes a policy with a paramKind, or a binding with a paramRef, needs permission to read those objects,
 * because messages of the policy can contain their contents. Runs before the other validating plugins: upstream checks
 * this at the end of its own validation.
 */
export class ParamAuthorization implements AdmissionPlugin {
  readonly name = 'ParamRights';
  readonly #deps: Deps;
  constructor(deps: Deps) {
    this.#deps = deps;
  }

  handles(
    operation: AdmissionAttributes['operation'],
    attributes: Pick<AdmissionAttributes, 'group' | 'resource' | 'subresource'>,
  ): boolean {
    return (
      attributes.group === group &&
      resources.includes(attributes.resource) &&
      (operation === 'CREATE' || (operation === 'UPDATE' && attributes.subresource === ''))
    );
  }

  async validate(attributes: AdmissionAttributes): Promise<void> {
    const { user, resource, object, oldObject, kind } = attributes;
    if (user.groups.includes(mastersGroup) || !isJsonObject(object?.['spec'])) return;
    const policies = policiesOf[resource];
    const [field, rejection] =
      policies === undefined
        ? ['paramKind', await this.#kindDenial(user, object['spec'], oldObject)]
        : ['paramRef', await this.#refDenial(user, object['spec'], policies)];
    if (rejection !== undefined)
      throw invalidObject(group, kind, nameFor(attributes), [forbidden(`spec.${field}`, rejection)]);
  }

  async #kindDenial(user: User, spec: JsonObject, old: JsonObject | undefined): Promise<string | undefined> {
    const kind = paramKindOf(spec);
    if (kind === undefined || sameJson(spec['paramKind'], at(old, 'spec', 'paramKind'))) return undefined;
    const allowed = await this.#allows(user, kind, { verb: 'get', namespace: '*', name: '*' });
    return allowed
      ? undefined
      : `user ${userText(user)} must have "get" permission on all objects of the referenced paramKind (kind=${kind.kind}, apiVersion=${kind.apiVersion})`;
  }

  async #refDenial(user: User, spec: JsonObject, policies: string): Promise<string | undefined> {
    const ref = paramRefOf(spec);
    if (ref === undefined) return undefined;
    const policy = await this.#deps.storage.get(storedAt(group, policies), {
      namespace: '',
      name: String(spec['policyName']),
    });
    const verb = ref.name === '' ? 'list' : 'get';
    if (
      await this.#allows(user, paramKindOf(at(policy?.object, 'spec') as JsonObject | undefined), {
        verb,
        namespace: ref.namespace,
        name: ref.name,
      })
    )
      return undefined;
    // Upstream has swapped the two in its message for bindings of mutating policies.
    const [who, what] = policies === 'mutatingadmissionpolicies' ? [verb, userText(user)] : [userText(user), verb];
    return `user ${who} does not have "${what}" permission on the object referenced by paramRef`;
  }

  /** An unknown group, version or resource requires permission for all of them. */
  async #allows(
    user: User,
    kind: ParamKind | undefined,
    what: Pick<RequestAttributes, 'verb' | 'namespace' | 'name'>,
  ): Promise<boolean> {
    const about =
      kind === undefined
        ? { group: '*', version: '*', resource: '*' }
        : { ...splitApiVersion(kind.apiVersion), resource: servedParamKind(kind, this.#deps.table)?.resource ?? '*' };
    return (
      (
        await this.#deps.authorizer.authorize({
          user,
          resourceRequest: true,
          path: '',
          subresource: '',
          ...about,
          ...what,
        })
      ).allowed === true
    );
  }
}

/** Prints the user as Go prints a pointer to it. */
function userText({ name, uid, groups, extra }: User): string {
  const entries = Object.entries(extra)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, values]) => `${key}:[${values.join(' ')}]`);
  return `&{${name} ${uid} [${groups.join(' ')}] map[${entries.join(' ')}]}`;
}
