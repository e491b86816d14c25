import { checkDns1123Label } from '../../../api/names.ts';
import { hasCode } from '../../../client/client-error.ts';
import type { Transport } from '../../../client/transport.ts';
import { partsOf } from '../../history/change.ts';
import { logOf } from '../causes/explain-failure.ts';
import { modelOf } from '../model/model.ts';
import type { Related } from '../model/related.ts';
import { allProblemsOf, type Problem } from '../problems.ts';
import { withFlags } from '../rules/kubectl-command.ts';
import type { Context } from '../rules/problem.ts';
import { isSilenced } from '../rules/silence.ts';
import { condenseLog } from './condense-log.ts';
import type { Diagnosis, Finding } from './findings.ts';
import { ClusterReader } from './read-cluster.ts';
import { RelatedReader } from './related-reader.ts';

/** Each round reads what the rules asked for in the last one, such as a log, a binding and then its role. */
const roundsMax = 6;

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

function findingOf(
  problem: Problem,
  log: Finding['log'],
  related: Related,
  { kubectlFlags = {} }: DiagnoseRequest,
): Finding {
  const { resource, namespace, name } = partsOf(problem.workload);
  return {
    severity: problem.severity,
    reason: problem.reason,
    object: `${resource}/${name}`,
    namespace: namespace || undefined,
    pod: problem.pod && partsOf(problem.pod).name,
    container: problem.container,
    summary: problem.sentence.en,
    explanation: problem.reasoning.en,
    message: related.redact(namespace, problem.message) || undefined,
    log: log && condenseLog(log),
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
  const [snapshot, alarms] = await Promise.all([reader.snapshot(namespace), reader.alarms()]);
  const { cluster } = snapshot;
  if (namespace !== undefined && !snapshot.unlisted.has('namespaces') && !cluster.has(`namespaces//${namespace}`))
    throw new NamespaceError(`namespace "${namespace}" not found`);
  const isInScope = (id: string): boolean => {
    const parts = partsOf(id);
    const own = parts.resource === 'namespaces' ? parts.name : parts.namespace;
    return namespace === undefined || own === '' || own === namespace;
  };
  const model = modelOf(cluster);
  const { graceMs } = request;
  const related = new RelatedReader(reader, snapshot, namespace);
  const { now, unlisted, isPartial } = snapshot;
  const options = { now, unlisted, isPartial, related, ...(graceMs !== undefined && { graceMs }) };
  const run = (inspects: Context['inspects']) => {
    const all = allProblemsOf(model, { ...options, inspects }).filter(({ workload }) => isInScope(workload));
    const findings = all
      .filter((problem) => !isSilenced(problem, cluster))
      .map((problem) => findingOf(problem, logOf(problem, { cluster, related }), related, request));
    return { all, findings };
  };
  const settle = async (inspects?: Context['inspects']) => {
    let result = run(inspects);
    for (let round = 0; round < roundsMax && (await related.read()); round++) result = run(inspects);
    return result;
  };
  // Failing workloads come first, so that the others cannot use up the limit on requests.
  await settle();
  const { all, findings } = await settle(({ id }) => isInScope(id));
  const affected = new Set(all.map(({ workload }) => workload));
  const pending = model.workloads
    .filter(({ id }) => isInScope(id) && !affected.has(id))
    .flatMap(({ pods }) =>
      pods.filter(({ state, pod }) => state !== 'ready' && state !== 'done' && pod.status?.phase !== 'Failed'),
    );
  return {
    namespace,
    findings: [...alarms, ...findings],
    unchecked: [...unlisted],
    pendingPods: pending.length,
    silenced: all.length - findings.length,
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
