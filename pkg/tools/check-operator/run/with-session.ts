import { recordCluster } from '../../recording/record-on-failure.ts';
import { CheckError } from '../check-options.ts';
import type { Activity } from './activity.ts';
import { withLogTail } from './operator-log.ts';
import { recordRun } from './record-run.ts';
import { type Exit, type Scenario, Session } from './session.ts';

/** What every kind of run leaves behind. */
export interface Observed {
  /** The ID of the run's plan, if it has one. */
  readonly title: string | undefined;
  readonly activity: Activity;
  /** The last step that was started. */
  readonly step: number;
  readonly exits: readonly Exit[];
  readonly log: string;
  /** A temporary file. */
  readonly recording: string | undefined;
}

/** A run could not go on. */
export class RunError extends CheckError {
  readonly run: Observed;
  constructor(message: string, run: Observed) {
    const exits = new Set(run.exits.map(({ reason }) => `The operator ${reason}.`));
    super(withLogTail([message, ...exits].join('\n'), run.log));
    this.run = run;
  }
}

/** Gives `use` a new control plane and operator. A run in which the operator exited is always recorded. */
export async function withSession<T>(
  scenario: Scenario,
  { title, records }: { readonly title: string | undefined; readonly records: boolean },
  use: (session: Session) => Promise<T>,
): Promise<T & Observed> {
  scenario.signal.throwIfAborted();
  const session = await Session.start(scenario);
  const observe = async (): Promise<Observed> => {
    await session.stopOperator();
    const { activity, operator, exits, controlPlane } = session;
    const record = (file: string): Promise<void> => recordCluster(controlPlane, file, { title: title ?? 'no fault' });
    const recording = records || exits.length > 0 ? await recordRun(scenario.directory, record) : undefined;
    return { title, activity, step: activity.step, exits, log: operator.log, recording };
  };
  try {
    return { ...(await use(session)), ...(await observe()) };
  } catch (err) {
    throw err instanceof CheckError ? new RunError(err.message, await observe()) : err;
  } finally {
    await session.stop();
  }
}
