import type { Duplex } from 'node:stream';
import { errorMessage } from '../../../base/errors.ts';
import { splice } from '../../../base/splice.ts';
import type { NamespaceDialer } from './namespace-dialer.ts';

/** Forwards one connection. Both streams close once it has ended. */
export async function forward(
  dialer: Pick<NamespaceDialer, 'connect'>,
  port: number,
  data: Duplex,
  error: Duplex,
): Promise<void> {
  // A stream that is never read never closes.
  error.resume();
  try {
    const target = await dialer.connect(port);
    target.setNoDelay(true);
    // A broken connection only resets its data stream. kubectl would exit after a message on the error stream.
    await splice(data, target);
    error.end();
  } catch (err) {
    error.end(`error forwarding port ${port} to pod: ${reasonOf(err, port)}`);
    data.resume().end();
  }
}

/** Uses the error text of other runtimes, which kubectl prints. */
function reasonOf(err: unknown, port: number): string {
  const message = errorMessage(err);
  return message.includes('ECONNREFUSED') ? `dial tcp4 127.0.0.1:${port}: connect: connection refused` : message;
}
