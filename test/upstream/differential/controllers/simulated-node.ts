/** The requests of a kubelet and a CSI driver. They act only when a step says so, which makes a history repeatable. */
import { formatTime } from '../../../../pkg/api/meta/time.ts';
import { isPodTerminal, isPodTerminating } from '../../../../pkg/api/pod.ts';
import type { JsonObject } from '../../../../pkg/base/json.ts';
import type { PersistentVolumeClaim, Pod } from '../../../../pkg/generated/types/core-v1.ts';
import type { VolumeAttachment } from '../../../../pkg/generated/types/storage-v1.ts';
import { mergePatch, post, type Step } from '../step.ts';
import { hostnameLabel } from './families/shared-steps.ts';
import type { PodReport } from './history.ts';
import { pathOf } from './kinds.ts';
import type { View } from './view.ts';

/** A failure at this time leaves no back-off to wait for. */
const longAgo = '2020-01-01T00:00:00Z';
let addressCount = 0;

const imageOf = (pod: Pod): string => pod.spec.containers[0]?.image ?? '';
const isOnNode = (pod: Pod): boolean => pod.spec.nodeName !== undefined && !isPodTerminal(pod);

export function isAlive(pod: Pod): boolean {
  return isOnNode(pod) && !isPodTerminating(pod);
}

function addressesOf({ metadata, status }: Pod): readonly string[] {
  const known = status.podIPs?.map(({ ip }) => ip) ?? metadata.annotations?.['ips']?.split(',');
  if (known !== undefined) return known;
  addressCount++;
  return [`10.244.${Math.floor(addressCount / 250) % 250}.${(addressCount % 250) + 1}`];
}

/** Pods that a history has numbered start in their order, because upstream preempts at random among equal ones. */
function startTimeOf({ metadata }: Pod): string {
  const number = Number(/^p(\d+)$/.exec(metadata.name ?? '')?.[1] ?? 0);
  return formatTime(Date.parse(longAgo) + number * 1000);
}

export function statusRequest(pod: Pod, report: PodReport): Step {
  const { phase = 'Running', isReady = false, exitCode = 0, reason } = report;
  const { namespace = '', name = '', uid } = pod.metadata;
  const state =
    phase === 'Running' ? { running: { startedAt: longAgo } } : { terminated: { exitCode, finishedAt: longAgo } };
  const restartCount = report.restarts ?? pod.status.containerStatuses?.[0]?.restartCount ?? 0;
  const lastTransitionTime = report.isOld === true ? longAgo : formatTime(Date.now());
  const conditions = [{ type: 'Ready', status: isReady ? 'True' : 'False', lastTransitionTime }];
  if (report.isDisrupted === true) {
    conditions.push({ type: 'DisruptionTarget', status: 'True', lastTransitionTime: longAgo });
  }
  const addresses = addressesOf(pod);
  const status = {
    phase,
    reason,
    conditions,
    startTime: startTimeOf(pod),
    podIP: addresses[0],
    podIPs: addresses.map((ip) => ({ ip })),
    containerStatuses: [{ name: 'c', image: imageOf(pod), imageID: '', ready: isReady, state, restartCount }],
  };
  return {
    method: 'PATCH',
    patch: 'strategic',
    path: pathOf('Pod', namespace, name, 'status'),
    body: { metadata: { uid }, status },
  };
}

export function startRequests(view: View, count = Infinity, isOld = false): readonly Step[] {
  const startable = view
    .ranked<Pod>('Pod')
    .filter((pod) => isAlive(pod) && pod.status.phase === 'Pending' && imageOf(pod) !== 'stuck');
  return startable.slice(0, count).map((pod) => statusRequest(pod, { isReady: imageOf(pod) !== 'bad', isOld }));
}

export function stopRequests(view: View, count = Infinity, exitCode = 143): readonly Step[] {
  const terminating = view.ranked<Pod>('Pod').filter(({ metadata }) => (metadata.deletionGracePeriodSeconds ?? 0) > 0);
  return terminating.slice(0, count).flatMap((pod) => {
    const { name = '', uid } = pod.metadata;
    const deletion: Step = {
      method: 'DELETE',
      path: pathOf('Pod', view.name, name),
      body: { gracePeriodSeconds: 0, preconditions: { uid } },
    };
    if (!isOnNode(pod)) return [deletion];
    return [statusRequest(pod, { phase: exitCode === 0 ? 'Succeeded' : 'Failed', exitCode }), deletion];
  });
}

export function driverRequests(view: View): readonly Step[] {
  const driver = `${view.name}.example.test`;
  const provisions = view
    .ranked<PersistentVolumeClaim>('PersistentVolumeClaim')
    .filter(
      ({ metadata, spec }) =>
        !spec.volumeName && metadata.annotations?.['volume.kubernetes.io/storage-provisioner'] === driver,
    )
    .map((claim) => post(pathOf('PersistentVolume', ''), volumeFor(claim, driver)));
  const attachments = view
    .list<VolumeAttachment>('VolumeAttachment')
    .filter(({ status }) => status?.attached !== true)
    .map(({ metadata }) =>
      mergePatch(pathOf('VolumeAttachment', '', metadata.name ?? '', 'status'), { status: { attached: true } }),
    );
  return [...provisions, ...attachments];
}

function volumeFor({ metadata, spec }: PersistentVolumeClaim, driver: string): JsonObject {
  const { namespace, name, uid, annotations } = metadata;
  const node = annotations?.['volume.kubernetes.io/selected-node'];
  const term = { matchExpressions: [{ key: hostnameLabel, operator: 'In', values: [node ?? ''] }] };
  return {
    metadata: { name: `${namespace}-for-${name}`, annotations: { 'pv.kubernetes.io/provisioned-by': driver } },
    spec: {
      accessModes: spec.accessModes,
      volumeMode: spec.volumeMode,
      capacity: spec.resources?.requests,
      storageClassName: spec.storageClassName,
      persistentVolumeReclaimPolicy: 'Delete',
      csi: { driver, volumeHandle: name },
      claimRef: { apiVersion: 'v1', kind: 'PersistentVolumeClaim', name, namespace, uid },
      ...(node !== undefined && { nodeAffinity: { required: { nodeSelectorTerms: [term] } } }),
    },
  };
}
