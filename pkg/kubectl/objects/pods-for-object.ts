import { parseTime } from '../../api/meta/time.ts';
import { isPodReady, podCondition } from '../../api/pod.ts';
import { formatSelector, requirementsOfMap, requirementsOfSelector } from '../../api/selectors/label-selector.ts';
import { sleep } from '../../base/clock.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { LabelSelector } from '../../generated/types/meta-v1.ts';
import type { Call } from '../command.ts';
import { Failure } from '../failure.ts';
import { objectName, asTyped, itemsOf } from '../server/object.ts';
import { allObjects, type FoundObject } from './read-objects.ts';

const selecting = ['ReplicationController', 'ReplicaSet', 'StatefulSet', 'DaemonSet', 'Deployment', 'Job', 'Service'];
const pollMs = 500;
const phases = ['Running', 'Unknown', 'Pending'];

/** Sorts the most useful pods first: scheduled, running, ready, and ready for longest. */
function compare(a: Pod, b: Pod): number {
  const rank = (pod: Pod): readonly number[] => [
    (pod.spec.nodeName ?? '') === '' ? 1 : 0,
    phases.includes(pod.status.phase ?? '') ? phases.indexOf(pod.status.phase ?? '') : phases.length,
    isPodReady(pod) ? 0 : 1,
    parseTime(podCondition(pod, 'Ready')?.lastTransitionTime) ?? 0,
    parseTime(pod.metadata.creationTimestamp) ?? 0,
  ];
  const [left, right] = [rank(a), rank(b)];
  const at = left.findIndex((value, index) => value !== right[index]);
  return at === -1 ? 0 : (left[at] ?? 0) - (right[at] ?? 0);
}

/**
 * Returns the pods that a workload or Service selects. Throws Failure for other kinds, or if no pod appears in time.
 */
export async function podsForObject(
  call: Call,
  { kind, object, namespace }: FoundObject,
  action: 'attach to' | 'get the logs from' = 'attach to',
): Promise<readonly Pod[]> {
  if (kind.kind === 'Pod') return [asTyped<Pod>(object)];
  const { selector } = (object['spec'] ?? {}) as { readonly selector?: LabelSelector };
  const fail = (why: string): Failure => new Failure(`error: cannot ${action} *v1.${kind.kind}: ${why}`);
  if (!selecting.includes(kind.kind)) throw fail(`selector for *v1.${kind.kind} not implemented`);
  if (selector === undefined)
    throw fail(`invalid service '${objectName(object)}': Service is defined without a selector`);
  const requirements =
    kind.group === ''
      ? requirementsOfMap(selector as Readonly<Record<string, string>>)
      : (requirementsOfSelector(selector) ?? []);
  const { server, flags, terminal, signal } = call;
  const endMs =
    terminal.clock.monotonicMs() + flags.ms('pod-running-timeout', action === 'attach to' ? 60_000 : 20_000);
  for (;;) {
    const list = await server.list(
      { kind: await server.kind('pods'), namespace },
      { labelSelector: formatSelector(requirements) },
    );
    const pods = [...itemsOf<Pod>(list)].sort(compare);
    if (pods.length > 0) return pods;
    if (terminal.clock.monotonicMs() >= endMs) throw new Failure('error: timed out waiting for the condition');
    await sleep(terminal.clock, pollMs, { signal });
  }
}

/** Resolves `web`, `pod/web` or `deploy/web` to one object. The default type is pod. */
export async function podOwner(call: Call, word: string | undefined): Promise<FoundObject> {
  const args = word === undefined ? [] : word.includes('/') ? [word] : ['pods', word];
  const [found, ...more] = await allObjects(call, { args, typed: true, stopsAtError: true });
  if (found === undefined || more.length > 0) throw new Failure('error: expected a resource');
  return found;
}
