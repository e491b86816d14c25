import type { Call } from '../command.ts';
import type { Query } from '../server/server.ts';
import { copyResponse } from './copy-response.ts';

export interface LoggedContainer {
  readonly namespace: string;
  readonly pod: string;
  readonly container: string;
}

/** A longer line is printed in parts, between which other containers may print. */
const lineLengthMax = 1024 * 1024;

/** Prints a container's log. With a prefix, it is printed line by line. */
export async function copyLog(
  call: Call,
  { namespace, pod, container }: LoggedContainer,
  options: Query,
  prefix = '',
): Promise<void> {
  const path = `/api/v1/namespaces/${encodeURIComponent(namespace)}/pods/${encodeURIComponent(pod)}/log`;
  const request = { query: { container, ...options }, accept: '*/*' };
  if (prefix === '') return copyResponse(call, 'GET', path, request);
  const { body } = await call.server.open('GET', path, request);
  let unfinishedLine = '';
  let linePrefix = prefix;
  for await (const chunk of body) {
    const lines = (unfinishedLine + chunk).split('\n');
    unfinishedLine = lines.pop() ?? '';
    if (lines.length > 0) {
      call.terminal.out(`${linePrefix}${lines.join(`\n${prefix}`)}\n`);
      linePrefix = prefix;
    }
    if (unfinishedLine.length > lineLengthMax) {
      call.terminal.out(linePrefix + unfinishedLine);
      unfinishedLine = '';
      linePrefix = '';
    }
    await call.terminal.drained?.(call.signal);
  }
  if (unfinishedLine !== '') call.terminal.out(linePrefix + unfinishedLine);
}
