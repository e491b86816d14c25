/** A built-in resource that affects which pods exist or where they run. */
export interface CopiedKind {
  /** The qualified name, such as pods or deployments.apps. */
  readonly name: string;
  /** The effect on the result if the user cannot list this resource. If absent, the resource is required. */
  readonly without?: string;
  /** Skip this resource if that one is unreadable. Otherwise its controller would recreate all objects of that one. */
  readonly needs?: string;
}

const notReplaced = 'their pods are not replaced';

export const copiedKinds: readonly CopiedKind[] = [
  { name: 'nodes' },
  { name: 'pods' },
  { name: 'namespaces', without: 'policies that depend on namespace labels are ignored' },
  { name: 'services', without: 'Services that lose their endpoints are not reported' },
  { name: 'deployments.apps', needs: 'replicasets.apps', without: notReplaced },
  { name: 'replicasets.apps', without: notReplaced },
  { name: 'statefulsets.apps', needs: 'controllerrevisions.apps', without: notReplaced },
  { name: 'daemonsets.apps', needs: 'controllerrevisions.apps', without: notReplaced },
  { name: 'controllerrevisions.apps', without: 'pods of StatefulSets and DaemonSets are not replaced' },
  { name: 'replicationcontrollers', without: notReplaced },
  { name: 'jobs.batch', without: notReplaced },
  { name: 'cronjobs.batch', without: 'their pods are reported under their Jobs' },
  { name: 'poddisruptionbudgets.policy', without: 'no PodDisruptionBudget blocks an eviction' },
  { name: 'horizontalpodautoscalers.autoscaling', without: 'autoscaler limits are ignored' },
  {
    name: 'persistentvolumes',
    needs: 'persistentvolumeclaims',
    without: 'pods with volumes are reported as unschedulable',
  },
  { name: 'persistentvolumeclaims', without: 'pods with volumes are reported as unschedulable' },
  { name: 'storageclasses.storage.k8s.io', without: 'no volumes are provisioned' },
  { name: 'csinodes.storage.k8s.io', without: 'per-node volume limits are ignored' },
  { name: 'csidrivers.storage.k8s.io', without: 'storage capacity is not checked' },
  { name: 'csistoragecapacities.storage.k8s.io', without: 'storage capacity is not checked' },
  { name: 'priorityclasses.scheduling.k8s.io', without: 'new pods that use these classes are rejected' },
  { name: 'runtimeclasses.node.k8s.io', without: 'new pods that use these classes are rejected' },
  { name: 'serviceaccounts', without: 'new pods with a non-default ServiceAccount are rejected' },
  { name: 'resourcequotas', without: 'quotas are not enforced' },
  { name: 'limitranges', without: 'new pods get no default requests' },
  { name: 'resourceclaims.resource.k8s.io', without: 'pods with devices are reported as unschedulable' },
  { name: 'resourceclaimtemplates.resource.k8s.io', without: 'pods with devices are reported as unschedulable' },
  { name: 'resourceslices.resource.k8s.io', without: 'pods with devices are reported as unschedulable' },
  { name: 'devicetaintrules.resource.k8s.io', without: 'pods may be placed on tainted devices' },
  { name: 'deviceclasses.resource.k8s.io', without: 'pods with devices are reported as unschedulable' },
  { name: 'validatingadmissionpolicies.admissionregistration.k8s.io', without: 'validating policies are not enforced' },
  {
    name: 'validatingadmissionpolicybindings.admissionregistration.k8s.io',
    without: 'validating policies are not enforced',
  },
  { name: 'mutatingadmissionpolicies.admissionregistration.k8s.io', without: 'mutating policies are not applied' },
  {
    name: 'mutatingadmissionpolicybindings.admissionregistration.k8s.io',
    without: 'mutating policies are not applied',
  },
  { name: 'customresourcedefinitions.apiextensions.k8s.io', without: 'custom resources are not copied' },
];

/** Webhooks are listed for a note, but never called. */
export const webhookKinds: readonly string[] = [
  'mutatingwebhookconfigurations.admissionregistration.k8s.io',
  'validatingwebhookconfigurations.admissionregistration.k8s.io',
];
