import type { ServerResponse } from 'node:http';
import { endInChunks } from '../../base/http-limits.ts';
import { jsonText } from '../../base/json-text.ts';
import type { Pod } from '../../generated/types/core-v1.ts';

/** The data behind the status endpoints. */
export interface StatusView {
  pods(): readonly Pod[];
  /** Metrics endpoints by subpath. '' is /metrics itself. */
  readonly metrics: Readonly<Record<string, () => Promise<string>>>;
  summary(): Promise<object>;
  /** Returns the problem, or undefined if healthy. */
  health(): string | undefined;
}

export interface StatusResponse {
  readonly status: number;
  readonly type: 'application/json' | 'text/plain; charset=utf-8';
  readonly body: string;
}

export function sendStatusResponse(response: ServerResponse, { status, type, body }: StatusResponse): void {
  response.statusCode = status;
  response.setHeader('content-type', type);
  endInChunks(response, Buffer.from(body));
}

const text = (body: string, status = 200): StatusResponse => ({ status, type: 'text/plain; charset=utf-8', body });
export const jsonResponse = (value: object): StatusResponse => ({
  status: 200,
  type: 'application/json',
  body: jsonText(value),
});
export const podList = (items: readonly Pod[]): StatusResponse =>
  jsonResponse({ kind: 'PodList', apiVersion: 'v1', metadata: {}, items });

/**
 * Serves the health, pod and usage endpoints, and returns undefined for any other path. They run nothing and expose no
 * logs or settings, so they can also be served without authentication.
 */
export async function statusEndpoint(view: StatusView, parts: readonly string[]): Promise<StatusResponse | undefined> {
  const [page, ...rest] = parts;
  if (page === 'healthz') {
    const problem = view.health();
    return problem === undefined ? text('ok') : text(`${problem}\n`, 500);
  }
  if (page === 'pods') return podList(view.pods());
  if (page === 'stats' && rest[0] === 'summary') return jsonResponse(await view.summary());
  const name = rest.join('/');
  const metrics = page === 'metrics' && Object.hasOwn(view.metrics, name) ? view.metrics[name] : undefined;
  return metrics === undefined ? undefined : text(await metrics());
}
