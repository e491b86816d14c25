import { isDeepStrictEqual } from 'node:util';
import { isPodActive } from '../../../../pkg/api/pod.ts';
import type { DaemonView } from '../../../../pkg/controller/daemonset/plan.ts';
import type { Pod } from '../../../../pkg/generated/types/core-v1.ts';
import type { Recording } from '../comparison.ts';
import { type DifferingPart, inPart, sortedItems } from './in-part.ts';

interface JobLife {
  readonly in: { readonly steps: readonly { readonly pods: readonly Pod[] | null }[] };
  readonly out: readonly {
    readonly requeueAfterMs: number | null;
    readonly removeFinalizer: readonly string[] | null;
    readonly status: { readonly active?: number } | null;
  }[];
}

const backoffMaxMs = 600_000;

/** Each answer has one item for each step of a Job. `explains` is called for the steps that differ. */
function inJobSteps(
  part: string,
  explains: (upstream: unknown, ours: unknown, life: JobLife, step: number) => boolean,
): (differing: DifferingPart) => boolean {
  return inPart('job.life', part, (upstream, ours, recording) => {
    if (!Array.isArray(upstream) || !Array.isArray(ours) || upstream.length !== ours.length) return false;
    const life = recording as Recording & JobLife;
    return ours.every(
      (item, step) => isDeepStrictEqual(upstream[step], item) || explains(upstream[step], item, life, step),
    );
  });
}

const activePods = (life: JobLife, step: number): number => life.in.steps[step]?.pods?.filter(isPodActive).length ?? 0;

/** Reports whether upstream has counted a failure by this step without writing a status. */
const hasDroppedFailure = ({ out }: JobLife, step: number): boolean =>
  out.slice(0, step + 1).some(({ status, removeFinalizer }) => status === null && removeFinalizer?.length);

const droppedFailure = 'because of the same bug, upstream drops failures that change nothing else in the status';

export const controllerDifferences = [
  {
    reason:
      'upstream reports no active pods while a job is in back-off, even if some are running; the API server rejects that status when a pod is ready',
    applies: inJobSteps(
      'active',
      (upstream, ours, life, step) =>
        life.out[step]?.requeueAfterMs !== null && upstream === 0 && ours === activePods(life, step),
    ),
  },
  {
    reason: droppedFailure,
    // Upstream's count includes the pods that it creates too early.
    applies: inJobSteps(
      'active',
      (upstream, ours, life, step) =>
        hasDroppedFailure(life, life.out.length) &&
        ours === activePods(life, step) &&
        (upstream === 0 || Number(upstream) > ours),
    ),
  },
  {
    reason: droppedFailure,
    applies: inJobSteps(
      'create',
      (upstream, ours, life, step) => hasDroppedFailure(life, step) && Array.isArray(upstream) && ours === null,
    ),
  },
  {
    reason: droppedFailure,
    applies: inJobSteps(
      'next look',
      (upstream, ours, life, step) =>
        hasDroppedFailure(life, step) && Number(upstream) < Number(ours) && Number(ours) <= backoffMaxMs,
    ),
  },
  {
    reason:
      'a pod on a deleted node is deleted only once, even if a finalizer keeps it; otherwise the set would wait for that deletion',
    applies: inPart('daemon.place', 'delete', (upstream, ours, recording) => {
      const terminating = (recording.in as DaemonView).pods
        .filter(({ metadata, spec }) => metadata.deletionTimestamp !== undefined && spec.nodeName === undefined)
        .map(({ metadata }) => metadata.name);
      const remaining = sortedItems<string>(upstream)?.filter((name) => !terminating.includes(name));
      return remaining !== undefined && isDeepStrictEqual(sortedItems(ours), remaining);
    }),
  },
];
