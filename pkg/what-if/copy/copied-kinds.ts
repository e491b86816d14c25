/** A built-in kind that decides where pods run, or which there are. */
export interface CopiedKind {
  /** pods, deployments.apps. */
  readonly name: string;
  /** What the answer lacks when the user may not list it. Absent: without it there is no answer. */
  readonly without?: string;
  /** Is of no use without this kind: its controller would make all objects of that kind anew. */
  readonly needs?: string;
}

const notReplaced = 'pods of these objects are not replaced';

export const copiedKinds: readonly CopiedKind[] = [
  { name: 'nodes' },
  { name: 'pods' },
  { name: 'namespaces', without: 'what their labels demand of pods is not known' },
  { name: 'services', without: 'Services that lose their endpoints are not named' },
  { name: 'deployments.apps', needs: 'replicasets.apps', without: notReplaced },
  { name: 'replicasets.apps', without: notReplaced },
  { name: 'statefulsets.apps', needs: 'controllerrevisions.apps', without: notReplaced },
  { name: 'daemonsets.apps', needs: 'controllerrevisions.apps', without: notReplaced },
  { name: 'controllerrevisions.apps', without: 'pods of StatefulSets and DaemonSets are not replaced' },
  { name: 'replicationcontrollers', without: notReplaced },
  { name: 'jobs.batch', without: notReplaced },
  { name: 'cronjobs.batch', without: 'their Jobs are told as such' },
  { name: 'poddisruptionbudgets.policy', without: 'nothing is held up by a budget' },
  { name: 'horizontalpodautoscalers.autoscaling', without: 'the limits of autoscalers are not known' },
  { name: 'persistentvolumes', needs: 'persistentvolumeclaims', without: 'pods with volumes stay without a machine' },
  { name: 'persistentvolumeclaims', without: 'pods with volumes stay without a machine' },
  { name: 'storageclasses.storage.k8s.io', without: 'no new volumes are made' },
  { name: 'csinodes.storage.k8s.io', without: 'how many volumes a node can have is not known' },
  { name: 'csidrivers.storage.k8s.io', without: 'whether drivers have room for new volumes is not known' },
  { name: 'csistoragecapacities.storage.k8s.io', without: 'whether drivers have room for new volumes is not known' },
  { name: 'priorityclasses.scheduling.k8s.io', without: 'new pods of these classes are refused' },
  { name: 'runtimeclasses.node.k8s.io', without: 'new pods of these classes are refused' },
  { name: 'serviceaccounts', without: 'new pods with an account of their own are refused' },
  { name: 'resourcequotas', without: 'no quota refuses a pod' },
  { name: 'limitranges', without: 'new pods have no default requests' },
  { name: 'resourceclaims.resource.k8s.io', without: 'pods with devices stay without a machine' },
  { name: 'resourceclaimtemplates.resource.k8s.io', without: 'pods with devices stay without a machine' },
  { name: 'resourceslices.resource.k8s.io', without: 'pods with devices stay without a machine' },
  { name: 'deviceclasses.resource.k8s.io', without: 'pods with devices stay without a machine' },
  { name: 'validatingadmissionpolicies.admissionregistration.k8s.io', without: 'they refuse no pod' },
  { name: 'validatingadmissionpolicybindings.admissionregistration.k8s.io', without: 'they refuse no pod' },
  { name: 'mutatingadmissionpolicies.admissionregistration.k8s.io', without: 'they change no pod' },
  { name: 'mutatingadmissionpolicybindings.admissionregistration.k8s.io', without: 'they change no pod' },
  { name: 'customresourcedefinitions.apiextensions.k8s.io', without: 'custom resources are not known' },
];

/** Are only counted: none is called. */
export const webhookKinds: readonly string[] = [
  'mutatingwebhookconfigurations.admissionregistration.k8s.io',
  'validatingwebhookconfigurations.admissionregistration.k8s.io',
];
