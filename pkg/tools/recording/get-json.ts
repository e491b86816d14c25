import { readText, type Transport } from '../../client/transport.ts';

export interface JsonResponse<T> {
  readonly status: number;
  /** A Status object if `status` is not 200. */
  readonly body: T;
  /** The Date header in milliseconds, with a resolution of one second. */
  readonly date: number | undefined;
}

interface JsonRequest {
  readonly accept?: string | undefined;
  /** If set, the request is a POST with this body. */
  readonly body?: object | undefined;
}

/** Requests a JSON document. Rejects on network errors, but not on error statuses. */
export async function getJson<T>(
  transport: Transport,
  path: string,
  signal: AbortSignal,
  { accept = 'application/json', body }: JsonRequest = {},
): Promise<JsonResponse<T>> {
  const response = await transport.send(
    body === undefined
      ? { method: 'GET', path, headers: { accept }, signal }
      : {
          method: 'POST',
          path,
          headers: { accept, 'content-type': 'application/json' },
          body: JSON.stringify(body),
          signal,
        },
  );
  const text = await readText(response);
  const date = Date.parse(response.header('date') ?? '');
  const isJson = response.header('content-type')?.startsWith('application/json') === true;
  return {
    status: response.status,
    body: (isJson ? JSON.parse(text) : { message: text }) as T,
    date: Number.isNaN(date) ? undefined : date,
  };
}
