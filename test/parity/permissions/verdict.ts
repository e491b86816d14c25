/**
 * What a server decided, in one letter: `a` allowed, and there is such a path; `c` the same, and an object was created where
 * the method changes one; `d` denied (403); `n` no such path (404);
 * `m` the path lacks this method (405); `u` not logged in (401); `-` not asked, or not answered.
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
