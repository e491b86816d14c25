import { sameBytes, sha256 } from '../../base/digest.ts';
import type { User } from '../contracts/user.ts';
import type { TokenAuthenticator, TokenIdentity } from './token-authenticator.ts';

/**
 * Authenticates tokens of a CSV file with lines of token,user,uid[,"group,group"]. Throws with the line number when a
 * line has fewer than three columns.
 */
export class TokenFileAuthenticator implements TokenAuthenticator {
  readonly #users: ReadonlyMap<string, User>;
  constructor(csv: string) {
    const users = new Map<string, User>();
    csv.split(/\r?\n/).forEach((line, index) => {
      if (line.trim() === '') return;
      const [token = '', name = '', uid, groups = ''] = splitCsv(line);
      if (uid === undefined)
        throw new Error(`token file line ${index + 1}: expected at least 3 columns (token, user name, user uid)`);
      if (token === '') return;
      users.set(digest(token), {
        name,
        uid,
        groups: groups
          .split(',')
          .map((group) => group.trim())
          .filter((group) => group !== ''),
        extra: {},
      });
    });
    this.#users = users;
  }

  authenticateToken(token: string): Promise<TokenIdentity | undefined> {
    const user = this.#users.get(digest(token));
    return Promise.resolve(user === undefined ? undefined : { user, audiences: [] });
  }
}

function digest(text: string): string {
  return sha256(text).toString('base64');
}

/** Compares in constant time, so that timing does not reveal where the strings differ. */
export function sameSecret(a: string, b: string): boolean {
  return sameBytes(sha256(a), sha256(b));
}

/** Splits a CSV line. Columns in double quotes may contain commas; "" stands for a quote. */
function splitCsv(line: string): readonly string[] {
  const columns: string[] = [];
  const pattern = /\s*(?:"((?:[^"]|"")*)"|([^,]*))\s*(,|$)/gy;
  for (let match = pattern.exec(line); match !== null; match = pattern.exec(line)) {
    columns.push(match[1] === undefined ? (match[2] ?? '').trim() : match[1].replaceAll('""', '"'));
    if (match[3] === '') break;
  }
  return columns;
}
