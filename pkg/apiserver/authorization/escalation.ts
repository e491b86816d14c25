import { at } from '../../api/behavior.ts';
import { nameOf } from '../../api/columns.ts';
import type { JsonObject } from '../../base/json.ts';
import { ApiError, forbiddenRequest, notFound, resourceName } from '../contracts/api-error.ts';
import type { AdmissionAttributes, AdmissionPlugin } from '../contracts/admission-plugin.ts';
import { type Authorizer } from '../contracts/authorizer.ts';
import { withoutMaintenanceFields } from '../contracts/object-meta.ts';
import { type User, mastersGroup } from '../contracts/user.ts';
import { parseBinding } from './rbac-index.ts';
import { aggregate, type RbacAuthorizer } from './rbac.ts';
import { parseRules, ruleTexts, uncovered, type Rule } from './rules.ts';
import { goStrings } from '../../api/struct-text.ts';
import { sameJson } from '../../base/same-json.ts';
import { withinWork } from '../../base/work.ts';

const group = 'rbac.authorization.k8s.io';
const everything: readonly Rule[] = [
  { verbs: ['*'], apiGroups: ['*'], resources: ['*'], resourceNames: [], nonResourceURLs: [] },
  { verbs: ['*'], apiGroups: [], resources: [], resourceNames: [], nonResourceURLs: ['*'] },
];

type WriteAttributes = AdmissionAttributes & { readonly object: JsonObject };

/**
 * Prevents privilege escalation: users can only grant permissions that they have themselves. Checks every write of a
 * role or binding, unless the user is in system:masters or has the verb `escalate` (roles) or `bind` (bindings). Runs
 * after all other mutating plugins and changes nothing. Changes of finalizers and owners, as the garbage collector
 * makes them, are allowed; any other change of a role with more permissions than the user has is rejected, even of a
 * label.
 */
export class EscalationGuard implements AdmissionPlugin {
  readonly name = 'RbacEscalation';
  readonly #rbac: RbacAuthorizer;
  readonly #authorizer: Authorizer;
  constructor(rbac: RbacAuthorizer, authorizer: Authorizer) {
    this.#rbac = rbac;
    this.#authorizer = authorizer;
  }

  handles(
    operation: AdmissionAttributes['operation'],
    attributes: Pick<AdmissionAttributes, 'group' | 'resource' | 'subresource'>,
  ): boolean {
    return (
      attributes.group === group && attributes.subresource === '' && (operation === 'CREATE' || operation === 'UPDATE')
    );
  }

  async mutate(attributes: WriteAttributes): Promise<JsonObject> {
    const { resource, object, oldObject, user } = attributes;
    if (
      user.groups.includes(mastersGroup) ||
      (oldObject !== undefined && sameJson(withoutMaintenanceFields(object), withoutMaintenanceFields(oldObject)))
    )
      return object;
    await (resource === 'roles' || resource === 'clusterroles'
      ? this.#checkRole(attributes)
      : this.#checkBinding(attributes));
    return object;
  }

  async #checkRole({ user, resource, namespace, pathName = '', object, oldObject }: WriteAttributes): Promise<void> {
    const name = nameOf(object);
    if (await this.#allowed(user, 'escalate', resource, namespace, pathName)) return;
    const rejection = this.#escalation(user, resource, namespace, parseRules(object));
    if (rejection !== undefined) throw forbiddenRequest(resourceName(group, resource), name, rejection);
    if (
      [object, oldObject].some((role) => role !== undefined && isAggregated(role)) &&
      this.#escalation(user, resource, namespace, everything) !== undefined
    ) {
      throw forbiddenRequest(
        resourceName(group, resource),
        name,
        'must have cluster-admin privileges to use the aggregationRule',
      );
    }
  }

  async #checkBinding({ user, resource, namespace, object }: WriteAttributes): Promise<void> {
    const binding = parseBinding(namespace, object);
    if (binding.roleKind !== 'ClusterRole' && binding.roleKind !== 'Role')
      throw new ApiError(500, '', `unsupported role reference kind: ${JSON.stringify(binding.roleKind)}`);
    const roles = binding.roleKind === 'ClusterRole' ? 'clusterroles' : 'roles';
    if (await this.#allowed(user, 'bind', roles, namespace, binding.roleName)) return;
    const rules = this.#rbac.rulesOfRole(binding);
    if (rules === undefined) throw notFound(resourceName(group, resource), binding.roleName);
    const rejection = this.#escalation(user, resource, namespace, rules);
    if (rejection !== undefined) throw forbiddenRequest(resourceName(group, resource), nameOf(object), rejection);
  }

  /** `resource` is the resource of the request: upstream uses its name in the message about missing roles. */
  #escalation(user: User, resource: string, namespace: string, wanted: readonly Rule[]): string | undefined {
    const { rules, missing } = this.#rbac.appliedRules(user, namespace);
    const lacking = withinWork(() => ruleTexts(uncovered(rules, wanted)));
    if (lacking.length === 0) return undefined;
    const errors =
      missing.length === 0
        ? ''
        : `; resolution errors: [${aggregate(missing.map(({ roleName }) => notFound(resourceName(group, resource), roleName).message))}]`;
    return `user "${user.name}" (groups=${goStrings(user.groups)}) is attempting to grant RBAC permissions not currently held:\n${lacking.join('\n')}${errors}`;
  }

  async #allowed(user: User, verb: string, resource: string, namespace: string, name: string): Promise<boolean> {
    const decision = await this.#authorizer.authorize({
      user,
      verb,
      resourceRequest: true,
      path: '',
      group,
      version: '*',
      resource,
      subresource: '',
      namespace,
      name,
    });
    return decision.allowed === true;
  }
}

function isAggregated(role: JsonObject): boolean {
  const selectors = at(role, 'aggregationRule', 'clusterRoleSelectors');
  return Array.isArray(selectors) && selectors.length > 0;
}
