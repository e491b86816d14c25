import type { StepNews } from '../../base/step.ts';
import type { BrowserTransport } from './browser-transport.ts';

const path = '/debug/steps';
const retryMs = 4000;
/**
 * Several API servers tell their writes each in its own order, so one may still be on its way when a later one has come.
 * That many revisions are asked for again after a lost connection.
 */
const askedAgain = 1000;

const parse = (lines: string): readonly StepNews[] =>
  lines
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as StepNews);

/** Whether this server tells its steps, and this user may hear them. */
async function isThere(transport: BrowserTransport, signal: AbortSignal): Promise<boolean> {
  const answer = await transport.send({
    method: 'GET',
    path: `${path}?since=${Number.MAX_SAFE_INTEGER}`,
    headers: {},
    signal,
  });
  for await (const _ of answer.body) break;
  return answer.status === 200;
}

/**
 * Hears who made each write and what the processes did, where the server tells it: Coxswain's do. Resolves at once for
 * any other, and where this user may not hear it.
 */
export async function watchSteps(
  transport: BrowserTransport,
  hear: (news: readonly StepNews[]) => void,
  signal: AbortSignal,
): Promise<void> {
  let last = 0;
  /** Revisions of writes: what is asked for again is told once. */
  const heard = new Set<number>();
  /** When the last step of each process ended: after a lost connection some are told again. */
  const ends = new Map<string, number>();
  const isNew = (one: StepNews): boolean => {
    if ('write' in one) {
      const { revision } = one.write;
      if (heard.has(revision)) return false;
      heard.add(revision);
      last = Math.max(last, revision);
      return true;
    }
    const { process, at, tookMs } = one.step;
    if ((ends.get(process) ?? 0) > at + tookMs) return false;
    ends.set(process, at + tookMs);
    return true;
  };
  for (;;) {
    const there = await isThere(transport, signal).catch(() => undefined);
    if (there === false || signal.aborted) return;
    const since = Math.max(0, last - askedAgain);
    for (const revision of heard) if (revision <= since) heard.delete(revision);
    if (there === true)
      await new Promise<void>((resolve) => {
        const socket = transport.openSocket(`${path}?watch=1&since=${since}`, 'watch.k8s.io');
        const stop = (): void => socket.close();
        signal.addEventListener('abort', stop, { once: true });
        socket.onmessage = ({ data }) => {
          hear(parse(String(data)).filter(isNew));
        };
        socket.onclose = () => {
          signal.removeEventListener('abort', stop);
          resolve();
        };
      });
    await new Promise((resolve) => setTimeout(resolve, retryMs));
  }
}
