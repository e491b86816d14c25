import type { JsonObject } from '../../base/json.ts';

export const rbacGroup = 'rbac.authorization.k8s.io';
const apiVersion = `${rbacGroup}/v1`;

/** With a namespace, the object is a Role or RoleBinding. Without one, it is a ClusterRole or ClusterRoleBinding. */
type Metadata = JsonObject & { readonly name: string; readonly namespace?: string };

const roleKind = ({ namespace }: Metadata): string => (namespace === undefined ? 'ClusterRole' : 'Role');

export function roleObject(metadata: Metadata, rules: readonly JsonObject[]): JsonObject {
  return { apiVersion, kind: roleKind(metadata), metadata, rules };
}

export function bindingObject(metadata: Metadata, role: string, subjects: readonly JsonObject[]): JsonObject {
  const kind = roleKind(metadata);
  return { apiVersion, kind: `${kind}Binding`, metadata, roleRef: { apiGroup: rbacGroup, kind, name: role }, subjects };
}

/** Returns a role, and a binding of the same name. */
export function boundRole(
  metadata: Metadata,
  rules: readonly JsonObject[],
  subjects: readonly JsonObject[],
): readonly JsonObject[] {
  return [roleObject(metadata, rules), bindingObject(metadata, metadata.name, subjects)];
}

/** Returns the RBAC objects for one controller's service account in kube-system. */
export function serviceAccountRbac(name: string, account: string, rules: readonly JsonObject[]): readonly JsonObject[] {
  return boundRole({ name }, rules, [{ kind: 'ServiceAccount', name: account, namespace: 'kube-system' }]);
}
