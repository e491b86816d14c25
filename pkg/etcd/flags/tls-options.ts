import { cipherSuiteHelp } from '../../base/crypto/tls-limits.ts';
import type { OptionRow } from '../../base/options.ts';

/** The flags of the TLS policies for clients and peers. */
export const tlsOptions: readonly OptionRow[] = [
  { name: 'cert-file', type: 'string', description: 'Serve https client URLs with this certificate.' },
  { name: 'key-file', type: 'string', description: 'Use this key for --cert-file.' },
  { name: 'trusted-ca-file', type: 'string', description: 'Require client certificates that this CA has signed.' },
  {
    name: 'client-cert-auth',
    type: 'bool',
    default: 'false',
    description: "Use the common name of a client's certificate as its user name. Needs --trusted-ca-file.",
  },
  {
    name: 'client-crl-file',
    type: 'string',
    description: 'Reject the client certificates in this revocation list, as PEM or DER.',
  },
  {
    name: 'client-cert-allowed-hostname',
    type: 'list',
    description: 'Serve only clients whose certificate is valid for one of these host names or addresses.',
  },
  { name: 'peer-cert-file', type: 'string', description: 'Serve https peer URLs with this certificate.' },
  { name: 'peer-key-file', type: 'string', description: 'Use this key for --peer-cert-file.' },
  {
    name: 'peer-client-cert-file',
    type: 'string',
    description: 'Connect to peers with this certificate. Defaults to --peer-cert-file.',
  },
  { name: 'peer-client-key-file', type: 'string', description: 'Use this key for --peer-client-cert-file.' },
  { name: 'peer-trusted-ca-file', type: 'string', description: 'Require peer certificates that this CA has signed.' },
  {
    name: 'peer-client-cert-auth',
    type: 'bool',
    default: 'false',
    description: 'Require peer certificates. Needs --peer-trusted-ca-file, which implies it.',
  },
  {
    name: 'peer-crl-file',
    type: 'string',
    description: 'Reject the peer certificates in this revocation list, as PEM or DER.',
  },
  {
    name: 'peer-cert-allowed-cn',
    type: 'list',
    description: 'Accept only peers whose certificate has one of these common names.',
  },
  {
    name: 'peer-cert-allowed-hostname',
    type: 'list',
    description: 'Accept only peers whose certificate is valid for one of these host names or addresses.',
  },
  {
    name: 'peer-skip-client-san-verification',
    type: 'bool',
    default: 'false',
    description: 'Accept peers that connect from an address that their certificate does not name.',
  },
  {
    name: 'experimental-peer-skip-client-san-verification',
    type: 'bool',
    default: 'false',
    description: 'Deprecated name of the flag without "experimental-".',
  },
  {
    name: 'cipher-suites',
    type: 'list',
    description: 'Allow only these cipher suites for clients and peers.',
    names: cipherSuiteHelp,
  },
  {
    name: 'tls-min-version',
    type: 'string',
    default: 'TLS1.2',
    description: 'Require at least this version from clients and peers: TLS1.2 or TLS1.3.',
  },
  {
    name: 'tls-max-version',
    type: 'string',
    description: 'Use at most this version with clients and peers: TLS1.2 or TLS1.3.',
  },
];
