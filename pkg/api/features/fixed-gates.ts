import type { GateHistory } from './features.ts';

/** Upstream's gates that no code checks. They are known so that --feature-gates accepts them. */
const rows: readonly { readonly history: GateHistory; readonly names: string }[] = [
  {
    history: { '1.36': 'alpha' },
    names: `
      APIServingWithRoutine CBORServingAndStorage CPUManagerPolicyAlphaOptions CRIListStreaming CSIVolumeHealth
      ClientsAllowCBOR ClientsPreferCBOR CloudControllerManagerWatchBasedRoutesReconciliation
      CloudControllerManagerWebhook ContainerStopSignals ControllerManagerReleaseLeaderElectionLockOnExit
      CrossNamespaceVolumeDataSource DRAListTypeAttributes DRANodeAllocatableResources DRAResourcePoolStatus EventedPLEG
      ImageVolumeWithDigest InPlacePodVerticalScalingExclusiveCPUs InPlacePodVerticalScalingExclusiveMemory
      LoggingAlphaOptions MutablePVNodeAffinity PodLogsQuerySplitStreams QOSReserved ReduceDefaultCrashLoopBackOffDecay
      RuntimeClassInImageCriApi ShardedListAndWatch StorageVersionAPI TaintTolerationComparisonOperators
      TopologyAwareWorkloadScheduling TopologyManagerPolicyAlphaOptions UserNamespacesHostNetworkSupport
      WindowsCPUAndMemoryAffinity WorkloadWithJob
    `,
  },
  {
    history: { '1.36': 'alpha', '1.37': 'betaOff' },
    names: 'DRAWorkloadResourceClaims GenericWorkload PodAndContainerStatsFromCRI PodLevelResourceManagers',
  },
  {
    history: { '1.36': 'alpha', '1.37': 'removed' },
    names: 'GangScheduling WorkloadAwarePreemption',
  },
  {
    history: { '1.36': 'betaOff' },
    names: 'CoordinatedLeaderElection LocalStorageCapacityIsolationFSQuotaMonitoring SchedulerAsyncAPICalls',
  },
  {
    history: { '1.36': 'betaOff', '1.37': 'beta' },
    names: 'ConcurrentWatchObjectDecode',
  },
  {
    history: { '1.36': 'beta' },
    names: `
      APIResponseCompression APIServerIdentity AllowParsingUserUIDFromCertAuth AtomicFIFO
      AuthorizePodWebsocketUpgradeCreatePermission CPUManagerPolicyBetaOptions CRDObservedGenerationTracking
      ClearingNominatedNodeNameAfterBinding ClientsAllowCARotation ClientsAllowTLSCacheGC ComponentFlagz
      ComponentStatusz ConstrainedImpersonation ContainerCheckpoint ContainerRestartRules ContextualLogging
      DRAConsumableCapacity DRADeviceBindingConditions DRAPartitionableDevices
      DRAResourceClaimGranularStatusAuthorization DRASchedulerFilterTimeout DeclarativeValidationBeta
      DeploymentReplicaSetTerminatingReplicas DetectCacheInconsistency EnvFiles ExtendWebSocketsToKubelet
      GracefulNodeShutdown GracefulNodeShutdownBasedOnPodPriority InOrderInformersBatchProcess
      InPlacePodLevelResourcesVerticalScaling KubeletCrashLoopBackOffMax KubeletEnsureSecretPulledImages
      KubeletSeparateDiskGC KubeletServiceAccountTokenForCredentialProviders ListFromCacheSnapshot LoggingBetaOptions
      MatchLabelKeysInPodTopologySpread MatchLabelKeysInPodTopologySpreadSelectorMerge
      MutablePodResourcesForSuspendedJobs MutableSchedulingDirectivesForSuspendedJobs NominatedNodeNameForExpectation
      OpenAPIEnums OpportunisticBatching PodDeletionCost PodLevelResources PodTopologyLabelsAdmission
      PortForwardWebsockets ReloadKubeletClientCAFile ReloadKubeletServerCertificateFile RemoteRequestHeaderUID
      ResourceHealthStatus ResourceHealthStatusMessage RestartAllContainersOnContainerExits
      RotateKubeletServerCertificate SchedulerAsyncPreemption SchedulerPopFromBackoffQ
      ServiceAccountNodeAudienceRestriction SizeBasedListCostEstimate StaleControllerConsistencyDaemonSet
      StaleControllerConsistencyJob StaleControllerConsistencyReplicaSet StaleControllerConsistencyStatefulSet
      StatefulSetSemanticRevisionComparison StorageVersionHash StrictIPCIDRValidation
      StructuredAuthenticationConfigurationEgressSelector StructuredAuthenticationConfigurationJWKSMetrics
      TokenRequestServiceAccountUIDValidation TopologyManagerPolicyBetaOptions TranslateStreamCloseWebsocketRequests
      UnauthenticatedHTTP2DOSMitigation UnknownVersionInteroperabilityProxy UnlockWhileProcessingFIFO WatchList
      WatchListClient WindowsGracefulNodeShutdown
    `,
  },
  {
    history: { '1.36': 'beta', '1.37': 'ga' },
    names: `
      DRADeviceTaints DRAExtendedResource DRAResourceClaimDeviceStatus HPAConfigurableTolerance HostnameOverride
      InPlacePodVerticalScalingInitContainers NodeDeclaredFeatures PLEGOnDemandRelist PodReadyToStartContainersCondition
      RelaxedServiceNameValidation WatchCacheInitializationPostStartHook
    `,
  },
  {
    history: { '1.36': 'beta', '1.37': 'removed' },
    names: 'PreventStaticPodAPIReferences',
  },
  {
    history: { '1.36': 'ga' },
    names: `
      AllowServiceExternalIPs AuthorizeNodeWithSelectors CPUManagerPolicyOptions CRDValidationRatcheting
      CSIServiceAccountTokenSecrets CustomCPUCFSQuotaPeriod CustomResourceFieldSelectors DRAAdminAccess
      DRAPrioritizedList DeclarativeValidation DisableAllocatorDualWrite DynamicResourceAllocation ExecProbeTimeout
      ExternalServiceAccountTokenSigner ImageMaximumGCAge ImageVolume InOrderInformers InPlacePodVerticalScaling
      InformerResourceVersion JobBackoffLimitPerIndex JobManagedBy JobPodReplacementPolicy JobSuccessPolicy
      KubeletCgroupDriverFromCRI KubeletFineGrainedAuthz KubeletPSI KubeletPodResourcesDynamicResources
      KubeletPodResourcesGet KubeletTracing LogarithmicScaleDown MatchLabelKeysInPodAffinity MultiCIDRServiceAllocator
      MutableCSINodeAllocatableCount MutatingAdmissionPolicy NFTablesProxyMode NodeInclusionPolicyInPodTopologySpread
      NodeLogQuery NodeSwap PodLifecycleSleepAction PodLifecycleSleepActionAllowZero PodObservedGenerationTracking
      PodSchedulingReadiness PreferSameTrafficDistribution ProcMountType RecoverVolumeExpansionFailure
      RecursiveReadOnlyMounts RelaxedEnvironmentVariableValidation SELinuxChangePolicy SELinuxMountReadWriteOncePod
      SchedulerQueueingHints SeparateTaintEvictionController ServiceAccountTokenJTI ServiceAccountTokenNodeBinding
      ServiceAccountTokenNodeBindingValidation ServiceAccountTokenPodNodeInfo SupplementalGroupsPolicy SystemdWatchdog
      TopologyManagerPolicyOptions UserNamespacesSupport VolumeAttributesClass WinDSR WinOverlay
    `,
  },
  {
    history: { '1.36': 'ga', '1.37': 'removed' },
    names: `
      APIServerTracing AnonymousAuthConfigurableEndpoints AnyVolumeDataSource AuthorizeWithSelectors BtreeWatchCache
      ConsistentListFromCache OrderedNamespaceDeletion RelaxedDNSSearchValidation ResilientWatchCacheInitialization
      RetryGenerateName SidecarContainers StreamingCollectionEncodingToJSON StreamingCollectionEncodingToProtobuf
      StructuredAuthenticationConfiguration
    `,
  },
  {
    history: { '1.36': 'deprecated' },
    names: `
      AggregatedDiscoveryRemoveBetaType DisableCPUQuotaWithExclusiveCPUs DisableNodeKubeProxyVersion
      KubeletPodResourcesListUseActivePods ServiceCIDRStatusFieldWiping StorageNamespaceIndex
    `,
  },
  {
    history: { '1.36': 'deprecatedOff' },
    names: `
      AllowDNSOnlyNodeCSR AllowInsecureKubeletCertificateSigningRequests AllowOverwriteTerminationGracePeriodSeconds
      ChangeContainerStatusOnKubeletRestart GitRepoVolumeDriver KMSv1
      KubeletRegistrationGetOnExistsOnly SeparateCacheWatchRPC WindowsHostNetwork
    `,
  },
  {
    history: { '1.36': 'deprecatedOff', '1.37': 'lockedOff' },
    names: 'DeclarativeValidationTakeover',
  },
  {
    history: { '1.37': 'alpha' },
    names: `
      APIServerWebhookAuthenticationToken AtomicWriteVolumeUserFields CompositePodGroup
      ConsistentListFromCacheSkipTimeoutFallback DRADerivedAttributes DRADeviceCompatibilityGroups
      DRAOptionalNodeOperations DRAPartitionableDevicesType DefaultPodSysctls EmptyDirVolumeMode EvictionRequestAPI
      GRPCContainerProbeTLS H2CContainerProbe InPlacePodVerticalScalingMemoryBackedVolumes
      InPlacePodVerticalScalingSchedulerPreemption InterPodAffinityHostnameFastPath KubeProxyNFTablesLocalhostNodePorts
      KubeletAllocatedPodsEndpoint NodeLifecycleConditions PodGroupPreemptionPolicy SchedulerPreQueueingHints
      StatefulSetRecreateStrategy VolumeBindMountOptions
    `,
  },
  {
    history: { '1.37': 'betaOff' },
    names: 'DRAFractionalCapacityRange',
  },
  {
    history: { '1.37': 'beta' },
    names: `
      EtcdRangeStream HPAOptimizedSelectorStore NFTablesNetlink WebhookRoundTripLoadBalancing
    `,
  },
];

export const fixedGates: ReadonlyMap<string, GateHistory> = new Map(
  rows.flatMap(({ history, names }) =>
    names
      .trim()
      .split(/\s+/)
      .map((name) => [name, history] as const),
  ),
);
