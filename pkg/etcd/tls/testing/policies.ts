import type { TlsPolicy } from '../tls-policy.ts';

/** The policy of a member without flags for TLS. */
export const defaultPeerPolicy: TlsPolicy = {
  side: 'peer',
  certFile: undefined,
  keyFile: undefined,
  clientCertFile: undefined,
  clientKeyFile: undefined,
  trustedCaFile: undefined,
  clientCertAuth: false,
  crlFile: undefined,
  allowedCommonNames: [],
  allowedHostnames: [],
  verifiesAddress: true,
  protocol: { minVersion: 'TLSv1.2', maxVersion: 'TLSv1.3' },
};
