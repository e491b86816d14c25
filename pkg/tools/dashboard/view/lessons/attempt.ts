import { startLesson, isSetupObserved, resumeLesson, type StartedLesson } from '../../lessons/start-lesson.ts';
import { findUserChanges, cleanUpLesson } from '../../lessons/clean-up-lesson.ts';
import { LessonError } from '../../lessons/lesson-error.ts';
import type { Kubectl } from '../../lessons/lesson-kubectl.ts';
import type { Lesson } from '../../lessons/lesson.ts';
import { watchedResources } from '../../../history/watched-resources.ts';
import { queryArguments } from '../../lessons/lesson-state.ts';
import { untranslated, type Text } from '../../../diagnosis/model/language.ts';
import type { Store } from '../store.ts';

type State =
  | { readonly kind: 'unknown' | 'absent' | 'starting' | 'cleaning' }
  | { readonly kind: 'started'; readonly started: StartedLesson }
  /** The action would delete the user's changes, and is waiting for confirmation. */
  | {
      readonly kind: 'confirming';
      readonly started: StartedLesson;
      readonly changes: readonly string[];
      readonly action: 'cleanUp' | 'start';
    };

const watchedKinds = new Set(watchedResources.map(({ kind }) => kind));

/** The polling interval of an open lesson's queries. */
const queryIntervalMs = 2000;

/** How long a check must pass. A container that crashes is Ready for a moment after each start. */
const settleMs = 2000;

/** The state machine of one lesson in the sidebar. */
export class Attempt {
  state: State = { kind: 'unknown' };
  isSolved = false;
  /** The number of revealed hints. */
  hints = 0;
  problem: Text | undefined;
  readonly lesson: Lesson;
  readonly #page: Store;
  readonly #kubectl: Kubectl;
  readonly #onSolved: () => void;
  #isSetupObserved = false;
  #outputs: readonly string[] = [];
  #queriedAt = 0;
  #searchedAt = 0;
  #passingSince: number | undefined;

  constructor(lesson: Lesson, store: Store, kubectl: Kubectl, onSolved: () => void) {
    this.lesson = lesson;
    this.#page = store;
    this.#kubectl = kubectl;
    this.#onSolved = onSolved;
    void this.#transition(() => this.#find());
  }

  get started(): StartedLesson | undefined {
    return 'started' in this.state ? this.state.started : undefined;
  }

  /** Starts or restarts the lesson. */
  start(): Promise<void> {
    return this.#confirmThen('start', async () => {
      this.#setState({ kind: 'starting' });
      return { kind: 'started', started: await startLesson(this.lesson, this.#kubectl) };
    });
  }

  cleanUp(): Promise<void> {
    return this.#confirmThen('cleanUp', async () => {
      this.#setState({ kind: 'cleaning' });
      await cleanUpLesson(this.lesson, this.#kubectl);
      return { kind: 'absent' };
    });
  }

  /** Declines the confirmation. */
  cancel(): void {
    if (this.state.kind === 'confirming') this.#setState({ kind: 'started', started: this.state.started });
  }

  /** Evaluates the lesson's check. It is called on every render. */
  check(): void {
    const { state, lesson } = this;
    if (state.kind !== 'started') return;
    const { isNow, isLoading, model } = this.#page.snapshot();
    const isCurrent = isNow && !isLoading && this.#page.source.connection().lostSince === undefined;
    const namespace = model.cluster.get(`namespaces//${state.started.namespace}`);
    const isRemoved = namespace === undefined || namespace.metadata.deletionTimestamp !== undefined;
    if (isCurrent && isRemoved) void this.#endIfRemoved();
    if (this.isSolved) return;
    this.#isSetupObserved ||= isSetupObserved(state.started, this.#page.history.changes, watchedKinds);
    const canCheck = isCurrent && this.#isSetupObserved;
    if (canCheck) void this.#runQueries(state.started);
    if (!canCheck || !lesson.check({ ...state.started, model, outputs: this.#outputs })) {
      this.#passingSince = undefined;
      return;
    }
    this.#passingSince ??= Date.now();
    if (Date.now() - this.#passingSince < settleMs) return;
    this.isSolved = true;
    this.#onSolved();
    this.#page.redraw();
  }

  /** Ends a lesson whose namespace a reset or a user has deleted. The watch may only be late, so this asks the server. */
  async #endIfRemoved(): Promise<void> {
    if (Date.now() - this.#searchedAt < queryIntervalMs) return;
    this.#searchedAt = Date.now();
    const { state } = this;
    const stored = await this.#find().catch(() => state);
    if (this.state === state && stored.kind === 'absent') this.#setState(stored);
  }

  async #runQueries(started: StartedLesson): Promise<void> {
    const { queries } = this.lesson;
    if (queries === undefined || Date.now() - this.#queriedAt < queryIntervalMs) return;
    this.#queriedAt = Date.now();
    const results = await Promise.all(queryArguments(queries, started).map((args) => this.#kubectl(args)));
    this.#outputs = results.map(({ out }) => out);
  }

  /** Asks before deleting the user's changes. Requesting the same action again confirms it. */
  async #confirmThen(action: 'cleanUp' | 'start', act: () => Promise<State>): Promise<void> {
    const { state, started } = this;
    if (started === undefined || (state.kind === 'confirming' && state.action === action)) return this.#transition(act);
    await this.#transition(async () => {
      const changes = await findUserChanges(this.lesson, this.#kubectl);
      if (changes.length > 0) return { kind: 'confirming', started, changes, action };
      return act();
    });
  }

  /** Reads the lesson's state from the cluster, where another tab may have started it. */
  async #find(): Promise<State> {
    const started = await resumeLesson(this.lesson, this.#kubectl);
    return started === undefined ? { kind: 'absent' } : { kind: 'started', started };
  }

  async #transition(act: () => Promise<State>): Promise<void> {
    this.problem = undefined;
    try {
      this.#setState(await act());
    } catch (err) {
      this.problem = err instanceof LessonError ? err.text : untranslated((err as Error).message);
      this.#setState(await this.#find().catch(() => ({ kind: 'absent' }) as const));
    }
  }

  #setState(state: State): void {
    this.state = state;
    if (this.started === undefined) {
      this.isSolved = false;
      this.hints = 0;
      this.#isSetupObserved = false;
      this.#outputs = [];
      this.#passingSince = undefined;
    }
    this.#page.redraw();
  }
}
