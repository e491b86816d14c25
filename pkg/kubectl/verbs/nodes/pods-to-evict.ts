import { controllerOf } from '../../../api/meta/accessors.ts';
import { parseTime } from '../../../api/meta/time.ts';
import { isMirrorPod, isPodTerminal } from '../../../api/pod.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';
import type { Call } from '../../command.ts';
import { Failure, StatusError, throwAll } from '../../failure.ts';

/** What a drain does with one pod. */
interface Verdict {
  readonly pod: Pod;
  readonly moves: boolean;
  readonly warning?: string;
  readonly refusal?: string;
}

export const qualifiedPodName = ({ metadata }: Pod): string => `${metadata.namespace}/${metadata.name}`;

async function ofDaemonSet({ server, flags }: Call, pod: Pod, set: string): Promise<Omit<Verdict, 'pod'>> {
  try {
    const kind = await server.kind('daemonsets.apps');
    await server.get({ kind, namespace: pod.metadata.namespace, name: set });
  } catch (err) {
    if (!(err instanceof StatusError)) throw err;
    return err.is('NotFound') && flags.on('force')
      ? { moves: true, warning: err.message }
      : { moves: false, refusal: err.message };
  }
  return flags.on('ignore-daemonsets')
    ? { moves: false, warning: 'ignoring DaemonSet-managed Pods' }
    : { moves: false, refusal: 'DaemonSet-managed Pods (use --ignore-daemonsets to ignore)' };
}

async function verdictOn(call: Call, pod: Pod): Promise<Omit<Verdict, 'pod'>> {
  const { flags, terminal } = call;
  const skipSeconds = flags.int('skip-wait-for-delete-timeout', 0);
  const deletedMs = parseTime(pod.metadata.deletionTimestamp);
  if (skipSeconds > 0 && deletedMs !== undefined && terminal.clock.nowMs() - deletedMs > skipSeconds * 1000)
    return { moves: false };
  const owner = controllerOf(pod);
  const isEnded = isPodTerminal(pod);
  if (owner?.kind === 'DaemonSet' && !isEnded) {
    const verdict = await ofDaemonSet(call, pod, owner.name);
    if (!verdict.moves) return verdict;
  }
  if (isMirrorPod(pod)) return { moves: false };
  if (isEnded) return { moves: true };
  if (pod.spec.volumes?.some(({ emptyDir }) => emptyDir) === true && !flags.on('delete-emptydir-data'))
    return { moves: false, refusal: 'Pods with local storage (use --delete-emptydir-data to override)' };
  if (owner !== undefined) return { moves: true };
  return flags.on('force')
    ? { moves: true, warning: 'deleting Pods that declare no controller' }
    : { moves: false, refusal: 'Pods that declare no controller (use --force to override)' };
}

/** The pods by their warning, or by the reason against moving them. */
function grouped(verdicts: readonly Verdict[], part: 'warning' | 'refusal'): readonly string[] {
  const groups = new Map<string, string[]>();
  for (const verdict of verdicts) {
    const text = verdict[part];
    if (text !== undefined) groups.set(text, [...(groups.get(text) ?? []), qualifiedPodName(verdict.pod)]);
  }
  return [...groups].map(([text, names]) => `${text}: ${names.join(', ')}`);
}

export interface PodsToMove {
  readonly pods: readonly Pod[];
  readonly warnings: string;
}

/** Throws Failure or Failures when a pod stands in the way. */
export async function podsToMove(call: Call, node: string): Promise<PodsToMove> {
  const { server, flags } = call;
  const query = { labelSelector: flags.text('pod-selector'), fieldSelector: `spec.nodeName=${node}` };
  const list = await server.list({ kind: await server.kind('pods') }, query, flags.int('chunk-size'));
  const verdicts: Verdict[] = [];
  for (const pod of (list.items ?? []) as unknown as readonly Pod[])
    verdicts.push({ pod, ...(await verdictOn(call, pod)) });
  const refusals = grouped(verdicts, 'refusal').map((text) => new Failure(`error: cannot delete ${text}`));
  throwAll(refusals);
  return {
    pods: verdicts.filter(({ moves }) => moves).map(({ pod }) => pod),
    warnings: grouped(verdicts, 'warning').join('; '),
  };
}
