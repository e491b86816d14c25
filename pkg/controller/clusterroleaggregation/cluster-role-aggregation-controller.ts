import { canonicalJson } from '../../api/hash.ts';
import { selectorMatches } from '../../api/selectors/label-selector.ts';

import { clusterRoles } from '../../client/resources.ts';
import type { ClusterRole, PolicyRule } from '../../generated/types/rbac-v1.ts';
import type { ControllerFactory } from '../contracts.ts';
import { ControllerLoop } from '../loop.ts';
import { sameTyped } from '../../base/same-json.ts';

/** Returns the rules of all roles that the selectors match, sorted by role name, without duplicates. */
export function aggregateRules(role: ClusterRole, all: readonly ClusterRole[]): readonly PolicyRule[] {
  const selectors = role.aggregationRule?.clusterRoleSelectors ?? [];
  const chosen = selectors.flatMap((selector) =>
    all
      .filter((other) => other.metadata.name !== role.metadata.name && selectorMatches(selector, other.metadata.labels))
      .sort((a, b) => ((a.metadata.name ?? '') < (b.metadata.name ?? '') ? -1 : 1)),
  );
  const rules = new Map<string, PolicyRule>();
  for (const rule of chosen.flatMap((other) => other.rules ?? [])) {
    const text = canonicalJson(rule);
    if (!rules.has(text)) rules.set(text, rule);
  }
  return [...rules.values()];
}

/** Fills the rules of aggregated ClusterRoles, for example admin, edit and view. */
export const clusterRoleAggregationController: ControllerFactory = (context) => {
  const informer = context.informers.informer(clusterRoles);
  const loop = new ControllerLoop(context, {
    name: 'clusterrole-aggregation-controller',
    waitFor: [informer],
    reconcile: async (name, signal) => {
      const role = informer.get(name);
      if (role?.aggregationRule === undefined) return;
      const rules = aggregateRules(role, informer.list());
      if (sameTyped(rules, role.rules ?? [])) return;
      await context.client.patch(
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
    },
  });
  informer.onChange(() => {
    for (const role of informer.list()) if (role.aggregationRule !== undefined) loop.queue.add(role.metadata.name);
  });
  return loop;
};
