import type { OptionRow } from '../../base/options.ts';

/** The flags for the client API, its security and auth. */
export const clientOptions: readonly OptionRow[] = [
  {
    name: 'max-concurrent-streams',
    group: 'Member',
    type: 'int',
    default: '4294967295',
    description: 'Maximum number of concurrent streams on a client connection.',
  },
  {
    name: 'enable-grpc-gateway',
    group: 'Member',
    type: 'bool',
    default: 'true',
    description: 'Serve the API as JSON over HTTP too (/v3/kv/range ...).',
  },
  {
    name: 'grpc-keepalive-interval',
    group: 'Member',
    type: 'duration',
    default: '2h',
    description: 'Interval of pings on an idle client connection; 0s disables them.',
  },
  {
    name: 'grpc-keepalive-timeout',
    group: 'Member',
    type: 'duration',
    default: '20s',
    description: 'Time without a response to a ping after which the connection is closed.',
  },
  { name: 'cors', group: 'Security', type: 'list', default: '*', description: 'Origins allowed by CORS.' },
  {
    name: 'host-whitelist',
    group: 'Security',
    type: 'list',
    default: '*',
    description: 'Host names that HTTP clients without TLS may use for this member.',
  },
  {
    name: 'auth-token',
    group: 'Auth',
    type: 'string',
    default: 'simple',
    description: 'Type of auth tokens: "simple", or "jwt,pub-key=FILE,priv-key=FILE,sign-method=RS256,ttl=5m".',
  },
  {
    name: 'bcrypt-cost',
    group: 'Auth',
    type: 'int',
    default: '10',
    description: 'Cost of password hashes: 2^cost rounds.',
  },
  {
    name: 'auth-token-ttl',
    group: 'Auth',
    type: 'int',
    default: '300',
    description: 'Seconds after which an unused simple token expires.',
  },
];
