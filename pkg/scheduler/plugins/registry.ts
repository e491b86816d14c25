import type { Features } from '../../api/features/features.ts';
import type { NodeAffinity } from '../../generated/types/core-v1.ts';
import type { ClusterEvent, Plugin, WeightedPlugin } from '../framework/framework.ts';
import {
  imageLocality,
  imageLocalityWithVolumes,
  nodeName,
  nodePorts,
  nodeUnschedulable,
  schedulingGates,
  taintToleration,
} from './node-basics.ts';
import { balancedAllocation, nodeResourcesBalancedAllocation } from './balanced-allocation.ts';
import { type AffinityScoring, affinityScoring, interPodAffinity } from './inter-pod-affinity.ts';
import { nodeAffinity, nodeAffinityWith } from './node-affinity.ts';
import { nodeDeclaredFeatures } from './node-declared-features.ts';
import { fitWithout, nodeResourcesFit } from './node-resources.ts';
import { choosePlugins, type PluginChanges } from './choose-plugins.ts';
import { type DefaultConstraint, podTopologySpread, podTopologySpreadWith } from './pod-topology-spread.ts';
import { scoringBy, type ScoringStrategy } from './resource-scoring.ts';
import { volumeBinding, volumeBindingWithScoring, volumeRestrictions } from './volume-binding.ts';
import { nodeVolumeLimits, nodeVolumeLimitsWithDriverCheck } from './volume-limits.ts';
import { volumeZone } from './volume-zone.ts';

/** The default profile: the implemented plugins in upstream's order and with its weights. */
export const defaultPlugins: readonly WeightedPlugin[] = [
  { plugin: schedulingGates, weight: 0 },
  { plugin: nodeUnschedulable, weight: 0 },
  { plugin: nodeName, weight: 0 },
  { plugin: taintToleration, weight: 3 },
  { plugin: nodeAffinity, weight: 2 },
  { plugin: nodePorts, weight: 0 },
  { plugin: nodeResourcesFit, weight: 1 },
  { plugin: volumeRestrictions, weight: 0 },
  { plugin: nodeVolumeLimits, weight: 0 },
  { plugin: volumeBinding, weight: 0 },
  { plugin: volumeZone, weight: 0 },
  { plugin: podTopologySpread, weight: 2 },
  { plugin: interPodAffinity, weight: 2 },
  { plugin: nodeResourcesBalancedAllocation, weight: 1 },
  { plugin: imageLocality, weight: 1 },
  { plugin: nodeDeclaredFeatures, weight: 0 },
];

/** Adds the plugin for ResourceClaims in upstream's order. */
export function withDevicePlugin(plugins: readonly WeightedPlugin[], devices: Plugin): readonly WeightedPlugin[] {
  const position = plugins.findIndex(({ plugin }) => plugin === nodeResourcesBalancedAllocation);
  return plugins.toSpliced(position, 0, { plugin: devices, weight: 0 });
}

/** How a profile differs from the default profile. */
export interface PluginSettings {
  readonly plugins?: PluginChanges;
  /** The scoring strategy of NodeResourcesFit. */
  readonly scoringStrategy?: ScoringStrategy;
  /** Resources that NodeResourcesFit does not check. */
  readonly isIgnored?: (resource: string) => boolean;
  /** Extended resources that are backed by a DeviceClass, so that a ResourceClaim can provide them. */
  readonly isClaimable?: (resource: string) => boolean;
  /** The resources of NodeResourcesBalancedAllocation. */
  readonly balancedResources?: readonly string[];
  /** The default constraints of PodTopologySpread, which replace the system defaults. */
  readonly defaultConstraints?: readonly DefaultConstraint[];
  /** The arguments of InterPodAffinity. */
  readonly affinityScoring?: AffinityScoring;
  /** The addedAffinity of NodeAffinity. */
  readonly addedAffinity?: NodeAffinity;
  /** The shape of VolumeBinding. */
  readonly storageShape?: ScoringStrategy['shape'];
}

export function pluginsOf(
  all: readonly WeightedPlugin[],
  settings: PluginSettings,
  features: Features,
): readonly WeightedPlugin[] {
  const configured = all.map(({ plugin, weight }) =>
    plugin === volumeBinding && features.enabled('StorageCapacityScoring')
      ? { plugin: volumeBindingWithScoring(settings.storageShape), weight: 1 }
      : { plugin: withArguments(plugin, settings, features), weight },
  );
  return choosePlugins(configured, settings.plugins ?? {});
}

function withArguments(plugin: Plugin, settings: PluginSettings, features: Features): Plugin {
  const { scoringStrategy, isIgnored, isClaimable, balancedResources, defaultConstraints, addedAffinity } = settings;
  switch (plugin) {
    case nodeResourcesFit:
      return {
        ...plugin,
        ...(isIgnored === undefined && isClaimable === undefined
          ? {}
          : fitWithout(isIgnored ?? (() => false), isClaimable ?? (() => false))),
        ...(scoringStrategy === undefined ? {} : scoringBy(scoringStrategy)),
      };
    case nodeResourcesBalancedAllocation:
      return balancedAllocation(balancedResources, { scoresChange: features.atLeast('1.36') });
    case podTopologySpread:
      return podTopologySpreadWith(defaultConstraints, { ignoresEmptySelectors: !features.atLeast('1.38') });
    case interPodAffinity:
      return settings.affinityScoring === undefined
        ? plugin
        : { ...plugin, ...affinityScoring(settings.affinityScoring) };
    case nodeAffinity:
      return addedAffinity === undefined ? plugin : nodeAffinityWith(addedAffinity);
    case nodeVolumeLimits:
      return features.enabled('VolumeLimitScaling') ? nodeVolumeLimitsWithDriverCheck : plugin;
    case nodeDeclaredFeatures:
      return features.enabled('NodeDeclaredFeatures') ? plugin : { name: plugin.name };
    case imageLocality:
      return features.atLeast('1.37') ? imageLocalityWithVolumes : plugin;
    default:
      return plugin;
  }
}

/** Whether an event may help a pod that these plugins rejected. A plugin without `retryOn` gets all events. */
export function worthRetry(
  plugins: readonly WeightedPlugin[],
  event: ClusterEvent,
  rejectedBy: readonly string[],
): boolean {
  return plugins.some(
    ({ plugin }) =>
      rejectedBy.includes(plugin.name) && (plugin.retryOn === undefined || plugin.retryOn.includes(event)),
  );
}
