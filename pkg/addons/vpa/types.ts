import type { Resource } from '../../client/resource.ts';
import type { ObjectMeta } from '../../generated/types/meta-v1.ts';
import type { CrossVersionObjectReference } from '../../generated/types/autoscaling-v1.ts';
import type { ConditionLike } from '../../api/meta/conditions.ts';

/** Quantities by resource name, as users write them. */
export type Quantities = Readonly<Record<string, string | number>>;

export interface ContainerPolicy {
  /** `*` is for containers without a policy of their own. */
  readonly containerName?: string;
  readonly mode?: 'Auto' | 'Off';
  readonly minAllowed?: Quantities;
  readonly maxAllowed?: Quantities;
  readonly controlledResources?: readonly string[];
  readonly controlledValues?: 'RequestsAndLimits' | 'RequestsOnly';
  readonly oomBumpUpRatio?: string | number;
  readonly oomMinBumpUp?: string | number;
  readonly memoryAggregationIntervalSeconds?: number;
  readonly memoryAggregationIntervalCount?: number;
  readonly startupBoost?: object;
}

export interface EvictionRequirement {
  readonly resources: readonly string[];
  readonly changeRequirement: 'TargetHigherThanRequests' | 'TargetLowerThanRequests';
}

export const updateModes = ['Auto', 'InPlaceOrRecreate', 'Initial', 'Off', 'Recreate'] as const;

export interface UpdatePolicy {
  /** A mode that is not in `updateModes` passes the schema but is rejected. */
  readonly updateMode?: string;
  readonly minReplicas?: number;
  readonly evictAfterOOMSeconds?: number;
  readonly evictionRequirements?: readonly EvictionRequirement[];
}

export interface ContainerRecommendation {
  readonly containerName: string;
  readonly lowerBound?: Quantities;
  readonly target: Quantities;
  readonly uncappedTarget?: Quantities;
  readonly upperBound?: Quantities;
}

export interface AutoscalerStatus {
  readonly conditions?: readonly ConditionLike[];
  readonly observedGeneration?: number;
  readonly recommendation?: { readonly containerRecommendations?: readonly ContainerRecommendation[] };
}

export interface VerticalPodAutoscaler {
  readonly apiVersion: 'autoscaling.k8s.io/v1';
  readonly kind: 'VerticalPodAutoscaler';
  readonly metadata: ObjectMeta;
  readonly spec: {
    readonly targetRef?: CrossVersionObjectReference;
    readonly updatePolicy?: UpdatePolicy;
    readonly resourcePolicy?: { readonly containerPolicies?: readonly ContainerPolicy[] };
    readonly recommenders?: readonly { readonly name: string }[];
    readonly startupBoost?: object;
  };
  readonly status?: AutoscalerStatus;
}

/** The stored form of a histogram. Weights are whole numbers, the largest 10000; `totalWeight` is their real sum. */
export interface HistogramCheckpoint {
  readonly referenceTimestamp?: string | null;
  readonly bucketWeights?: Readonly<Record<string, number>>;
  readonly totalWeight?: number;
}

export interface CheckpointStatus {
  readonly version?: string;
  readonly lastUpdateTime?: string | null;
  readonly firstSampleStart?: string | null;
  readonly lastSampleStart?: string | null;
  readonly totalSamplesCount?: number;
  readonly cpuHistogram?: HistogramCheckpoint;
  readonly memoryHistogram?: HistogramCheckpoint;
}

export interface VerticalPodAutoscalerCheckpoint {
  readonly apiVersion: 'autoscaling.k8s.io/v1';
  readonly kind: 'VerticalPodAutoscalerCheckpoint';
  readonly metadata: ObjectMeta;
  readonly spec: { readonly containerName?: string; readonly vpaObjectName?: string };
  readonly status: CheckpointStatus;
}

export const verticalPodAutoscalers: Resource<VerticalPodAutoscaler> = {
  group: 'autoscaling.k8s.io',
  version: 'v1',
  plural: 'verticalpodautoscalers',
  kind: 'VerticalPodAutoscaler',
  namespaced: true,
};

export const checkpoints: Resource<VerticalPodAutoscalerCheckpoint> = {
  group: 'autoscaling.k8s.io',
  version: 'v1',
  plural: 'verticalpodautoscalercheckpoints',
  kind: 'VerticalPodAutoscalerCheckpoint',
  namespaced: true,
};
