import type { TraceEvent } from '../../../base/tracing/step.ts';
import type { BrowserTransport } from './browser-transport.ts';

const path = '/debug/steps';
const retryMs = 4000;
/**
 * The number of revisions to request again after a reconnect. With several API servers, writes can arrive out of order.
 */
const overlapRevisions = 1000;

const parse = (lines: string): readonly TraceEvent[] =>
  lines
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as TraceEvent);

/** Reports whether the server has /debug/steps and the user may read it. */
async function isSupported(transport: BrowserTransport, signal: AbortSignal): Promise<boolean> {
  const response = await transport.send({
    method: 'GET',
    path: `${path}?since=${Number.MAX_SAFE_INTEGER}`,
    headers: {},
    signal,
  });
  for await (const _ of response.body) break;
  return response.status === 200;
}

/**
 * Watches the writers and trace steps that Coxswain's API server reports. Resolves immediately for other servers, or if
 * access is forbidden.
 */
export async function watchSteps(
  transport: BrowserTransport,
  onItems: (news: readonly TraceEvent[]) => void,
  signal: AbortSignal,
): Promise<void> {
  let last = 0;
  /** The revisions already delivered, to drop duplicates after a reconnect. */
  const delivered = new Set<number>();
  /** The end time of each component's last step, to drop duplicates after a reconnect. */
  const ends = new Map<string, number>();
  const isNew = (one: TraceEvent): boolean => {
    if ('write' in one) {
      const { revision } = one.write;
      if (delivered.has(revision)) return false;
      delivered.add(revision);
      last = Math.max(last, revision);
      return true;
    }
    const { process, at, tookMs } = one.step;
    if ((ends.get(process) ?? 0) > at + tookMs) return false;
    ends.set(process, at + tookMs);
    return true;
  };
  for (;;) {
    const supported = await isSupported(transport, signal).catch(() => undefined);
    if (supported === false || signal.aborted) return;
    const since = Math.max(0, last - overlapRevisions);
    for (const revision of delivered) if (revision <= since) delivered.delete(revision);
    if (supported === true)
      await new Promise<void>((resolve) => {
        const socket = transport.openSocket(`${path}?watch=1&since=${since}`, 'watch.k8s.io');
        const stop = (): void => socket.close();
        signal.addEventListener('abort', stop, { once: true });
        socket.onmessage = ({ data }) => {
          onItems(parse(String(data)).filter(isNew));
        };
        socket.onclose = () => {
          signal.removeEventListener('abort', stop);
          resolve();
        };
      });
    await new Promise((resolve) => setTimeout(resolve, retryMs));
  }
}
