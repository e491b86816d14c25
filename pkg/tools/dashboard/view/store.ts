import type { FunctionComponent } from 'preact';
import type { TraceEvent } from '../../../base/tracing/step.ts';
import type { Change, ObjectId } from '../../history/change.ts';
import type { ClusterState } from '../../history/cluster-state.ts';
import { History } from '../../history/history.ts';
import type { RecordingTitle } from '../../history/recording.ts';
import { Steps } from '../../history/steps.ts';
import type { Language, Text } from '../../diagnosis/model/language.ts';
import { modelOf, type Model } from '../../diagnosis/model/model.ts';
import type { Problem } from '../../diagnosis/problems.ts';
import type { Workload } from '../../diagnosis/model/workloads.ts';
import type { ProblemInterval } from '../model/problem-intervals.ts';
import { concerns } from '../model/scope.ts';
import type { BrowserTransport } from '../source/browser-transport.ts';
import { connecting, gapsOf, type Connection } from '../source/connection.ts';
import type { Identity } from '../source/identity.ts';
import type { OtherObjects } from '../source/other-objects.ts';
import { diagnosisOptions, diagnosisPeriodMs, findProblemsIfLoaded, problemsLoaded } from './lazy-problems.ts';

export const viewNames = ['overview', 'resources', 'problems', 'trace', 'routing', 'logs', 'etcd'] as const;

export type ViewName = (typeof viewNames)[number];

/** The user's selections. */
export interface ViewState {
  readonly view: ViewName;
  /** The position of the timeline's cursor, on the server's clock. Undefined follows the present. */
  readonly time: number | undefined;
  /** The time range whose changes the sidebar lists. */
  readonly range: readonly [number, number] | undefined;
  /** The namespace in the selector, or empty for all namespaces. Read it through `Store.scope`. */
  readonly scope: string;
  /** The object in the drawer. */
  readonly object: ObjectId | undefined;
  /** The resource in the Resources view, such as `deployments.apps`. */
  readonly resource: string | undefined;
  /** The words and label selectors that filter the rows of a table. */
  readonly filter: string;
  readonly problemsOnly: boolean;
  /** The key of the selected problem. */
  readonly problem: string | undefined;
  readonly service: ObjectId | undefined;
  /** The revision of the traced change. */
  readonly trace: number | undefined;
  /** The workload in the Logs view. */
  readonly logs: ObjectId | undefined;
  /** The ID of the open lesson, or empty for the list of lessons. */
  readonly lesson: string | undefined;
  readonly language: Language;
  readonly terminal: boolean;
  /** A command to type into the terminal. It does not run until the user presses Enter. */
  readonly typed: string | undefined;
  /** Whether lists of changes include status updates and heartbeats. */
  readonly showRoutine: boolean;
  readonly playing: boolean;
  /** Whether the search dialog is open. */
  readonly searching: boolean;
  /** The keys of the node pools that are shown node by node. */
  readonly expanded: readonly string[];
}

/** The cluster at the cursor. */
export interface Snapshot {
  readonly time: number;
  readonly isNow: boolean;
  /** True while the state at the cursor is not known. The other fields must then not be shown. */
  readonly isLoading: boolean;
  /** The time range around the cursor in which the cluster was not observed. It implies `isLoading`. */
  readonly gap: readonly [number, number] | undefined;
  /** False until the events and the problem rules have loaded. Until then, `problems` may be incomplete. */
  readonly isDiagnosed: boolean;
  /** True until the custom resources have been listed. Other problems can be shown, but not that there is none. */
  readonly isListing: boolean;
  /** The number of changes up to the cursor. */
  readonly count: number;
  readonly revision: number;
  /** All namespaces that were loaded. */
  readonly model: Model;
  /** The objects that were checked for problems. For the present, they include custom resources. */
  readonly diagnosed: ClusterState;
  /** The workloads in the selected namespace. */
  readonly workloads: readonly Workload[];
  /** The problems of the selected namespace and of cluster-scoped objects. */
  readonly problems: readonly Problem[];
}

/** A cluster or a recording. */
export interface Source {
  /** Absent for a recording. */
  readonly transport?: BrowserTransport;
  readonly recording?: RecordingTitle;
  /** Extra controls for the header. */
  readonly tools?: FunctionComponent<{ readonly store: Store }>;
  /** Shown instead of the table while the cluster has no workloads. */
  readonly welcome?: FunctionComponent<{ readonly store: Store }>;
  readonly identity?: () => Identity | undefined;
  /** Returns undefined until they have been listed. */
  readonly otherObjects?: () => OtherObjects | undefined;
  /** Returns false if the API server has no etcd status to report. */
  readonly hasEtcd?: () => boolean;
  /** Loads another namespace, for a user who cannot list across namespaces. */
  readonly switchNamespace?: (namespace: string) => void;
  /** Cancels the source's requests. */
  readonly close?: () => void;
  readonly connection: () => Connection;
  readonly now: () => number;
}

const initialState: ViewState = {
  view: 'overview',
  time: undefined,
  range: undefined,
  scope: '',
  object: undefined,
  resource: undefined,
  filter: '',
  problemsOnly: false,
  problem: undefined,
  service: undefined,
  trace: undefined,
  logs: undefined,
  lesson: undefined,
  language: 'en',
  terminal: false,
  typed: undefined,
  showRoutine: false,
  playing: false,
  searching: false,
  expanded: [],
};

interface CachedSnapshot extends Pick<Snapshot, 'model' | 'diagnosed' | 'workloads' | 'problems'> {
  /** The inputs that the other fields were computed from. */
  readonly key: string;
  readonly others: OtherObjects | undefined;
}

/** The state that all views render from. Every change schedules one render for the next frame. */
export class Store {
  history = new History();
  steps = new Steps();
  source: Source = { connection: () => connecting, now: () => Date.now() };
  state: ViewState = initialState;
  /** Shows the page's own cluster again. Undefined if the page only serves a recording. */
  connectToCluster: (() => void) | undefined;
  /** The problem intervals that the timeline has found so far. */
  intervals: readonly ProblemInterval[] = [];
  #cached: CachedSnapshot | undefined;
  #hasProblemRules = false;
  readonly #redraw: () => void;

  constructor(redraw: () => void) {
    this.#redraw = redraw;
    void problemsLoaded.then(() => {
      this.#hasProblemRules = true;
      this.#cached = undefined;
      redraw();
    });
  }

  /** The namespace that the views show, or empty for all. */
  get scope(): string {
    return this.source.connection().namespace ?? this.state.scope;
  }

  /** The terminal's default namespace. */
  get namespace(): string {
    return this.scope || (this.source.identity?.()?.namespace ?? 'default');
  }

  /** The views that have something to show for this cluster. */
  get views(): readonly ViewName[] {
    return viewNames.filter((view) => view !== 'etcd' || view === this.state.view || this.source.hasEtcd?.() !== false);
  }

  /** Reports whether the views show objects of this namespace. Cluster-scoped objects are always shown. */
  isInScope(namespace: string | undefined): boolean {
    return this.scope === '' || !namespace || namespace === this.scope;
  }

  /** Reports whether an object's changes and problems belong to the selected namespace. */
  concerns(id: ObjectId): boolean {
    return concerns(id, this.scope);
  }

  /** Replaces the source, and keeps the user's selections. */
  setSource(source: Source, history: History, steps: Steps): void {
    this.source.close?.();
    this.source = source;
    this.history = history;
    this.steps = steps;
    this.intervals = [];
    this.#cached = undefined;
    this.#redraw();
  }

  /** Shows another cluster, and clears the selections that referred to the previous one. */
  open(source: Source, history: History, steps: Steps): void {
    this.clearSelections();
    this.setSource(source, history, steps);
  }

  clearSelections(): void {
    const { view, language, terminal } = this.state;
    this.state = { ...initialState, view, language, terminal };
  }

  update(part: Partial<ViewState>): void {
    const previous = this.state;
    this.state = { ...previous, ...part };
    const isLimited = this.source.connection().namespace !== undefined;
    if (isLimited && this.state.scope !== previous.scope) this.source.switchNamespace?.(this.state.scope);
    this.#redraw();
  }

  redraw(): void {
    this.#redraw();
  }

  /** Adds the writers and trace steps that the server reported. */
  addSteps(events: readonly TraceEvent[]): void {
    for (const event of events) {
      if ('write' in event) this.history.addWriter(event.write);
      else this.steps.add(event.step);
    }
    this.#redraw();
  }

  /** Returns a text in the selected language. */
  t(text: Text): string {
    return text[this.state.language];
  }

  snapshot(): Snapshot {
    const { changes, version } = this.history;
    const { isReady, hasEvents, hasHistory, revision: listed } = this.source.connection();
    const isNow = this.state.time === undefined;
    const time = this.state.time ?? this.source.now();
    const count = isNow ? changes.length : this.history.countAt(time);
    const key = `${count} ${version} ${this.scope} ${Math.floor(time / diagnosisPeriodMs)}`;
    const others = isNow ? this.source.otherObjects?.() : undefined;
    if (this.#cached?.key !== key || this.#cached.others !== others) {
      const model = modelOf(this.history.stateAfter(count), this.#cached?.model);
      const workloads = model.workloads.filter(({ namespace }) => this.isInScope(namespace));
      const diagnosed = model.cluster.with(others?.objects ?? []);
      const options = diagnosisOptions(this.source.connection(), time, others?.unlisted);
      const problems = findProblemsIfLoaded({ ...model, cluster: diagnosed }, options).filter(({ workload }) =>
        this.concerns(workload),
      );
      this.#cached = { key, others, model, diagnosed, workloads, problems };
    }
    const { model, diagnosed, workloads, problems } = this.#cached;
    // The changes that end a gap were observed, so the cursor can step through them.
    const isObserved = isNow || changes[count - 1]?.at === time;
    const gap = isObserved
      ? undefined
      : gapsOf(this.source.connection()).find(([from, to]) => from < time && time < to);
    const isLoading = !isReady || (!isNow && !hasHistory) || gap !== undefined;
    // Before the first change, the state is that of the revision before it.
    const revision = changes[count - 1]?.revision ?? (changes[0] === undefined ? listed : changes[0].revision - 1);
    return {
      time,
      isNow,
      isLoading,
      gap,
      isDiagnosed: this.#hasProblemRules && hasEvents,
      isListing: isNow && this.source.otherObjects !== undefined && others === undefined,
      count,
      revision,
      model,
      diagnosed,
      workloads,
      problems,
    };
  }

  /** Moves the cursor to just after a change. */
  showChange({ at }: Change): void {
    this.update({ time: at, playing: false });
  }

  showObject(object: ObjectId): void {
    this.update({ object, range: undefined });
  }
}
