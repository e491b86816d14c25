import { featuresOfVersion } from '../../../../pkg/api/features/features-of-version.ts';
import { SeededRandom } from '../../../../pkg/base/random.ts';
import type {
  Namespace,
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  Service,
} from '../../../../pkg/generated/types/core-v1.ts';
import type { PodDisruptionBudget } from '../../../../pkg/generated/types/policy-v1.ts';
import type { CSINode, StorageClass } from '../../../../pkg/generated/types/storage-v1.ts';
import { ClusterCache } from '../../../../pkg/scheduler/cluster-cache.ts';
import { type CycleResult, scheduleOne, type Scores } from '../../../../pkg/scheduler/cycle.ts';
import type { Snapshot, WeightedPlugin, NodeRejection } from '../../../../pkg/scheduler/framework/framework.ts';
import { planPreemption, preemptionCandidates } from '../../../../pkg/scheduler/preemption.ts';
import { defaultPlugins, pluginsOf } from '../../../../pkg/scheduler/plugins/registry.ts';
import type { ScoringStrategy } from '../../../../pkg/scheduler/plugins/resource-scoring.ts';
import { volumesOf } from '../../../../pkg/scheduler/testing/volume-view.ts';
import { comparison, type Bench, type Parts } from '../comparison.ts';

interface Question {
  readonly pod: Pod;
  readonly nodes: readonly Node[];
  readonly pods?: readonly Pod[];
  readonly namespaces: readonly Namespace[];
  readonly services?: readonly Service[];
  readonly persistentVolumes?: readonly PersistentVolume[];
  readonly persistentVolumeClaims?: readonly PersistentVolumeClaim[];
  readonly storageClasses?: readonly StorageClass[];
  readonly csiNodes?: readonly CSINode[];
  readonly budgets?: readonly PodDisruptionBudget[];
  readonly scoringStrategy?: Pick<ScoringStrategy, 'type' | 'resources'> & {
    readonly requestedToCapacityRatio?: Pick<ScoringStrategy, 'shape'>;
  };
}

interface Reasons {
  readonly code: string;
  readonly plugin: string;
  readonly reasons?: readonly string[];
}

interface Answer {
  /** Set if the pod was rejected before any node was filtered. */
  readonly refused?: Reasons;
  /** Includes a reason for nodes that upstream skips because the pod names other nodes. */
  readonly refusals?: Readonly<Record<string, Reasons | string>>;
  readonly scores?: Readonly<Record<string, Readonly<Record<string, number>>>>;
  readonly victims?: Readonly<Record<string, { readonly victims: readonly string[]; readonly violations: number }>>;
  readonly nominated?: string;
}

function snapshotOf({ nodes, pods = [], namespaces, services = [], ...storage }: Question): Snapshot {
  const cache = new ClusterCache(
    {
      namespaceLabels: (name) => namespaces.find(({ metadata }) => metadata.name === name)?.metadata.labels ?? {},
      serviceSelectors: (namespace) =>
        services.flatMap(({ metadata, spec }) =>
          metadata.namespace === namespace && spec?.selector !== undefined ? [spec.selector] : [],
        ),
      volumes: volumesOf({
        claims: storage.persistentVolumeClaims ?? [],
        volumes: storage.persistentVolumes ?? [],
        classes: storage.storageClasses ?? [],
        csiNodes: storage.csiNodes ?? [],
      }),
    },
    featuresOfVersion('1.36'),
  );
  for (const node of nodes) cache.setNode(node);
  for (const pod of pods) cache.setPod(pod);
  return cache.snapshot();
}

function pluginsFor({ scoringStrategy: strategy }: Question): readonly WeightedPlugin[] {
  if (strategy === undefined) return defaultPlugins;
  const { type, resources, requestedToCapacityRatio } = strategy;
  return pluginsOf(
    defaultPlugins,
    {
      scoringStrategy: { type, resources, shape: requestedToCapacityRatio?.shape ?? [] },
    },
    featuresOfVersion('1.36'),
  );
}

const codes = { unschedulable: 'Unschedulable', unresolvable: 'UnschedulableAndUnresolvable' } as const;

function reasonsOf({ kind, plugin, reasons }: NodeRejection): Reasons {
  return { code: codes[kind], plugin, reasons: reasons.toSorted() };
}

function refusalParts(refusals: ReadonlyMap<number, NodeRejection>, { nodes }: Snapshot, out: Answer): Parts {
  const ours = [...refusals].map(([place, refusal]) => {
    const name = nodes[place]?.name ?? '';
    const skipped = out.refusals?.[name];
    return [name, typeof skipped === 'string' && refusal.plugin === 'NodeAffinity' ? skipped : reasonsOf(refusal)];
  });
  return { refusals: [Object.fromEntries(ours), out.refusals] };
}

/** Subtracts the lowest score, because a constant offset does not affect the result. */
function scoreParts({ nodes, points }: Scores, upstream: NonNullable<Answer['scores']>): Parts {
  const names = new Set([...points.keys(), ...Object.values(upstream).flatMap(Object.keys)]);
  // The total would include those offsets.
  names.delete('total');
  const level = (values: readonly number[]): readonly number[] => values.map((value) => value - Math.min(...values));
  return Object.fromEntries(
    [...names].map((plugin) => [
      plugin,
      [
        level(nodes.map((_, i) => points.get(plugin)?.[i] ?? 0)),
        level(nodes.map(({ name }) => upstream[name]?.[plugin] ?? 0)),
      ],
    ]),
  );
}

function preemptionParts(question: Question, result: CycleResult, out: Answer): Parts {
  if (result.kind !== 'none' || result.prepared === undefined) return { nominated: [undefined, out.nominated] };
  const input = {
    prepared: result.prepared,
    refusals: result.explanation.refusals,
    budgets: question.budgets ?? [],
    leaving: () => false,
    features: featuresOfVersion('1.36'),
  };
  const planned = planPreemption(input);
  const rooms = preemptionCandidates(input).candidates.map(({ nodeName, victims, violations }) => [
    nodeName,
    { victims: victims.map(({ metadata }) => metadata.name).sort(), violations },
  ]);
  return {
    nominated: [planned.kind === 'plan' ? planned.plan.nodeName : undefined, out.nominated],
    victims: [Object.fromEntries(rooms), out.victims],
  };
}

export const comparisons: Bench['comparisons'] = {
  'scheduler.*': comparison((question: Question, out: Answer): Parts => {
    const snapshot = snapshotOf(question);
    const result = scheduleOne(question.pod, snapshot, pluginsFor(question), new SeededRandom(1));
    const everywhere = result.kind === 'none' ? result.everywhere : undefined;
    if (out.refused !== undefined || everywhere !== undefined)
      return { refused: [everywhere && reasonsOf(everywhere), out.refused] };
    return {
      ...refusalParts(result.explanation.refusals, snapshot, out),
      ...(out.scores === undefined ? {} : scoreParts(result.explanation.scores, out.scores)),
      ...(question.budgets === undefined ? {} : preemptionParts(question, result, out)),
    };
  }),
};
