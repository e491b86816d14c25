import type { FieldError } from '../../api/behavior.ts';
import { formatFieldErrors, invalid, invalidAll, required } from '../../api/field-errors.ts';
import { checkDns1123Subdomain, checkWildcardSubdomain } from '../../api/names.ts';
import { parseIp } from '../../base/ip-address.ts';
import { isAtLeast, type KubernetesVersion } from '../../base/kubernetes-version.ts';
import { versionOf } from './cluster-version.ts';
import { KubeadmError } from './kubeadm-error.ts';
import { tokenPattern } from './token-pattern.ts';
import { checkNetworking } from './validate-networking.ts';
import {
  keyAlgorithms,
  type ApiEndpoint,
  type Arg,
  type BootstrapToken,
  type ClusterConfiguration,
  type InitConfiguration,
  type JoinConfiguration,
  type NodeRegistration,
  type ResetConfiguration,
  type UpgradeConfiguration,
} from './kinds.ts';

type Errors = readonly FieldError[];

/** Throws one error that lists every invalid field, in upstream's format. */
export function throwFieldErrors(errors: Errors): void {
  if (errors.length > 0) throw new KubeadmError('bad-input', formatFieldErrors(errors));
}

/** KindAddOns and SingleEtcdMember are specific to Coxswain. */
const gates: readonly string[] = [
  'ControlPlaneKubeletLocalMode',
  'KindAddOns',
  'NodeLocalCRISocket',
  'PublicKeysECDSA',
  'RootlessControlPlane',
  'SingleEtcdMember',
  'WaitForAllControlPlaneComponents',
];
/** The version from which a gate no longer exists. */
const removedGates: Readonly<Record<string, KubernetesVersion>> = {
  NodeLocalCRISocket: '1.37',
  PublicKeysECDSA: '1.37',
};
/** Feature gates with a fixed value. The other value is rejected. */
const fixedGates: Readonly<Record<string, readonly [value: boolean, why: string]>> = {
  RootlessControlPlane: [false, 'the control plane runs as root'],
};

function checkToken(field: string, token: string): Errors {
  return tokenPattern.test(token) ? [] : [invalid(field, token, 'the bootstrap token is invalid')];
}

function checkAbsolute(field: string, path: string): Errors {
  return path.startsWith('/') ? [] : [invalid(field, path, 'path is not absolute')];
}

function checkArgs(field: string, args: readonly Arg[] = []): Errors {
  return args.flatMap((arg, index) =>
    arg.name === undefined || arg.name === '' ? [invalid(field, `index ${index}`, 'argument has no name')] : [],
  );
}

function checkEndpoint(field: string, { advertiseAddress, bindPort }: ApiEndpoint): Errors {
  const unusable = /^(0\.|127\.|169\.254\.|22[4-9]\.|2[3-5]\d\.)/.test(advertiseAddress);
  return [
    ...(parseIp(advertiseAddress) === undefined
      ? [invalid(`${field}.advertiseAddress`, advertiseAddress, 'ip address is not valid')]
      : advertiseAddress.includes(':')
        ? [invalid(`${field}.advertiseAddress`, advertiseAddress, 'this cluster has IPv4 addresses only')]
        : unusable
          ? [
              invalid(
                `${field}.advertiseAddress`,
                advertiseAddress,
                `cannot use "${advertiseAddress}" as the bind address for the API Server`,
              ),
            ]
          : []),
    ...(bindPort >= 1 && bindPort <= 65_535
      ? []
      : [invalid(`${field}.bindPort`, bindPort, 'port number is not valid')]),
  ];
}

function checkSocket(field: string, socket: string): Errors {
  const scheme = socket.slice(0, socket.indexOf('://'));
  return scheme === 'unix' ? [] : [invalid(field, socket, `only URL scheme "unix" is supported, got "${scheme}"`)];
}

function checkPullPolicy(field: string, policy = ''): Errors {
  return ['', 'Always', 'IfNotPresent', 'Never'].includes(policy)
    ? []
    : [invalid(field, policy, 'invalid pull policy')];
}

/** Validates the part of an image name before its last slash: an optional registry and lowercase path components. */
function checkRepository(field: string, repository = ''): Errors {
  const [first = '', ...rest] = repository.split('/');
  const isComponent = (text: string): boolean => /^[a-z0-9]+((\.|__?|-+)[a-z0-9]+)*$/.test(text);
  const isRegistry = /^([a-z0-9]+((\.|-+)[a-z0-9]+)*|\[[0-9a-f:]+\])(:\d+)?$/i.test(first);
  return repository === '' || ((isRegistry || isComponent(first)) && rest.every(isComponent))
    ? []
    : [invalid(field, repository, 'invalid image repository format')];
}

function checkNode(node: NodeRegistration): Errors {
  const field = 'nodeRegistration';
  return [
    ...(node.name === ''
      ? [required(field, '--node-name or .nodeRegistration.name in the config file is a required value')]
      : invalidAll(`${field}.name`, node.name, checkDns1123Subdomain(node.name))),
    ...checkSocket(`${field}.criSocket`, node.criSocket),
    ...checkArgs(`${field}.kubeletExtraArgs`, node.kubeletExtraArgs),
    ...checkPullPolicy(`${field}.imagePullPolicy`, node.imagePullPolicy),
  ];
}

export function checkBootstrapToken(field: string, token: BootstrapToken): Errors {
  const usages = token.usages.filter((usage) => usage !== 'signing' && usage !== 'authentication');
  const groups = token.groups.filter((group) => !/^system:bootstrappers:[a-z0-9:-]{0,255}[a-z0-9]$/.test(group));
  return [
    ...checkToken(`${field}.token`, token.token),
    ...(usages.length > 0
      ? [
          invalid(
            `${field}.usages`,
            token.usages,
            `invalid bootstrap token usage string: ${usages.join(',')}, valid usage options: signing,authentication`,
          ),
        ]
      : []),
    ...(token.groups.length > 0 && !token.usages.includes('authentication')
      ? [
          invalid(
            `${field}.groups`,
            token.groups,
            'token groups cannot be specified unless --usages includes "authentication"',
          ),
        ]
      : []),
    ...groups.map((group) =>
      invalid(
        `${field}.groups`,
        token.groups,
        `bootstrap group "${group}" is invalid (must match \\Asystem:bootstrappers:[a-z0-9:-]{0,255}[a-z0-9]\\z)`,
      ),
    ),
    ...(token.expires === undefined ||
    (/^\d{4}-\d\d-\d\dT/.test(token.expires) && !Number.isNaN(Date.parse(token.expires)))
      ? []
      : [invalid(`${field}.expires`, token.expires, 'must be a time such as 2030-01-02T15:04:05Z')]),
    ...(token.expires !== undefined && token.ttl !== undefined
      ? [invalid(field, '', 'the BootstrapToken .TTL and .Expires fields are mutually exclusive')]
      : []),
  ];
}

function checkNames(field: string, names: readonly string[] = []): Errors {
  return names.flatMap((name) => {
    const [plain, wildcard] = [checkDns1123Subdomain(name.toLowerCase()), checkWildcardSubdomain(name.toLowerCase())];
    return plain.length === 0 || wildcard.length === 0 || parseIp(name) !== undefined
      ? []
      : [
          invalid(
            field,
            name,
            `altname is not a valid IP address, DNS label or a DNS label with subdomain wildcards: ${plain.join('; ')}; ${wildcard.join('; ')}`,
          ),
        ];
  });
}

function checkEtcd({ etcd: { local, external } }: ClusterConfiguration): Errors {
  if (local !== undefined && external !== undefined)
    return [invalid('etcd', '', '.Etcd.Local and .Etcd.External are mutually exclusive')];
  if (local !== undefined)
    return [
      ...checkAbsolute('etcd.local.dataDir', local.dataDir),
      ...checkNames('etcd.local.serverCertSANs', local.serverCertSANs),
      ...checkNames('etcd.local.peerCertSANs', local.peerCertSANs),
      ...checkArgs('etcd.local.extraArgs', local.extraArgs),
    ];
  if (external === undefined) return [invalid('etcd', '', 'either .Etcd.Local or .Etcd.External is required')];
  const { caFile = '', certFile = '', keyFile = '', endpoints = [] } = external;
  const secure = caFile !== '' || certFile !== '' || keyFile !== '';
  return [
    ...((certFile === '') !== (keyFile === '')
      ? [
          invalid(
            'etcd.external',
            '',
            'either both or none of .Etcd.External.CertFile and .Etcd.External.KeyFile must be set',
          ),
        ]
      : []),
    ...(certFile !== '' && keyFile !== '' && caFile === ''
      ? [
          invalid(
            'etcd.external',
            '',
            'setting .Etcd.External.CertFile and .Etcd.External.KeyFile requires .Etcd.External.CAFile',
          ),
        ]
      : []),
    ...Object.entries({ caFile, certFile, keyFile }).flatMap(([name, file]) =>
      file === '' ? [] : checkAbsolute(`etcd.external.${name}`, file),
    ),
    ...(endpoints.length === 0 ? [required('etcd.external.endpoints', 'at least one endpoint')] : []),
    ...endpoints.flatMap((url) =>
      /^https?:\/\//.test(url) && (!secure || url.startsWith('https://'))
        ? []
        : [
            invalid(
              'etcd.external.endpoints',
              url,
              secure ? 'the URL must be using the HTTPS scheme' : 'the URL without scheme is not allowed',
            ),
          ],
    ),
  ];
}

export function checkGates(cluster: ClusterConfiguration): Errors {
  const { featureGates = {} } = cluster;
  return Object.entries(featureGates).flatMap(([gate, value]) => {
    const removal = removedGates[gate];
    if (!gates.includes(gate) || (removal !== undefined && isAtLeast(versionOf(cluster), removal)))
      return [invalid('featureGates', featureGates, `${gate} is not a valid feature name.`)];
    const fixed = fixedGates[gate];
    return fixed === undefined || fixed[0] === value
      ? []
      : [invalid('featureGates', featureGates, `${gate}=${value} is not supported: ${fixed[1]}`)];
  });
}

export function checkCluster(cluster: ClusterConfiguration): Errors {
  const endpoint = cluster.controlPlaneEndpoint;
  const [host = '', port = ''] =
    endpoint === undefined ? [] : [endpoint.replace(/:\d+$/, ''), endpoint.split(':').pop()];
  return [
    ...checkNetworking(cluster),
    ...checkNames('apiServer.certSANs', cluster.apiServer.certSANs),
    ...(['apiServer', 'controllerManager', 'scheduler'] as const).flatMap((name) =>
      checkArgs(`${name}.extraArgs`, cluster[name].extraArgs),
    ),
    ...checkAbsolute('certificatesDir', cluster.certificatesDir),
    ...checkGates(cluster),
    ...(endpoint === undefined ||
    ((parseIp(host) !== undefined || (!/^[\d.]+$/.test(host) && checkDns1123Subdomain(host).length === 0)) &&
      Number(port) >= 1 &&
      Number(port) <= 65_535)
      ? []
      : [invalid('controlPlaneEndpoint', endpoint, 'endpoint is not valid')]),
    ...checkRepository('imageRepository', cluster.imageRepository),
    ...checkRepository('dns.imageRepository', cluster.dns.imageRepository),
    ...checkRepository('etcd.local.imageRepository', cluster.etcd.local?.imageRepository),
    ...checkEtcd(cluster),
    ...((keyAlgorithms as readonly string[]).includes(cluster.encryptionAlgorithm)
      ? []
      : [
          invalid(
            'encryptionAlgorithm',
            cluster.encryptionAlgorithm,
            `Invalid encryption algorithm "${cluster.encryptionAlgorithm}". Must be one of [${keyAlgorithms.join(' ')}]`,
          ),
        ]),
  ];
}

export function checkCertificateKey(field: string, key = ''): Errors {
  if (key === '') return [];
  if (!/^([0-9a-f]{2})+$/i.test(key))
    return [invalid(field, key, 'certificate key decoding error: the key is not hexadecimal')];
  return key.length === 64
    ? []
    : [invalid(field, key, `invalid certificate key size ${key.length / 2}, the key must be an AES key of size 32`)];
}

export function checkInit(init: InitConfiguration): Errors {
  return [
    ...checkNode(init.nodeRegistration),
    ...init.bootstrapTokens.flatMap((token, index) => checkBootstrapToken(`bootstrapTokens.${index}`, token)),
    ...checkEndpoint('localAPIEndpoint', init.localAPIEndpoint),
    ...checkCertificateKey('certificateKey', init.certificateKey),
  ];
}

export function checkJoin(join: JoinConfiguration): Errors {
  const { bootstrapToken, file, tlsBootstrapToken = '' } = join.discovery;
  const field = 'discovery.bootstrapToken';
  return [
    ...(bootstrapToken === undefined && file === undefined
      ? [invalid('discovery', '', 'bootstrapToken or file must be set')]
      : []),
    ...(bootstrapToken !== undefined && file !== undefined
      ? [invalid('discovery', '', 'bootstrapToken and file cannot both be set')]
      : []),
    ...(bootstrapToken === undefined
      ? []
      : [
          ...((bootstrapToken.apiServerEndpoint ?? '') === ''
            ? [required(field, 'APIServerEndpoint is not set')]
            : /^[^:/]+:\d+$/.test(bootstrapToken.apiServerEndpoint)
              ? []
              : [
                  invalid(
                    `${field}.apiServerEndpoint`,
                    bootstrapToken.apiServerEndpoint,
                    `address ${bootstrapToken.apiServerEndpoint}: missing port in address; use HOST:PORT, such as 192.168.1.10:6443`,
                  ),
                ]),
          ...((bootstrapToken.caCertHashes ?? []).length === 0 && bootstrapToken.unsafeSkipCAVerification !== true
            ? [
                invalid(
                  `${field}.caCertHashes`,
                  '',
                  'using token-based discovery without caCertHashes can be unsafe. Set unsafeSkipCAVerification as true in your kubeadm config file or pass --discovery-token-unsafe-skip-ca-verification flag to continue',
                ),
              ]
            : []),
          ...checkToken(`${field}.token`, bootstrapToken.token ?? ''),
        ]),
    ...(tlsBootstrapToken === '' ? [] : checkToken('discovery.tlsBootstrapToken', tlsBootstrapToken)),
    ...checkNode(join.nodeRegistration),
    ...(join.controlPlane === undefined
      ? []
      : [
          ...checkEndpoint('controlPlane.localAPIEndpoint', join.controlPlane.localAPIEndpoint),
          ...checkCertificateKey('controlPlane.certificateKey', join.controlPlane.certificateKey),
        ]),
    ...(join.caCertPath.startsWith('/') && join.caCertPath.endsWith('.crt')
      ? []
      : [invalid('caCertPath', join.caCertPath, 'the ca certificate path must be an absolute path')]),
  ];
}

const unmountFlags = ['MNT_FORCE', 'MNT_DETACH'];

export function checkReset(reset: ResetConfiguration): Errors {
  return [
    ...checkSocket('criSocket', reset.criSocket),
    ...checkAbsolute('certificatesDir', reset.certificatesDir),
    ...(reset.unmountFlags ?? []).flatMap((flag, index) =>
      unmountFlags.includes(flag)
        ? []
        : [
            invalid(
              'unmountFlags',
              `index ${index}`,
              `unknown unmount flag ${flag}; valid flags: ${unmountFlags.join(', ')}`,
            ),
          ],
    ),
  ];
}

export function checkUpgrade(upgrade: UpgradeConfiguration): Errors {
  return (['apply', 'node'] as const).flatMap((action) => {
    const { patches, imagePullPolicy } = upgrade[action];
    return [
      ...(patches === undefined ? [] : checkAbsolute(`${action}.patches.directory`, patches.directory ?? '')),
      ...checkPullPolicy(`${action}.imagePullPolicy`, imagePullPolicy),
    ];
  });
}
