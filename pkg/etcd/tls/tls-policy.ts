import type { SecureVersion } from 'node:tls';
import { cipherSuiteNames, tlsLimits } from '../../base/crypto/tls-limits.ts';
import { OptionError, type Options } from '../../base/options.ts';

/** The TLS settings for clients, or those for peers. They apply to every port and connection of that side. */
export interface TlsPolicy {
  readonly side: 'client' | 'peer';
  readonly certFile: string | undefined;
  readonly keyFile: string | undefined;
  /** The certificate for outgoing connections, if it is not that of the port. */
  readonly clientCertFile: string | undefined;
  readonly clientKeyFile: string | undefined;
  /** If it is set, every caller needs a certificate of this CA. */
  readonly trustedCaFile: string | undefined;
  /** Makes the common name of a client's certificate its user name. */
  readonly clientCertAuth: boolean;
  readonly crlFile: string | undefined;
  /** An empty list allows any name. */
  readonly allowedCommonNames: readonly string[];
  readonly allowedHostnames: readonly string[];
  /** Whether a caller must connect from an address that its certificate names. */
  readonly verifiesAddress: boolean;
  /** The same for both sides. */
  readonly protocol: {
    readonly minVersion: SecureVersion;
    readonly maxVersion: SecureVersion;
    readonly ciphers?: string;
  };
}

/** Reads the policy for the ports at `urls`. Throws OptionError if it is incomplete, or cannot be enforced. */
export function tlsPolicy(options: Options, side: TlsPolicy['side'], urls: readonly URL[]): TlsPolicy {
  const isPeer = side === 'peer';
  const prefix = isPeer ? 'peer-' : '';
  const skipsAddress =
    options.bool('peer-skip-client-san-verification') || options.bool('experimental-peer-skip-client-san-verification');
  const policy: TlsPolicy = {
    side,
    certFile: options.optional(`${prefix}cert-file`),
    keyFile: options.optional(`${prefix}key-file`),
    clientCertFile: isPeer ? options.optional('peer-client-cert-file') : undefined,
    clientKeyFile: isPeer ? options.optional('peer-client-key-file') : undefined,
    trustedCaFile: options.optional(`${prefix}trusted-ca-file`),
    clientCertAuth: options.bool(`${prefix}client-cert-auth`),
    crlFile: options.optional(`${side}-crl-file`),
    allowedCommonNames: isPeer ? options.list('peer-cert-allowed-cn') : [],
    allowedHostnames: options.list(`${side}-cert-allowed-hostname`),
    verifiesAddress: isPeer && !skipsAddress,
    protocol: protocolLimits(options),
  };
  if (urls.some((url) => url.protocol === 'https:')) requireFiles(policy, prefix);
  requireEnforceable(policy, prefix, urls);
  return policy;
}

function requireFiles(policy: TlsPolicy, prefix: string): void {
  if (policy.certFile === undefined || policy.keyFile === undefined) {
    throw new OptionError(`https URLs need --${prefix}cert-file and --${prefix}key-file`);
  }
  if (policy.clientCertAuth && policy.trustedCaFile === undefined) {
    throw new OptionError(`--${prefix}client-cert-auth needs --${prefix}trusted-ca-file`);
  }
  if ((policy.clientCertFile === undefined) !== (policy.clientKeyFile === undefined)) {
    throw new OptionError('--peer-client-cert-file and --peer-client-key-file must be set together');
  }
}

function requireEnforceable(policy: TlsPolicy, prefix: string, urls: readonly URL[]): void {
  if (policy.allowedCommonNames.length > 0 && policy.allowedHostnames.length > 0) {
    throw new OptionError('--peer-cert-allowed-cn and --peer-cert-allowed-hostname are mutually exclusive');
  }
  const flag = restrictingFlag(policy);
  if (flag === undefined) return;
  if (policy.trustedCaFile === undefined && !policy.clientCertAuth) {
    throw new OptionError(`${flag} needs --${prefix}trusted-ca-file`);
  }
  const plainUrl = urls.find((url) => url.protocol !== 'https:');
  if (policy.side === 'peer' && plainUrl !== undefined) {
    throw new OptionError(`${flag} cannot be enforced at ${plainUrl.origin}; --listen-peer-urls must all be https`);
  }
}

/** Returns a flag that excludes some certificates of the CA. */
function restrictingFlag({ side, crlFile, allowedCommonNames, allowedHostnames }: TlsPolicy): string | undefined {
  if (allowedCommonNames.length > 0) return `--${side}-cert-allowed-cn`;
  if (allowedHostnames.length > 0) return `--${side}-cert-allowed-hostname`;
  return crlFile === undefined ? undefined : `--${side}-crl-file`;
}

/** Returns a warning for each URL at which the policy's certificates are not required, because it has no TLS. */
export function plainUrlWarnings({ side, trustedCaFile, clientCertAuth }: TlsPolicy, urls: readonly URL[]): string[] {
  if (trustedCaFile === undefined && !clientCertAuth) return [];
  const plainUrls = urls.filter((url) => url.protocol === 'http:');
  return plainUrls.map(({ origin }) => `${origin} admits ${side}s without a certificate; use https`);
}

function protocolLimits(options: Options): TlsPolicy['protocol'] {
  const minVersion = tlsVersion(options, 'tls-min-version') ?? 'TLSv1.2';
  const maxVersion = tlsVersion(options, 'tls-max-version') ?? 'TLSv1.3';
  if (minVersion > maxVersion) throw new OptionError('--tls-min-version is above --tls-max-version');
  const suites = options.list('cipher-suites');
  const unknownSuite = suites.find((name) => !cipherSuiteNames.includes(name));
  if (unknownSuite !== undefined) {
    throw new OptionError(
      `--cipher-suites: "${unknownSuite}" is not a cipher suite this server can use (${cipherSuiteNames.join(', ')})`,
    );
  }
  if (suites.length > 0 && minVersion === 'TLSv1.3') {
    throw new OptionError('--cipher-suites has no effect on TLS 1.3, which --tls-min-version requires');
  }
  return { ...tlsLimits(undefined, suites), minVersion, maxVersion };
}

function tlsVersion(options: Options, flag: string): SecureVersion | undefined {
  const text = options.optional(flag);
  if (text === undefined) return undefined;
  if (text === 'TLS1.2') return 'TLSv1.2';
  if (text === 'TLS1.3') return 'TLSv1.3';
  throw new OptionError(`--${flag}: "${text}" is neither TLS1.2 nor TLS1.3`);
}
