import type { FunctionComponent } from 'preact';
import type { TraceEvent } from '../../base/step.ts';
import type { Change, ObjectId } from '../../recording/history/change.ts';
import { History } from '../../recording/history/history.ts';
import type { RecordingTitle } from '../../recording/history/recording.ts';
import { Steps } from '../../recording/history/steps.ts';
import type { Language, Text } from '../model/language.ts';
import { modelOf, type Model } from '../model/model.ts';
import type { Problem } from '../model/problems.ts';
import { notConnected, type Connection } from '../source/live-cluster.ts';
import type { BrowserTransport } from '../source/browser-transport.ts';
import { findProblemsIfLoaded, problemsLoaded } from './lazy-problems.ts';

export const viewNames = ['overview', 'trace', 'problems', 'routing', 'logs', 'etcd'] as const;

export type ViewName = (typeof viewNames)[number];

/** What the reader of the page has chosen. */
export interface ViewState {
  readonly view: ViewName;
  /** Where the cursor stands, by the server's clock. Undefined: at now, and it moves on. */
  readonly time: number | undefined;
  /** Part of the timeline whose changes are listed. */
  readonly range: readonly [number, number] | undefined;
  readonly pod: ObjectId | undefined;
  /** Key of a Trouble. */
  readonly problem: string | undefined;
  readonly service: ObjectId | undefined;
  /** Revision of the change whose journey is shown. */
  readonly trace: number | undefined;
  /** Workload whose logs are shown. */
  readonly logs: ObjectId | undefined;
  /** Id of the lesson in the drawer; empty for their list. */
  readonly lesson: string | undefined;
  /** Where the terminal's commands work, unless they say it. */
  readonly namespace: string;
  readonly language: Language;
  readonly terminal: boolean;
  /** A command that somebody wants to run: the terminal has it typed, and waits for Enter. */
  readonly typed: string | undefined;
  /** Whether lists of changes have counts and heartbeats, too. */
  readonly showRoutine: boolean;
  readonly playing: boolean;
  /** Whether the field that finds things is open. */
  readonly searching: boolean;
  /** Keys of pools and namespaces whose members stand apart on the stage. */
  readonly expanded: readonly string[];
}

/** The cluster at the cursor. */
export interface Snapshot {
  readonly time: number;
  readonly isNow: boolean;
  /** How many changes of the history had happened. */
  readonly count: number;
  readonly revision: number;
  readonly model: Model;
  readonly problems: readonly Problem[];
}

/** Where the page's clusters come from: a server, or a file. */
export interface Source {
  /** Absent for a recording. */
  readonly transport?: BrowserTransport;
  readonly recording?: RecordingTitle;
  /** Stands at the top: what only this source can do. */
  readonly tools?: FunctionComponent<{ readonly store: Store }>;
  /** Ends its requests. */
  readonly close?: () => void;
  readonly connection: () => Connection;
  readonly now: () => number;
}

const initialState: ViewState = {
  view: 'overview',
  time: undefined,
  range: undefined,
  pod: undefined,
  problem: undefined,
  service: undefined,
  trace: undefined,
  logs: undefined,
  lesson: undefined,
  namespace: 'default',
  language: 'en',
  terminal: false,
  typed: undefined,
  showRoutine: false,
  playing: false,
  searching: false,
  expanded: [],
};

/** All that the views draw from. Whatever changes it calls for a new picture, which is drawn once a frame. */
export class Store {
  history = new History();
  steps = new Steps();
  source: Source = { connection: () => notConnected, now: () => Date.now() };
  state: ViewState = initialState;
  #snapshot:
    | { readonly count: number; readonly version: number; readonly seen: Pick<Snapshot, 'model' | 'problems'> }
    | undefined;
  readonly #redraw: () => void;

  constructor(redraw: () => void) {
    this.#redraw = redraw;
    void problemsLoaded.then(() => {
      this.#snapshot = undefined;
      redraw();
    });
  }

  /** Shows another cluster. What was chosen in the one before says nothing of it. */
  open(source: Source, history: History, steps: Steps): void {
    const { view, language, terminal } = this.state;
    this.source.close?.();
    this.source = source;
    this.history = history;
    this.steps = steps;
    this.#snapshot = undefined;
    this.state = { ...initialState, view, language, terminal };
    this.#redraw();
  }

  update(part: Partial<ViewState>): void {
    this.state = { ...this.state, ...part };
    this.#redraw();
  }

  redraw(): void {
    this.#redraw();
  }

  /** What a server tells about writes and steps. */
  addSteps(news: readonly TraceEvent[]): void {
    for (const one of news) {
      if ('write' in one) this.history.addWriter(one.write);
      else this.steps.add(one.step);
    }
    this.#redraw();
  }

  /** In the language that was chosen. */
  t(text: Text): string {
    return text[this.state.language];
  }

  snapshot(): Snapshot {
    const { changes, version } = this.history;
    const isNow = this.state.time === undefined;
    const time = this.state.time ?? this.source.now();
    const count = isNow ? changes.length : this.history.countAt(time);
    if (this.#snapshot?.count !== count || this.#snapshot.version !== version) {
      const model = modelOf(this.history.stateAfter(count), this.#snapshot?.seen.model);
      this.#snapshot = { count, version, seen: { model, problems: findProblemsIfLoaded(model) } };
    }
    return { time, isNow, count, revision: changes[count - 1]?.revision ?? 0, ...this.#snapshot.seen };
  }

  /** Puts the cursor just behind a change. */
  showChange({ at }: Change): void {
    this.update({ time: at, playing: false });
  }
}
