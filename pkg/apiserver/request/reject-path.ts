import { writeHead } from '../responses/write-response.ts';
import type { HttpResponse } from '../contracts/http.ts';
import { pathError } from '../contracts/request-info.ts';

/** Rejects a request with an unparsable path before it reaches the pipeline. Returns true if it did. */
export function rejectPath(path: string | undefined, response: HttpResponse): boolean {
  const unreadable = pathError(path ?? '');
  if (unreadable === undefined) return false;
  writeHead(response, unreadable.status, { 'content-type': 'text/plain; charset=utf-8' });
  response.end(unreadable.text);
  return true;
}
