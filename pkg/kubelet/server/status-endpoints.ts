import type { IncomingMessage, ServerResponse } from 'node:http';
import { endInChunks } from '../../base/http/http-limits.ts';
import { jsonText } from '../../base/json-text.ts';
import type { MetricsPage } from '../../base/metrics/registry.ts';
import type { Pod } from '../../generated/types/core-v1.ts';

/** The data behind the status endpoints. */
export interface StatusView {
  pods(): readonly Pod[];
  /** Metrics endpoints by subpath. '' is /metrics itself. */
  readonly metrics: Readonly<Record<string, () => Promise<string>>>;
  /** Returns /metrics in another format than text, if the Accept header prefers one that is enabled. */
  negotiateMetrics?(accept: string | undefined): Promise<MetricsPage | undefined>;
  /** Whether the pod and log endpoints reject other methods than their own, as from 1.37 on. */
  readonly checksMethods?: boolean;
  summary(): Promise<object>;
  /** Returns the problem, or undefined if healthy. */
  health(): string | undefined;
}

export interface StatusResponse {
  readonly status: number;
  readonly type: string;
  readonly body: string | Buffer;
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

const allowedMethods: ReadonlyMap<string, readonly string[]> = new Map([
  ['pods', ['GET']],
  ['runningpods', ['GET']],
  ['containerLogs', ['GET']],
  ['logs', ['GET', 'POST']],
]);

/**
 * Serves the health, pod and usage endpoints, and returns undefined for any other path. They run nothing and expose no
 * logs or settings, so they can also be served without authentication.
 */
export async function statusEndpoint(
  view: StatusView,
  parts: readonly string[],
  { method = 'GET', headers }: Pick<IncomingMessage, 'method' | 'headers'>,
): Promise<StatusResponse | undefined> {
  const [page = '', ...rest] = parts;
  if (view.checksMethods === true && allowedMethods.get(page)?.includes(method) === false)
    return text('405: Method Not Allowed', 405);
  if (page === 'healthz') {
    const problem = view.health();
    return problem === undefined ? text('ok') : text(`${problem}\n`, 500);
  }
  if (page === 'pods') return podList(view.pods());
  if (page === 'stats' && rest[0] === 'summary') return jsonResponse(await view.summary());
  const name = rest.join('/');
  const other = page === 'metrics' && name === '' ? await view.negotiateMetrics?.(headers.accept) : undefined;
  if (other !== undefined) return { status: 200, type: other.contentType, body: other.body };
  const metrics = page === 'metrics' && Object.hasOwn(view.metrics, name) ? view.metrics[name] : undefined;
  return metrics === undefined ? undefined : text(await metrics());
}
