import { CheckError } from '../check-options.ts';
import { type Plan, writeKey } from '../plans.ts';
import { deletedSince, type State } from '../state/capture.ts';
import type { Difference, Expectation } from '../state/expectation.ts';
import type { Naming } from '../state/naming.ts';
import { describeRequest, missingRule, type Write } from './activity.ts';
import { outsideClusterHint } from './outside-cluster.ts';
import type { Scenario, Session } from './session.ts';
import { settleStep } from './settle-step.ts';
import { type Observed, withSession } from './with-session.ts';

/** The outcome of the reference runs, against which other runs are compared. */
export interface Baseline {
  readonly expectation: Expectation;
  readonly naming: Naming;
  /** The resources that the operator watches once it has started. */
  readonly startupWatches: readonly string[];
}

export interface RunOptions {
  /** Absent for a reference run. */
  readonly baseline?: Baseline;
  readonly plan?: Plan | undefined;
  readonly settleMs: number;
  /** The quiet time after which a step that has reached the expected state ends early. */
  readonly minQuietMs?: number;
  /** Waits the full settle time at this step even if the state is as expected, and then stops. */
  readonly lingerAt?: number;
  readonly records?: boolean;
}

export interface RunResult extends Observed {
  /** The state after each completed step. */
  readonly states: readonly State[];
  readonly differences: readonly Difference[];
  readonly loop: readonly Write[] | undefined;
  /** False if the plan's fault could not be injected. */
  readonly triggered: boolean;
  readonly startupWatches: readonly string[];
  readonly watched: readonly string[];
  /** Whether a write failed by injection, and the operator did not take up its work again. */
  readonly gaveUpOnWrite: boolean;
}

/** Long enough for a retry after one second, which may do damage although the state already looks right. */
const afterFaultQuietMs = 1_300;

/** Runs the steps once, with at most one fault. It stops at the first step whose state is not as expected. */
class Run {
  readonly states: State[] = [];
  differences: readonly Difference[] = [];
  loop: readonly Write[] | undefined;
  triggered = false;
  startupWatches: readonly string[] = [];
  readonly watched = new Set<string>();
  readonly #scenario: Scenario;
  readonly #options: RunOptions;
  readonly #session: Session;
  /** The revisions just after each step was applied, and after it settled. */
  readonly #revisions = { during: [] as number[], after: [] as number[] };
  /** The write that the fault hit, the number of writes before it, and whether its object was requested again. */
  #hit: { readonly write: Write; readonly index: number; isRevisited: boolean } | undefined;
  constructor(scenario: Scenario, options: RunOptions, session: Session) {
    this.#scenario = scenario;
    this.#options = options;
    this.#session = session;
  }

  async execute(): Promise<void> {
    const { plan, baseline, lingerAt } = this.#options;
    const { activity, controlPlane } = this.#session;
    if (plan !== undefined && baseline !== undefined) this.#injectWriteFault(plan, baseline.naming);
    await this.#session.restartOperator();
    for (let step = 0; step < this.#scenario.steps.length; step++) {
      const fault = plan?.step === step ? plan.fault : undefined;
      if (!(await this.#apply(step, fault))) return;
      if (fault?.kind === 'skip') step++;
      if (baseline === undefined) await this.#settleReference(step);
      else await this.#settleAndCompare(step, baseline, fault !== undefined && fault.kind !== 'stale');
      if (fault?.kind === 'stale' && baseline !== undefined && this.differences.length === 0)
        await this.#restartStale(step, baseline, this.#revisions[fault.during ? 'during' : 'after'][fault.from] ?? 0);
      this.#revisions.after[step] = await controlPlane.currentRevision();
      if (step === 0) this.startupWatches = activity.watched;
      for (const resource of activity.watched) this.watched.add(resource);
      const isMissed = fault !== undefined && !this.triggered;
      const isBroken = this.loop !== undefined || activity.denied.size > 0 || this.#session.operator.hasGivenUp;
      if (isMissed || isBroken || this.differences.length > 0 || step === lingerAt) return;
    }
  }

  get gaveUpOnWrite(): boolean {
    const kind = this.#options.plan?.fault.kind;
    if (this.#hit === undefined || kind === 'crash') return false;
    const { write, index, isRevisited } = this.#hit;
    const { writes, applied } = this.#session.activity;
    const repeats = ({ id, effect, fields }: Write): boolean =>
      id === write.id && effect === write.effect && write.fields.every((field) => fields.includes(field));
    const later = writes.slice(index);
    if (kind === 'refuse') return !later.some(repeats);
    // A write whose response was lost needs no repetition. Reporting the error in the custom resource is no retry.
    const isOwn = ({ resource }: Write): boolean => applied.has(resource);
    return (isOwn(write) || !isRevisited) && later.toSpliced(later.findIndex(repeats), 1).every(isOwn);
  }

  #injectWriteFault({ step, fault }: Plan, naming: Naming): void {
    if (!('write' in fault)) return;
    const { activity, controlPlane } = this.#session;
    let count = 0;
    controlPlane.faults.interceptWrites((stored) => {
      if (activity.step !== step || stored.request.user !== this.#scenario.installation.user) return undefined;
      const write = activity.describe(stored);
      if (write === undefined || writeKey(write, naming) !== fault.write || ++count !== fault.occurrence)
        return undefined;
      this.triggered = true;
      this.#session.exitContext = 'fault';
      activity.version++;
      const hit = { write, index: activity.writes.length, isRevisited: false };
      this.#hit = hit;
      controlPlane.faults.onRequest(({ user, verb, resource, name }) => {
        const isSameObject = resource === write.resource && (name === stored.name || verb === 'create');
        hit.isRevisited ||= user === stored.request.user && isSameObject;
      });
      if (fault.kind === 'refuse') return { status: fault.status };
      return { status: fault.status, onCommit: () => void (fault.kind === 'crash' && this.#session.restartOperator()) };
    });
  }

  /** Applies a step, with the fault if it is one that surrounds the step. Returns false if the run cannot go on. */
  async #apply(step: number, fault: Plan['fault'] | undefined): Promise<boolean> {
    const session = this.#session;
    const { faults } = session.controlPlane;
    const { user } = this.#scenario.installation;
    const isDown = fault?.kind === 'down' || fault?.kind === 'skip';
    const watches = fault?.kind === 'lag' ? { user, resource: fault.resource } : fault?.kind === 'relist' && { user };
    if (isDown || watches) session.exitContext = 'fault';
    if (isDown) await session.stopOperator();
    const release = watches ? faults.holdWatches(watches) : undefined;
    let error = await session.apply(step);
    this.#revisions.during[step] = await session.controlPlane.currentRevision();
    if (error === undefined && (isDown || watches))
      await session.settle({ quietMs: watches ? 1_000 : 300, limitMs: 3_000 });
    if (fault?.kind === 'skip') error ??= await session.apply(step + 1);
    if (error !== undefined) {
      const message = `step ${this.#scenario.steps[step]?.name} failed: ${error}`;
      if (this.#options.baseline === undefined && session.activity.denied.size === 0) throw new CheckError(message);
      // While the operator is down, its webhooks rightly reject the step.
      if (!isDown) this.differences = [{ object: '', key: 'step failed', message }];
      return false;
    }
    if (fault?.kind === 'relist') await faults.expireWatches({ user });
    release?.();
    if (isDown) await session.restartOperator();
    if (isDown || watches) this.triggered = true;
    return true;
  }

  async #settleReference(step: number): Promise<void> {
    const { loop, unmet } = await settleStep(this.#session, step);
    if (unmet !== undefined)
      throw new CheckError(
        `after ${this.#scenario.steps[step]?.name}, ${unmet.summary} without faults: ${unmet.error}`,
      );
    this.loop = loop;
    this.states[step] = this.#session.capture();
  }

  #isStarted({ startupWatches }: Baseline): boolean {
    const { watched } = this.#session.activity;
    return startupWatches.every((resource) => watched.includes(resource));
  }

  async #settleAndCompare(step: number, baseline: Baseline, hasFault: boolean): Promise<void> {
    const session = this.#session;
    const { plan, lingerAt, minQuietMs = 0 } = this.#options;
    const { settleMs } = step < (lingerAt ?? plan?.step ?? 0) ? this.#scenario.options : this.#options;
    const compare = (): readonly Difference[] => {
      this.states[step] = session.capture();
      return baseline.expectation.compare(step, this.states[step], this.states[step - 1]);
    };
    this.loop = await session.settle({
      quietMs: Math.max(settleMs, hasFault ? afterFaultQuietMs : 0),
      minQuietMs: Math.max(minQuietMs, hasFault ? afterFaultQuietMs : 0),
      done: () => step !== lingerAt && this.#isStarted(baseline) && compare().length === 0,
    });
    const [looping] = this.loop ?? [];
    const states = compare();
    const denied = [...session.activity.denied].map(([key, { request }]) => ({
      object: '',
      key,
      message: [
        `RBAC denied "${describeRequest(request)}"; missing rule: ${JSON.stringify(missingRule(request))}`,
        ...outsideClusterHint(request),
      ].join('; '),
    }));
    this.differences = looping
      ? [{ object: looping.id, key: 'loop', message: `${looping.id} is written in a loop` }]
      : [...denied, ...states];
  }

  async #restartStale(step: number, baseline: Baseline, revision: number): Promise<void> {
    const session = this.#session;
    const before = session.capture();
    session.exitContext = 'fault';
    await session.stopOperator();
    const { faults } = session.controlPlane;
    const { user } = this.#scenario.installation;
    const catchUp = faults.serveStale({ user, revision });
    await session.restartOperator();
    this.triggered = true;
    await session.settle({ quietMs: 5_000, minQuietMs: 1_000, limitMs: 8_000, done: () => this.#isStarted(baseline) });
    // Watches catch up independently. The worst case is that the operator's own resource is the last.
    const releases = [...session.activity.applied].map((resource) => faults.holdWatches({ user, resource }));
    catchUp();
    await session.settle({ quietMs: 700, limitMs: 4_000 });
    for (const release of releases) release();
    await this.#settleAndCompare(step, baseline, true);
    // The comparison cannot see that an object which is new in this step was created twice.
    const after = session.capture();
    const recreated = deletedSince(before, after)
      .filter(({ id }) => after.objects.some((one) => one.id === id && !one.object.metadata.deletionTimestamp))
      .map(({ id }) => baseline.naming.normalize(id))
      .map((id) => ({
        object: id,
        key: `${baseline.naming.pattern(id)} metadata.uid`,
        message: `${id} was deleted and recreated`,
      }));
    this.differences = [...new Map([...recreated, ...this.differences].map((one) => [one.key, one])).values()];
  }
}

export function runSteps(scenario: Scenario, options: RunOptions): Promise<RunResult> {
  return withSession(scenario, { title: options.plan?.id, records: options.records === true }, async (session) => {
    const run = new Run(scenario, options, session);
    await run.execute();
    const { states, differences, loop, triggered, startupWatches, gaveUpOnWrite } = run;
    return { states, differences, loop, triggered, startupWatches, gaveUpOnWrite, watched: [...run.watched] };
  });
}
