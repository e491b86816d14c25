import type { TransportResponse } from '../../client/transport.ts';

export async function* chunks(text: string): AsyncGenerator<string> {
  yield text;
}

export function jsonResponse(status: number, text: string): TransportResponse {
  const header = (name: string): string | undefined => (name === 'content-type' ? 'application/json' : undefined);
  return { status, header, headers: (name) => [header(name) ?? []].flat(), body: chunks(text) };
}
