import type { Step } from '../../../base/tracing/step.ts';
import type { Author, Change } from '../../history/change.ts';
import type { Steps } from '../../history/steps.ts';
import type { Trace, TraceWrite } from './trace.ts';

/** `actor` is the client that wrote, `server` the API server, `store` etcd, and `rules` kube-proxy. */
export type SpanKind = 'actor' | 'server' | 'store' | 'rules';

export interface Span {
  readonly kind: SpanKind;
  /** The author of the write that this span belongs to. */
  readonly author: Author;
  readonly change: Change;
  readonly cause?: Change;
  /** The steps that the component reported. If empty, the span is inferred from the writes alone. */
  readonly steps: readonly Step[];
  /** True if the component, or the one that waited for it, measured the duration. */
  readonly isMeasured: boolean;
  /** The duration, if known. For a client that reports no steps, it is the time from the watch event to the write. */
  readonly ms: number | undefined;
}

/** Matches the steps of one component. */
const isOf =
  (component: string) =>
  ({ process: name }: Step): boolean =>
    name.startsWith(component);
const isServer = isOf('kube-apiserver');
const isStore = isOf('etcd');
const isRules = isOf('kube-proxy');

const sumOf = (times: readonly { readonly tookMs: number }[]): number | undefined =>
  times.length === 0 ? undefined : times.reduce((sum, { tookMs }) => sum + tookMs, 0);

/** The request phase that waits for etcd. */
const storeStage = 'etcd';

/**
 * Returns the steps of the client that made a write. Controllers report the revisions they wrote. The scheduler and the
 * kubelet write asynchronously, so their steps are matched by pod and by time.
 */
function ownSteps({ change, cause: cause }: TraceWrite, all: Steps): readonly Step[] {
  const wrote = all.ofRevision(change.revision).filter((step) => !isServer(step) && !isStore(step) && !isRules(step));
  if (wrote.length > 0 || cause === undefined || !change.id.startsWith('pods/')) return wrote;
  const component = change.author.role === 'scheduler' ? 'kube-scheduler' : `kubelet ${change.author.name}`;
  const about = all.all.filter(
    (step) =>
      isOf(component)(step) && step.object === change.id && step.at + step.tookMs > cause.at && step.at <= change.at,
  );
  return about.slice(-1);
}

/** Reports whether the time of a change was measured. Durations between estimated times are not shown. */
type IsExact = (change: Change) => boolean;

function spansOfWrite(write: TraceWrite, all: Steps, isExact: IsExact): readonly Span[] {
  const { change, cause: cause } = write;
  const steps = all.ofRevision(change.revision);
  const request = steps.find(isServer);
  const stored = steps.filter(isStore);
  const own = ownSteps(write, all);
  const waitedMs = sumOf((request?.parts ?? []).filter(({ name }) => name === storeStage));
  const storeMs = sumOf(stored) ?? waitedMs;
  const [began] = own;
  // The client may keep working after this write, so its span ends when the request starts.
  const sentAt = request?.at ?? change.at;
  const heardAt = cause !== undefined && isExact(cause) && isExact(change) ? cause.at : undefined;
  const since = began === undefined ? heardAt : Math.max(began.at, heardAt ?? 0);
  const shared = { author: change.author, change, ...(cause !== undefined && { cause }) };
  return [
    { ...shared, kind: 'actor', steps: own, isMeasured: own.length > 0, ms: since && Math.max(0, sentAt - since) },
    {
      ...shared,
      kind: 'server',
      steps: request === undefined ? [] : [request],
      isMeasured: request !== undefined,
      ms: request && request.tookMs - (waitedMs ?? 0),
    },
    { ...shared, kind: 'store', steps: stored, isMeasured: storeMs !== undefined, ms: storeMs },
  ];
}

/** Returns the spans of a trace in order: the client, the API server and etcd for each write. */
export function spansOf({ writes }: Trace, all: Steps, isExact: IsExact): readonly Span[] {
  const spans = writes.flatMap((write) => spansOfWrite(write, all, isExact));
  const last = writes.at(-1)?.change;
  if (last === undefined || !last.id.startsWith('endpointslices.')) return spans;
  const rules = all.heardOf(last.revision).filter(isRules);
  const [first] = rules;
  if (first === undefined) return spans;
  const { process: name } = first;
  const node = name.split(' ')[1] ?? '';
  const author: Author = { role: 'node', name: node };
  return [
    ...spans,
    { kind: 'rules', author, change: last, cause: last, steps: [first], isMeasured: true, ms: first.tookMs },
  ];
}
