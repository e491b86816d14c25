/** The Kubernetes version of a component and its feature gates. */
import {
  defaultKubernetesVersion,
  isAtLeast,
  kubernetesVersions,
  type KubernetesVersion,
} from '../../base/kubernetes-version.ts';

/** The stage and the default of a gate. `ga` gates are locked, as are the deprecated `lockedOn` and `lockedOff`. */
export type GateState =
  | 'alpha'
  | 'betaOff'
  | 'beta'
  | 'gaUnlocked'
  | 'ga'
  | 'deprecated'
  | 'lockedOn'
  | 'deprecatedOff'
  | 'lockedOff'
  | 'removed';

/** The state of a gate from each version on. The gate does not exist before its first entry. */
export type GateHistory = Readonly<Partial<Record<KubernetesVersion, GateState>>>;

/** The gates that code checks. fixed-gates.ts lists all others. */
export const switchableGates = {
  AllowUnsafeMalformedObjectDeletion: { '1.34': 'alpha', '1.37': 'beta' },
  AuthorizePodWebsocketUpgradeCreatePermission: { '1.35': 'beta' },
  CRDObservedGenerationTracking: { '1.35': 'betaOff', '1.36': 'beta' },
  CSIServiceAccountTokenSecrets: { '1.35': 'beta', '1.36': 'ga' },
  ClearingNominatedNodeNameAfterBinding: { '1.34': 'alpha', '1.35': 'beta' },
  ClusterTrustBundle: { '1.34': 'betaOff', '1.37': 'ga' },
  ClusterTrustBundleProjection: { '1.34': 'betaOff', '1.37': 'ga' },
  ComponentFlagz: { '1.34': 'alpha', '1.36': 'beta' },
  ComponentStatusz: { '1.34': 'alpha', '1.36': 'beta' },
  ConstrainedImpersonation: { '1.35': 'alpha', '1.36': 'beta' },
  ContainerRestartRules: { '1.34': 'alpha', '1.35': 'beta' },
  DRAConsumableCapacity: { '1.34': 'alpha', '1.36': 'beta' },
  DRADeviceBindingConditions: { '1.34': 'alpha', '1.36': 'beta' },
  DRADeviceTaintRules: { '1.35': 'alpha', '1.36': 'betaOff', '1.37': 'ga' },
  DRADeviceTaints: { '1.34': 'alpha', '1.36': 'beta', '1.37': 'ga' },
  DRAExtendedResource: { '1.34': 'alpha', '1.36': 'beta', '1.37': 'ga' },
  DRAPartitionableDevices: { '1.34': 'alpha', '1.36': 'beta' },
  DRAResourceClaimGranularStatusAuthorization: { '1.36': 'beta' },
  DeploymentReplicaSetTerminatingReplicas: { '1.34': 'alpha', '1.35': 'beta' },
  EnvFiles: { '1.34': 'alpha', '1.35': 'beta' },
  ExcludeAdmissionWebhookVirtualResources: { '1.37': 'beta' },
  HPAConfigurableTolerance: { '1.34': 'alpha', '1.35': 'beta', '1.37': 'ga' },
  HPAGeneration: { '1.37': 'beta' },
  HPAScaleToZero: { '1.34': 'alpha', '1.37': 'beta' },
  HostnameOverride: { '1.34': 'alpha', '1.35': 'beta', '1.37': 'ga' },
  HugepageAwareEviction: { '1.37': 'beta' },
  ImageVolume: { '1.34': 'betaOff', '1.35': 'beta', '1.36': 'ga' },
  InPlacePodLevelResourcesVerticalScaling: { '1.35': 'alpha', '1.36': 'beta' },
  InPlacePodVerticalScalingInitContainers: { '1.36': 'beta', '1.37': 'ga' },
  KubeProxyIPVS: { '1.37': 'deprecated' },
  KubeletInUserNamespace: { '1.34': 'alpha', '1.37': 'beta' },
  ManifestBasedAdmissionControlConfig: { '1.36': 'alpha', '1.37': 'beta' },
  MaxUnavailableStatefulSet: { '1.34': 'alpha', '1.35': 'betaOff', '1.37': 'beta' },
  MemoryQoS: { '1.34': 'alpha', '1.37': 'beta' },
  MutableCSINodeAllocatableCount: { '1.34': 'betaOff', '1.35': 'beta', '1.36': 'ga' },
  MutablePodResourcesForSuspendedJobs: { '1.35': 'alpha', '1.36': 'beta' },
  MutableSchedulingDirectivesForSuspendedJobs: { '1.35': 'alpha', '1.36': 'beta' },
  MutatingAdmissionPolicy: { '1.34': 'betaOff', '1.36': 'gaUnlocked' },
  NativeHistograms: { '1.36': 'alpha', '1.37': 'beta' },
  NodeControllerLeaseCircuitBreaker: { '1.37': 'beta' },
  NodeDeclaredFeatures: { '1.35': 'alpha', '1.36': 'beta', '1.37': 'ga' },
  PersistentVolumeClaimUnusedSinceTime: { '1.36': 'alpha', '1.37': 'beta' },
  PodCertificateRequest: { '1.34': 'alpha', '1.35': 'betaOff', '1.37': 'ga' },
  PodLevelResourcesFixDefaulting: { '1.37': 'beta' },
  PodLevelResourcesFixKubeletQOSClass: { '1.37': 'beta' },
  PodTopologyLabelsAdmission: { '1.34': 'alpha', '1.35': 'beta' },
  PodsAPI: { '1.36': 'alpha', '1.37': 'beta' },
  RelaxedServiceNameValidation: { '1.34': 'alpha', '1.36': 'beta', '1.37': 'ga' },
  ResourceHealthStatus: { '1.34': 'alpha', '1.36': 'beta' },
  RestartAllContainersOnContainerExits: { '1.35': 'alpha', '1.36': 'beta' },
  SELinuxMount: { '1.34': 'betaOff', '1.37': 'ga' },
  StaleControllerConsistencyHPA: { '1.37': 'beta' },
  StorageCapacityScoring: { '1.34': 'alpha', '1.37': 'beta' },
  StorageVersionMigrator: { '1.34': 'alpha', '1.35': 'betaOff', '1.37': 'ga' },
  StrictIPCIDRValidation: { '1.34': 'alpha', '1.36': 'beta' },
  VolumeLimitScaling: { '1.35': 'alpha', '1.37': 'beta' },
  WatchListCompression: { '1.37': 'beta' },
} as const satisfies Readonly<Record<string, GateHistory>>;

export type GateName = keyof typeof switchableGates;

export function isSwitchable(name: string): name is GateName {
  return Object.hasOwn(switchableGates, name);
}

export type GateOverrides = Readonly<Partial<Record<GateName, boolean>>>;

/** Returns undefined if the version does not have the gate. */
export function gateStateIn(history: GateHistory, version: KubernetesVersion): GateState | undefined {
  const since = kubernetesVersions.findLast((each) => isAtLeast(version, each) && history[each] !== undefined);
  const state = since === undefined ? undefined : history[since];
  return state === 'removed' ? undefined : state;
}

export function isOnByDefault(state: GateState | undefined): boolean {
  return state === 'beta' || state === 'gaUnlocked' || state === 'ga' || state === 'deprecated' || state === 'lockedOn';
}

/** Immutable. Pass it as an argument: control planes of different versions can run in one process. */
export class Features {
  readonly version: KubernetesVersion;
  readonly overrides: GateOverrides;
  /**
   * The oldest version that must be able to read new objects: by default the previous one, to allow a rollback.
   * Undefined if that is older than all supported versions.
   */
  readonly minCompatibilityVersion: KubernetesVersion | undefined;
  readonly #enabled: ReadonlySet<string>;
  /** Does not validate the overrides. Use `readFeatures` for user input. */
  constructor(
    version: KubernetesVersion = defaultKubernetesVersion,
    overrides: GateOverrides = {},
    minCompatibilityVersion?: KubernetesVersion,
  ) {
    this.minCompatibilityVersion =
      minCompatibilityVersion ?? kubernetesVersions[kubernetesVersions.indexOf(version) - 1];
    this.version = version;
    this.overrides = overrides;
    const gates = Object.keys(switchableGates) as readonly GateName[];
    this.#enabled = new Set(
      gates.filter((gate) => overrides[gate] ?? isOnByDefault(gateStateIn(switchableGates[gate], version))),
    );
  }
  enabled(gate: GateName): boolean {
    return this.#enabled.has(gate);
  }
  /** For changes that upstream made without a gate. */
  atLeast(version: KubernetesVersion): boolean {
    return isAtLeast(this.version, version);
  }
}

export const defaultFeatures: Features = new Features();

/** Caches a value that is built from the features, such as a kind's behavior or a CEL environment. */
export function perFeatures<T extends object>(build: (features: Features) => T): (features?: Features) => T {
  const built = new WeakMap<Features, T>();
  return (features = defaultFeatures) => {
    const value = built.get(features) ?? build(features);
    built.set(features, value);
    return value;
  };
}
