import type { FunctionComponent } from 'preact';
import type { StepNews } from '../../base/step.ts';
import type { Change, ObjectId } from '../../recording/history/change.ts';
import { History } from '../../recording/history/history.ts';
import type { RecordingTitle } from '../../recording/history/recording.ts';
import { Steps } from '../../recording/history/steps.ts';
import type { Language, Text } from '../model/language.ts';
import { modelOf, type Model } from '../model/model.ts';
import type { Trouble } from '../model/problems.ts';
import { notConnected, type Connection } from '../source/live-cluster.ts';
import type { PageTransport } from '../source/browser-transport.ts';
import { lateTroubles, troublesLoaded } from './lazy-problems.ts';

export const viewNames = ['stage', 'journey', 'why', 'packet', 'logs', 'raft'] as const;

export type ViewName = (typeof viewNames)[number];

/** What the reader of the page has chosen. */
export interface Choice {
  readonly view: ViewName;
  /** Where the cursor stands, by the server's clock. Undefined: at now, and it moves on. */
  readonly time: number | undefined;
  /** Part of the timeline whose changes are listed. */
  readonly span: readonly [number, number] | undefined;
  readonly pod: ObjectId | undefined;
  /** Key of a Trouble. */
  readonly trouble: string | undefined;
  readonly service: ObjectId | undefined;
  /** Revision of the change whose journey is shown. */
  readonly journey: number | undefined;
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
  readonly bookkeeping: boolean;
  readonly playing: boolean;
  /** Whether the field that finds things is open. */
  readonly finding: boolean;
  /** Keys of pools and namespaces whose members stand apart on the stage. */
  readonly opened: readonly string[];
}

/** The cluster at the cursor. */
export interface Moment {
  readonly time: number;
  readonly isNow: boolean;
  /** How many changes of the history had happened. */
  readonly count: number;
  readonly revision: number;
  readonly model: Model;
  readonly troubles: readonly Trouble[];
}

/** Where the page's clusters come from: a server, or a file. */
export interface Source {
  /** Absent for a recording. */
  readonly transport?: PageTransport;
  readonly recording?: RecordingTitle;
  /** Stands at the top: what only this source can do. */
  readonly tools?: FunctionComponent<{ readonly page: Page }>;
  /** Ends its requests. */
  readonly close?: () => void;
  readonly connection: () => Connection;
  readonly now: () => number;
}

const firstChoice: Choice = {
  view: 'stage',
  time: undefined,
  span: undefined,
  pod: undefined,
  trouble: undefined,
  service: undefined,
  journey: undefined,
  logs: undefined,
  lesson: undefined,
  namespace: 'default',
  language: 'en',
  terminal: false,
  typed: undefined,
  bookkeeping: false,
  playing: false,
  finding: false,
  opened: [],
};

/** All that the views draw from. Whatever changes it calls for a new picture, which is drawn once a frame. */
export class Page {
  history = new History();
  steps = new Steps();
  source: Source = { connection: () => notConnected, now: () => Date.now() };
  choice: Choice = firstChoice;
  #moment:
    | { readonly count: number; readonly version: number; readonly seen: Pick<Moment, 'model' | 'troubles'> }
    | undefined;
  readonly #redraw: () => void;

  constructor(redraw: () => void) {
    this.#redraw = redraw;
    void troublesLoaded.then(() => {
      this.#moment = undefined;
      redraw();
    });
  }

  /** Shows another cluster. What was chosen in the one before says nothing of it. */
  open(source: Source, history: History, steps: Steps): void {
    const { view, language, terminal } = this.choice;
    this.source.close?.();
    this.source = source;
    this.history = history;
    this.steps = steps;
    this.#moment = undefined;
    this.choice = { ...firstChoice, view, language, terminal };
    this.#redraw();
  }

  choose(part: Partial<Choice>): void {
    this.choice = { ...this.choice, ...part };
    this.#redraw();
  }

  changed(): void {
    this.#redraw();
  }

  /** What a server tells about writes and steps. */
  hear(news: readonly StepNews[]): void {
    for (const one of news) {
      if ('write' in one) this.history.tell(one.write);
      else this.steps.add(one.step);
    }
    this.#redraw();
  }

  /** In the language that was chosen. */
  say(text: Text): string {
    return text[this.choice.language];
  }

  moment(): Moment {
    const { changes, version } = this.history;
    const isNow = this.choice.time === undefined;
    const time = this.choice.time ?? this.source.now();
    const count = isNow ? changes.length : this.history.countAt(time);
    if (this.#moment?.count !== count || this.#moment.version !== version) {
      const model = modelOf(this.history.worldAfter(count), this.#moment?.seen.model);
      this.#moment = { count, version, seen: { model, troubles: lateTroubles(model) } };
    }
    return { time, isNow, count, revision: changes[count - 1]?.revision ?? 0, ...this.#moment.seen };
  }

  /** Puts the cursor just behind a change. */
  showChange({ at }: Change): void {
    this.choose({ time: at, playing: false });
  }
}
