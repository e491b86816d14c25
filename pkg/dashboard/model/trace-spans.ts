import type { Step } from '../../base/step.ts';
import type { Author, Change } from '../../recording/history/change.ts';
import type { Steps } from '../../recording/history/steps.ts';
import type { Trace, TraceWrite } from './trace.ts';

/** `actor`: who wrote; `server` and `store`: where each write goes; `rules`: the kernel of a machine. */
export type SpanKind = 'actor' | 'server' | 'store' | 'rules';

export interface Span {
  readonly kind: SpanKind;
  /** Who made the write that passes here. */
  readonly author: Author;
  readonly change: Change;
  readonly cause?: Change;
  /** What the process told of it. Empty: nobody measured, and nothing is claimed but what the writes prove. */
  readonly steps: readonly Step[];
  /** By the process itself, or by the one that waited for it. */
  readonly isMeasured: boolean;
  /** Undefined: not known. For an actor that does not tell, the time from the news to its write. */
  readonly ms: number | undefined;
}

/** Steps of these are not the work of whoever wrote. */
const isOf =
  (program: string) =>
  ({ process: name }: Step): boolean =>
    name.startsWith(program);
const isServer = isOf('kube-apiserver');
const isStore = isOf('etcd');
const isRules = isOf('kube-proxy');

const sumOf = (times: readonly { readonly tookMs: number }[]): number | undefined =>
  times.length === 0 ? undefined : times.reduce((sum, { tookMs }) => sum + tookMs, 0);

/** The stage of a request that waits for etcd. */
const storeStage = 'etcd';

/**
 * What the writer told of its work. Controllers know which revisions they wrote. The scheduler and a kubelet write elsewhere
 * than they decide: theirs is what they did about the same pod between the news and the write.
 */
function ownSteps({ change, cause: cause }: TraceWrite, all: Steps): readonly Step[] {
  const wrote = all.ofRevision(change.revision).filter((step) => !isServer(step) && !isStore(step) && !isRules(step));
  if (wrote.length > 0 || cause === undefined || !change.id.startsWith('pods/')) return wrote;
  const program = change.author.role === 'scheduler' ? 'kube-scheduler' : `kubelet ${change.author.name}`;
  const about = all.all.filter(
    (step) =>
      isOf(program)(step) && step.object === change.id && step.at + step.tookMs > cause.at && step.at <= change.at,
  );
  return about.slice(-1);
}

/** Whether the time of a change is known better than to a second. Between two that are not, no time can be told. */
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
  // Its work may go on behind this write. Until the request began it was about it.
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

/** The stations of a journey in their order: who writes, the API server, the store, and again. */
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
