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
 * Sends requests to a function instead of the network. The function simulates every server (kubelets, webhooks and so
 * on), distinguished by host, port and path. Errors that it throws become connection errors. Host names do not resolve.
 */
export function functionOutgoing(
  serve: (request: OutgoingRequest) => FunctionResponse | Upgraded | Promise<FunctionResponse | Upgraded>,
): Outgoing {
  const send = async (request: OutgoingRequest): Promise<OutgoingResponse | Upgraded> => {
    const link = linkSignal(request.signal);
    let isRead = false;
    try {
      const response = await Promise.race([serve(request), rejected(link.signal)]);
      isRead = !('kind' in response);
      return 'kind' in response ? response : responseOf(response, link);
    } finally {
      // Otherwise the response reader unlinks the signal when the body ends.
      if (!isRead) link.unlink();
    }
  };
  const sender: Sender = {
    upgrade: send,
    send: async (request) => {
      const response = await send(request);
      if ('kind' in response) throw new Error(`${request.path}: unexpected protocol upgrade`);
      return response as OutgoingResponse;
    },
  };
  return {
    ...sender,
    keepAlive: () => ({ ...sender, close: () => undefined }),
    lookup: () => Promise.reject(new Error('no such host')),
  };
}

function responseOf({ status = 200, headers = {}, body = '' }: FunctionResponse, link: LinkedSignal): OutgoingResponse {
  return {
    status,
    statusText: '',
    headers,
    body: readUntil(link.signal, typeof body === 'string' ? once(body) : body, link.unlink),
    cancel: () => {
      link.abort(new Error('the response was abandoned'));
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

/** Cancels a body that is waiting for its next chunk, such as a followed log. */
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

/** Sends the requests that `isInside` selects to `inside`, and all others to `outside`. */
export function splitOutgoing(
  isInside: (request: OutgoingRequest) => boolean,
  inside: Sender,
  outside: Outgoing,
): Outgoing {
  const split = (sender: Sender): Sender => ({
    send: (request) => (isInside(request) ? inside : sender).send(request),
    upgrade: (request) => (isInside(request) ? inside : sender).upgrade(request),
  });
  return {
    ...split(outside),
    keepAlive: (perServerMax) => {
      const pool = outside.keepAlive(perServerMax);
      return { ...split(pool), close: () => pool.close() };
    },
    lookup: (host) => outside.lookup(host),
  };
}
