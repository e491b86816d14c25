import { readFileSync } from 'node:fs';
import type { Clock } from '../../base/clock.ts';
import { parseDurationMs } from '../../base/duration.ts';
import type { Random } from '../../base/random.ts';
import { JwtTokens } from './jwt-tokens.ts';
import { SimpleTokens } from './simple-tokens.ts';
import { TokenError } from './token-error.ts';
import type { Tokens } from '../rpc/tokens.ts';

const jwtTtlDefaultMs = 5 * 60_000;
const jwtKeys = ['pub-key', 'priv-key', 'sign-method', 'ttl'];

export interface TokenSettings {
  /** simple, or jwt,key=value,... */
  readonly authToken: string;
  readonly simpleTtlMs: number;
}

/** Creates the token provider that --auth-token selects. Throws TokenError badOption with the reason. */
export function createTokens({ authToken, simpleTtlMs }: TokenSettings, clock: Clock, random: Random): Tokens {
  const [kind, ...pairs] = authToken.split(',');
  if (kind === 'simple' || authToken === '') return new SimpleTokens(clock, random, simpleTtlMs);
  if (kind !== 'jwt') throw new TokenError('badOption', `--auth-token: "${kind}" must be simple or jwt`);
  const options = new Map(
    pairs.map((pair) => {
      const at = pair.indexOf('=');
      const name = pair.slice(0, at);
      if (at < 0 || !jwtKeys.includes(name))
        throw new TokenError('badOption', `--auth-token: "${pair}" is not one of ${jwtKeys.join('=, ')}=`);
      return [name, pair.slice(at + 1)];
    }),
  );
  const ttl = options.get('ttl');
  return new JwtTokens(
    {
      method: options.get('sign-method') ?? '',
      privateKey: readKey(options.get('priv-key')),
      publicKey: readKey(options.get('pub-key')),
      ttlMs: ttl === undefined ? jwtTtlDefaultMs : parseDurationMs(ttl),
    },
    clock,
  );
}

function readKey(file: string | undefined): Buffer | undefined {
  if (file === undefined) return undefined;
  try {
    return readFileSync(file);
  } catch (cause) {
    throw new TokenError('badOption', `--auth-token: cannot read ${file}`, { cause });
  }
}
