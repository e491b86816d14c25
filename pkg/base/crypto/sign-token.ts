import { SignJWT } from 'jose';
import type { JsonObject } from '../json.ts';
import type { SigningKey } from './token-keys.ts';

/** Signs the claims of a service account token as a compact JWS. */
export function signToken({ algorithm, id, privateKey }: SigningKey, claims: JsonObject): Promise<string> {
  return new SignJWT({ ...claims }).setProtectedHeader({ alg: algorithm, kid: id }).sign(privateKey);
}
