import { canonicalJson } from '../../api/hash.ts';
import { selectorMatches } from '../../api/selectors/label-selector.ts';

import { clusterRoles } from '../../client/resources.ts';
import type { ClusterRole, PolicyRule } from '../../generated/types/rbac-v1.ts';
import type { ControllerFactory } from '../contracts.ts';
import { ControllerLoop } from '../loop.ts';
import { sameTyped } from '../../base/same-json.ts';

function selectedBy(role: ClusterRole, all: readonly ClusterRole[]): readonly ClusterRole[] {
  return (role.aggregationRule?.clusterRoleSelectors ?? []).flatMap((selector) =>
    all
      .filter((other) => other.metadata.name !== role.metadata.name && selectorMatches(selector, other.metadata.labels))
      .sort((a, b) => ((a.metadata.name ?? '') < (b.metadata.name ?? '') ? -1 : 1)),
  );
}

function withoutDuplicates(all: readonly PolicyRule[]): readonly PolicyRule[] {
  const rules = new Map<string, PolicyRule>();
  for (const rule of all) {
    const text = canonicalJson(rule);
    if (!rules.has(text)) rules.set(text, rule);
  }
  return [...rules.values()];
}

/**
 * Returns the rules of all roles that the selectors match, sorted by role name, without duplicates. A matched role that
 * is aggregated itself contributes the rules that it is about to get, so a change of `view` rewrites `admin` only once.
 * Roles that select each other contribute their stored rules.
 */
export function aggregateRules(role: ClusterRole, all: readonly ClusterRole[]): readonly PolicyRule[] {
  /** Undefined while a role's rules are being computed. */
  const computed = new Map<ClusterRole, readonly PolicyRule[] | undefined>();
  let hasCycle = false;
  const rulesOf = (one: ClusterRole): readonly PolicyRule[] => {
    if (one.aggregationRule === undefined) return one.rules ?? [];
    if (!computed.has(one)) {
      computed.set(one, undefined);
      computed.set(one, withoutDuplicates(selectedBy(one, all).flatMap(rulesOf)));
    }
    const rules = computed.get(one);
    hasCycle ||= rules === undefined;
    return rules ?? [];
  };
  const final = rulesOf(role);
  return hasCycle ? withoutDuplicates(selectedBy(role, all).flatMap(({ rules }) => rules ?? [])) : final;
}

/** Fills the rules of aggregated ClusterRoles, for example admin, edit and view. */
export const clusterRoleAggregationController: ControllerFactory = (context) => {
  const informer = context.informers.informer(clusterRoles);
  /** The versions that this controller has replaced. The informer reports their successors soon. */
  const replaced = new WeakSet<ClusterRole>();
  const loop = new ControllerLoop(context, {
    name: 'clusterrole-aggregation-controller',
    waitFor: [informer],
    reconcile: async (name, signal) => {
      const role = informer.get(name);
      if (role?.aggregationRule === undefined || replaced.has(role)) return;
      const rules = aggregateRules(role, informer.list());
      if (sameTyped(rules, role.rules ?? [])) return;
      const written = await context.client.patch(
        clusterRoles,
        { name },
        {
          type: 'apply',
          fieldManager: 'clusterrole-aggregation-controller',
          force: true,
          // The UID prevents recreating a role that was just deleted, or overwriting the rules of its replacement.
          body: {
            apiVersion: 'rbac.authorization.k8s.io/v1',
            kind: 'ClusterRole',
            metadata: { name, uid: role.metadata.uid },
            rules,
          },
        },
        { signal },
      );
      if (written.metadata.resourceVersion !== role.metadata.resourceVersion) replaced.add(role);
    },
  });
  informer.onChange(() => {
    for (const role of informer.list()) if (role.aggregationRule !== undefined) loop.queue.add(role.metadata.name);
  });
  return loop;
};
