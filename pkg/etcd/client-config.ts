import { OptionError, type Options } from '../base/options.ts';

/** The options of the client API. */
export interface ClientApiConfig {
  readonly authToken: string;
  readonly simpleTtlMs: number;
  readonly bcryptCost: number;
  /** Origins allowed by CORS; '*' allows any. */
  readonly cors: readonly string[];
  /** Host names that HTTP clients without TLS may use for this member; '*' allows any. */
  readonly hostWhitelist: readonly string[];
  readonly gateway: boolean;
  readonly maxConcurrentStreams: number;
  readonly keepaliveIntervalMs: number;
  readonly keepaliveTimeoutMs: number;
}

/** The range of bcrypt costs. */
const [costMin, costMax] = [4, 31];

/** Reads the options of the client API. Throws OptionError with the name of the flag. */
export function clientApiConfig(options: Options): ClientApiConfig {
  const bcryptCost = options.int('bcrypt-cost');
  if (bcryptCost < costMin || bcryptCost > costMax)
    throw new OptionError(`--bcrypt-cost must be from ${costMin} to ${costMax}`);
  const ttlSeconds = options.int('auth-token-ttl');
  if (ttlSeconds <= 0) throw new OptionError('--auth-token-ttl must be more than 0 seconds');
  return {
    authToken: options.string('auth-token'),
    simpleTtlMs: ttlSeconds * 1000,
    bcryptCost,
    cors: options.list('cors'),
    hostWhitelist: options.list('host-whitelist'),
    gateway: options.bool('enable-grpc-gateway'),
    maxConcurrentStreams: Math.min(options.int('max-concurrent-streams'), 0xffff_ffff),
    keepaliveIntervalMs: options.durationMs('grpc-keepalive-interval'),
    keepaliveTimeoutMs: options.durationMs('grpc-keepalive-timeout'),
  };
}
