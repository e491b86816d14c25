import { errorMessage } from '../../base/errors.ts';
import { logLine } from '../output/log-line.ts';
import type { Terminal } from '../terminal.ts';

/**
 * The line with which upstream's client logs a refused connection, and which people look for:
 *
 *   E1224 07:08:00.123456   12345 memcache.go:265] "Unhandled Error" err="couldn't get current server API group list: …"
 *
 * Undefined for other errors, and for terminals that are no program.
 */
export function refusedLine(err: unknown, terminal: Terminal): string | undefined {
  const [, address] = /ECONNREFUSED (\S+:\d+)/.exec(err instanceof Error ? errorMessage(err) : '') ?? [];
  if (address === undefined || terminal.processId === undefined) return undefined;
  const cause = `couldn't get current server API group list: dial tcp ${address}: connect: connection refused`;
  return logLine(terminal, 'E', 'memcache.go:265', `"Unhandled Error" err=${JSON.stringify(cause)}`);
}
