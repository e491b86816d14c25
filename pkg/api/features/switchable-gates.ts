import type { Gate, GateComponent } from './gate.ts';

const apiserver = 'kube-apiserver';
const controllers = 'kube-controller-manager';
const scheduler = 'kube-scheduler';
const kubelet = 'kubelet';
const proxy = 'kube-proxy';

const rows = {
  AllowServiceExternalIPs: { history: { '1.36': 'gaUnlocked' }, components: [proxy] },
  AllowUnsafeMalformedObjectDeletion: { history: { '1.34': 'alpha', '1.37': 'beta' }, components: [apiserver] },
  AtomicWriteVolumeUserFields: { history: { '1.37': 'alpha', '1.38': 'beta' }, components: [apiserver] },
  AuthorizePodWebsocketUpgradeCreatePermission: { history: { '1.35': 'beta', '1.38': 'ga' }, components: [apiserver] },
  CRDObservedGenerationTracking: { history: { '1.35': 'betaOff', '1.36': 'beta' }, components: [apiserver] },
  CSIServiceAccountTokenSecrets: { history: { '1.35': 'beta', '1.36': 'ga' }, components: [apiserver] },
  ClearingNominatedNodeNameAfterBinding: { history: { '1.34': 'alpha', '1.35': 'beta' }, components: [apiserver] },
  ClusterTrustBundle: {
    history: { '1.34': 'betaOff', '1.37': 'ga' },
    components: [apiserver, controllers, kubelet],
    betaApi: { groupVersion: 'certificates.k8s.io/v1beta1' },
  },
  ClusterTrustBundleProjection: { history: { '1.34': 'betaOff', '1.37': 'ga' }, components: [apiserver, kubelet] },
  ComponentFlagz: { history: { '1.34': 'alpha', '1.36': 'beta' }, components: [apiserver] },
  ComponentStatusz: { history: { '1.34': 'alpha', '1.36': 'beta' }, components: [apiserver] },
  ConstrainedImpersonation: { history: { '1.35': 'alpha', '1.36': 'beta' }, components: [apiserver] },
  ContainerRestartRules: { history: { '1.34': 'alpha', '1.35': 'beta' }, components: [apiserver] },
  ContainerStopSignals: { history: { '1.34': 'alpha', '1.38': 'beta' }, components: [apiserver] },
  DRAConsumableCapacity: {
    history: { '1.34': 'alpha', '1.36': 'beta', '1.38': 'gaUnlocked' },
    components: [apiserver],
  },
  DRADeviceBindingConditions: {
    history: { '1.34': 'alpha', '1.36': 'beta', '1.38': 'gaUnlocked' },
    components: [apiserver],
  },
  DRADeviceTaintRules: {
    history: { '1.35': 'alpha', '1.36': 'betaOff', '1.37': 'gaUnlocked', '1.38': 'ga' },
    components: [apiserver, controllers, scheduler],
    betaApi: { groupVersion: 'resource.k8s.io/v1beta2', since: '1.36' },
  },
  DRADeviceTaints: {
    history: { '1.34': 'alpha', '1.36': 'beta', '1.37': 'gaUnlocked', '1.38': 'ga' },
    components: [apiserver, controllers],
  },
  DRAExtendedResource: { history: { '1.34': 'alpha', '1.36': 'beta', '1.37': 'ga' }, components: [apiserver] },
  DRAListTypeAttributes: { history: { '1.36': 'alpha', '1.38': 'beta' }, components: [apiserver] },
  DRANodeAllocatableResources: {
    history: { '1.36': 'alpha', '1.38': 'betaOff' },
    implementedSince: '1.38',
    onWithCompatibility: '1.38',
    components: [apiserver, scheduler, kubelet],
    isDeclared: true,
    declaredAs: 'DRAExtraNodeAllocatableResources',
  },
  DRAOptionalNodeOperations: {
    history: { '1.37': 'alpha', '1.38': 'beta' },
    components: [apiserver, scheduler, kubelet],
    isDeclared: true,
  },
  DRAPartitionableDevices: { history: { '1.34': 'alpha', '1.36': 'beta', '1.38': 'ga' }, components: [apiserver] },
  DRAResourceClaimGranularStatusAuthorization: { history: { '1.36': 'beta' }, components: [apiserver] },
  DefaultPodSysctls: { history: { '1.37': 'alpha', '1.38': 'beta' }, components: [kubelet] },
  DeploymentReplicaSetTerminatingReplicas: {
    history: { '1.34': 'alpha', '1.35': 'beta' },
    components: [apiserver, controllers],
  },
  EmptyDirVolumeMode: { history: { '1.37': 'alpha', '1.38': 'beta' }, components: [apiserver] },
  EnvFiles: { history: { '1.34': 'alpha', '1.35': 'beta', '1.38': 'ga' }, components: [apiserver] },
  ExcludeAdmissionWebhookVirtualResources: { history: { '1.37': 'beta' }, components: [apiserver] },
  GRPCContainerProbeTLS: { history: { '1.37': 'alpha', '1.38': 'beta' }, components: [apiserver] },
  H2CContainerProbe: { history: { '1.37': 'alpha', '1.38': 'beta' }, components: [apiserver] },
  HPAConfigurableTolerance: { history: { '1.34': 'alpha', '1.35': 'beta', '1.37': 'ga' }, components: [apiserver] },
  HPAGeneration: { history: { '1.37': 'beta', '1.38': 'ga' }, components: [apiserver, controllers] },
  HPAScaleToZero: { history: { '1.34': 'alpha', '1.37': 'beta' }, components: [apiserver, controllers] },
  HostnameOverride: { history: { '1.34': 'alpha', '1.35': 'beta', '1.37': 'ga' }, components: [apiserver] },
  HugepageAwareEviction: { history: { '1.37': 'beta' }, components: [kubelet] },
  ImageVolume: { history: { '1.34': 'betaOff', '1.35': 'beta', '1.36': 'ga' }, components: [apiserver] },
  InPlacePodLevelResourcesVerticalScaling: {
    history: { '1.35': 'alpha', '1.36': 'beta', '1.38': 'gaUnlocked' },
    components: [apiserver, kubelet],
    isDeclared: true,
  },
  InPlacePodVerticalScalingInitContainers: {
    history: { '1.36': 'beta', '1.37': 'ga' },
    components: [apiserver, kubelet],
    isDeclared: true,
  },
  InPlacePodVerticalScalingMemoryBackedVolumes: {
    history: { '1.37': 'alpha', '1.38': 'beta' },
    components: [apiserver, kubelet],
    isDeclared: true,
  },
  InPlacePodVerticalScalingSchedulerPreemption: {
    history: { '1.37': 'alpha', '1.38': 'beta' },
    components: [apiserver, scheduler],
  },
  KubeProxyIPVS: { history: { '1.37': 'deprecated' }, components: [proxy] },
  KubeProxyNFTablesLocalhostNodePorts: { history: { '1.37': 'alpha', '1.38': 'beta' }, components: [proxy] },
  KubeletInUserNamespace: { history: { '1.34': 'alpha', '1.37': 'beta' }, components: [kubelet] },
  ManifestBasedAdmissionControlConfig: { history: { '1.36': 'alpha', '1.37': 'beta' }, components: [apiserver] },
  MaxUnavailableStatefulSet: {
    history: { '1.34': 'alpha', '1.35': 'betaOff', '1.37': 'beta' },
    components: [apiserver, controllers],
  },
  MemoryQoS: { history: { '1.34': 'alpha', '1.37': 'beta' }, components: [kubelet] },
  MutableCSINodeAllocatableCount: {
    history: { '1.34': 'betaOff', '1.35': 'beta', '1.36': 'ga' },
    components: [apiserver],
  },
  MutablePodResourcesForSuspendedJobs: { history: { '1.35': 'alpha', '1.36': 'beta' }, components: [apiserver] },
  MutableSchedulingDirectivesForSuspendedJobs: {
    history: { '1.35': 'alpha', '1.36': 'beta' },
    components: [apiserver, controllers],
  },
  MutatingAdmissionPolicy: { history: { '1.34': 'betaOff', '1.36': 'gaUnlocked' }, components: [apiserver] },
  NativeHistograms: {
    history: { '1.36': 'alpha', '1.37': 'beta' },
    components: [apiserver, controllers, scheduler, kubelet, proxy],
  },
  NodeControllerLeaseCircuitBreaker: { history: { '1.37': 'beta' }, components: [apiserver, controllers] },
  NodeDeclaredFeatures: {
    history: { '1.35': 'alpha', '1.36': 'beta', '1.37': 'ga' },
    components: [apiserver, scheduler, kubelet],
  },
  PersistentVolumeClaimUnusedSinceTime: { history: { '1.36': 'alpha', '1.37': 'beta' }, components: [controllers] },
  PodCertificateRequest: {
    history: { '1.34': 'alpha', '1.35': 'betaOff', '1.37': 'ga' },
    components: [apiserver, controllers, kubelet],
    betaApi: { groupVersion: 'certificates.k8s.io/v1beta1', since: '1.35' },
  },
  PodLevelResourcesFixDefaulting: { history: { '1.37': 'beta' }, components: [apiserver] },
  PodLevelResourcesFixKubeletQOSClass: { history: { '1.37': 'beta' }, components: [apiserver, kubelet] },
  PodTopologyLabelsAdmission: { history: { '1.34': 'alpha', '1.35': 'beta' }, components: [apiserver] },
  PodsAPI: { history: { '1.36': 'alpha', '1.37': 'beta' }, components: [kubelet] },
  RelaxedServiceNameValidation: { history: { '1.34': 'alpha', '1.36': 'beta', '1.37': 'ga' }, components: [apiserver] },
  ResourceHealthStatus: { history: { '1.34': 'alpha', '1.36': 'beta' }, components: [apiserver, kubelet] },
  RestartAllContainersOnContainerExits: {
    history: { '1.35': 'alpha', '1.36': 'beta' },
    components: [apiserver, kubelet],
    isDeclared: true,
  },
  SELinuxMount: { history: { '1.34': 'betaOff', '1.37': 'ga' }, components: [apiserver, kubelet] },
  ShardedListAndWatch: { history: { '1.36': 'alpha', '1.38': 'beta' }, components: [apiserver] },
  StaleControllerConsistencyHPA: { history: { '1.37': 'beta' }, components: [controllers] },
  StatefulSetRecreateStrategy: { history: { '1.37': 'alpha', '1.38': 'beta' }, components: [apiserver] },
  StorageCapacityScoring: { history: { '1.34': 'alpha', '1.37': 'beta' }, components: [scheduler] },
  StorageVersionMigrator: {
    history: { '1.34': 'alpha', '1.35': 'betaOff', '1.37': 'ga' },
    components: [apiserver, controllers],
    betaApi: { groupVersion: 'storagemigration.k8s.io/v1beta1', since: '1.35' },
  },
  StrictIPCIDRValidation: { history: { '1.34': 'alpha', '1.36': 'beta', '1.38': 'ga' }, components: [apiserver] },
  VolumeLimitScaling: { history: { '1.35': 'alpha', '1.37': 'beta' }, components: [apiserver, scheduler] },
  WatchListCompression: { history: { '1.37': 'beta' }, components: [apiserver] },
} as const satisfies Readonly<Record<string, Gate>>;

export type GateName = keyof typeof rows;

/** The gates that code checks, sorted by name. fixed-gates.ts lists all others. */
export const switchableGates: Readonly<Record<GateName, Gate>> = rows;

export const switchableGateNames = Object.keys(rows) as readonly GateName[];

export function isSwitchable(name: string): name is GateName {
  return Object.hasOwn(rows, name);
}

/** Whether the gate changes the behavior of the component. */
export function isGateOf(component: GateComponent, name: string): boolean {
  return isSwitchable(name) && switchableGates[name].components.includes(component);
}

/** Returns the name under which a node declares the feature. */
export function declaredName(gate: GateName): string {
  return switchableGates[gate].declaredAs ?? gate;
}
