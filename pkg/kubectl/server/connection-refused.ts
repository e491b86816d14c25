import { errorCode } from '../../base/errors.ts';
import { logLine } from '../output/log-line.ts';
import type { Terminal } from '../terminal.ts';

interface SocketError {
  readonly address?: string;
  readonly port?: number;
  readonly cause?: unknown;
  /** One error for each address, if the host name has several. */
  readonly errors?: readonly unknown[];
}

/** Returns the host and port that refused a connection, if that is the cause of the error. */
export function refusedAddress(err: unknown): string | undefined {
  if (typeof err !== 'object' || err === null) return undefined;
  const { address, port, cause, errors }: SocketError = err;
  if (errorCode(err) !== 'ECONNREFUSED' || address === undefined || port === undefined)
    return refusedAddress(cause ?? errors?.at(-1));
  return `${address.includes(':') ? `[${address}]` : address}:${port}`;
}

/**
 * Returns the log line that upstream's client prints for a refused connection, and that users search for:
 *
 *   E1224 07:08:00.123456   12345 memcache.go:265] "Unhandled Error" err="couldn't get current server API …"
 *
 * Returns undefined for other errors, and in the browser.
 */
export function connectionRefusedLog(err: unknown, terminal: Terminal): string | undefined {
  const address = refusedAddress(err);
  if (address === undefined || terminal.processId === undefined) return undefined;
  const cause = `couldn't get current server API group list: dial tcp ${address}: connect: connection refused`;
  return logLine(terminal, 'E', 'memcache.go:265', `"Unhandled Error" err=${JSON.stringify(cause)}`);
}
