import { controllerOf } from '../../../api/meta/accessors.ts';
import { parseTime } from '../../../api/meta/time.ts';
import { isMirrorPod, isPodTerminal } from '../../../api/pod.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';
import type { Call } from '../../command.ts';
import { Failure, StatusError, throwAll } from '../../failure.ts';
import { itemsOf } from '../../server/object.ts';

/** The drain decision for one pod. */
interface Verdict {
  readonly pod: Pod;
  readonly moves: boolean;
  readonly warning?: string;
  readonly error?: string;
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
      : { moves: false, error: err.message };
  }
  return flags.on('ignore-daemonsets')
    ? { moves: false, warning: 'ignoring DaemonSet-managed Pods' }
    : { moves: false, error: 'DaemonSet-managed Pods (use --ignore-daemonsets to ignore)' };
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
    return { moves: false, error: 'Pods with local storage (use --delete-emptydir-data to override)' };
  if (owner !== undefined) return { moves: true };
  return flags.on('force')
    ? { moves: true, warning: 'deleting Pods that declare no controller' }
    : { moves: false, error: 'Pods that declare no controller (use --force to override)' };
}

/** Groups pods by their warning or error. */
function grouped(verdicts: readonly Verdict[], part: 'warning' | 'error'): readonly string[] {
  const groups = new Map<string, string[]>();
  for (const verdict of verdicts) {
    const text = verdict[part];
    if (text !== undefined) groups.set(text, [...(groups.get(text) ?? []), qualifiedPodName(verdict.pod)]);
  }
  return [...groups].map(([text, names]) => `${text}: ${names.join(', ')}`);
}

export interface PodsToEvict {
  readonly pods: readonly Pod[];
  readonly warnings: string;
}

/** Throws Failure or Failures if a pod blocks the drain. */
export async function podsToEvict(call: Call, node: string): Promise<PodsToEvict> {
  const { server, flags } = call;
  const query = { labelSelector: flags.text('pod-selector'), fieldSelector: `spec.nodeName=${node}` };
  const list = await server.list({ kind: await server.kind('pods') }, query, flags.int('chunk-size'));
  const verdicts: Verdict[] = [];
  for (const pod of itemsOf<Pod>(list)) verdicts.push({ pod, ...(await verdictOn(call, pod)) });
  const rejections = grouped(verdicts, 'error').map((text) => new Failure(`error: cannot delete ${text}`));
  throwAll(rejections);
  return {
    pods: verdicts.filter(({ moves }) => moves).map(({ pod }) => pod),
    warnings: grouped(verdicts, 'warning').join('; '),
  };
}
