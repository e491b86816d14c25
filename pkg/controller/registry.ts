import type { Features, GateName } from '../api/features/features.ts';
import type { KeyPair } from '../base/pki/pem-pair.ts';
import type { ControllerFactory } from './contracts.ts';
import { policyStatusController } from './admissionpolicy/policy-status-controller.ts';
import { bootstrapSignerController, tokenCleanerController } from './bootstrap/bootstrap-controllers.ts';
import { clusterRoleAggregationController } from './clusterroleaggregation/cluster-role-aggregation-controller.ts';
import { cronJobController } from './cronjob/cronjob-controller.ts';
import { csrApprovingController, csrCleaningController, csrSigningController } from './csr/csr-controllers.ts';
import { podCertificateRequestCleaner } from './csr/pod-certificate-request-cleaner.ts';
import { daemonSetController } from './daemonset/daemonset-controller.ts';
import { deploymentController } from './deployment/deployment-controller.ts';
import { deviceTaintEvictionController } from './devicetainteviction/device-taint-eviction-controller.ts';
import { disruptionController } from './disruption/disruption-controller.ts';
import { endpointsController } from './endpoints/endpoints-controller.ts';
import { endpointSliceController } from './endpointslice/endpointslice-controller.ts';
import { endpointSliceMirroringController } from './endpointslice/mirroring-controller.ts';
import { garbageCollector } from './garbagecollector/garbage-collector.ts';
import { jobController } from './job/job-controller.ts';
import { ttlAfterFinishedController } from './job/ttl-after-finished-controller.ts';
import { namespaceController } from './namespace/namespace-controller.ts';
import { nodeIpamController, type NodeIpamOptions } from './nodeipam/node-ipam-controller.ts';
import { nodeLifecycleController } from './nodelifecycle/node-lifecycle-controller.ts';
import { podAutoscalerController } from './podautoscaler/pod-autoscaler-controller.ts';
import { podGcController } from './podgc/pod-gc-controller.ts';
import { replicaSetController } from './replicaset/replicaset-controller.ts';
import { replicationController } from './replicaset/replication-controller.ts';
import { resourceClaimController } from './resourceclaim/resource-claim-controller.ts';
import { resourceQuotaController } from './resourcequota/resource-quota-controller.ts';
import { rootCaPublisher } from './rootca/root-ca-publisher.ts';
import { trustBundlePublisher } from './rootca/trust-bundle-publisher.ts';
import { serviceAccountController } from './serviceaccount/service-account-controller.ts';
import { legacyTokenCleaner } from './serviceaccounttoken/legacy-token-cleaner.ts';
import { tokenController } from './serviceaccounttoken/token-controller.ts';
import { serviceCidrController } from './servicecidr/service-cidr-controller.ts';
import { directorySnapshotterController } from './snapshot/directory-snapshotter.ts';
import { snapshotDirectories } from './snapshot/snapshot-directories.ts';
import { volumeSnapshotController } from './snapshot/snapshot-controller.ts';
import { statefulSetController } from './statefulset/statefulset-controller.ts';
import { storageVersionMigrator } from './storageversionmigrator/storage-version-migrator.ts';
import { taintEvictionController } from './tainteviction/taint-eviction-controller.ts';
import { ttlController } from './ttl/ttl-controller.ts';
import type { Tuning } from './tuning.ts';
import { attachDetachController } from './volume/attach-detach-controller.ts';
import { volumeBinderController } from './volume/binder-controller.ts';
import { ephemeralVolumeController } from './volume/ephemeral-volume-controller.ts';
import { expanderController } from './volume/expander-controller.ts';
import { directoryProvisionerController } from './volume/directory-provisioner.ts';
import {
  attributesClassProtectionController,
  claimProtectionController,
  volumeProtectionController,
} from './volume/protection-controllers.ts';

/** The configuration of all controllers, from the flags of the controller manager. */
export interface ControllerOptions extends NodeIpamOptions, Tuning {
  readonly allocateNodeCidrs: boolean;
  /** The PEM bundle that pods use to verify the API server. Defaults to the CA from the kubeconfig. */
  readonly rootCaPem: string | undefined;
  /** PEM of the private key that signs the tokens in service account Secrets. */
  readonly serviceAccountKeyPem: string | undefined;
  /** CAs by signer name. */
  readonly authorities: Readonly<Record<string, KeyPair>>;
  readonly signingDurationMs: number;
  readonly endpointsPerSliceMax: number;
  readonly nodeMonitorPeriodMs: number;
  readonly nodeMonitorGraceMs: number;
  readonly nodeStartupGraceMs: number;
  readonly nodeEvictionRate: number;
  readonly secondaryNodeEvictionRate: number;
  readonly largeClusterSize: number;
  readonly unhealthyZoneShare: number;
  readonly terminatedPodsMax: number;
  readonly legacyTokenPeriodMs: number;
  /** The number of objects that are synced concurrently, by controller name. Each controller has a default. */
  readonly workers: Readonly<Record<string, number>>;
  /** The Kubernetes version and the feature gates. */
  readonly features: Features;
}

export interface ControllerEntry {
  readonly name: string;
  /** The name that --controllers accepted before version 1.28. */
  readonly alias?: string;
  /** The controller's service account in kube-system. */
  readonly account: string;
  /** The controller starts only when --controllers names it. */
  readonly onDemand?: true;
  /** The controller runs only with this feature gate. */
  readonly gate?: GateName;
  /** Creates the controller, or returns why these options disable it. */
  readonly make: (options: ControllerOptions) => ControllerFactory | { readonly disabledBecause: string };
}

const always = (factory: ControllerFactory) => (): ControllerFactory => factory;

export const controllers: readonly ControllerEntry[] = [
  {
    name: 'serviceaccount-controller',
    alias: 'serviceaccount',
    account: 'service-account-controller',
    make: always(serviceAccountController),
  },
  {
    name: 'serviceaccount-token-controller',
    alias: 'serviceaccount-token',
    account: 'service-account-controller',
    make: ({ serviceAccountKeyPem, rootCaPem }) =>
      serviceAccountKeyPem === undefined
        ? { disabledBecause: 'no --service-account-private-key-file' }
        : tokenController({ signingKeyPem: serviceAccountKeyPem, rootCaPem }),
  },
  {
    name: 'legacy-serviceaccount-token-cleaner-controller',
    alias: 'legacy-service-account-token-cleaner',
    account: 'legacy-service-account-token-cleaner',
    make: ({ legacyTokenPeriodMs }) => legacyTokenCleaner(legacyTokenPeriodMs),
  },
  {
    name: 'root-ca-certificate-publisher-controller',
    alias: 'root-ca-cert-publisher',
    account: 'root-ca-cert-publisher',
    make: ({ rootCaPem }) =>
      rootCaPem === undefined
        ? { disabledBecause: '--root-ca-file is not set and the kubeconfig has no CA' }
        : rootCaPublisher(rootCaPem),
  },
  {
    name: 'kube-apiserver-serving-clustertrustbundle-publisher-controller',
    account: 'kube-apiserver-serving-clustertrustbundle-publisher',
    gate: 'ClusterTrustBundle',
    make: ({ rootCaPem }) =>
      rootCaPem === undefined
        ? { disabledBecause: '--root-ca-file is not set and the kubeconfig has no CA' }
        : trustBundlePublisher(rootCaPem),
  },
  {
    name: 'podcertificaterequest-cleaner-controller',
    account: 'podcertificaterequestcleaner',
    gate: 'PodCertificateRequest',
    make: always(podCertificateRequestCleaner),
  },
  {
    name: 'deployment-controller',
    alias: 'deployment',
    account: 'deployment-controller',
    make: always(deploymentController),
  },
  {
    name: 'replicaset-controller',
    alias: 'replicaset',
    account: 'replicaset-controller',
    make: always(replicaSetController),
  },
  {
    name: 'replicationcontroller-controller',
    alias: 'replicationcontroller',
    account: 'replication-controller',
    make: always(replicationController),
  },
  {
    name: 'endpointslice-controller',
    alias: 'endpointslice',
    account: 'endpointslice-controller',
    make: ({ endpointsPerSliceMax }) => endpointSliceController(endpointsPerSliceMax),
  },
  {
    name: 'endpointslice-mirroring-controller',
    alias: 'endpointslicemirroring',
    account: 'endpointslicemirroring-controller',
    make: always(endpointSliceMirroringController),
  },
  {
    name: 'endpoints-controller',
    alias: 'endpoint',
    account: 'endpoint-controller',
    make: always(endpointsController),
  },
  {
    name: 'node-ipam-controller',
    alias: 'nodeipam',
    account: 'node-controller',
    make: (options) =>
      options.allocateNodeCidrs && options.clusterCidrs.length > 0
        ? nodeIpamController(options)
        : { disabledBecause: '--allocate-node-cidrs is off or --cluster-cidr is not set' },
  },
  {
    name: 'certificatesigningrequest-approving-controller',
    alias: 'csrapproving',
    account: 'certificate-controller',
    make: always(csrApprovingController),
  },
  {
    name: 'certificatesigningrequest-signing-controller',
    alias: 'csrsigning',
    account: 'certificate-controller',
    make: ({ authorities, signingDurationMs }) =>
      Object.keys(authorities).length === 0
        ? { disabledBecause: 'no --cluster-signing-cert-file and --cluster-signing-key-file' }
        : csrSigningController({ authorities, durationMs: signingDurationMs }),
  },
  {
    name: 'certificatesigningrequest-cleaner-controller',
    alias: 'csrcleaner',
    account: 'certificate-controller',
    make: always(csrCleaningController),
  },
  {
    name: 'daemonset-controller',
    alias: 'daemonset',
    account: 'daemon-set-controller',
    make: always(daemonSetController),
  },
  {
    name: 'statefulset-controller',
    alias: 'statefulset',
    account: 'statefulset-controller',
    make: always(statefulSetController),
  },
  { name: 'job-controller', alias: 'job', account: 'job-controller', make: always(jobController) },
  { name: 'cronjob-controller', alias: 'cronjob', account: 'cronjob-controller', make: always(cronJobController) },
  {
    name: 'ttl-after-finished-controller',
    alias: 'ttl-after-finished',
    account: 'ttl-after-finished-controller',
    make: always(ttlAfterFinishedController),
  },
  {
    name: 'namespace-controller',
    alias: 'namespace',
    account: 'namespace-controller',
    make: always(namespaceController),
  },
  {
    name: 'node-lifecycle-controller',
    alias: 'nodelifecycle',
    account: 'node-controller',
    make: (options) =>
      nodeLifecycleController({
        monitorPeriodMs: options.nodeMonitorPeriodMs,
        graceMs: options.nodeMonitorGraceMs,
        startupGraceMs: options.nodeStartupGraceMs,
        perSecond: options.nodeEvictionRate,
        secondaryPerSecond: options.secondaryNodeEvictionRate,
        largeClusterSize: options.largeClusterSize,
        unhealthyShare: options.unhealthyZoneShare,
      }),
  },
  { name: 'taint-eviction-controller', account: 'node-controller', make: always(taintEvictionController) },
  {
    name: 'device-taint-eviction-controller',
    account: 'device-taint-eviction-controller',
    gate: 'DRADeviceTaints',
    make: ({ features }) => deviceTaintEvictionController(features.enabled('DRADeviceTaintRules')),
  },
  {
    name: 'pod-garbage-collector-controller',
    alias: 'podgc',
    account: 'pod-garbage-collector',
    make: ({ terminatedPodsMax }) => podGcController(terminatedPodsMax),
  },
  {
    name: 'disruption-controller',
    alias: 'disruption',
    account: 'disruption-controller',
    make: always(disruptionController),
  },
  {
    name: 'horizontal-pod-autoscaler-controller',
    alias: 'horizontalpodautoscaling',
    account: 'horizontal-pod-autoscaler',
    make: always(podAutoscalerController),
  },
  {
    name: 'persistentvolume-binder-controller',
    alias: 'persistentvolume-binder',
    account: 'persistent-volume-binder',
    make: always(volumeBinderController),
  },
  {
    name: 'persistentvolume-attach-detach-controller',
    alias: 'attachdetach',
    account: 'attachdetach-controller',
    make: always(attachDetachController),
  },
  {
    name: 'persistentvolume-expander-controller',
    alias: 'persistentvolume-expander',
    account: 'expand-controller',
    make: always(expanderController),
  },
  {
    name: 'folder-provisioner-controller',
    account: 'persistent-volume-binder',
    make: always(directoryProvisionerController([snapshotDirectories])),
  },
  {
    name: 'volumesnapshot-controller',
    alias: 'snapshot-controller',
    account: 'snapshot-controller',
    make: always(volumeSnapshotController),
  },
  {
    name: 'folder-snapshotter-controller',
    account: 'folder-snapshotter',
    make: always(directorySnapshotterController),
  },
  {
    name: 'resourceclaim-controller',
    alias: 'resource-claim-controller',
    account: 'resource-claim-controller',
    make: always(resourceClaimController),
  },
  {
    name: 'ephemeral-volume-controller',
    alias: 'ephemeral-volume',
    account: 'ephemeral-volume-controller',
    make: always(ephemeralVolumeController),
  },
  {
    name: 'persistentvolumeclaim-protection-controller',
    alias: 'pvc-protection',
    account: 'pvc-protection-controller',
    make: always(claimProtectionController),
  },
  {
    name: 'persistentvolume-protection-controller',
    alias: 'pv-protection',
    account: 'pv-protection-controller',
    make: always(volumeProtectionController),
  },
  {
    name: 'volumeattributesclass-protection-controller',
    account: 'volumeattributesclass-protection-controller',
    make: always(attributesClassProtectionController),
  },
  { name: 'ttl-controller', alias: 'ttl', account: 'ttl-controller', make: always(ttlController) },
  { name: 'service-cidr-controller', account: 'service-cidrs-controller', make: always(serviceCidrController) },
  {
    name: 'resourcequota-controller',
    alias: 'resourcequota',
    account: 'resourcequota-controller',
    make: always(resourceQuotaController),
  },
  {
    name: 'clusterrole-aggregation-controller',
    alias: 'clusterrole-aggregation',
    account: 'clusterrole-aggregation-controller',
    make: always(clusterRoleAggregationController),
  },
  {
    name: 'validatingadmissionpolicy-status-controller',
    alias: 'validatingadmissionpolicy-status',
    account: 'validatingadmissionpolicy-status-controller',
    make: always(policyStatusController),
  },
  {
    name: 'storage-version-migrator-controller',
    account: 'storage-version-migrator-controller',
    gate: 'StorageVersionMigrator',
    make: always(storageVersionMigrator),
  },
  {
    name: 'bootstrap-signer-controller',
    alias: 'bootstrapsigner',
    account: 'bootstrap-signer',
    onDemand: true,
    make: always(bootstrapSignerController),
  },
  {
    name: 'token-cleaner-controller',
    alias: 'tokencleaner',
    account: 'token-cleaner',
    onDemand: true,
    make: always(tokenCleanerController),
  },
  // Last in the list, because it reuses the informers that the other controllers requested.
  {
    name: 'garbage-collector-controller',
    alias: 'garbagecollector',
    account: 'generic-garbage-collector',
    make: always(garbageCollector),
  },
];

/** The controllers of Kubernetes 1.36 without an entry above. The manager lists them in a warning when it starts. */
export const unimplementedControllers: readonly string[] = [
  'selinux-warning-controller',
  'storageversion-garbage-collector-controller',
];

/** --controllers also accepts the names of controllers that need an alpha API or a cloud, and their aliases. */
const otherNames = [
  ...['podgroup-protection-controller', 'resourcepoolstatusrequest-controller', 'storage-version-gc'],
  ...['service-lb-controller', 'service', 'node-route-controller', 'route'],
  ...['cloud-node-lifecycle-controller', 'cloud-node-lifecycle'],
];

export class UnknownController extends Error {
  override readonly name = 'UnknownController';
  readonly code = 'UNKNOWN_CONTROLLER';
}

/**
 * Returns the entries that a --controllers list selects: `*` selects all that are not on demand, `name` selects one,
 * `-name` excludes one. Throws UnknownController for a name that Kubernetes does not have.
 */
export function selectControllers(
  entries: readonly ControllerEntry[],
  words: readonly string[],
): readonly ControllerEntry[] {
  const known = new Set([
    ...unimplementedControllers,
    ...otherNames,
    ...entries.flatMap(({ name, alias = name }) => [name, alias]),
  ]);
  for (const word of words) {
    if (word !== '*' && !known.has(word.replace(/^-/, '')))
      throw new UnknownController(`--controllers: "${word}" is not in the list of known controllers`);
  }
  return entries.filter(({ name, alias = name, onDemand }) => {
    if (words.includes(name) || words.includes(alias)) return true;
    if (words.includes(`-${name}`) || words.includes(`-${alias}`)) return false;
    return words.includes('*') && onDemand !== true;
  });
}
