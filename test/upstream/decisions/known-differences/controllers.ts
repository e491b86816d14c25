import { isPodActive } from '../../../../pkg/api/pod.ts';
import { quantityToMilli } from '../../../../pkg/api/quantity.ts';
import type { DaemonView } from '../../../../pkg/controller/daemonset/plan.ts';
import type { Pod } from '../../../../pkg/generated/types/core-v1.ts';
import type { Recording } from '../comparison.ts';
import { inPart } from './in-part.ts';

interface JobLife {
  readonly in: { readonly steps: readonly { readonly pods: readonly Pod[] | null }[] };
  readonly out: readonly {
    readonly requeueAfterMs: number | null;
    readonly removeFinalizer: readonly string[] | null;
    readonly status: { readonly active?: number } | null;
  }[];
}

/** Selects the steps in which a Job is in back-off while other pods of it run. */
function waitsBesidePods({ in: input, out }: Recording): boolean {
  const { steps } = input as JobLife['in'];
  return (out as JobLife['out']).some(
    ({ requeueAfterMs, status }, at) =>
      requeueAfterMs !== null && status?.active === undefined && steps[at]?.pods?.some(isPodActive) === true,
  );
}

/** Matches the numbers that upstream produces on integer overflow or division by zero. */
const overflown = /-2147483648|-9223372036854775808m|9223372036854775807m/;

interface TurnInput {
  readonly metrics?: Readonly<Record<'custom' | 'external', readonly { readonly value: string }[] | undefined>>;
}

/** Reports whether a metric requires more replicas than an int32 holds. */
function overflows({ in: input, out }: Recording): boolean {
  const { custom = [], external = [] } = (input as TurnInput).metrics ?? {};
  return (
    overflown.test(JSON.stringify(out)) ||
    [...custom, ...external].some(({ value }) => quantityToMilli(value) >= 1000n * 2n ** 31n)
  );
}

export const controllerDifferences = [
  ...['replicas', 'status', 'scaledTo', 'events'].flatMap((part) =>
    ['hpa.metric', 'hpa.turn'].map((fn) => ({
      reason: 'upstream overflows: a huge metric yields a negative number of replicas',
      applies: inPart(fn, part, overflows),
    })),
  ),
  {
    reason: "upstream's parser panics when nothing follows a time zone, and reports a slice bounds error",
    applies: inPart('cron.next', 'times', ({ in: input }: Recording) =>
      /^(CRON_)?TZ=[^ ]*$/.test((input as { readonly schedule: string }).schedule),
    ),
  },
  {
    reason:
      'upstream reports no active pods while a job is in back-off, even if some are running; the API server rejects that status when a pod is ready',
    applies: inPart('job.life', 'active', waitsBesidePods),
  },
  ...['create', 'next look'].map((part) => ({
    reason: 'because of the same bug, upstream drops failures that change nothing else in the status',
    applies: inPart(
      'job.life',
      part,
      (recording: Recording) =>
        waitsBesidePods(recording) &&
        (recording.out as JobLife['out']).some(
          ({ status, removeFinalizer }) => status === null && removeFinalizer?.length,
        ),
    ),
  })),
  {
    reason:
      'a pod on a deleted node is deleted only once, even if a finalizer keeps it; otherwise the set would wait for that deletion',
    applies: inPart('daemon.place', 'delete', ({ in: input }: Recording) =>
      (input as DaemonView).pods.some(
        ({ metadata, spec }) => metadata.deletionTimestamp !== undefined && spec.nodeName === undefined,
      ),
    ),
  },
];
