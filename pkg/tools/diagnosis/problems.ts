import { explainFailure } from './causes/explain-failure.ts';
import { servicesFor, type Model, type ServiceView } from './model/model.ts';
import { relatedIn } from './model/related.ts';
import { severities } from './model/severity.ts';
import type { Workload } from './model/workloads.ts';
import { autoscalerProblems } from './rules/autoscalers.ts';
import { budgetProblems } from './rules/budgets.ts';
import { containerConfig } from './rules/container-config.ts';
import { containersOf } from './rules/containers.ts';
import { crashLoop } from './rules/crash-loop.ts';
import { cronJobProblems } from './rules/cron-jobs.ts';
import { conditionProblems } from './rules/custom-resources.ts';
import { failedCreate, missingPods } from './rules/failed-create.ts';
import { imagePull } from './rules/image-pull.ts';
import { ingressProblems } from './rules/ingresses.ts';
import { blockedCronJob, failedJob, failedPod } from './rules/jobs.ts';
import { ineffectivePolicies, policyProblems } from './rules/network-policies.ts';
import { nodeProblems } from './rules/nodes.ts';
import { notReady } from './rules/not-ready.ts';
import { oomKilled } from './rules/oom-killed.ts';
import { withOutdatedPod } from './rules/outdated-pods.ts';
import { podSetup } from './rules/pod-setup.ts';
import { probeFailure } from './rules/probes.ts';
import { joined, text, type Context, type Problem, type WorkloadRule } from './rules/problem.ts';
import { readyPodProblems } from './rules/ready-pods.ts';
import { emptyDaemonSet, stalledRollout } from './rules/rollout.ts';
import { groupByNamespace, missingHeadlessServices, serviceProblems } from './rules/services.ts';
import { isSilenced } from './rules/silence.ts';
import { terminatingObjects, terminatingPod } from './rules/terminating.ts';
import { unschedulable } from './rules/unschedulable.ts';
import { unboundClaims, unboundVolume } from './rules/volumes.ts';
import { warningEvents } from './rules/warning-events.ts';
import { webhookProblems } from './rules/webhooks.ts';

export type { Problem } from './rules/problem.ts';

/** Rules for specific causes. A workload can have several. */
const causes: readonly WorkloadRule[] = [
  imagePull,
  unboundVolume,
  unschedulable,
  containerConfig,
  oomKilled,
  probeFailure,
  crashLoop,
  failedCreate,
];

/** General rules, of which the first match applies if no specific cause was found. */
const symptoms: readonly WorkloadRule[] = [
  podSetup,
  notReady,
  stalledRollout,
  missingPods,
  emptyDaemonSet,
  blockedCronJob,
];

/** Rules for pods that no longer run, which are independent of the others. */
const outcomes: readonly WorkloadRule[] = [failedJob, failedPod, terminatingPod];

/** Most workloads are healthy and keep their identity between revisions, so the rules skip them. */
const healthy = new WeakMap<Workload, boolean>();

function isHealthy(workload: Workload): boolean {
  const { kind, pods, wanted, versions } = workload;
  const result =
    healthy.get(workload) ??
    (kind !== 'Job' &&
      kind !== 'CronJob' &&
      versions.length <= 1 &&
      pods.length >= Math.max(1, wanted) &&
      pods.every(
        (pod) => pod.state === 'ready' && containersOf(pod).every(({ status }) => !status.lastState?.terminated),
      ));
  healthy.set(workload, result);
  return result;
}

function workloadProblems(workload: Workload, context: Context): readonly Problem[] {
  if (isHealthy(workload)) return [];
  const apply = (rules: readonly WorkloadRule[]): Problem[] => rules.flatMap((rule) => rule(workload, context) ?? []);
  const found = apply(causes);
  return [...(found.length > 0 ? found : apply(symptoms).slice(0, 1)), ...apply(outcomes)].map(
    (problem) => withOutdatedPod(problem, workload) ?? explainFailure(problem, workload, context),
  );
}

/** Notes on a workload's first problem that its Service has no endpoints. */
function withImpact(
  problems: readonly Problem[],
  workload: Workload,
  services: readonly ServiceView[],
): readonly Problem[] {
  const [first, ...others] = problems;
  if (first === undefined || workload.ready > 0) return problems;
  const name = servicesFor(workload, services).find(({ addresses }) => addresses.length === 0)?.service.metadata.name;
  if (name === undefined) return problems;
  const impact = text(
    `Service \`${name}\` has no ready endpoints.`,
    `\`${name}\` 서비스에 준비된 엔드포인트가 없습니다.`,
  );
  return [{ ...first, reasoning: joined(first.reasoning, impact) }, ...others];
}

export type DiagnosisOptions = Pick<Context, 'now'> &
  Partial<Pick<Context, 'graceMs' | 'unlisted' | 'isPartial' | 'related' | 'inspects'>>;

export function contextOf(model: Model, options: DiagnosisOptions): Context {
  const { unlisted = new Set(), isPartial = false, related = relatedIn(model.cluster, unlisted, isPartial) } = options;
  return { ...model, graceMs: 60_000, ...options, unlisted, isPartial, related };
}

/** Returns all problems of a cluster, including silenced ones, with one entry per cause rather than per pod. */
export function allProblemsOf(model: Model, options: DiagnosisOptions): readonly Problem[] {
  const context = contextOf(model, options);
  const namespaces = groupByNamespace(model);
  const knowsEndpoints = !context.unlisted.has('endpointslices.discovery.k8s.io');
  const ofWorkloads = model.workloads.flatMap((workload) => {
    const services = knowsEndpoints ? namespaces.get(workload.namespace)?.services : undefined;
    return withImpact(workloadProblems(workload, context), workload, services ?? []);
  });
  const explained = new Set(ofWorkloads.flatMap(({ evidence }) => evidence));
  const specific = [
    ...ofWorkloads,
    // A wrong port is reported with the client that fails because of it.
    ...serviceProblems(context, namespaces).filter(
      ({ key, evidence: [id = ''] }) => !key.startsWith('port/') || !explained.has(id),
    ),
    ...missingHeadlessServices(context),
    ...ingressProblems(context),
    ...policyProblems(context, namespaces, ofWorkloads),
    ...[...unboundClaims(context), ...terminatingObjects(context)].filter(({ workload }) => !explained.has(workload)),
    ...autoscalerProblems(context),
    ...nodeProblems(context),
    ...webhookProblems(context),
    ...ineffectivePolicies(context),
    ...budgetProblems(context),
    ...cronJobProblems(context),
  ];
  const problems = [...specific, ...readyPodProblems(context, specific), ...conditionProblems(context, specific)];
  return [...problems, ...warningEvents(context, problems)].sort(
    (a, b) => severities.indexOf(a.severity) - severities.indexOf(b.severity),
  );
}

/** Returns the problems of a cluster that no annotation silences, the most severe first. */
export const problemsOf = (model: Model, options: DiagnosisOptions): readonly Problem[] =>
  allProblemsOf(model, options).filter((problem) => !isSilenced(problem, model.cluster));
