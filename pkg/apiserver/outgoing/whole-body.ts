import { readBounded } from '../../base/http/read-bounded.ts';
import type { OutgoingResponse } from '../contracts/outgoing.ts';

/** Reads a whole body. Throws the error from `tooLong` if it exceeds `bytesMax`. */
export async function wholeBody(
  { body, cancel }: OutgoingResponse,
  bytesMax: number,
  tooLong: () => Error,
): Promise<string> {
  const cancelling = (): Error => {
    cancel();
    return tooLong();
  };
  return (await readBounded(body, bytesMax, cancelling)).toString();
}

/** Drains an unwanted body so that the connection can be reused. Never rejects. */
export async function readToEnd({ body }: OutgoingResponse): Promise<void> {
  try {
    for await (const _ of body);
  } catch {
    // The connection is closed too, so there is nothing to reuse.
  }
}
