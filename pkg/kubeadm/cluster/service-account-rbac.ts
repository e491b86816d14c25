import type { JsonObject } from '../../base/json.ts';

const rbac = 'rbac.authorization.k8s.io';

/** Returns the RBAC objects for one controller's service account in kube-system. */
export function serviceAccountRbac(name: string, account: string, rules: readonly JsonObject[]): readonly JsonObject[] {
  return [
    { apiVersion: `${rbac}/v1`, kind: 'ClusterRole', metadata: { name }, rules },
    {
      apiVersion: `${rbac}/v1`,
      kind: 'ClusterRoleBinding',
      metadata: { name },
      roleRef: { apiGroup: rbac, kind: 'ClusterRole', name },
      subjects: [{ kind: 'ServiceAccount', name: account, namespace: 'kube-system' }],
    },
  ];
}
