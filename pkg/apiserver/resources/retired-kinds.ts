/**
 * Kinds in API versions that are no longer served but still known. An object of such a version gets the error "wrong
 * version" instead of "unknown kind".
 */
const rbac = 'Role RoleBinding ClusterRole ClusterRoleBinding';
const reviews = 'SubjectAccessReview LocalSubjectAccessReview SelfSubjectAccessReview SelfSubjectRulesReview';
const flow = 'FlowSchema PriorityLevelConfiguration';

const retired: Readonly<Record<string, string>> = {
  'apiregistration.k8s.io/v1beta1': 'APIService',
  'apps/v1beta1': 'ControllerRevision Deployment StatefulSet',
  'apps/v1beta2': 'ControllerRevision DaemonSet Deployment ReplicaSet StatefulSet',
  'authentication.k8s.io/v1alpha1': 'SelfSubjectReview',
  'authentication.k8s.io/v1beta1': 'SelfSubjectReview TokenReview',
  'authorization.k8s.io/v1beta1': reviews,
  'batch/v1beta1': 'CronJob',
  'discovery.k8s.io/v1beta1': 'EndpointSlice',
  'events.k8s.io/v1beta1': 'Event',
  'extensions/v1beta1': 'DaemonSet Deployment Ingress NetworkPolicy ReplicaSet',
  'flowcontrol.apiserver.k8s.io/v1beta1': flow,
  'flowcontrol.apiserver.k8s.io/v1beta2': flow,
  'flowcontrol.apiserver.k8s.io/v1beta3': flow,
  'node.k8s.io/v1alpha1': 'RuntimeClass',
  'node.k8s.io/v1beta1': 'RuntimeClass',
  'policy/v1beta1': 'Eviction PodDisruptionBudget',
  'rbac.authorization.k8s.io/v1alpha1': rbac,
  'rbac.authorization.k8s.io/v1beta1': rbac,
  'scheduling.k8s.io/v1alpha1': 'PriorityClass',
  'scheduling.k8s.io/v1beta1': 'PriorityClass',
  'storage.k8s.io/v1alpha1': 'CSIStorageCapacity VolumeAttachment VolumeAttributesClass',
};

export function isRetired(group: string, version: string, kind: string): boolean {
  const key = `${group}/${version}`;
  return Object.hasOwn(retired, key) && (retired[key] ?? '').split(' ').includes(kind);
}

const eventGroups = ['', 'events.k8s.io'];

/** Reports whether a kind of this name is the same kind in both groups. */
export function shareKind(one: string, other: string, kind: string): boolean {
  return (
    one === other ||
    one === 'extensions' ||
    (kind === 'Event' && eventGroups.includes(one) && eventGroups.includes(other))
  );
}
