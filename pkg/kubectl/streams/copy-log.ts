import type { Call } from '../command.ts';
import type { Query } from '../server/server.ts';
import { copyResponse } from './copy-response.ts';

export interface LoggedContainer {
  readonly namespace: string;
  readonly pod: string;
  readonly container: string;
}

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
  let rest = '';
  for await (const chunk of body) {
    const lines = chunk.split('\n');
    lines[0] = rest + (lines[0] ?? '');
    rest = lines.pop() ?? '';
    if (lines.length > 0) call.terminal.out(lines.map((line) => `${prefix}${line}\n`).join(''));
  }
  if (rest !== '') call.terminal.out(`${prefix}${rest}`);
}
