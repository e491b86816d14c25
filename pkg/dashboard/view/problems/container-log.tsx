import { partsOf } from '../../../recording/history/change.ts';
import type { Problem } from '../../model/problems.ts';
import type { Store } from '../store.ts';

/** As many as one reads; the rest is in the view of logs. */
const linesMax = 8;

interface LogLine {
  readonly at: number;
  readonly text: string;
}

/** By pod, container and number of its start: what a container said does not change once it has ended. */
const heard = new Map<string, readonly LogLine[] | 'asked'>();

/** Answers that are kept; the oldest go first. */
const heardMax = 50;

/** `2026-12-24T01:24:04.221000000Z cannot open ...` */
function lineOf(line: string): LogLine {
  const space = line.indexOf(' ');
  return { at: Date.parse(line.slice(0, space)), text: line.slice(space + 1) };
}

async function ask(store: Store, pod: string, container: string, previous: boolean): Promise<readonly LogLine[]> {
  const { namespace, name } = partsOf(pod);
  const path = `/api/v1/namespaces/${encodeURIComponent(namespace)}/pods/${encodeURIComponent(name)}/log`;
  const query = new URLSearchParams({ container, tailLines: '40', timestamps: 'true', previous: String(previous) });
  const signal = AbortSignal.timeout(10_000);
  const answer = await store.source.transport?.send({ method: 'GET', path: `${path}?${query}`, headers: {}, signal });
  if (answer?.status !== 200) return [];
  let text = '';
  for await (const part of answer.body) text += part;
  return text
    .split('\n')
    .filter((line) => line !== '')
    .map(lineOf);
}

/** The log of the container's last end, up to the cursor. Asked for once, and drawn when it arrives. */
function wordsOf(store: Store, { pod, container }: Problem): readonly LogLine[] {
  const { model, time } = store.snapshot();
  const found = model.workloads.flatMap(({ pods }) => pods).find(({ id }) => id === pod);
  const status = found?.pod.status?.containerStatuses?.find(({ name }) => name === container);
  if (pod === undefined || container === undefined || status === undefined) return [];
  const previous = status.state?.terminated === undefined && status.lastState?.terminated !== undefined;
  const key = `${found?.pod.metadata.uid} ${container} ${status.restartCount} ${previous}`;
  const known = heard.get(key);
  if (known === undefined) {
    heard.set(key, 'asked');
    const [oldest] = heard.keys();
    if (heard.size > heardMax && oldest !== undefined) heard.delete(oldest);
    const answered = (lines: readonly LogLine[]): void => {
      heard.set(key, lines);
      store.redraw();
    };
    ask(store, pod, container, previous).then(answered, () => answered([]));
  }
  return known === undefined || known === 'asked' ? [] : known.filter(({ at }) => Number.isNaN(at) || at <= time);
}

/** What the container said last. Absent if it said nothing, or if this user may not read logs. */
export function ContainerLog({ store, problem }: { readonly store: Store; readonly problem: Problem }) {
  if (problem.container === undefined || store.source.transport === undefined) return null;
  const lines = wordsOf(store, problem).slice(-linesMax);
  if (lines.length === 0) return null;
  return (
    <section>
      <h2>
        {store.t({ en: 'Its last words', ko: '마지막 로그' })}
        <button class="plain" onClick={() => store.update({ view: 'logs', logs: problem.workload })}>
          {store.t({ en: 'All its logs', ko: '전체 로그' })}
        </button>
      </h2>
      <pre class="words">{lines.map(({ text }) => text).join('\n')}</pre>
    </section>
  );
}
