import { OptionError, type Options } from '../base/options.ts';

/** The TLS rules of a client port, besides its files. */
export interface ClientTlsRules {
  readonly crlFile: string | undefined;
  /** A client's certificate must be valid for one of these; empty allows any. */
  readonly allowedHostnames: readonly string[];
  /** OpenSSL's names; undefined for Node's defaults. */
  readonly ciphers: string | undefined;
  readonly minVersion: 'TLSv1.2' | 'TLSv1.3';
  readonly maxVersion: 'TLSv1.2' | 'TLSv1.3';
}

/** The options of the client API. */
export interface ClientApiConfig {
  readonly tlsRules: ClientTlsRules;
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

const versions = { 'TLS1.2': 'TLSv1.2', 'TLS1.3': 'TLSv1.3' } as const;

/**
 * Cipher suites by Go's names, which upstream's flag takes, with OpenSSL's names. Suites of TLS 1.3 cannot be chosen.
 */
const suites: Readonly<Record<string, string>> = {
  TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256: 'ECDHE-RSA-AES128-GCM-SHA256',
  TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384: 'ECDHE-RSA-AES256-GCM-SHA384',
  TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256: 'ECDHE-ECDSA-AES128-GCM-SHA256',
  TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384: 'ECDHE-ECDSA-AES256-GCM-SHA384',
  TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256: 'ECDHE-RSA-CHACHA20-POLY1305',
  TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256: 'ECDHE-ECDSA-CHACHA20-POLY1305',
  TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305: 'ECDHE-RSA-CHACHA20-POLY1305',
  TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305: 'ECDHE-ECDSA-CHACHA20-POLY1305',
  TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA: 'ECDHE-RSA-AES128-SHA',
  TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA: 'ECDHE-RSA-AES256-SHA',
  TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256: 'ECDHE-RSA-AES128-SHA256',
  TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA: 'ECDHE-ECDSA-AES128-SHA',
  TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA: 'ECDHE-ECDSA-AES256-SHA',
  TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256: 'ECDHE-ECDSA-AES128-SHA256',
  TLS_RSA_WITH_AES_128_GCM_SHA256: 'AES128-GCM-SHA256',
  TLS_RSA_WITH_AES_256_GCM_SHA384: 'AES256-GCM-SHA384',
  TLS_RSA_WITH_AES_128_CBC_SHA: 'AES128-SHA',
  TLS_RSA_WITH_AES_256_CBC_SHA: 'AES256-SHA',
  TLS_RSA_WITH_AES_128_CBC_SHA256: 'AES128-SHA256',
};
const suites13 = new Set(['TLS_AES_128_GCM_SHA256', 'TLS_AES_256_GCM_SHA384', 'TLS_CHACHA20_POLY1305_SHA256']);

/** Reads the options of the client API. Throws OptionError with the name of the flag. */
export function clientApiConfig(options: Options): ClientApiConfig {
  const bcryptCost = options.int('bcrypt-cost');
  if (bcryptCost < costMin || bcryptCost > costMax)
    throw new OptionError(`--bcrypt-cost must be from ${costMin} to ${costMax}`);
  const ttlSeconds = options.int('auth-token-ttl');
  if (ttlSeconds <= 0) throw new OptionError('--auth-token-ttl must be more than 0 seconds');
  return {
    tlsRules: tlsRules(options),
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

function tlsRules(options: Options): ClientTlsRules {
  const minVersion = version(options, 'tls-min-version') ?? 'TLSv1.2';
  const maxVersion = version(options, 'tls-max-version') ?? 'TLSv1.3';
  if (minVersion > maxVersion) throw new OptionError('--tls-min-version is above --tls-max-version');
  const wanted = options.list('cipher-suites');
  const unknown = wanted.find((name) => suites[name] === undefined && !suites13.has(name));
  if (unknown !== undefined)
    throw new OptionError(
      `--cipher-suites: "${unknown}" is not a cipher suite this server can use (${Object.keys(suites).join(', ')})`,
    );
  if (wanted.length > 0 && minVersion === 'TLSv1.3')
    throw new OptionError('--cipher-suites has no effect on TLS 1.3, which --tls-min-version requires');
  const allowedHostnames = options.list('client-cert-allowed-hostname');
  const crlFile = options.optional('client-crl-file');
  if ((allowedHostnames.length > 0 || crlFile !== undefined) && !options.bool('client-cert-auth'))
    throw new OptionError(
      `--${crlFile === undefined ? 'client-cert-allowed-hostname' : 'client-crl-file'} needs --client-cert-auth`,
    );
  const ciphers = wanted.length === 0 ? undefined : wanted.map((name) => suites[name] ?? name).join(':');
  return { crlFile, allowedHostnames, ciphers, minVersion, maxVersion };
}

function version(options: Options, flag: string): ClientTlsRules['minVersion'] | undefined {
  const text = options.string(flag);
  if (text === '') return undefined;
  const found = versions[text as keyof typeof versions];
  if (found === undefined) throw new OptionError(`--${flag}: "${text}" is neither TLS1.2 nor TLS1.3`);
  return found;
}
