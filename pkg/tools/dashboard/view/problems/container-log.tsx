import { partsOf } from '../../../history/change.ts';
import { logHint } from '../../../diagnosis/causes/explain-failure.ts';
import { contextOf, type Problem } from '../../../diagnosis/problems.ts';
import { diagnosisOptions } from '../lazy-problems.ts';
import { richText } from '../rich-text.tsx';
import type { Store } from '../store.ts';

/** The number of lines to show. The Logs view has the rest. */
const linesMax = 8;

interface LogLine {
  readonly at: number;
  readonly text: string;
}

/** The last lines of each container run, keyed by pod UID, container and restart count. */
const cache = new Map<string, { readonly period: number | ''; readonly lines: readonly LogLine[] }>();

/** The maximum number of cached logs. The oldest are evicted first. */
const cacheMax = 50;

const refreshMs = 5000;

/** Parses a line such as `2026-12-24T01:24:04.221000000Z cannot open ...`. */
function lineOf(line: string): LogLine {
  const space = line.indexOf(' ');
  return { at: Date.parse(line.slice(0, space)), text: line.slice(space + 1) };
}

async function readTail(store: Store, pod: string, container: string, previous: boolean): Promise<readonly LogLine[]> {
  const { namespace, name } = partsOf(pod);
  const path = `/api/v1/namespaces/${encodeURIComponent(namespace)}/pods/${encodeURIComponent(name)}/log`;
  const query = new URLSearchParams({ container, tailLines: '40', timestamps: 'true', previous: String(previous) });
  const signal = AbortSignal.timeout(10_000);
  const response = await store.source.transport?.send({ method: 'GET', path: `${path}?${query}`, headers: {}, signal });
  if (response?.status !== 200) return [];
  let text = '';
  for await (const part of response.body) text += part;
  return text
    .split('\n')
    .filter((line) => line !== '')
    .map(lineOf);
}

/** Returns the cached log of the container's last run up to the cursor, and requests it if necessary. */
function logOf(store: Store, { pod, container, previousLog: previous = false }: Problem): readonly LogLine[] {
  const { model, time } = store.snapshot();
  const found = model.workloads.flatMap(({ pods }) => pods).find(({ id }) => id === pod);
  const status = [
    ...(found?.pod.status?.initContainerStatuses ?? []),
    ...(found?.pod.status?.containerStatuses ?? []),
  ].find(({ name }) => name === container);
  if (pod === undefined || container === undefined || status === undefined) return [];
  const isRunning = status.state?.running !== undefined;
  // The log of a running container grows, so it is read again periodically.
  const period = isRunning && !previous ? Math.floor(store.source.now() / refreshMs) : '';
  const key = `${found?.pod.metadata.uid} ${container} ${status.restartCount} ${previous}`;
  const cached = cache.get(key);
  if (cached?.period !== period) {
    cache.set(key, { period, lines: cached?.lines ?? [] });
    const [oldest] = cache.keys();
    if (cache.size > cacheMax && oldest !== undefined) cache.delete(oldest);
    const onLines = (lines: readonly LogLine[]): void => {
      cache.set(key, { period, lines });
      store.redraw();
    };
    readTail(store, pod, container, previous).then(onLines, () => onLines([]));
  }
  return (cached?.lines ?? []).filter(({ at }) => Number.isNaN(at) || at <= time);
}

/** Shows the end of the container's log. Renders nothing if the log is empty or forbidden. */
export function ContainerLog({ store, problem }: { readonly store: Store; readonly problem: Problem }) {
  if (problem.container === undefined || store.source.transport === undefined) return null;
  const lines = logOf(store, problem).map(({ text }) => text);
  if (lines.length === 0) return null;
  const shown = lines.slice(-linesMax);
  const { model, time } = store.snapshot();
  const hint = logHint(problem, lines, contextOf(model, diagnosisOptions(store.source.connection(), time)));
  return (
    <section>
      <h2>
        {store.t({ en: `Log of container ${problem.container}`, ko: `${problem.container} 컨테이너 로그` })}
        <button class="plain" onClick={() => store.update({ view: 'logs', logs: problem.workload })}>
          {store.t({ en: 'All logs', ko: '전체 로그' })}
        </button>
      </h2>
      <pre class="log-tail">{shown.join('\n')}</pre>
      {hint && <p class="log-hint">{richText(store.t(hint))}</p>}
    </section>
  );
}
