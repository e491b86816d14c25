import { splitApiVersion } from '../../../api/meta/accessors.ts';
import type { JsonValue } from '../../../base/json.ts';
import { CheckError } from '../check-options.ts';
import {
  deniedRequests,
  escalations,
  leftovers,
  type Problem,
  rbacRoundsMax,
  writeLoop,
} from '../reference-problems.ts';
import { type Activity, describeRequest, hasEffect } from '../run/activity.ts';
import type { RunResult } from '../run/run.ts';
import type { Scenario, Session } from '../run/session.ts';
import { settleStep } from '../run/settle-step.ts';
import { type Observed, withSession } from '../run/with-session.ts';
import { grant, InstallError, installOver } from '../setup/install.ts';
import { kubectl } from '../setup/kubectl.ts';
import { describes } from '../setup/manifests.ts';
import { deletedSince, isHeartbeat, type State } from '../state/capture.ts';
import { changedPaths } from '../state/fields.ts';
import { writeLines } from '../step-effects.ts';
import { type Disruption, disruptions } from './disruptions.ts';
import { invalidObjects } from './stored-objects.ts';

export interface Upgrade {
  readonly old: Scenario;
  readonly current: Scenario;
  /** A run of all steps under the old release. */
  readonly reference: RunResult;
}

export interface UpgradeResult extends Observed {
  readonly problems: readonly Problem[];
  readonly warnings: readonly string[];
  /** What the new release did when it started. */
  readonly writes: readonly string[];
}

/** The API server's wordings for a field that cannot be updated. */
const immutable = /immutable|updates to \w+ spec|may not change|can ?not (?:be )?change|may not be changed/i;

/** Runs the first steps under the old release, upgrades, and runs the remaining steps under the new one. */
class UpgradeRun {
  readonly problems: Problem[] = [];
  readonly warnings: string[] = [];
  writes: readonly string[] = [];
  readonly #upgrade: Upgrade;
  readonly #session: Session;
  readonly #states: State[] = [];
  readonly #grants: JsonValue[] = [];
  constructor(upgrade: Upgrade, session: Session) {
    this.#upgrade = upgrade;
    this.#session = session;
  }

  async execute(after: number): Promise<void> {
    await this.#runOldRelease(after);
    try {
      let isRunning = await this.#switchRelease(after);
      for (let step = after + 1; isRunning && step < this.#upgrade.current.steps.length; step++)
        isRunning = await this.#continueWith(step);
    } catch (err) {
      if (!(err instanceof CheckError) || this.problems.length === 0) throw err;
      this.warnings.push(`an upgrade stopped early: ${err.message}`);
    }
    this.#noteRejectedWrites();
  }

  #add(step: number, problems: readonly Omit<Problem, 'step'>[]): void {
    for (const { kind, summary, details } of problems) this.problems.push({ kind, step, summary, details });
  }

  async #runOldRelease(last: number): Promise<void> {
    const session = this.#session;
    await session.restartOperator();
    for (let step = 0; step <= last; step++) {
      const error = await session.apply(step);
      const { loop, unmet } = await settleStep(session, step);
      const failure = error ?? unmet?.summary ?? (loop && writeLoop(step, loop).summary);
      if (failure !== undefined || session.operator.hasGivenUp)
        throw new CheckError(
          `step ${session.scenario.steps[step]?.name} failed under the old release: ${failure ?? 'it keeps exiting'}`,
        );
      this.#states[step] = session.capture();
    }
    await session.stopOperator();
  }

  /** Returns false if the run cannot go on. */
  async #switchRelease(step: number): Promise<boolean> {
    const session = this.#session;
    const { old, current } = this.#upgrade;
    const { controlPlane, activity } = session;
    const [before, firstWrite] = [session.capture(), activity.writes.length];
    await session.switchTo(current);
    try {
      await installOver(controlPlane, current.options, old.installation, current.installation);
    } catch (err) {
      if (!(err instanceof InstallError)) throw err;
      const summary = 'the new manifests cannot be applied over the old ones';
      this.#add(step, [{ kind: 'upgrade-failed', summary, details: err.output.split('\n') }]);
      return false;
    }
    await this.#startOperator();
    const isRunning = await this.#settle(step);
    const after = session.capture();
    this.#states[step] = after;
    this.writes = writeLines(activity.writes.slice(firstWrite));
    this.#add(step, this.#disruptions(before, after));
    this.#add(step, invalidObjects(before, after, current.ignored, controlPlane.kubernetesVersion));
    this.#noteLosses(step, before, after);
    if (isRunning) await this.#readCustomResources(step, before);
    return isRunning;
  }

  /** Starts the operator once the API server has seen the latest CRDs and RBAC rules. */
  async #startOperator(): Promise<void> {
    await this.#session.settle({ quietMs: 300, limitMs: 3_000 });
    this.#session.activity.denied.clear();
    await this.#session.restartOperator();
  }

  /** Waits for the new release, and grants the rules that it lacks. Returns false if the run cannot go on. */
  async #settle(step: number): Promise<boolean> {
    const session = this.#session;
    let settled = await settleStep(session, step);
    for (let round = 1; session.activity.denied.size > 0; round++) {
      if (round === rbacRoundsMax) throw new CheckError('too many RBAC rules are missing');
      await session.stopOperator();
      const denied = deniedRequests(session);
      this.problems.push(...denied);
      this.#grants.push(...denied.flatMap(({ rule }) => (rule === undefined ? [] : [rule])));
      await grant(session.controlPlane, this.#grants);
      await this.#startOperator();
      settled = await settleStep(session, step);
    }
    const { loop, unmet } = settled;
    if (loop !== undefined) this.problems.push(writeLoop(step, loop));
    if (unmet !== undefined)
      this.#add(step, [{ kind: 'upgrade-failed', summary: unmet.summary, details: [unmet.error] }]);
    return loop === undefined && unmet === undefined && !session.operator.hasGivenUp;
  }

  /** Leaves out the workloads of the manifests, such as the operator's own Deployment, which an upgrade must change. */
  #disruptions(before: State, after: State): readonly Disruption[] {
    const { installation, ignored } = this.#upgrade.current;
    const installed = after.objects.filter(({ object }) => installation.objects.some((one) => describes(one, object)));
    const own = installed.flatMap(({ id, object }) => (object.apiVersion.startsWith('apps/') ? [id] : []));
    return disruptions(before, after, ignored).filter(({ workload }) => !own.includes(workload));
  }

  /** Reports deleted volumes and custom resources, and warns about other deletions and about changed Secrets. */
  #noteLosses(step: number, before: State, after: State): void {
    const primary = this.#upgrade.current.steps.flatMap((one) => one.primary);
    const installed = this.#upgrade.old.installation.objects;
    for (const { id, object } of deletedSince(before, after)) {
      if (object.kind === 'Pod' || installed.some((one) => describes(one, object))) continue;
      const isBack = after.objects.some((one) => one.id === id && one.object.metadata.uid !== object.metadata.uid);
      const summary = `${id} was deleted${isBack ? ' and recreated' : ''}`;
      if (object.kind.startsWith('PersistentVolume') || primary.some((one) => describes(one, object)))
        this.#add(step, [{ kind: 'object-deleted', summary, details: [] }]);
      else this.warnings.push(`${summary} by the upgrade`);
    }
    for (const { id, object, fields } of before.objects) {
      const current = object.kind === 'Secret' ? after.objects.find((one) => one.id === id) : undefined;
      const paths = changedPaths(fields, current?.fields ?? fields).filter((path) => fields.has(path));
      const keys = paths.filter((path) => path.startsWith('data.'));
      if (keys.length > 0) this.warnings.push(`${id} was changed by the upgrade: ${keys.join(', ')}`);
    }
  }

  /** Reads each stored object of the steps in its preferred version, which may need the new conversion webhook. */
  async #readCustomResources(step: number, before: State): Promise<void> {
    const { steps, installation } = this.#upgrade.current;
    if (!installation.hasWebhooks) return;
    for (const { id, object } of before.objects) {
      if (!steps.some(({ primary }) => primary.some((one) => describes(one, object)))) continue;
      const { apiVersion, kind, metadata } = object;
      const type = `${kind}.${splitApiVersion(apiVersion).group}`.replace(/\.$/, '');
      const args = ['get', type, metadata.name ?? '', '-n', metadata.namespace ?? 'default', '--ignore-not-found'];
      const { ok, stderr } = await kubectl(this.#session.controlPlane, [...args, '-o', 'name']);
      if (!ok) this.#add(step, [{ kind: 'invalid-object', summary: `${id} can no longer be read`, details: [stderr] }]);
    }
  }

  /** Runs a step under the new release. Returns false if the run cannot go on. */
  async #continueWith(step: number): Promise<boolean> {
    const session = this.#session;
    const { reference, current } = this.#upgrade;
    const { steps } = current;
    const before = session.capture();
    const error = await session.apply(step);
    if (error !== undefined) {
      this.#add(step, [
        { kind: 'upgrade-failed', summary: `step ${steps[step]?.name} was rejected`, details: [error] },
      ]);
      return false;
    }
    if (!(await this.#settle(step))) return false;
    const hasWrites = ({ writes }: Activity): boolean =>
      writes.some((write) => write.step === step && hasEffect(write));
    if (hasWrites(reference.activity) && !hasWrites(session.activity))
      this.warnings.push(`the new release made no writes in step ${steps[step]?.name}, but the old one does`);
    if (steps[step]?.deletes === true) await this.#noteLeftovers(step);
    else this.#noteLateDisruptions(step, before);
    this.#states[step] = session.capture();
    return true;
  }

  async #noteLeftovers(step: number): Promise<void> {
    const session = this.#session;
    const { steps, options } = this.#upgrade.current;
    const usual = leftovers(steps, this.#upgrade.reference, step);
    const remaining = (): readonly string[] => {
      this.#states[step] = session.capture();
      return leftovers(steps, { states: this.#states, activity: session.activity }, step).filter(
        (one) => !usual.includes(one),
      );
    };
    if (remaining().length === 0) return;
    await session.settle({ quietMs: options.confirmMs, done: () => remaining().length === 0 });
    const details = remaining();
    const [summary] = details;
    const waitedSeconds = options.confirmMs / 1000;
    if (summary !== undefined) this.problems.push({ kind: 'left-behind', step, summary, details, waitedSeconds });
  }

  /**
   * Many operators leave an object alone until it changes, so that the upgrade takes effect only in a later step. What
   * the old release also does in that step is the step's own effect.
   */
  #noteLateDisruptions(step: number, before: State): void {
    const { reference, current } = this.#upgrade;
    const [oldBefore, oldAfter] = [reference.states[step - 1], reference.states[step]];
    const expected = oldBefore && oldAfter ? disruptions(oldBefore, oldAfter, current.ignored) : [];
    const isNew = (one: Disruption): boolean =>
      !expected.some(({ workload, summary }) =>
        // Pods without an owner may have random names.
        one.workload.startsWith('Pod ') ? workload.startsWith('Pod ') : summary === one.summary,
      );
    this.#add(step, this.#disruptions(before, this.#session.capture()).filter(isNew));
  }

  #noteRejectedWrites(): void {
    const { activity } = this.#session;
    this.problems.push(...escalations(this.#session));
    for (const { step, request, status, message, writesBefore } of activity.failed.values()) {
      if (isHeartbeat(request.resource) || (status === 403 && request.group === 'rbac.authorization.k8s.io')) continue;
      const name = `"${describeRequest(request)}"`;
      const isImmutable = status === 422 && immutable.test(message);
      const summary = `${name} was rejected${isImmutable ? ', because it changes an immutable field' : ''} (${status})`;
      // An operator may expect the rejection, and then delete the object or send another update.
      const isHandled = activity.writes
        .slice(writesBefore)
        .some(
          ({ path, id }) =>
            path === request.path && (request.name !== '' || message.includes(`"${id.replace(/.*[ /]/, '')}"`)),
        );
      const isUsual =
        this.#upgrade.reference.activity.failed.get(`${request.verb} ${request.path}`)?.message === message;
      if (isUsual) continue;
      if (isHandled) this.warnings.push(`${summary}, but a later write of the object succeeded: ${message}`);
      else this.#add(step, [{ kind: 'rejected-write', summary, details: message.split('\n') }]);
    }
  }
}

/** Checks an upgrade after one step. */
export function runUpgrade(upgrade: Upgrade, after: number, title: string): Promise<UpgradeResult> {
  return withSession(upgrade.old, { title, records: true }, async (session) => {
    const run = new UpgradeRun(upgrade, session);
    await run.execute(after);
    return { problems: run.problems, warnings: run.warnings, writes: run.writes };
  });
}
