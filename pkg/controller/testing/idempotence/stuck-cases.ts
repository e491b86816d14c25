import { defaultFeatures } from '../../../api/testing/default-features.ts';
import {
  certificateSigningRequests,
  configMaps,
  cronJobs,
  deployments,
  ipAddresses,
  jobs,
  namespaces,
  nodes,
  persistentVolumeClaims,
  persistentVolumes,
  podDisruptionBudgets,
  pods,
  replicaSets,
  resourceQuotas,
  serviceCidrs,
  statefulSets,
  storageClasses,
  volumeAttachments,
} from '../../../client/resources.ts';
import {
  change,
  changeAll,
  create,
  inOrder,
  remove,
  serveOnly,
  type Step,
} from '../../../client/testing/idempotence/steps.ts';
import {
  attemptsEvery,
  attemptsWithBackoff,
  type StuckState,
} from '../../../client/testing/idempotence/stuck-objects.ts';
import { signers } from '../../csr/recognize.ts';
import { autoscalers } from '../../podautoscaler/pod-autoscaler-controller.ts';
import { volumeSnapshotClasses, volumeSnapshotContents } from '../../snapshot/types.ts';
import { migrationsIn } from '../../storageversionmigrator/storage-version-migrator.ts';
import { usualTrials } from './usual-trials.ts';

/** What a stuck object of one controller may cost. */
export interface StuckCase {
  /** How often upstream repeats a failing request in an hour. The controller's trials supply the requests. */
  readonly attemptsPerHour: number;
  /** The error states that need no failing request. */
  readonly states?: Readonly<Record<string, StuckState>>;
}

/** The default rate limiter of upstream's work queues. */
const usualAttempts = attemptsWithBackoff(5, 1_000_000);
const attemptsUpToMinute = attemptsWithBackoff(5, 60_000);
/** The rate limiter of the CSI sidecars and the snapshot controller, with the quick first retries of the default one. */
const sidecarAttempts = attemptsWithBackoff(5, 300_000);
const usual: StuckCase = { attemptsPerHour: usualAttempts };

/** Creates the first objects of a controller's usual trial, and then takes more steps. */
function after(name: string, ...steps: readonly Step[]): Step {
  return inOrder(usualTrials[name]?.start as Step, ...steps);
}

const held = { finalizers: ['example.com/hold'] };
const deleted = { ...held, deletionTimestamp: '2030-01-09T11:00:00Z' };
const request = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
const foreignOwner = { apiVersion: 'example.com/v1', kind: 'Unknown', name: 'a', uid: 'a', controller: true };

/** A kubelet that rejects every pod. */
const failPods: Step = (cluster) => {
  for (const { metadata, status } of cluster.server.all(pods)) {
    if (status.phase === 'Pending') change(pods, metadata.name ?? '', { status: { phase: 'Failed' } })(cluster);
  }
};

const terminatingNamespace = (...content: readonly Step[]): Step =>
  inOrder(
    serveOnly(pods, configMaps, deployments, replicaSets, jobs, persistentVolumeClaims),
    create(namespaces, 'default', { spec: { finalizers: ['kubernetes'] }, status: { phase: 'Active' } }),
    ...content,
    remove(namespaces, 'default'),
  );
const pendingClaim = (spec: object): Step =>
  create(persistentVolumeClaims, 'data', { spec: { ...request, ...spec }, status: { phase: 'Pending' } });
const scaleTarget = (name: string): Step =>
  change(autoscalers, 'web', {
    spec: { maxReplicas: 9, scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name } },
  });

const workloadCases: Readonly<Record<string, StuckCase>> = {
  'deployment-controller': {
    ...usual,
    states: {
      'a rollout past its deadline': {
        start: after('deployment-controller'),
        shows: /ProgressDeadlineExceeded/,
        requestsMax: 0,
      },
    },
  },
  'replicaset-controller': usual,
  'replicationcontroller-controller': usual,
  'daemonset-controller': {
    ...usual,
    states: {
      'a pod that always fails': {
        start: after('daemonset-controller', remove(nodes, 'node-2')),
        others: failPods,
        shows: /FailedDaemonPod/,
        // A deletion, a creation and the status updates after each.
        requestsMax: 5 * attemptsWithBackoff(1000, 900_000),
      },
    },
  },
  'statefulset-controller': {
    ...usual,
    states: {
      'a claim that is being deleted': {
        start: after('statefulset-controller', create(persistentVolumeClaims, 'data-web-0', { metadata: deleted })),
        shows: /is being deleted/,
        requestsMax: 0,
      },
      'a pod of another owner in the way': {
        start: after(
          'statefulset-controller',
          create(pods, 'web-0', { metadata: { ownerReferences: [foreignOwner] } }),
          change(statefulSets, 'web', { spec: { replicas: 1 } }),
        ),
        shows: /"replicas":0/,
        requestsMax: usualAttempts,
      },
    },
  },
  'job-controller': {
    attemptsPerHour: attemptsUpToMinute,
    states: {
      'pods that always fail': {
        start: after('job-controller', change(jobs, 'web', { spec: { parallelism: 1, backoffLimit: 100 } })),
        others: failPods,
        shows: /"failed":1\d/,
        // A creation, the removal of the finalizer, and three status updates.
        requestsMax: 5 * attemptsWithBackoff(10_000, 600_000),
      },
    },
  },
  'cronjob-controller': {
    ...usual,
    states: {
      'an invalid schedule': {
        start: after('cronjob-controller', change(cronJobs, 'web', { spec: { schedule: 'never' } })),
        shows: /UnparseableSchedule/,
        requestsMax: 0,
      },
      'a Job that never ends': {
        start: after('cronjob-controller', change(cronJobs, 'web', { spec: { schedule: '* * * * *' } })),
        shows: /JobAlreadyActive/,
        requestsMax: attemptsEvery(60),
      },
    },
  },
  'ttl-after-finished-controller': {
    ...usual,
    states: {
      'a finalizer on an expired Job': {
        start: after('ttl-after-finished-controller', changeAll(jobs, { metadata: held })),
        shows: /deletionTimestamp/,
        requestsMax: 0,
      },
    },
  },
  'horizontal-pod-autoscaler-controller': {
    attemptsPerHour: attemptsEvery(15),
    states: {
      'a missing target': {
        start: after('horizontal-pod-autoscaler-controller', scaleTarget('absent')),
        shows: /FailedGetScale/,
        requestsMax: attemptsEvery(15),
      },
      'missing metrics': {
        start: after('horizontal-pod-autoscaler-controller', scaleTarget('web'), ({ server }) =>
          server.documents.clear(),
        ),
        shows: /FailedGetResourceMetric/,
        requestsMax: 2 * attemptsEvery(15),
      },
    },
  },
  'disruption-controller': {
    ...usual,
    states: {
      'a pod whose owner cannot be scaled': {
        start: after(
          'disruption-controller',
          change(podDisruptionBudgets, 'web', { spec: { minAvailable: '50%' } }),
          changeAll(pods, { metadata: { ownerReferences: [foreignOwner] } }),
        ),
        shows: /SyncFailed/,
        requestsMax: 0,
      },
    },
  },
};

const cleanupCases: Readonly<Record<string, StuckCase>> = {
  'namespace-controller': {
    attemptsPerHour: attemptsUpToMinute,
    states: {
      'content with a finalizer': {
        start: terminatingNamespace(create(configMaps, 'held', { metadata: held })),
        shows: /SomeFinalizersRemain/,
        // Upstream lists every resource every eight seconds. Here that is one list, and a whole attempt in five minutes.
        requestsMax: attemptsEvery(8) + 14 * attemptsEvery(300),
      },
      'a pod that does not terminate': {
        start: terminatingNamespace(create(pods, 'web', { metadata: held, spec: { nodeName: 'lost' } })),
        shows: /pods. has 1 resource instances/,
        requestsMax: attemptsEvery(8) + 14 * attemptsEvery(300),
      },
      'an API group that is down': {
        start: terminatingNamespace(({ server }) => {
          server.documents.set('/apis', {
            kind: 'APIGroupList',
            groups: [{ name: 'down.example.com', versions: [{ version: 'v1' }] }],
          });
        }),
        shows: /DiscoveryFailed/,
        requestsMax: 8 * attemptsUpToMinute,
      },
    },
  },
  'garbage-collector-controller': {
    // Upstream repeats discovery every 30 seconds.
    attemptsPerHour: attemptsEvery(30),
    states: {
      'an owner of an unknown kind': {
        start: inOrder(
          serveOnly(configMaps),
          create(configMaps, 'owned', { metadata: { ownerReferences: [foreignOwner] } }),
        ),
        shows: /"name":"owned"/,
        requestsMax: 3 * attemptsEvery(30) + usualAttempts,
      },
    },
  },
  'pod-garbage-collector-controller': {
    attemptsPerHour: attemptsEvery(20),
    states: {
      'a finalizer on the pod of a deleted node': {
        start: create(pods, 'lost', { metadata: held, spec: { nodeName: 'gone' }, status: { phase: 'Running' } }),
        shows: /DeletionByPodGC/,
        requestsMax: 0,
      },
    },
  },
  'resourcequota-controller': {
    attemptsPerHour: sidecarAttempts + attemptsEvery(300),
    states: {
      'a resource that does not exist': {
        start: inOrder(
          serveOnly(pods),
          create(resourceQuotas, 'few', { spec: { hard: { 'count/things.example.com': '1' } }, status: {} }),
        ),
        shows: /"status":\{"hard"/,
        requestsMax: 3 * attemptsEvery(300),
      },
    },
  },
  'storage-version-migrator-controller': {
    ...usual,
    states: {
      'a resource that does not exist': {
        start: inOrder(
          serveOnly(pods),
          create(migrationsIn(defaultFeatures), 'things', {
            spec: { resource: { group: 'example.com', resource: 'things' } },
            status: {},
          }),
        ),
        shows: /does not exist in discovery/,
        requestsMax: 0,
      },
    },
  },
};

const nodeCases: Readonly<Record<string, StuckCase>> = {
  'node-lifecycle-controller': {
    attemptsPerHour: attemptsEvery(5),
    states: {
      'nodes without heartbeats': {
        start: after('node-lifecycle-controller'),
        shows: /NodeStatusUnknown/,
        requestsMax: 0,
      },
    },
  },
  'taint-eviction-controller': {
    attemptsPerHour: attemptsUpToMinute,
    states: {
      'evicted pods that do not terminate': {
        start: after('taint-eviction-controller', changeAll(pods, { metadata: held })),
        shows: /DeletionByTaintManager/,
        requestsMax: 0,
      },
    },
  },
  'device-taint-eviction-controller': usual,
  'ttl-controller': usual,
  'node-ipam-controller': {
    ...usual,
    states: {
      'a full range': {
        start: inOrder(
          create(nodes, 'greedy', { spec: { podCIDR: '10.244.0.0/16', podCIDRs: ['10.244.0.0/16'] } }),
          create(nodes, 'late'),
        ),
        shows: /CIDRNotAvailable/,
        requestsMax: 0,
      },
    },
  },
  'endpoints-controller': usual,
  'endpointslice-controller': usual,
  'endpointslice-mirroring-controller': usual,
  'service-cidr-controller': {
    ...usual,
    states: {
      'a deleted range that is in use': {
        start: inOrder(
          create(serviceCidrs, 'more', {
            metadata: { ...deleted, finalizers: ['networking.k8s.io/service-cidr-finalizer'] },
            spec: { cidrs: ['10.97.0.0/24'] },
          }),
          create(ipAddresses, '10.97.0.5', {
            metadata: { labels: { 'ipaddress.kubernetes.io/managed-by': 'ipallocator.k8s.io' } },
          }),
        ),
        shows: /Terminating/,
        requestsMax: 0,
      },
    },
  },
};

const storageCases: Readonly<Record<string, StuckCase>> = {
  'persistentvolume-binder-controller': {
    attemptsPerHour: attemptsEvery(15),
    states: {
      'a claim without a volume': {
        start: pendingClaim({ storageClassName: '' }),
        shows: /FailedBinding/,
        requestsMax: 0,
      },
      'a missing class': {
        start: pendingClaim({ storageClassName: 'absent' }),
        shows: /ProvisioningFailed/,
        requestsMax: 0,
      },
      'a missing provisioner': {
        start: inOrder(
          create(storageClasses, 'disks', { provisioner: 'disk.com' }),
          pendingClaim({ storageClassName: 'disks' }),
        ),
        shows: /ExternalProvisioning/,
        requestsMax: 0,
      },
      'a volume that cannot be deleted': {
        start: create(persistentVolumes, 'one', {
          spec: {
            persistentVolumeReclaimPolicy: 'Delete',
            claimRef: { namespace: 'default', name: 'gone', uid: 'gone' },
          },
          status: { phase: 'Bound' },
        }),
        shows: /VolumeFailedDelete/,
        requestsMax: 0,
      },
    },
  },
  'persistentvolume-attach-detach-controller': {
    attemptsPerHour: attemptsWithBackoff(5, 122_000),
    states: {
      'a driver that cannot attach': {
        start: after('persistentvolume-attach-detach-controller'),
        others: (cluster) => {
          if (cluster.server.all(volumeAttachments).some(({ status }) => status?.attachError === undefined)) {
            changeAll(volumeAttachments, { status: { attached: false, attachError: { message: 'no disk' } } })(cluster);
          }
        },
        shows: /FailedAttachVolume/,
        requestsMax: 0,
      },
    },
  },
  'persistentvolume-expander-controller': usual,
  'folder-provisioner-controller': {
    attemptsPerHour: sidecarAttempts,
    states: {
      'a missing data source': {
        start: after(
          'folder-provisioner-controller',
          change(persistentVolumeClaims, 'data', {
            spec: { dataSource: { kind: 'PersistentVolumeClaim', name: 'absent' } },
          }),
        ),
        shows: /ProvisioningFailed/,
        requestsMax: sidecarAttempts,
      },
    },
  },
  'volumesnapshot-controller': {
    attemptsPerHour: sidecarAttempts,
    states: {
      'a missing claim': {
        start: after('volumesnapshot-controller', remove(persistentVolumeClaims, 'data')),
        shows: /"error":\{/,
        requestsMax: sidecarAttempts,
      },
      'a missing class': {
        start: after('volumesnapshot-controller', remove(volumeSnapshotClasses, 'standard')),
        shows: /"error":\{/,
        requestsMax: sidecarAttempts,
      },
    },
  },
  'folder-snapshotter-controller': {
    attemptsPerHour: sidecarAttempts,
    states: {
      'a missing volume': {
        start: after(
          'folder-snapshotter-controller',
          change(volumeSnapshotContents, 'snapcontent-first', { spec: { source: { volumeHandle: 'absent' } } }),
        ),
        shows: /"error":\{/,
        requestsMax: sidecarAttempts,
      },
    },
  },
  'ephemeral-volume-controller': {
    ...usual,
    states: {
      'a claim of another owner in the way': {
        start: after('ephemeral-volume-controller', create(persistentVolumeClaims, 'user-scratch', { spec: request })),
        shows: /FailedBinding/,
        requestsMax: 0,
      },
    },
  },
  'resourceclaim-controller': {
    ...usual,
    states: {
      'a missing template': {
        start: create(pods, 'user', {
          spec: { resourceClaims: [{ name: 'gpu', resourceClaimTemplateName: 'absent' }] },
        }),
        shows: /FailedResourceClaimCreation/,
        requestsMax: 0,
      },
    },
  },
  'persistentvolumeclaim-protection-controller': {
    ...usual,
    states: {
      'a deleted claim that is in use': {
        start: after(
          'persistentvolumeclaim-protection-controller',
          change(persistentVolumeClaims, 'data', { metadata: { finalizers: ['kubernetes.io/pvc-protection'] } }),
          remove(persistentVolumeClaims, 'data'),
        ),
        shows: /deletionTimestamp/,
        requestsMax: 0,
      },
    },
  },
  'persistentvolume-protection-controller': usual,
  'volumeattributesclass-protection-controller': usual,
};

const accountCases: Readonly<Record<string, StuckCase>> = {
  'serviceaccount-controller': usual,
  'serviceaccount-token-controller': usual,
  'legacy-serviceaccount-token-cleaner-controller': { attemptsPerHour: 1 },
  'root-ca-certificate-publisher-controller': usual,
  'kube-apiserver-serving-clustertrustbundle-publisher-controller': usual,
  'podcertificaterequest-cleaner-controller': usual,
  'certificatesigningrequest-approving-controller': usual,
  'certificatesigningrequest-signing-controller': {
    ...usual,
    states: {
      'a request that cannot be parsed': {
        start: create(certificateSigningRequests, 'broken', {
          spec: { request: 'AAAA', signerName: signers.kubeletServing, usages: ['server auth'] },
          status: { conditions: [{ type: 'Approved', status: 'True' }] },
        }),
        shows: /"name":"broken"/,
        requestsMax: 0,
      },
    },
  },
  'certificatesigningrequest-cleaner-controller': usual,
  'clusterrole-aggregation-controller': usual,
  'validatingadmissionpolicy-status-controller': usual,
  'bootstrap-signer-controller': usual,
  'token-cleaner-controller': usual,
};

/** One case for each controller, by its name. */
export const stuckCases = { ...workloadCases, ...cleanupCases, ...nodeCases, ...storageCases, ...accountCases };
