/** The flags for the HTTPS port, the client and leader election that the controller managers and the scheduler share. */
import { cipherSuiteHelp, tlsLimits, tlsVersionHelp, type TlsLimits } from '../../base/crypto/tls-limits.ts';
import { errorMessage } from '../../base/errors.ts';
import { acceptedRows } from '../../base/flags/accepted-flags.ts';
import { controlPlaneRows } from '../../base/flags/control-plane-flags.ts';
import { OptionError, type OptionRow, type Options } from '../../base/options.ts';
import { accessRows } from './access.ts';

const noRate = 'the API server limits request rates, not the client';
const oldHttp = 'the port serves HTTP/1.1';

const withoutEffect = acceptedRows({
  harmless: [
    ['disable-http2-serving', 'bool', 'false', oldHttp],
    ['http2-max-streams-per-connection', 'int', '0', oldHttp],
  ],
  warned: [
    ['cert-dir', 'string', '', 'a self-signed certificate is neither stored nor read; use --tls-cert-file'],
    ['kube-api-qps', 'float', '-1', noRate],
    ['kube-api-burst', 'int', '0', noRate],
    ['kube-api-content-type', 'string', 'application/json', 'the client always uses JSON'],
  ],
  refused: [['tls-sni-cert-key', 'list', '', 'the port has one certificate; use --tls-cert-file']],
});

const electionRows = (lease: string): readonly OptionRow[] => [
  { name: 'leader-elect', type: 'bool', default: 'true', description: 'Work only while holding a Lease.' },
  {
    name: 'leader-elect-lease-duration',
    type: 'duration',
    default: '15s',
    description: 'Time after the last renewal before another instance may take over.',
  },
  {
    name: 'leader-elect-renew-deadline',
    type: 'duration',
    default: '10s',
    description: 'Time after which a leader that cannot renew the Lease exits.',
  },
  {
    name: 'leader-elect-retry-period',
    type: 'duration',
    default: '2s',
    description: 'Time between attempts to acquire the Lease, and after a failed renewal.',
  },
  { name: 'leader-elect-resource-name', type: 'string', default: lease, description: 'Name of the Lease.' },
  {
    name: 'leader-elect-resource-namespace',
    type: 'string',
    default: 'kube-system',
    description: 'Namespace of the Lease.',
  },
  {
    name: 'leader-elect-resource-lock',
    type: 'string',
    default: 'leases',
    choices: ['leases'],
    description: 'Type of the lock object; only leases are supported.',
  },
];

/** `component` is also the name of the Lease. */
export function servingRows(component: string, port: number): readonly OptionRow[] {
  return [
    {
      name: 'kubeconfig',
      type: 'string',
      description: "Kubeconfig for the API server. Defaults to the pod's service account.",
    },
    { name: 'master', type: 'string', description: 'Address of the API server; overrides the one in the kubeconfig.' },
    ...electionRows(component),
    { name: 'bind-address', type: 'string', default: '0.0.0.0', description: 'Address of the HTTPS port.' },
    {
      name: 'secure-port',
      type: 'int',
      default: String(port),
      range: [0, 65_535],
      description: 'HTTPS port for health checks and metrics; 0 disables it.',
    },
    {
      name: 'tls-cert-file',
      type: 'string',
      description: 'Serving certificate; default: a self-signed one that is created at start.',
    },
    { name: 'tls-private-key-file', type: 'string', description: 'Private key of the serving certificate.' },
    { name: 'tls-min-version', type: 'string', description: 'Oldest TLS version to accept.', names: tlsVersionHelp },
    {
      name: 'tls-cipher-suites',
      type: 'list',
      description: 'Cipher suites to accept, by their IANA names.',
      names: cipherSuiteHelp,
    },
    { name: 'v', type: 'int', default: '0', short: 'v', description: 'Log level; 4 or more for debugging.' },
    ...accessRows,
    ...withoutEffect,
    ...controlPlaneRows,
  ];
}

export function servingLimits(options: Options): TlsLimits {
  try {
    return tlsLimits(options.optional('tls-min-version'), options.list('tls-cipher-suites'));
  } catch (cause) {
    throw new OptionError(errorMessage(cause), { cause });
  }
}

/** Throws OptionError for flags of `servingRows` that contradict each other. */
export function checkServingFlags(options: Options): void {
  servingLimits(options);
  if ((options.optional('tls-cert-file') === undefined) !== (options.optional('tls-private-key-file') === undefined))
    throw new OptionError('--tls-cert-file and --tls-private-key-file must be used together');
  // With a configuration file, the scheduler may take some of the durations from there.
  if (!options.bool('leader-elect') || options.given().some(({ name }) => name === 'config')) return;
  const renewMs = options.durationMs('leader-elect-renew-deadline');
  const retryMs = options.durationMs('leader-elect-retry-period');
  if (options.durationMs('leader-elect-lease-duration') <= renewMs)
    throw new OptionError('--leader-elect-lease-duration must be greater than --leader-elect-renew-deadline');
  if (retryMs <= 0 || renewMs <= retryMs * 1.2)
    throw new OptionError('--leader-elect-retry-period must be positive, and well below --leader-elect-renew-deadline');
}
