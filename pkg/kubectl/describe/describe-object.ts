import type { Event } from '../../generated/types/core-v1.ts';
import type { Kind } from '../server/kind.ts';
import { type KubeObject, objectName } from '../server/object.ts';
import type { Server } from '../server/server.ts';
import { genericDescriber } from './generic.ts';
import { autoscaler } from './autoscaler.ts';
import { configMap } from './config-map.ts';
import { cronJob } from './cron-job.ts';
import { csiNode, volumeAttributesClass } from './csi.ts';
import { daemonSet } from './daemon-set.ts';
import { deployment } from './deployment.ts';
import type { DescribeContext, Describer } from './describer.ts';
import { endpointSlice } from './endpoint-slice.ts';
import { endpoints } from './endpoints-object.ts';
import { type EventSubject, eventLines, eventsOf } from './events.ts';
import { ingressClass } from './ingress-class.ts';
import { ingress } from './ingress.ts';
import { job } from './job.ts';
import { limitRange } from './limit-range.ts';
import { linesFor } from './lines-for.ts';
import { namespace } from './namespace.ts';
import { networkPolicy } from './network-policy.ts';
import { node } from './node.ts';
import { persistentVolumeClaim } from './persistent-volume-claim.ts';
import { persistentVolume } from './persistent-volume.ts';
import { podDisruptionBudget } from './pod-disruption-budget.ts';
import { pod } from './pod.ts';
import { priorityClass } from './priority-class.ts';
import { replicaSet } from './replica-set.ts';
import { replicationController } from './replication-controller.ts';
import { resourceQuota } from './resource-quota.ts';
import { roleBinding } from './role-binding.ts';
import { role } from './role.ts';
import { secret } from './secret.ts';
import { serviceAccount } from './service-account.ts';
import { ipAddress, serviceCidr } from './service-addresses.ts';
import { service } from './service.ts';
import { signingRequest } from './signing-request.ts';
import { statefulSet } from './stateful-set.ts';
import { storageClass } from './storage-class.ts';

/** The describers, keyed by group and kind. */
const describers: Readonly<Record<string, Describer>> = {
  '/ConfigMap': configMap,
  '/Endpoints': endpoints,
  '/LimitRange': limitRange,
  '/Namespace': namespace,
  '/Node': node,
  '/PersistentVolume': persistentVolume,
  '/PersistentVolumeClaim': persistentVolumeClaim,
  '/Pod': pod,
  '/ReplicationController': replicationController,
  '/ResourceQuota': resourceQuota,
  '/Secret': secret,
  '/Service': service,
  '/ServiceAccount': serviceAccount,
  'apps/DaemonSet': daemonSet,
  'apps/Deployment': deployment,
  'apps/ReplicaSet': replicaSet,
  'apps/StatefulSet': statefulSet,
  'autoscaling/HorizontalPodAutoscaler': autoscaler,
  'batch/CronJob': cronJob,
  'batch/Job': job,
  'certificates.k8s.io/CertificateSigningRequest': signingRequest,
  'discovery.k8s.io/EndpointSlice': endpointSlice,
  'networking.k8s.io/Ingress': ingress,
  'networking.k8s.io/IngressClass': ingressClass,
  'networking.k8s.io/IPAddress': ipAddress,
  'networking.k8s.io/NetworkPolicy': networkPolicy,
  'networking.k8s.io/ServiceCIDR': serviceCidr,
  'policy/PodDisruptionBudget': podDisruptionBudget,
  'rbac.authorization.k8s.io/ClusterRole': role,
  'rbac.authorization.k8s.io/ClusterRoleBinding': roleBinding,
  'rbac.authorization.k8s.io/Role': role,
  'rbac.authorization.k8s.io/RoleBinding': roleBinding,
  'scheduling.k8s.io/PriorityClass': priorityClass,
  'storage.k8s.io/CSINode': csiNode,
  'storage.k8s.io/StorageClass': storageClass,
  'storage.k8s.io/VolumeAttributesClass': volumeAttributesClass,
};

/** The kubelet reports node events under the node's name, and controllers under its UID. */
async function allEventsOf(server: Server, object: KubeObject): Promise<readonly Event[] | undefined> {
  const { namespace: location, uid, annotations } = object.metadata;
  const subject: EventSubject = { name: objectName(object), namespace: location, uid, kind: object.kind };
  if (object.kind === 'Pod') {
    const { kind: _, ...anyPart } = subject;
    return eventsOf(server, { ...anyPart, uid: annotations?.['kubernetes.io/config.mirror'] ?? uid });
  }
  const events = await eventsOf(server, subject);
  if (object.kind !== 'Node') return events;
  return [...(events ?? []), ...((await eventsOf(server, { ...subject, uid: subject.name })) ?? [])];
}

export async function describeObject(
  object: KubeObject,
  kind: Kind,
  { server, nowMs }: DescribeContext,
  withEvents: boolean,
): Promise<string> {
  const describer = describers[`${kind.group}/${kind.kind}`] ?? genericDescriber;
  const lines = await linesFor(server, object);
  await describer.describe(lines, object, { server, nowMs });
  const events = withEvents && describer.hasEvents ? await allEventsOf(server, object) : undefined;
  if (events !== undefined) eventLines(lines, events, nowMs);
  return lines.text;
}
