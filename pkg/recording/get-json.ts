import type { Transport } from '../client/transport.ts';

export interface JsonResponse<T> {
  readonly status: number;
  /** A Status if `status` is not 200. */
  readonly body: T;
  /** The server's clock, whole seconds. */
  readonly date: number | undefined;
}

/** One GET. Rejects only if there was no answer. */
export async function getJson<T>(transport: Transport, path: string, signal: AbortSignal): Promise<JsonResponse<T>> {
  const answer = await transport.send({ method: 'GET', path, headers: { accept: 'application/json' }, signal });
  let text = '';
  for await (const part of answer.body) text += part;
  const date = Date.parse(answer.header('date') ?? '');
  const isJson = answer.header('content-type')?.startsWith('application/json') === true;
  return {
    status: answer.status,
    body: (isJson ? JSON.parse(text) : { message: text }) as T,
    date: Number.isNaN(date) ? undefined : date,
  };
}
