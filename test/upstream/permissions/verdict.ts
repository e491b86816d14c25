/**
 * A server's decision, as one letter:
 * - `a`: allowed, and the path exists
 * - `c`: the same, and an update created the object
 * - `d`: forbidden (403)
 * - `n`: no such path (404)
 * - `m`: method not allowed (405)
 * - `u`: unauthorized (401)
 * - `-`: not sent, or no response
 */
export type Verdict = 'a' | 'c' | 'd' | 'n' | 'm' | 'u' | '-';

/** A missing object is named; a missing path is not. */
const missingObject = /"[^"]+\\?" not found/;

export function verdictOf(method: string, status: number, text: string): Verdict {
  switch (status) {
    case 0:
      return '-';
    case 201:
      return method === 'PUT' || method === 'PATCH' ? 'c' : 'a';
    case 401:
      return 'u';
    case 403:
      return 'd';
    case 404:
      return method !== 'HEAD' && missingObject.test(text) ? 'a' : 'n';
    case 405:
      return 'm';
    default:
      return 'a';
  }
}
