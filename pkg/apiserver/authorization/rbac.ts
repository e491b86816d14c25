import type { Authorizer, Decision } from '../contracts/authorizer.ts';
import type { RequestAttributes } from '../contracts/request-attributes.ts';
import type { User } from '../contracts/user.ts';
import { subjectText, type AppliedBinding, type Binding, type RbacIndex } from './rbac-index.ts';
import { ruleAllows, ruleJson, type Rule } from './rules.ts';

/** Role-based access control. Allows a request or has no opinion, but never denies. */
export class RbacAuthorizer implements Authorizer {
  readonly #index: RbacIndex;
  readonly #isKnown: () => boolean;
  /**
   * `isKnown` reports whether the index has synced all roles and bindings. Until then, a missing permission may only
   * mean that its role has not been read yet.
   */
  constructor(index: RbacIndex, isKnown: () => boolean) {
    this.#index = index;
    this.#isKnown = isKnown;
  }

  authorize(attributes: RequestAttributes): Promise<Decision> {
    const missing: string[] = [];
    for (const applied of this.#index.bindingsOf(attributes.user, attributes.namespace)) {
      const rules = this.#index.rulesOf(applied.binding);
      if (rules === undefined) missing.push(missingText(applied.binding));
      else if (rules.some((rule) => ruleAllows(rule, attributes)))
        return Promise.resolve({ allowed: true, reason: allowedText(applied) });
    }
    if (!this.#isKnown())
      return Promise.resolve({
        allowed: undefined,
        reason: '',
        error: 'RBAC: roles have not been read from etcd yet',
      });
    return Promise.resolve({ allowed: undefined, reason: missing.length === 0 ? '' : `RBAC: ${aggregate(missing)}` });
  }

  /** Returns all rules that apply to the user in the namespace, and the bindings whose roles do not exist. */
  appliedRules(
    user: User,
    namespace: string,
  ): { readonly rules: readonly Rule[]; readonly missing: readonly Binding[] } {
    const missing: Binding[] = [];
    const rules = this.#index.bindingsOf(user, namespace).flatMap(({ binding }) => {
      const found = this.#index.rulesOf(binding);
      if (found === undefined) missing.push(binding);
      return found ?? [];
    });
    return { rules, missing };
  }

  /** Returns undefined when the role does not exist. */
  rulesOfRole(binding: Pick<Binding, 'namespace' | 'roleKind' | 'roleName'>): readonly Rule[] | undefined {
    return this.#index.rulesOf(binding);
  }

  rulesFor(user: User, namespace: string): ReturnType<Authorizer['rulesFor']> {
    const { rules, missing } = this.appliedRules(user, namespace);
    return Promise.resolve({
      resourceRules: rules
        .filter((rule) => rule.resources.length > 0)
        .map((rule) => ruleJson({ ...rule, nonResourceURLs: [] })),
      nonResourceRules: rules
        .filter((rule) => rule.nonResourceURLs.length > 0)
        .map((rule) => ({ verbs: rule.verbs, nonResourceURLs: rule.nonResourceURLs })),
      incomplete: missing.length > 0,
      ...(missing.length === 0 ? {} : { evaluationError: aggregate(missing.map(missingText)) }),
    });
  }
}

function allowedText({ binding, subject }: AppliedBinding): string {
  const kind = binding.namespace === '' ? 'ClusterRoleBinding' : 'RoleBinding';
  const name = binding.namespace === '' ? binding.name : `${binding.name}/${binding.namespace}`;
  return `RBAC: allowed by ${kind} "${name}" of ${binding.roleKind} "${binding.roleName}" to ${subjectText(subject)}`;
}

function missingText({ roleKind, roleName }: Pick<Binding, 'roleKind' | 'roleName'>): string {
  return `${roleKind.toLowerCase()}.rbac.authorization.k8s.io "${roleName}" not found`;
}

/** Formats messages like a Go aggregate error, without duplicates. */
export function aggregate(texts: readonly string[]): string {
  const unique = [...new Set(texts)];
  return unique.length === 1 ? (unique[0] as string) : `[${unique.join(', ')}]`;
}
