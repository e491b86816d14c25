/**
 * Fails a request for a gate that would have no effect, because a test of that feature could then pass wrongly. The
 * components themselves only warn, so that a stored cluster with such a gate still starts.
 */
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import { OptionError } from '../../base/option-error.ts';
import { readFeatures } from './read-features.ts';

/** These gates change how fast upstream's components work, or what they log. Objects and pods are the same. */
const tuningGates: ReadonlySet<string> = new Set([
  'APIResponseCompression',
  'APIServingWithRoutine',
  'AllocatorPoolBufferCap',
  'AtomicFIFO',
  'CRIListStreaming',
  'ClientsAllowCBOR',
  'ClientsAllowConnectionPool',
  'ClientsAllowConnectionPoolFailureAvoidance',
  'ClientsAllowTLSCacheGC',
  'ClientsPreferCBOR',
  'ConcurrentWatchObjectDecode',
  'ConsistentGetFromCache',
  'ConsistentListFromCacheSkipTimeoutFallback',
  'ContextualLogging',
  'DetectCacheInconsistency',
  'EtcdRangeStream',
  'EventedPLEG',
  'HPAOptimizedSelectorStore',
  'InOrderInformers',
  'InOrderInformersBatchProcess',
  'InformerResourceVersion',
  'InterPodAffinityHostnameFastPath',
  'ListFromCacheSnapshot',
  'LoggingAlphaOptions',
  'LoggingBetaOptions',
  'NFTablesNetlink',
  'OpenAPIV2LazyBuild',
  'OpportunisticBatching',
  'PLEGOnDemandRelist',
  'SchedulerAsyncAPICalls',
  'SchedulerAsyncPreemption',
  'SchedulerPopFromBackoffQ',
  'SchedulerPreQueueingHints',
  'SeparateCacheWatchRPC',
  'SizeBasedListCostEstimate',
  'StorageNamespaceIndex',
  'SystemdWatchdog',
  'UnlockWhileProcessingFIFO',
  'WatchCacheInitializationPostStartHook',
  'WatchCacheStallResume',
  'WatchFromStorageWithoutPrevKV',
  'WatchListClient',
  'WatchListClientConcurrentDecoding',
]);

export interface FlagValue {
  readonly name: string;
  readonly value?: string | undefined;
}

/** Returns the pairs of a flag such as --feature-gates=A=true,B=false. */
export function pairsOfFlag(flags: readonly FlagValue[], flagName: string): ReadonlyMap<string, string> {
  const pairs = flags.flatMap(({ name, value = '' }) => (name === flagName && value !== '' ? value.split(',') : []));
  return new Map(
    pairs.map((pair) => {
      const [key = '', value = 'true'] = pair.split('=').map((part) => part.trim());
      return [key, value];
    }),
  );
}

/** Throws OptionError for a value that Coxswain does not implement in this version. */
export function requireSupportedGates(gates: ReadonlyMap<string, string>, version: KubernetesVersion): void {
  for (const [name, value] of readFeatures(gates, version).unsupported) {
    if (tuningGates.has(name)) continue;
    throw new OptionError(
      `the feature gate ${name}=${value} is not supported in Kubernetes ${version}; remove it, or choose a gate that "coxswain kube-apiserver --help" does not mark with "no effect"`,
    );
  }
}

/** Like `requireSupportedGates`, for the flags of one or more components. */
export function requireSupportedGateFlags(flags: readonly FlagValue[], version: KubernetesVersion): void {
  for (const flag of flags) requireSupportedGates(pairsOfFlag([flag], 'feature-gates'), version);
}
