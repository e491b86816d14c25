/** The query of a kubelet's exec, attach and port-forward requests. The errors are upstream's. */
import type { Streams } from './remote-streams.ts';

export class StreamQueryError extends Error {}

export function requestedStreams(query: URLSearchParams): Streams {
  const isOn = (...names: readonly string[]): boolean =>
    names.some((name) => query.get(name) === '1' || query.get(name) === 'true');
  const tty = isOn('tty');
  const stdin = isOn('input', 'stdin');
  const stdout = isOn('output', 'stdout');
  const stderr = isOn('error', 'stderr') && !tty;
  if (!stdin && !stdout && !stderr) throw new StreamQueryError('you must specify at least 1 of stdin, stdout, stderr');
  return { stdin, stdout, stderr, tty };
}

/** Only a WebSocket request names its ports in the query. */
export function requestedPorts(query: URLSearchParams): readonly number[] {
  const lists = query.getAll('port');
  if (lists.length === 0) throw new StreamQueryError('query parameter "port" is required');
  if (lists.includes('')) throw new StreamQueryError('query parameter "port" cannot be empty');
  return lists.flatMap((list) => list.split(',').map((text) => parsePort(text, list)));
}

/** Returns Go's error for a text that is not a number of 16 bits. */
export function portSyntaxError(text: string): string | undefined {
  const prefix = `strconv.ParseUint: parsing ${JSON.stringify(text)}`;
  if (!/^\d+$/.test(text)) return `${prefix}: invalid syntax`;
  return Number(text) > 65_535 ? `${prefix}: value out of range` : undefined;
}

function parsePort(text: string, list: string): number {
  const error = portSyntaxError(text);
  if (error !== undefined) throw new StreamQueryError(`unable to parse "${list}" as a port: ${error}`);
  if (Number(text) === 0) throw new StreamQueryError(`port "${list}" must be > 0`);
  return Number(text);
}
