import type { SecureVersion } from 'node:tls';

export interface TlsLimits {
  /** --tls-min-version; default VersionTLS12. */
  readonly minVersion?: SecureVersion;
  /** --tls-cipher-suites, in OpenSSL's names; absent: Node's defaults. */
  readonly ciphers?: string;
}

const versions: Readonly<Record<string, SecureVersion>> = {
  VersionTLS10: 'TLSv1',
  VersionTLS11: 'TLSv1.1',
  VersionTLS12: 'TLSv1.2',
  VersionTLS13: 'TLSv1.3',
};

/** Cipher suites that both Go and OpenSSL have: Go's name, then OpenSSL's. */
const suites: Readonly<Record<string, string>> = {
  TLS_AES_128_GCM_SHA256: 'TLS_AES_128_GCM_SHA256',
  TLS_AES_256_GCM_SHA384: 'TLS_AES_256_GCM_SHA384',
  TLS_CHACHA20_POLY1305_SHA256: 'TLS_CHACHA20_POLY1305_SHA256',
  TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256: 'ECDHE-ECDSA-AES128-GCM-SHA256',
  TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384: 'ECDHE-ECDSA-AES256-GCM-SHA384',
  TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305: 'ECDHE-ECDSA-CHACHA20-POLY1305',
  TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256: 'ECDHE-ECDSA-CHACHA20-POLY1305',
  TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256: 'ECDHE-RSA-AES128-GCM-SHA256',
  TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384: 'ECDHE-RSA-AES256-GCM-SHA384',
  TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305: 'ECDHE-RSA-CHACHA20-POLY1305',
  TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256: 'ECDHE-RSA-CHACHA20-POLY1305',
  TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA: 'ECDHE-ECDSA-AES128-SHA',
  TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA: 'ECDHE-ECDSA-AES256-SHA',
  TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA: 'ECDHE-RSA-AES128-SHA',
  TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA: 'ECDHE-RSA-AES256-SHA',
  TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256: 'ECDHE-ECDSA-AES128-SHA256',
  TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256: 'ECDHE-RSA-AES128-SHA256',
  TLS_RSA_WITH_AES_128_CBC_SHA: 'AES128-SHA',
  TLS_RSA_WITH_AES_256_CBC_SHA: 'AES256-SHA',
  TLS_RSA_WITH_AES_128_CBC_SHA256: 'AES128-SHA256',
  TLS_RSA_WITH_AES_128_GCM_SHA256: 'AES128-GCM-SHA256',
  TLS_RSA_WITH_AES_256_GCM_SHA384: 'AES256-GCM-SHA384',
};

export const cipherSuiteNames: readonly string[] = Object.keys(suites);

export const cipherSuiteHelp = (): string => `Possible values: ${cipherSuiteNames.join(', ')}.`;
export const tlsVersionHelp = (): string => `Possible values: ${Object.keys(versions).join(', ')}.`;

/** Throws with the list of valid values. */
export function tlsLimits(minVersion: string | undefined, cipherSuites: readonly string[]): TlsLimits {
  const version = minVersion === undefined ? undefined : versions[minVersion];
  if (minVersion !== undefined && version === undefined)
    throw new Error(
      `--tls-min-version: unknown tls version ${JSON.stringify(minVersion)}; valid values: ${Object.keys(versions).join(', ')}`,
    );
  const unknownSuite = cipherSuites.find((name) => suites[name] === undefined);
  if (unknownSuite !== undefined)
    throw new Error(
      `--tls-cipher-suites: cipher suite ${unknownSuite} is not supported or doesn't exist; valid values: ${cipherSuiteNames.join(', ')}`,
    );
  return {
    ...(version === undefined ? {} : { minVersion: version }),
    ...(cipherSuites.length === 0 ? {} : { ciphers: cipherSuites.map((name) => suites[name]).join(':') }),
  };
}
