import { featureRows } from './feature-options.ts';
import { cipherSuiteHelp } from '../../base/crypto/tls-limits.ts';
import type { OptionRow } from '../../base/options.ts';

const identity: readonly OptionRow[] = [
  {
    name: 'authentication-config',
    type: 'string',
    description:
      'File with an AuthenticationConfiguration: OpenID issuers and rules for anonymous requests. Cannot be combined with the --oidc flags; reloaded when it changes.',
  },
  { name: 'oidc-issuer-url', type: 'string', description: 'OpenID provider whose ID tokens are accepted; https only.' },
  { name: 'oidc-client-id', type: 'string', description: 'Audience that the ID tokens must have.' },
  {
    name: 'oidc-ca-file',
    type: 'string',
    description: 'PEM file with the CA certificate used to verify the provider. Defaults to the system roots.',
  },
  { name: 'oidc-username-claim', type: 'string', default: 'sub', description: 'Claim with the name of the user.' },
  {
    name: 'oidc-username-prefix',
    type: 'string',
    description: 'Prefix of user names; default: the issuer and #, except for the claim email; -: no prefix.',
  },
  { name: 'oidc-groups-claim', type: 'string', description: 'Claim with the groups of the user.' },
  { name: 'oidc-groups-prefix', type: 'string', description: 'Prefix of group names.' },
  {
    name: 'oidc-required-claim',
    type: 'map',
    description: 'claim=value that the token must contain; may be repeated.',
  },
  { name: 'oidc-signing-algs', type: 'list', default: 'RS256', description: 'Accepted signing algorithms.' },
  {
    name: 'authentication-token-webhook-config-file',
    type: 'string',
    description: 'Kubeconfig of a webhook that authenticates bearer tokens.',
  },
  {
    name: 'authentication-token-webhook-cache-ttl',
    type: 'duration',
    default: '2m',
    description: 'How long responses of the webhook are cached.',
  },
  {
    name: 'authentication-token-webhook-version',
    type: 'string',
    default: 'v1beta1',
    description: 'Version of TokenReview to send: v1 or v1beta1.',
  },
];

const permission: readonly OptionRow[] = [
  // Upstream's default is false, but every release has allowed them without the flag.
  { name: 'allow-privileged', type: 'bool', description: 'Allow privileged containers.' },
  {
    name: 'authorization-config',
    type: 'string',
    description:
      'File with an AuthorizationConfiguration: the authorizers in order. Cannot be combined with --authorization-mode; reloaded when it changes.',
  },
  {
    name: 'authorization-policy-file',
    type: 'string',
    description: 'File with ABAC policies, one JSON object per line.',
  },
  {
    name: 'authorization-webhook-config-file',
    type: 'string',
    description: 'Kubeconfig of a webhook that authorizes requests.',
  },
  {
    name: 'authorization-webhook-version',
    type: 'string',
    default: 'v1beta1',
    description: 'Version of SubjectAccessReview to send: v1 or v1beta1.',
  },
  {
    name: 'authorization-webhook-cache-authorized-ttl',
    type: 'duration',
    default: '5m',
    description: 'How long authorized responses of the webhook are cached.',
  },
  {
    name: 'authorization-webhook-cache-unauthorized-ttl',
    type: 'duration',
    default: '30s',
    description: 'How long unauthorized responses of the webhook are cached.',
  },
];

const encryption: readonly OptionRow[] = [
  {
    name: 'encryption-provider-config',
    type: 'string',
    description: 'File with an EncryptionConfiguration: which resources are encrypted in etcd, and how.',
  },
  {
    name: 'encryption-provider-config-automatic-reload',
    type: 'bool',
    default: 'false',
    description: 'Reload the encryption configuration when it changes.',
  },
];

function auditBackEnd(
  prefix: string,
  what: string,
  defaults: {
    readonly mode: string;
    readonly batchMax: string;
    readonly wait: string;
    readonly throttle: string;
    readonly qps: string;
    readonly burst: string;
  },
): readonly OptionRow[] {
  return [
    {
      name: `${prefix}-mode`,
      type: 'string',
      default: defaults.mode,
      description: `How events are written to the ${what}: batch (asynchronously), blocking (requests wait for it), blocking-strict (requests fail when it fails).`,
    },
    {
      name: `${prefix}-batch-buffer-size`,
      type: 'int',
      default: '10000',
      description: 'Maximum number of buffered events; more are dropped.',
    },
    {
      name: `${prefix}-batch-max-size`,
      type: 'int',
      default: defaults.batchMax,
      description: 'Maximum number of events in a batch.',
    },
    {
      name: `${prefix}-batch-max-wait`,
      type: 'duration',
      default: defaults.wait,
      description: 'Maximum wait for a batch to fill.',
    },
    {
      name: `${prefix}-batch-throttle-enable`,
      type: 'bool',
      default: defaults.throttle,
      description: 'Limit the rate of batches.',
    },
    { name: `${prefix}-batch-throttle-qps`, type: 'float', default: defaults.qps, description: 'Batches per second.' },
    {
      name: `${prefix}-batch-throttle-burst`,
      type: 'int',
      default: defaults.burst,
      description: 'Burst of batches after an idle period.',
    },
    {
      name: `${prefix}-truncate-enabled`,
      type: 'bool',
      default: 'false',
      description: 'Remove the bodies of events that are too large, and split batches that are too large.',
    },
    {
      name: `${prefix}-truncate-max-event-size`,
      type: 'int',
      default: '102400',
      description: 'Maximum size of an event in bytes.',
    },
    {
      name: `${prefix}-truncate-max-batch-size`,
      type: 'int',
      default: '10485760',
      description: 'Maximum size of a batch in bytes.',
    },
    {
      name: `${prefix}-version`,
      type: 'string',
      default: 'audit.k8s.io/v1',
      description: 'Version of the events; only audit.k8s.io/v1 is supported.',
    },
  ];
}

const audit: readonly OptionRow[] = [
  {
    name: 'audit-policy-file',
    type: 'string',
    description: 'File with the audit policy: which requests are recorded, and in how much detail.',
  },
  {
    name: 'audit-log-path',
    type: 'string',
    description: 'File for audit events; -: standard output.',
  },
  {
    name: 'audit-log-format',
    type: 'string',
    default: 'json',
    description: 'json, or legacy: one line of text per event.',
  },
  {
    name: 'audit-log-maxage',
    type: 'int',
    default: '366',
    description: 'Maximum age of rotated files in days; 0: no limit.',
  },
  {
    name: 'audit-log-maxbackup',
    type: 'int',
    default: '100',
    description: 'Maximum number of rotated files; 0: no limit.',
  },
  {
    name: 'audit-log-maxsize',
    type: 'int',
    default: '100',
    description: 'Size in MiB at which the file is rotated; 0: never.',
  },
  { name: 'audit-log-compress', type: 'bool', default: 'false', description: 'Compress rotated files.' },
  ...auditBackEnd('audit-log', 'log', {
    mode: 'blocking',
    batchMax: '1',
    wait: '0',
    throttle: 'false',
    qps: '0',
    burst: '0',
  }),
  {
    name: 'audit-webhook-config-file',
    type: 'string',
    description: 'Kubeconfig of a webhook that receives audit events.',
  },
  {
    name: 'audit-webhook-initial-backoff',
    formerName: 'audit-webhook-batch-initial-backoff',
    type: 'duration',
    default: '10s',
    description: 'Wait before the first retry of a failed batch; increases with each retry.',
  },
  ...auditBackEnd('audit-webhook', 'webhook', {
    mode: 'batch',
    batchMax: '400',
    wait: '30s',
    throttle: 'true',
    qps: '10',
    burst: '15',
  }),
];

const serving: readonly OptionRow[] = [
  {
    name: 'tls-min-version',
    type: 'string',
    description: 'VersionTLS12 (default) or VersionTLS13; VersionTLS10 and VersionTLS11 where OpenSSL supports them.',
  },
  {
    name: 'tls-cipher-suites',
    type: 'list',
    description: 'Cipher suites, by their IANA names; default: those of Node.',
    names: cipherSuiteHelp,
  },
  {
    name: 'tls-sni-cert-key',
    type: 'list',
    description:
      'certificate,key or certificate,key:name: a certificate for clients that connect to this name. May be repeated; reloaded when the files change.',
  },
  { name: 'disable-http2-serving', type: 'bool', default: 'false', description: 'Serve HTTP/1.1 only.' },
  {
    name: 'http2-max-streams-per-connection',
    type: 'int',
    default: '0',
    description: 'Maximum number of concurrent requests per connection; 0: 100.',
  },
  {
    name: 'goaway-chance',
    type: 'float',
    default: '0',
    description:
      'Probability that a request closes its HTTP/2 connection (GOAWAY), so that clients spread over the servers; at most 0.02.',
  },
  {
    name: 'request-timeout',
    type: 'duration',
    default: '1m',
    description:
      'Time limit of requests other than watches and streams, which then get 504. A request may set a shorter one.',
  },
  {
    name: 'shutdown-delay-duration',
    type: 'duration',
    default: '0',
    description: 'How long requests are still served after /readyz has started to fail.',
  },
  {
    name: 'cors-allowed-origins',
    type: 'list',
    description: 'Allowed CORS origins, as regular expressions anchored at both ends.',
  },
  {
    name: 'strict-transport-security-directives',
    type: 'list',
    description: 'Directives of the Strict-Transport-Security header: max-age=31536000,includeSubDomains.',
  },
  {
    name: 'enable-priority-and-fairness',
    type: 'bool',
    default: 'true',
    description:
      'Fair queuing by FlowSchemas and PriorityLevelConfigurations; without it the two in-flight limits apply.',
  },
  ...featureRows,
  {
    name: 'proxy-client-cert-file',
    type: 'string',
    description: 'PEM file with the client certificate for aggregated servers.',
  },
  {
    name: 'proxy-client-key-file',
    type: 'string',
    description: 'PEM file with the private key for --proxy-client-cert-file.',
  },
];

/** Flags of authentication, authorization, encryption, audit and serving. */
export const securityRows: readonly OptionRow[] = [...identity, ...permission, ...encryption, ...audit, ...serving];
