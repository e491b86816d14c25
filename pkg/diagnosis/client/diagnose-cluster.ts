import { checkDns1123Label } from '../../api/names.ts';
import { hasCode } from '../../client/client-error.ts';
import type { Transport } from '../../client/transport.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { partsOf } from '../../recording/history/change.ts';
import type { ClusterState } from '../../recording/history/cluster-state.ts';
import { modelOf } from '../model/model.ts';
import { allProblemsOf, type Problem } from '../problems.ts';
import { withFlags } from '../rules/kubectl-command.ts';
import { logHint } from '../rules/log-hint.ts';
import { joined } from '../rules/problem.ts';
import { isSilenced } from '../rules/silence.ts';
import type { Diagnosis, Finding } from './findings.ts';
import { ClusterReader } from './read-cluster.ts';

/** Logs are read for this many findings, in batches, so that a broken cluster is not flooded with requests. */
const logsMax = 100;
const logBatchSize = 20;

export interface DiagnoseRequest {
  /** Defaults to all namespaces. */
  readonly namespace?: string | undefined;
  /** The namespace to check instead if the user cannot list pods in all namespaces. */
  readonly fallbackNamespace?: string | undefined;
  /** How long a pod may take to start or terminate. Defaults to one minute. */
  readonly graceMs?: number | undefined;
  /** Flags for the suggested commands that select the same cluster, such as `context`. */
  readonly kubectlFlags?: Readonly<Record<string, string>>;
}

/** The namespace to diagnose is invalid or does not exist. */
export class NamespaceError extends Error {
  override readonly name = 'NamespaceError';
}

async function logOf(
  reader: ClusterReader,
  cluster: ClusterState,
  problem: Problem,
): Promise<readonly string[] | undefined> {
  const { pod, container, previousLog = false } = problem;
  if (pod === undefined || container === undefined) return undefined;
  const { namespace = '', name = '' } = (cluster.get(pod) as Pod | undefined)?.metadata ?? {};
  const log = await reader.logTail(namespace, name, container, previousLog);
  // A crashing container may have been restarted since its status was read.
  if (log?.length !== 0 || previousLog || !problem.reason.endsWith('CrashLoopBackOff')) return log;
  return (await reader.logTail(namespace, name, container, true)) ?? log;
}

function findingOf(problem: Problem, log: Finding['log'], { kubectlFlags = {} }: DiagnoseRequest): Finding {
  const { resource, namespace, name } = partsOf(problem.workload);
  return {
    severity: problem.severity,
    reason: problem.reason,
    object: `${resource}/${name}`,
    namespace: namespace || undefined,
    pod: problem.pod && partsOf(problem.pod).name,
    container: problem.container,
    summary: problem.sentence.en,
    explanation: joined(problem.reasoning, logHint(log ?? [])).en,
    message: problem.message || undefined,
    log,
    fix: withFlags(problem.command, kubectlFlags),
    possibleFix: withFlags(problem.suggestion, kubectlFlags),
    nextStep: withFlags(problem.nextStep, kubectlFlags),
    since: problem.since === undefined ? undefined : new Date(problem.since).toISOString(),
  };
}

async function diagnoseScope(
  reader: ClusterReader,
  namespace: string | undefined,
  request: DiagnoseRequest,
): Promise<Diagnosis> {
  if (namespace !== undefined && checkDns1123Label(namespace).length > 0)
    throw new NamespaceError(`"${namespace}" is not a valid namespace name`);
  const { cluster, ...known } = await reader.snapshot(namespace);
  if (namespace !== undefined && !known.unlisted.has('namespaces') && !cluster.has(`namespaces//${namespace}`))
    throw new NamespaceError(`namespace "${namespace}" not found`);
  const isInScope = (id: string): boolean => {
    const parts = partsOf(id);
    const own = parts.resource === 'namespaces' ? parts.name : parts.namespace;
    return namespace === undefined || own === '' || own === namespace;
  };
  const model = modelOf(cluster);
  const { graceMs } = request;
  const all = allProblemsOf(model, { ...known, ...(graceMs !== undefined && { graceMs }) }).filter(({ workload }) =>
    isInScope(workload),
  );
  const problems = all.filter((problem) => !isSilenced(problem, cluster));
  const logs = new Map<Problem, Finding['log']>();
  const withLog = problems.filter(({ container }) => container !== undefined).slice(0, logsMax);
  for (let start = 0; start < withLog.length; start += logBatchSize)
    await Promise.all(
      withLog.slice(start, start + logBatchSize).map(async (one) => logs.set(one, await logOf(reader, cluster, one))),
    );
  const affected = new Set(all.map(({ workload }) => workload));
  const pending = model.workloads
    .filter(({ id }) => isInScope(id) && !affected.has(id))
    .flatMap(({ pods }) =>
      pods.filter(({ state, pod }) => state !== 'ready' && state !== 'done' && pod.status?.phase !== 'Failed'),
    );
  return {
    namespace,
    findings: problems.map((problem) => findingOf(problem, logs.get(problem), request)),
    unchecked: [...known.unlisted],
    pendingPods: pending.length,
    silenced: all.length - problems.length,
  };
}

/** Diagnoses any cluster. Rejects with ClientError if it cannot be read, or with NamespaceError. */
export async function diagnoseCluster(transport: Transport, request: DiagnoseRequest = {}): Promise<Diagnosis> {
  const reader = new ClusterReader(transport);
  const { namespace, fallbackNamespace } = request;
  try {
    return await diagnoseScope(reader, namespace, request);
  } catch (err) {
    if (namespace !== undefined || fallbackNamespace === undefined || !hasCode(err, 'forbidden')) throw err;
    return diagnoseScope(reader, fallbackNamespace, request);
  }
}
