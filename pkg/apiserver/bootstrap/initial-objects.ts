import { perFeatures, type Features } from '../../api/features/features.ts';
import type { JsonObject } from '../../base/json.ts';
import type { ClusterRole } from '../../generated/types/rbac-v1.ts';
import { keepExisting, type ReconcileObject } from '../objects/object-writer.ts';
import { namespaces, priorityClasses } from './cluster-objects.ts';
import { flowSchemas, priorityLevels } from './flow-control.ts';
import type { ApiSelection } from '../resources/api-selection.ts';
import { localApiServices } from './local-versions.ts';
import { reconcileBinding, reconcileFlowControl, reconcileRole } from './reconcile.ts';
import { bootstrapBindings, bootstrapRoles, rbacGroup } from './roles.ts';
import { aggregateRules } from '../../api/aggregate-rules.ts';

export interface InitialObjectsConfig extends ApiSelection {
  /** The Kubernetes version and the feature gates. */
  readonly features: Features;
}

/** Initial objects of one resource. */
export interface InitialObjects {
  readonly part: 'namespaces' | 'roles' | 'priority classes' | 'flow control' | 'API services';
  readonly group: string;
  readonly plural: string;
  readonly objects: readonly JsonObject[];
  readonly reconcile: ReconcileObject;
}

const flowGroup = 'flowcontrol.apiserver.k8s.io';

const ofKind = (objects: readonly JsonObject[], kind: string): readonly JsonObject[] =>
  objects.filter((object) => object['kind'] === kind);

const ofFirstGeneration = (objects: readonly JsonObject[]): readonly JsonObject[] =>
  objects.map((object) => ({ ...object, metadata: { ...(object['metadata'] as JsonObject), generation: 1 } }));

/** Makes admin, edit and view usable before kube-controller-manager runs, and leaves it nothing to write. */
const clusterRoles = perFeatures((features): readonly JsonObject[] => {
  const roles = ofKind(bootstrapRoles(features), 'ClusterRole') as readonly (JsonObject & ClusterRole)[];
  return roles.map((role) => (role.aggregationRule ? { ...role, rules: aggregateRules(role, roles) } : role));
});

/**
 * Returns the initial objects that are identical on every server, without UIDs or creation times. They are in creation
 * order: within a group, later objects refer to earlier ones.
 */
export function initialObjects(
  { features, ...selection }: InitialObjectsConfig,
  now: string,
): readonly InitialObjects[] {
  const bindings = bootstrapBindings(features);
  const rbac = (plural: string, objects: readonly JsonObject[], reconcile: ReconcileObject): InitialObjects => ({
    part: 'roles',
    group: rbacGroup,
    plural,
    objects,
    reconcile,
  });
  const flow = (plural: string, objects: readonly JsonObject[]): InitialObjects => ({
    part: 'flow control',
    group: flowGroup,
    plural,
    objects: ofFirstGeneration(objects),
    reconcile: reconcileFlowControl,
  });
  return [
    { part: 'namespaces', group: '', plural: 'namespaces', objects: namespaces(), reconcile: keepExisting },
    rbac('clusterroles', clusterRoles(features), reconcileRole),
    rbac('clusterrolebindings', ofKind(bindings, 'ClusterRoleBinding'), reconcileBinding),
    rbac('roles', ofKind(bootstrapRoles(features), 'Role'), reconcileRole),
    rbac('rolebindings', ofKind(bindings, 'RoleBinding'), reconcileBinding),
    {
      part: 'priority classes',
      group: 'scheduling.k8s.io',
      plural: 'priorityclasses',
      objects: priorityClasses(),
      reconcile: keepExisting,
    },
    flow('prioritylevelconfigurations', priorityLevels()),
    flow('flowschemas', flowSchemas(now)),
    {
      part: 'API services',
      group: 'apiregistration.k8s.io',
      plural: 'apiservices',
      objects: localApiServices(selection, now, features.version),
      reconcile: keepExisting,
    },
  ];
}
