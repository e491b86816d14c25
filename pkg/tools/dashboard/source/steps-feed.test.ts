import type { TraceEvent } from '../../../base/tracing/step.ts';
import type { BrowserSocket, BrowserTransport } from './browser-transport.ts';
import { watchSteps } from './steps-feed.ts';

const writeOf = (revision: number): TraceEvent => ({
  write: { revision, at: revision, user: 'a', agent: 'kubectl', verb: 'update', object: 'pods/default/web' },
});

/** Simulates two API servers that each report writes in their own order. Every connection breaks after its messages. */
class ServerThatHangsUp implements BrowserTransport {
  readonly requests: string[] = [];
  readonly #messages: TraceEvent[][];
  constructor(...messages: TraceEvent[][]) {
    this.#messages = messages;
  }
  send(): ReturnType<BrowserTransport['send']> {
    const body = async function* (): AsyncGenerator<string> {
      yield await Promise.resolve('\n');
    };
    return Promise.resolve({ status: 200, header: () => undefined, headers: () => [], body: body() });
  }
  openSocket(path: string): BrowserSocket {
    this.requests.push(path);
    const socket: BrowserSocket = {
      binaryType: 'blob',
      onopen: null,
      onmessage: null,
      onclose: null,
      close: () => socket.onclose?.(undefined as never),
    };
    const lines = (this.#messages.shift() ?? []).map((events) => JSON.stringify(events)).join('\n');
    queueMicrotask(() => {
      socket.onmessage?.({ data: lines } as MessageEvent);
      socket.close();
    });
    return socket;
  }
  close(): void {
    // There is nothing to close.
  }
}

test('delivers a write that was in flight when the connection broke, and no duplicates', async () => {
  jest.useFakeTimers();
  const stop = new AbortController();
  const server = new ServerThatHangsUp([5001, 5003].map(writeOf), [5001, 5002, 5003, 5004].map(writeOf));
  const received: number[] = [];
  void watchSteps(
    server,
    (events) => received.push(...events.flatMap((one) => ('write' in one ? one.write.revision : []))),
    stop.signal,
  );
  for (let second = 0; second < 6; second++) await jest.advanceTimersByTimeAsync(1000);
  stop.abort();
  jest.useRealTimers();
  expect(received).toEqual([5001, 5003, 5002, 5004]);
  expect(server.requests).toEqual(['/debug/steps?watch=1&since=0', '/debug/steps?watch=1&since=4003']);
});
