import { apiVersionOf, type Resource } from '../../../../pkg/client/resource.ts';
import * as resources from '../../../../pkg/client/resources.ts';
import { autoscalers } from '../../../../pkg/controller/podautoscaler/pod-autoscaler-controller.ts';

/** The kinds whose objects are compared, in the order in which a history's objects are deleted. */
export const comparedKinds = {
  HorizontalPodAutoscaler: autoscalers,
  CronJob: resources.cronJobs,
  Deployment: resources.deployments,
  StatefulSet: resources.statefulSets,
  DaemonSet: resources.daemonSets,
  Job: resources.jobs,
  ReplicaSet: resources.replicaSets,
  ReplicationController: resources.replicationControllers,
  Pod: resources.pods,
  Service: resources.services,
  Endpoints: resources.endpoints,
  EndpointSlice: resources.endpointSlices,
  ConfigMap: resources.configMaps,
  ResourceQuota: resources.resourceQuotas,
  PersistentVolumeClaim: resources.persistentVolumeClaims,
  PersistentVolume: resources.persistentVolumes,
  VolumeAttachment: resources.volumeAttachments,
  ControllerRevision: resources.controllerRevisions,
  PodDisruptionBudget: resources.podDisruptionBudgets,
  ResourceClaim: resources.resourceClaims,
  ClusterRole: resources.clusterRoles,
  Node: resources.nodes,
  Namespace: resources.namespaces,
};

/** All kinds that histories use. No controller changes the others, and events are compared separately. */
export const kinds = {
  ...comparedKinds,
  Event: resources.events,
  LimitRange: resources.limitRanges,
  StorageClass: resources.storageClasses,
  CSIDriver: resources.csiDrivers,
  CSINode: resources.csiNodes,
  ResourceClaimTemplate: resources.resourceClaimTemplates,
  ResourceSlice: resources.resourceSlices,
  DeviceClass: resources.deviceClasses,
} satisfies Record<string, Resource>;

export type Kind = keyof typeof kinds;

/** `below` is an object's name, which a subresource can follow. */
export function pathOf(kind: Kind, namespace: string, ...below: readonly string[]): string {
  const resource = kinds[kind];
  const root = resource.group === '' ? '/api' : '/apis';
  const scope = resource.namespaced ? ['namespaces', namespace] : [];
  return [root, apiVersionOf(resource), ...scope, resource.plural, ...below].join('/');
}
