import { admissionPluginHelp } from '../admission/admission.ts';
import { acceptedRows } from '../../base/flags/accepted-flags.ts';
import type { OptionRow } from '../../base/options.ts';
import { controlPlaneRows } from '../../base/flags/control-plane-flags.ts';
import { acceptedFlags } from './accepted-options.ts';
import { securityRows } from './security-options.ts';

/**
 * The flags that kubeadm's manifest and common installations use, under upstream's names. Any other flag is rejected as
 * unknown.
 */
export const optionRows: readonly OptionRow[] = [
  {
    name: 'advertise-address',
    type: 'string',
    description:
      "Address to advertise to members of the cluster. Defaults to the bind address, or the host's first address.",
  },
  { name: 'bind-address', type: 'string', default: '0.0.0.0', description: 'Address to listen on.' },
  { name: 'secure-port', type: 'int', default: '6443', description: 'Port to listen on, always with TLS.' },
  {
    name: 'tls-cert-file',
    type: 'string',
    description:
      'PEM file with the serving certificate, followed by its intermediates. Defaults to the certificate in --cert-dir.',
  },
  { name: 'tls-private-key-file', type: 'string', description: 'PEM file with the key of the serving certificate.' },
  {
    name: 'cert-dir',
    type: 'string',
    default: '/var/run/kubernetes',
    description:
      'Directory for apiserver.crt and apiserver.key, used if --tls-cert-file and --tls-private-key-file are not set. A self-signed pair is generated if none exists.',
  },
  {
    name: 'etcd-servers',
    type: 'list',
    description: 'URLs of the etcd servers: http(s)://host:port, separated by commas.',
  },
  { name: 'etcd-cafile', type: 'string', description: 'PEM file with the CA certificate used to verify etcd.' },
  { name: 'etcd-certfile', type: 'string', description: 'PEM file with the client certificate for etcd.' },
  { name: 'etcd-keyfile', type: 'string', description: 'PEM file with the private key for --etcd-certfile.' },
  { name: 'etcd-prefix', type: 'string', default: '/registry', description: 'Prefix of all keys in etcd.' },
  {
    name: 'etcd-compaction-interval',
    type: 'duration',
    default: '5m',
    description: 'Interval between compactions of old revisions; 0: never.',
  },
  {
    name: 'storage-backend',
    type: 'string',
    default: 'etcd3',
    description: 'Storage backend; only etcd3 is supported.',
  },
  {
    name: 'storage-media-type',
    type: 'string',
    default: 'application/vnd.kubernetes.protobuf',
    description: 'Format for writing objects: protobuf, or application/json. Both can be read.',
  },
  {
    name: 'client-ca-file',
    type: 'string',
    description: 'PEM file with the CA certificates used to verify client certificates.',
  },
  { name: 'token-auth-file', type: 'string', description: 'CSV file of static tokens: token,user,uid,"group,group".' },
  {
    name: 'anonymous-auth',
    type: 'bool',
    default: 'true',
    description: 'Accept requests without credentials as system:anonymous.',
  },
  {
    name: 'enable-bootstrap-token-auth',
    type: 'bool',
    default: 'false',
    description: 'Accept bootstrap tokens from Secrets in kube-system.',
  },
  {
    name: 'requestheader-client-ca-file',
    type: 'string',
    description: 'PEM file with the CA certificate used to verify front proxies.',
  },
  {
    name: 'requestheader-allowed-names',
    type: 'list',
    description: 'Common names of trusted front proxies; empty: any.',
  },
  { name: 'requestheader-username-headers', type: 'list', description: 'Headers with the name of the user.' },
  { name: 'requestheader-uid-headers', type: 'list', description: 'Headers with the uid of the user.' },
  { name: 'requestheader-group-headers', type: 'list', description: 'Headers with the groups of the user.' },
  {
    name: 'requestheader-extra-headers-prefix',
    type: 'list',
    description: 'Prefixes of headers with extra attributes of the user.',
  },
  {
    name: 'service-account-issuer',
    type: 'list',
    description: 'Issuers of service account tokens; the first one is used for new tokens, all are accepted.',
  },
  {
    name: 'service-account-key-file',
    type: 'list',
    description: 'PEM files with keys that verify service account tokens.',
  },
  {
    name: 'service-account-signing-key-file',
    type: 'string',
    description: 'PEM file with the key that signs service account tokens.',
  },
  {
    name: 'service-account-lookup',
    type: 'bool',
    default: 'true',
    description: 'Reject tokens whose service account no longer exists.',
  },
  {
    name: 'service-account-max-token-expiration',
    type: 'duration',
    default: '0',
    description: 'Maximum lifetime of a service account token; 0: no limit.',
  },
  {
    name: 'service-account-extend-token-expiration',
    type: 'bool',
    default: 'true',
    description: 'Extend the lifetime of tokens in injected volumes to a year.',
  },
  {
    name: 'service-account-jwks-uri',
    type: 'string',
    description: 'URI of the public keys in the OpenID discovery document.',
  },
  { name: 'api-audiences', type: 'list', description: 'Audiences that this server accepts; default: the issuers.' },
  {
    name: 'authorization-mode',
    type: 'list',
    description:
      'Ordered list of authorizers: Node, RBAC, ABAC, Webhook, AlwaysAllow, AlwaysDeny. Defaults to AlwaysAllow unless --authorization-config is set. AlwaysAllow disables anonymous requests.',
  },
  {
    name: 'enable-admission-plugins',
    type: 'list',
    description: 'Admission plugins to enable in addition to the default ones.',
    names: admissionPluginHelp,
  },
  {
    name: 'disable-admission-plugins',
    type: 'list',
    description: 'Admission plugins to disable.',
    names: admissionPluginHelp,
  },
  {
    name: 'admission-control-config-file',
    type: 'string',
    description: 'AdmissionConfiguration: configuration of admission plugins, inline or in separate files.',
  },
  {
    name: 'default-not-ready-toleration-seconds',
    type: 'int',
    default: '300',
    description: 'Default toleration of pods for a node that is not ready, in seconds.',
  },
  {
    name: 'default-unreachable-toleration-seconds',
    type: 'int',
    default: '300',
    description: 'Default toleration of pods for an unreachable node, in seconds.',
  },
  {
    name: 'kubelet-client-certificate',
    type: 'string',
    description: 'PEM file with the client certificate for kubelets.',
  },
  {
    name: 'kubelet-client-key',
    type: 'string',
    description: 'PEM file with the private key for --kubelet-client-certificate.',
  },
  {
    name: 'kubelet-certificate-authority',
    type: 'string',
    description:
      'PEM file with the CA certificate used to verify kubelets. If unset, kubelet certificates are not verified.',
  },
  {
    name: 'kubelet-preferred-address-types',
    type: 'list',
    default: 'Hostname,InternalDNS,InternalIP,ExternalDNS,ExternalIP',
    description: 'Types of node addresses to use, in order of preference.',
  },
  {
    name: 'service-cluster-ip-range',
    type: 'string',
    default: '10.0.0.0/24',
    description: 'CIDR for Service cluster IPs. For dual stack, specify one CIDR per IP family.',
  },
  {
    name: 'service-node-port-range',
    type: 'string',
    default: '30000-32767',
    description: 'Ports for NodePort services.',
  },
  {
    name: 'runtime-config',
    type: 'map',
    description:
      'Turn built-in APIs on or off, as KEY=true|false. A key is GROUP/VERSION, GROUP/VERSION/RESOURCE, api/all, api/ga, api/beta or api/alpha.',
  },
  {
    name: 'apiserver-count',
    type: 'int',
    default: '1',
    range: [1, Infinity],
    description: 'Number of API servers. With more than one, a new CRD is established after five seconds.',
  },
  {
    name: 'endpoint-reconciler-type',
    type: 'string',
    default: 'lease',
    choices: ['lease', 'master-count', 'none'],
    description: 'With none, leave the endpoints of the kubernetes Service alone. Otherwise, list the running servers.',
  },
  {
    name: 'external-hostname',
    type: 'string',
    description: 'Host, with an optional port, of this server in discovery documents. Default: the advertise address.',
  },
  { name: 'event-ttl', type: 'duration', default: '1h', description: 'How long events are kept.' },
  {
    name: 'max-requests-inflight',
    type: 'int',
    default: '400',
    description: 'Maximum number of concurrent reads; more are rejected with 429.',
  },
  {
    name: 'max-mutating-requests-inflight',
    type: 'int',
    default: '200',
    description: 'Maximum number of concurrent writes; more are rejected with 429.',
  },
  {
    name: 'min-request-timeout',
    type: 'int',
    default: '1800',
    description: 'Minimum duration in seconds of a watch that sets no timeout.',
  },
  { name: 'v', type: 'int', default: '0', short: 'v', description: 'Log level; 4 or more logs every request.' },
  {
    name: 'enable-aggregator-routing',
    type: 'bool',
    default: 'false',
    description: 'Call aggregated servers and webhooks at the endpoints of their Service instead of its cluster IP.',
  },
  ...securityRows,
  ...acceptedRows(acceptedFlags),
  ...controlPlaneRows,
];
