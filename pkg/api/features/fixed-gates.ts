import type { GateHistory } from './features.ts';

/** Upstream's gates that no code checks. They are known so that --feature-gates accepts them. */
const rows: readonly { readonly history: GateHistory; readonly names: string }[] = [
  {
    history: { '1.34': 'alpha' },
    names: `
      APIServingWithRoutine CBORServingAndStorage CPUManagerPolicyAlphaOptions CSIVolumeHealth ClientsAllowCBOR
      ClientsPreferCBOR CloudControllerManagerWebhook ContainerStopSignals CrossNamespaceVolumeDataSource EventedPLEG
      InPlacePodVerticalScalingExclusiveCPUs InPlacePodVerticalScalingExclusiveMemory LoggingAlphaOptions
      PodLogsQuerySplitStreams QOSReserved ReduceDefaultCrashLoopBackOffDecay RuntimeClassInImageCriApi
      StorageVersionAPI TopologyManagerPolicyAlphaOptions WindowsCPUAndMemoryAffinity
    `,
  },
  {
    history: { '1.34': 'alpha', '1.35': 'beta' },
    names: 'KubeletCrashLoopBackOffMax KubeletEnsureSecretPulledImages NominatedNodeNameForExpectation',
  },
  {
    history: { '1.34': 'alpha', '1.35': 'gaUnlocked' },
    names: 'InformerResourceVersion',
  },
  {
    history: { '1.34': 'alpha', '1.35': 'removed' },
    names: 'UserNamespacesPodSecurityStandards',
  },
  {
    history: { '1.34': 'alpha', '1.36': 'beta' },
    names: 'UnknownVersionInteroperabilityProxy',
  },
  {
    history: { '1.34': 'alpha', '1.36': 'gaUnlocked' },
    names: 'CustomCPUCFSQuotaPeriod',
  },
  {
    history: { '1.34': 'alpha', '1.36': 'removed' },
    names: 'InTreePluginPortworxUnregister',
  },
  {
    history: { '1.34': 'alpha', '1.37': 'betaOff' },
    names: 'PodAndContainerStatsFromCRI',
  },
  {
    history: { '1.34': 'betaOff' },
    names: 'CoordinatedLeaderElection LocalStorageCapacityIsolationFSQuotaMonitoring SchedulerAsyncAPICalls',
  },
  {
    history: { '1.34': 'betaOff', '1.35': 'beta' },
    names: 'WatchListClient',
  },
  {
    history: { '1.34': 'betaOff', '1.36': 'beta', '1.37': 'ga' },
    names: 'WatchCacheInitializationPostStartHook',
  },
  {
    history: { '1.34': 'betaOff', '1.36': 'ga' },
    names: 'NodeLogQuery',
  },
  {
    history: { '1.34': 'betaOff', '1.36': 'deprecatedOff', '1.37': 'lockedOff' },
    names: 'DeclarativeValidationTakeover',
  },
  {
    history: { '1.34': 'betaOff', '1.37': 'beta' },
    names: 'ConcurrentWatchObjectDecode',
  },
  {
    history: { '1.34': 'beta' },
    names: `
      APIResponseCompression APIServerIdentity AllowParsingUserUIDFromCertAuth CPUManagerPolicyBetaOptions
      ContainerCheckpoint ContextualLogging DRASchedulerFilterTimeout DetectCacheInconsistency GracefulNodeShutdown
      GracefulNodeShutdownBasedOnPodPriority KubeletSeparateDiskGC KubeletServiceAccountTokenForCredentialProviders
      ListFromCacheSnapshot LoggingBetaOptions MatchLabelKeysInPodTopologySpread
      MatchLabelKeysInPodTopologySpreadSelectorMerge OpenAPIEnums PodDeletionCost PodLevelResources
      PortForwardWebsockets ReloadKubeletServerCertificateFile RemoteRequestHeaderUID RotateKubeletServerCertificate
      SchedulerAsyncPreemption SchedulerPopFromBackoffQ ServiceAccountNodeAudienceRestriction SizeBasedListCostEstimate
      StatefulSetSemanticRevisionComparison StorageVersionHash StructuredAuthenticationConfigurationEgressSelector
      TokenRequestServiceAccountUIDValidation TopologyManagerPolicyBetaOptions TranslateStreamCloseWebsocketRequests
      UnauthenticatedHTTP2DOSMitigation WatchList WindowsGracefulNodeShutdown
    `,
  },
  {
    history: { '1.34': 'beta', '1.35': 'ga' },
    names: `
      ImageMaximumGCAge InPlacePodVerticalScaling JobManagedBy PodObservedGenerationTracking
      PreferSameTrafficDistribution SupplementalGroupsPolicy SystemdWatchdog
    `,
  },
  {
    history: { '1.34': 'beta', '1.36': 'gaUnlocked' },
    names: 'DRAPrioritizedList',
  },
  {
    history: { '1.34': 'beta', '1.36': 'ga' },
    names: `
      DRAAdminAccess DeclarativeValidation ExternalServiceAccountTokenSigner InOrderInformers KubeletFineGrainedAuthz
      KubeletPSI KubeletPodResourcesDynamicResources KubeletPodResourcesGet ProcMountType SELinuxChangePolicy
      SELinuxMountReadWriteOncePod UserNamespacesSupport
    `,
  },
  {
    history: { '1.34': 'beta', '1.36': 'deprecated' },
    names: 'DisableCPUQuotaWithExclusiveCPUs',
  },
  {
    history: { '1.34': 'beta', '1.37': 'ga' },
    names: 'DRAResourceClaimDeviceStatus PodReadyToStartContainersCondition',
  },
  {
    history: { '1.34': 'beta', '1.37': 'removed' },
    names: 'PreventStaticPodAPIReferences',
  },
  {
    history: { '1.34': 'gaUnlocked', '1.35': 'ga' },
    names: 'DisableAllocatorDualWrite DynamicResourceAllocation ExecProbeTimeout',
  },
  {
    history: { '1.34': 'gaUnlocked', '1.36': 'ga' },
    names: 'TopologyManagerPolicyOptions VolumeAttributesClass',
  },
  {
    history: { '1.34': 'ga' },
    names: `
      AuthorizeNodeWithSelectors CPUManagerPolicyOptions CRDValidationRatcheting CustomResourceFieldSelectors
      JobBackoffLimitPerIndex JobPodReplacementPolicy JobSuccessPolicy KubeletCgroupDriverFromCRI KubeletTracing
      LogarithmicScaleDown MatchLabelKeysInPodAffinity MultiCIDRServiceAllocator NFTablesProxyMode
      NodeInclusionPolicyInPodTopologySpread NodeSwap PodLifecycleSleepAction PodLifecycleSleepActionAllowZero
      PodSchedulingReadiness RecoverVolumeExpansionFailure RecursiveReadOnlyMounts RelaxedEnvironmentVariableValidation
      SchedulerQueueingHints SeparateTaintEvictionController ServiceAccountTokenJTI ServiceAccountTokenNodeBinding
      ServiceAccountTokenNodeBindingValidation ServiceAccountTokenPodNodeInfo WinDSR WinOverlay
    `,
  },
  {
    history: { '1.34': 'ga', '1.35': 'removed' },
    names: `
      ComponentSLIs CronJobsScheduledAnnotation LoadBalancerIPMode PodIndexLabel ProbeHostPodSecurityStandards
      SizeMemoryBackedVolumes StatefulSetAutoDeletePVC StrictCostEnforcementForVAP StrictCostEnforcementForWebhooks
    `,
  },
  {
    history: { '1.34': 'ga', '1.36': 'removed' },
    names: `
      CSIMigrationPortworx HonorPVReclaimPolicy MemoryManager ServiceTrafficDistribution
      StructuredAuthorizationConfiguration TopologyAwareHints
    `,
  },
  {
    history: { '1.34': 'ga', '1.37': 'removed' },
    names: `
      APIServerTracing AnonymousAuthConfigurableEndpoints AnyVolumeDataSource AuthorizeWithSelectors BtreeWatchCache
      ConsistentListFromCache OrderedNamespaceDeletion RelaxedDNSSearchValidation ResilientWatchCacheInitialization
      RetryGenerateName SidecarContainers StreamingCollectionEncodingToJSON StreamingCollectionEncodingToProtobuf
      StructuredAuthenticationConfiguration
    `,
  },
  {
    history: { '1.34': 'deprecated' },
    names: 'KubeletPodResourcesListUseActivePods StorageNamespaceIndex',
  },
  {
    history: { '1.34': 'deprecated', '1.35': 'lockedOn' },
    names: 'AggregatedDiscoveryRemoveBetaType',
  },
  {
    history: { '1.34': 'deprecated', '1.36': 'lockedOn' },
    names: 'DisableNodeKubeProxyVersion',
  },
  {
    history: { '1.34': 'deprecatedOff' },
    names: `
      AllowDNSOnlyNodeCSR AllowInsecureKubeletCertificateSigningRequests KMSv1 KubeletRegistrationGetOnExistsOnly
      WindowsHostNetwork
    `,
  },
  {
    history: { '1.34': 'deprecatedOff', '1.35': 'lockedOff' },
    names: 'AllowOverwriteTerminationGracePeriodSeconds',
  },
  {
    history: { '1.34': 'deprecatedOff', '1.36': 'lockedOff' },
    names: 'GitRepoVolumeDriver SeparateCacheWatchRPC',
  },
  {
    history: { '1.34': 'deprecatedOff', '1.36': 'removed' },
    names: 'InPlacePodVerticalScalingAllocatedStatus',
  },
  {
    history: { '1.34': 'lockedOff', '1.35': 'removed' },
    names: 'AllowServiceLBStatusOnNonLB',
  },
  {
    history: { '1.34': 'lockedOff', '1.36': 'removed' },
    names: 'WatchFromStorageWithoutResourceVersion',
  },
  {
    history: { '1.35': 'alpha' },
    names: `
      CloudControllerManagerWatchBasedRoutesReconciliation MutablePVNodeAffinity TaintTolerationComparisonOperators
      UserNamespacesHostNetworkSupport
    `,
  },
  {
    history: { '1.35': 'alpha', '1.37': 'betaOff' },
    names: 'GenericWorkload',
  },
  {
    history: { '1.35': 'alpha', '1.37': 'removed' },
    names: 'GangScheduling',
  },
  {
    history: { '1.35': 'beta' },
    names: 'InOrderInformersBatchProcess OpportunisticBatching StructuredAuthenticationConfigurationJWKSMetrics',
  },
  {
    history: { '1.35': 'deprecatedOff' },
    names: 'ChangeContainerStatusOnKubeletRestart',
  },
  {
    history: { '1.36': 'alpha' },
    names: `
      CRIListStreaming ControllerManagerReleaseLeaderElectionLockOnExit DRAListTypeAttributes
      DRANodeAllocatableResources DRAResourcePoolStatus ImageVolumeWithDigest ShardedListAndWatch
      TopologyAwareWorkloadScheduling WorkloadWithJob
    `,
  },
  {
    history: { '1.36': 'alpha', '1.37': 'betaOff' },
    names: 'DRAWorkloadResourceClaims PodLevelResourceManagers',
  },
  {
    history: { '1.36': 'alpha', '1.37': 'removed' },
    names: 'WorkloadAwarePreemption',
  },
  {
    history: { '1.36': 'beta' },
    names: `
      AtomicFIFO ClientsAllowCARotation ClientsAllowTLSCacheGC DeclarativeValidationBeta ExtendWebSocketsToKubelet
      ReloadKubeletClientCAFile ResourceHealthStatusMessage StaleControllerConsistencyDaemonSet
      StaleControllerConsistencyJob StaleControllerConsistencyReplicaSet StaleControllerConsistencyStatefulSet
      UnlockWhileProcessingFIFO
    `,
  },
  {
    history: { '1.36': 'beta', '1.37': 'ga' },
    names: 'PLEGOnDemandRelist',
  },
  {
    history: { '1.36': 'gaUnlocked' },
    names: 'AllowServiceExternalIPs',
  },
  {
    history: { '1.36': 'deprecated' },
    names: 'ServiceCIDRStatusFieldWiping',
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
    names: 'EtcdRangeStream HPAOptimizedSelectorStore NFTablesNetlink WebhookRoundTripLoadBalancing',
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
