import type { Objects, ClusterState } from '../recording/history/cluster-state.ts';
import { sameItems } from './model/reuse.ts';
import { servicesFor, type Model, type ServiceView } from './model/model.ts';
import { cannotStart } from './rules/pod-setup.ts';
import { crash } from './rules/crash-loop.ts';
import { joined } from './rules/rollback.ts';
import { failedJob, failedPod } from './rules/jobs.ts';
import { probeFails } from './rules/probes.ts';
import { inOwnWords } from './rules/not-ready.ts';
import { lostServices } from './rules/services.ts';
import { missingSettings } from './rules/container-config.ts';
import { noImage } from './rules/image-pull.ts';
import { noMachine } from './rules/unschedulable.ts';
import { outOfMemory } from './rules/oom-killed.ts';
import { refusedPods } from './rules/failed-create.ts';
import { stuckRollout } from './rules/rollout.ts';
import type { Cause, Problem } from './rules/problem.ts';
import { troubledMachines } from './rules/nodes.ts';
import { unboundVolume } from './rules/volumes.ts';
import type { Workload } from './model/workloads.ts';

export type { Problem } from './rules/problem.ts';

/** What keeps pods from running. One workload may have several, and none hides another. */
const causes: readonly Cause[] = [
  noImage,
  unboundVolume,
  noMachine,
  missingSettings,
  outOfMemory,
  probeFails,
  crash,
  refusedPods,
  failedJob,
  failedPod,
];

/** What is seen of a cause that none of them knows. */
const consequences: readonly Cause[] = [cannotStart, inOwnWords, stuckRollout];

/** Resources that make workloads, or lead to them. They change all the time, and no cause looks at those of others. */
const ofWorkloads: ReadonlySet<string> = new Set([
  'pods',
  'deployments.apps',
  'replicasets.apps',
  'statefulsets.apps',
  'daemonsets.apps',
  'services',
  'endpoints',
  'endpointslices.discovery.k8s.io',
]);

/** All that causes look at besides their workload: events, claims, quotas, Jobs, machines. */
const surroundingsOf = (cluster: ClusterState): readonly Objects[] =>
  [...cluster.resources].filter((resource) => !ofWorkloads.has(resource)).map((resource) => cluster.of(resource));

interface Result {
  readonly surroundings: readonly Objects[];
  readonly problems: readonly Problem[];
}

/** From one moment to the next, most workloads stay the same, and so does what is to be said of them. */
const known = new WeakMap<Workload, Result>();

function problemsOfWorkload(workload: Workload, model: Model, surroundings: readonly Objects[]): readonly Problem[] {
  const before = known.get(workload);
  if (before !== undefined && sameItems(before.surroundings, surroundings)) return before.problems;
  const problems = findProblems(workload, model);
  // Whether there is room for a pod depends on all others.
  if (workload.pods.every(({ nodeName }) => nodeName !== '')) known.set(workload, { surroundings, problems });
  return problems;
}

function findProblems(workload: Workload, model: Model): readonly Problem[] {
  const found = causes.flatMap((cause) => cause(workload, model) ?? []);
  if (found.length > 0) return found;
  for (const cause of consequences) {
    const problem = cause(workload, model);
    if (problem !== undefined) return [problem];
  }
  return [];
}

/** Whoever calls a workload of which nothing runs gets no answer: that belongs to its first trouble. */
function withCallers(
  problems: readonly Problem[],
  workload: Workload,
  services: readonly ServiceView[],
): readonly Problem[] {
  const [first, ...others] = problems;
  if (first === undefined || workload.ready > 0) return problems;
  const [service] = servicesFor(workload, services);
  if (service === undefined) return problems;
  const name = service.service.metadata.name ?? '';
  const unanswered = {
    en: `Requests to the Service \`${name}\` are refused meanwhile.`,
    ko: `그동안 \`${name}\` 서비스로 보낸 요청은 거부됩니다.`,
  };
  return [{ ...first, reasoning: joined(first.reasoning, unanswered) }, ...others];
}

/** What a person should look at: one entry for each cause, not for each pod. */
export function problemsOf(model: Model): readonly Problem[] {
  const lost = new Map<string, ServiceView[]>();
  for (const seen of model.services.filter(({ addresses }) => addresses.length === 0)) {
    const { namespace = '' } = seen.service.metadata;
    lost.set(namespace, [...(lost.get(namespace) ?? []), seen]);
  }
  const surroundings = surroundingsOf(model.cluster);
  return [
    ...model.workloads.flatMap((workload) =>
      withCallers(problemsOfWorkload(workload, model, surroundings), workload, lost.get(workload.namespace) ?? []),
    ),
    ...lostServices(model),
    ...troubledMachines(model),
  ];
}
