import { beginLesson, hasArrived, resumeLesson, type Begun } from '../../lessons/start-lesson.ts';
import { findOwnWork, leaveLesson } from '../../lessons/clean-up-lesson.ts';
import { LessonError } from '../../lessons/lesson-error.ts';
import type { Kubectl } from '../../lessons/lesson-kubectl.ts';
import type { Lesson } from '../../lessons/lesson.ts';
import { lookAt } from '../../lessons/lesson-state.ts';
import { watchedResources } from '../../../recording/history/watched-resources.ts';
import { untranslated, type Text } from '../../../diagnosis/model/language.ts';
import type { Store } from '../store.ts';

type State =
  | { readonly kind: 'unknown' | 'absent' | 'beginning' | 'leaving' }
  | { readonly kind: 'begun'; readonly begun: Begun }
  /** Somebody's own work would go, too. `then`: what was asked for. */
  | {
      readonly kind: 'asked';
      readonly begun: Begun;
      readonly work: readonly string[];
      readonly then: 'leave' | 'begin';
    };

const watchedKinds = new Set(watchedResources.map(({ kind }) => kind));

/** What the page does not follow is asked for so often, while the lesson is open. */
const lookEveryMs = 2000;

/** One lesson on the way from its beginning to its last sentence. */
export class Attempt {
  state: State = { kind: 'unknown' };
  isSolved = false;
  /** How many hints are shown. */
  hints = 0;
  problem: Text | undefined;
  readonly lesson: Lesson;
  readonly #page: Store;
  readonly #kubectl: Kubectl;
  readonly #onSolved: () => void;
  #hasArrived = false;
  #said = '';
  #lookedAt = 0;

  constructor(lesson: Lesson, store: Store, kubectl: Kubectl, onSolved: () => void) {
    this.lesson = lesson;
    this.#page = store;
    this.#kubectl = kubectl;
    this.#onSolved = onSolved;
    void this.#work(() => this.#find());
  }

  get begun(): Begun | undefined {
    return 'begun' in this.state ? this.state.begun : undefined;
  }

  /** Begins the lesson, or begins it anew. */
  begin(): Promise<void> {
    return this.#afterAsking('begin', async () => {
      this.#change({ kind: 'beginning' });
      const begun = await beginLesson(this.lesson, this.#kubectl);
      this.isSolved = false;
      this.hints = 0;
      this.#hasArrived = false;
      this.#said = '';
      return { kind: 'begun', begun };
    });
  }

  /** Removes what the lesson made. */
  leave(): Promise<void> {
    return this.#afterAsking('leave', async () => {
      this.#change({ kind: 'leaving' });
      await leaveLesson(this.lesson, this.#kubectl);
      return { kind: 'absent' };
    });
  }

  /** The answer `no` to the question whether somebody's own work may go. */
  keep(): void {
    if (this.state.kind === 'asked') this.#change({ kind: 'begun', begun: this.state.begun });
  }

  /** Called with each new picture: whether the cluster is now as the task wants it. */
  check(): void {
    const { state, lesson } = this;
    if (this.isSolved || state.kind !== 'begun') return;
    const { isNow, model } = this.#page.snapshot();
    this.#hasArrived ||= hasArrived(state.begun, this.#page.history.changes, watchedKinds);
    if (!isNow || !this.#hasArrived) return;
    void this.#look(state.begun);
    if (!lesson.check({ ...state.begun, model, said: this.#said })) return;
    this.isSolved = true;
    this.#onSolved();
    this.#page.redraw();
  }

  async #look(begun: Begun): Promise<void> {
    const { look } = this.lesson;
    if (look === undefined || Date.now() - this.#lookedAt < lookEveryMs) return;
    this.#lookedAt = Date.now();
    this.#said = (await this.#kubectl(lookAt(look, begun))).out;
  }

  /** The second time that somebody asks for the same is the answer to the question. */
  async #afterAsking(then: 'leave' | 'begin', act: () => Promise<State>): Promise<void> {
    const { state, begun } = this;
    if (begun === undefined || (state.kind === 'asked' && state.then === then)) return this.#work(act);
    await this.#work(async () => {
      const work = await findOwnWork(this.lesson, this.#kubectl);
      if (work.length > 0) return { kind: 'asked', begun, work, then };
      return act();
    });
  }

  /** What is there, whoever began it. */
  async #find(): Promise<State> {
    const begun = await resumeLesson(this.lesson, this.#kubectl);
    return begun === undefined ? { kind: 'absent' } : { kind: 'begun', begun };
  }

  async #work(act: () => Promise<State>): Promise<void> {
    this.problem = undefined;
    try {
      this.#change(await act());
    } catch (err) {
      this.problem = err instanceof LessonError ? err.text : untranslated((err as Error).message);
      this.#change(await this.#find().catch(() => ({ kind: 'absent' }) as const));
    }
  }

  #change(state: State): void {
    this.state = state;
    this.#page.redraw();
  }
}
