import { kubectl } from '../setup/kubectl.ts';
import type { CapturedObject } from '../state/capture.ts';
import type { Write } from './activity.ts';
import type { Session } from './session.ts';

interface Settled {
  /** The writes of a loop, if the operator did not come to rest. */
  readonly loop: readonly Write[] | undefined;
  /** The first condition of --wait-for that was not reached. */
  readonly unmet?: { readonly summary: string; readonly error: string };
}

const isTerminatingNamespace = ({ object }: CapturedObject): boolean =>
  object.kind === 'Namespace' && object.metadata.deletionTimestamp !== undefined;

/** Waits for the end of a step whose result is not known in advance. It stops soon after RBAC denies a request. */
export async function settleStep(session: Session, step: number): Promise<Settled> {
  const { options, steps } = session.scenario;
  const { settleMs, confirmMs } = options;
  const isDenied = (): boolean => session.activity.denied.size > 0;
  let loop = await session.settle({ quietMs: settleMs, done: isDenied, minQuietMs: 500 });
  const isOver = (): boolean => loop !== undefined || isDenied() || session.operator.hasGivenUp;
  const waitLonger = async (quietMs: number, done: () => boolean | Promise<boolean>): Promise<void> => {
    if (isOver() || (await done())) return;
    loop = await session.settle({ quietMs, done, minQuietMs: settleMs });
  };
  // The namespace controller waits for five seconds before it deletes anything.
  await waitLonger(settleMs + 10_000, () => !session.capture().objects.some(isTerminatingNamespace));
  for (const { condition, object } of steps[step]?.conditions ?? []) {
    const check = () =>
      kubectl(session.controlPlane, ['wait', `--for=${condition}`, '--timeout=0', '-f', '-'], [object]);
    await waitLonger(confirmMs, async () => (await check()).ok);
    const { ok, stderr } = await check();
    if (!ok && !isOver())
      return {
        loop,
        unmet: { summary: `${object.kind} ${object.metadata.name} did not reach ${condition}`, error: stderr },
      };
  }
  return { loop };
}
