import type { OutgoingResponse } from '../contracts/outgoing.ts';

/** Reads a body to its end. One that is longer than `bytesMax` is given up, with the error that `tooLong` makes. */
export async function wholeBody(
  { body, cancel }: OutgoingResponse,
  bytesMax: number,
  tooLong: () => Error,
): Promise<string> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of body) {
    bytes += chunk.length;
    if (bytes > bytesMax) {
      cancel();
      throw tooLong();
    }
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString();
}

/** Reads what nobody wants, so that the next request can have the connection. Never rejects. */
export async function readToEnd({ body }: OutgoingResponse): Promise<void> {
  try {
    for await (const _ of body);
  } catch {
    // Then the connection has ended, too.
  }
}
