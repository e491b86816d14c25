import { signToken } from '../../base/crypto/sign-token.ts';
import type { JsonObject } from '../../base/json.ts';
import type { SigningKey } from '../../base/crypto/token-keys.ts';

/** Signs claims as a compact JWS with the service account key of the server. */
export class TokenIssuer {
  readonly issuer: string;
  readonly #key: SigningKey;
  constructor(issuer: string, key: SigningKey) {
    this.issuer = issuer;
    this.#key = key;
  }
  sign(claims: JsonObject): Promise<string> {
    return signToken(this.#key, claims);
  }
}
