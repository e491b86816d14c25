import { linkSignal, type LinkedSignal } from '../../base/signals.ts';
import type { Outgoing, OutgoingResponse, OutgoingRequest, Sender, Upgraded } from '../contracts/outgoing.ts';

export interface FunctionResponse {
  /** Default: 200. */
  readonly status?: number;
  /** Names in lower case. */
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | AsyncIterable<Buffer>;
}

/**
 * Sends requests to a function in place of a network. It plays every server: kubelets, webhooks and the others, told apart
 * by host, port and path. What it throws is the error of the connection. Names have no addresses.
 */
export function functionOutgoing(
  serve: (request: OutgoingRequest) => FunctionResponse | Upgraded | Promise<FunctionResponse | Upgraded>,
): Outgoing {
  const ask = async (request: OutgoingRequest): Promise<OutgoingResponse | Upgraded> => {
    const link = linkSignal(request.signal);
    let isRead = false;
    try {
      const answer = await Promise.race([serve(request), rejected(link.signal)]);
      isRead = !('kind' in answer);
      return 'kind' in answer ? answer : answerOf(answer, link);
    } finally {
      // The reader of the answer unlinks it at its end.
      if (!isRead) link.unlink();
    }
  };
  const sender: Sender = {
    upgrade: ask,
    send: async (request) => {
      const answer = await ask(request);
      if ('kind' in answer) throw new Error(`${request.path}: an answer for another protocol, which was not asked for`);
      return answer as OutgoingResponse;
    },
  };
  return {
    ...sender,
    keepAlive: () => ({ ...sender, close: () => undefined }),
    lookup: () => Promise.reject(new Error('no such host')),
  };
}

function answerOf({ status = 200, headers = {}, body = '' }: FunctionResponse, link: LinkedSignal): OutgoingResponse {
  return {
    status,
    statusText: '',
    headers,
    body: readUntil(link.signal, typeof body === 'string' ? once(body) : body, link.unlink),
    cancel: () => {
      link.abort(new Error('nobody reads the answer'));
      link.unlink();
    },
  };
}

function rejected(signal: AbortSignal): Promise<never> {
  const promise = new Promise<never>((_resolve, reject) => {
    const fail = (): void => reject(signal.reason as Error);
    if (signal.aborted) fail();
    else signal.addEventListener('abort', fail, { once: true });
  });
  promise.catch(() => undefined);
  return promise;
}

async function* once(text: string): AsyncGenerator<Buffer> {
  yield Buffer.from(text);
}

/** Ends a body that waits for its next piece, such as a log that is followed. */
async function* readUntil(signal: AbortSignal, body: AsyncIterable<Buffer>, done: () => void): AsyncGenerator<Buffer> {
  const pieces = body[Symbol.asyncIterator]();
  const stopped = rejected(signal);
  try {
    for (;;) {
      const next = await Promise.race([pieces.next(), stopped]);
      if (next.done === true) return;
      yield next.value;
    }
  } finally {
    done();
    void pieces.return?.();
  }
}
