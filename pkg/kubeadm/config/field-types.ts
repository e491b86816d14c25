/**
 * The fields of each configuration kind, with their types: a scalar, `duration`, `any`, the name of another entry,
 * `[]TYPE` for a list or `map[TYPE]` for a map.
 */
export type FieldTypes = Readonly<Record<string, string>>;
export type FieldTable = Readonly<Record<string, FieldTypes>>;

const component: FieldTypes = { extraArgs: '[]Arg', extraVolumes: '[]HostPathMount', extraEnvs: '[]EnvVar' };
const image: FieldTypes = { imageRepository: 'string', imageTag: 'string' };
const endpoint: FieldTypes = { localAPIEndpoint: 'APIEndpoint', certificateKey: 'string' };
const run: FieldTypes = { dryRun: 'bool', skipPhases: '[]string', patches: 'Patches', timeouts: 'Timeouts' };
const upgradeRun: FieldTypes = {
  dryRun: 'bool',
  etcdUpgrade: 'bool',
  ignorePreflightErrors: '[]string',
};
const nodeUpgrade: FieldTypes = {
  ...upgradeRun,
  certificateRenewal: 'bool',
  patches: 'Patches',
  skipPhases: '[]string',
  imagePullPolicy: 'string',
  imagePullSerial: 'bool',
};
const planned: FieldTypes = {
  kubernetesVersion: 'string',
  allowExperimentalUpgrades: 'bool',
  allowRCUpgrades: 'bool',
  printConfig: 'bool',
};

export const v1beta4: FieldTable = {
  InitConfiguration: {
    ...run,
    ...endpoint,
    bootstrapTokens: '[]BootstrapToken',
    nodeRegistration: 'NodeRegistrationOptions',
  },
  ClusterConfiguration: {
    etcd: 'Etcd',
    networking: 'Networking',
    kubernetesVersion: 'string',
    controlPlaneEndpoint: 'string',
    apiServer: 'APIServer',
    controllerManager: 'ControlPlaneComponent',
    scheduler: 'ControlPlaneComponent',
    dns: 'DNS',
    proxy: 'Proxy',
    certificatesDir: 'string',
    imageRepository: 'string',
    featureGates: 'map[bool]',
    clusterName: 'string',
    encryptionAlgorithm: 'string',
    certificateValidityPeriod: 'duration',
    caCertificateValidityPeriod: 'duration',
  },
  JoinConfiguration: {
    ...run,
    nodeRegistration: 'NodeRegistrationOptions',
    caCertPath: 'string',
    discovery: 'Discovery',
    controlPlane: 'JoinControlPlane',
  },
  ResetConfiguration: {
    cleanupTmpDir: 'bool',
    certificatesDir: 'string',
    criSocket: 'string',
    dryRun: 'bool',
    force: 'bool',
    ignorePreflightErrors: '[]string',
    skipPhases: '[]string',
    unmountFlags: '[]string',
    timeouts: 'Timeouts',
  },
  UpgradeConfiguration: {
    apply: 'UpgradeApplyConfiguration',
    diff: 'UpgradeDiffConfiguration',
    node: 'UpgradeNodeConfiguration',
    plan: 'UpgradePlanConfiguration',
    timeouts: 'Timeouts',
  },
  UpgradeApplyConfiguration: { ...nodeUpgrade, ...planned, forceUpgrade: 'bool' },
  UpgradeDiffConfiguration: { kubernetesVersion: 'string', contextLines: 'int' },
  UpgradeNodeConfiguration: nodeUpgrade,
  UpgradePlanConfiguration: { ...upgradeRun, ...planned },
  APIEndpoint: { advertiseAddress: 'string', bindPort: 'int32' },
  APIServer: { ...component, certSANs: '[]string' },
  Arg: { name: 'string', value: 'string' },
  BootstrapToken: {
    token: 'string',
    description: 'string',
    ttl: 'duration',
    expires: 'string',
    usages: '[]string',
    groups: '[]string',
  },
  BootstrapTokenDiscovery: {
    token: 'string',
    apiServerEndpoint: 'string',
    caCertHashes: '[]string',
    unsafeSkipCAVerification: 'bool',
  },
  ControlPlaneComponent: component,
  DNS: { ...image, disabled: 'bool' },
  Discovery: { bootstrapToken: 'BootstrapTokenDiscovery', file: 'FileDiscovery', tlsBootstrapToken: 'string' },
  EnvVar: { name: 'string', value: 'string', valueFrom: 'any' },
  Etcd: { local: 'LocalEtcd', external: 'ExternalEtcd' },
  ExternalEtcd: {
    endpoints: '[]string',
    httpEndpoints: '[]string',
    caFile: 'string',
    certFile: 'string',
    keyFile: 'string',
  },
  FileDiscovery: { kubeConfigPath: 'string' },
  HostPathMount: { name: 'string', hostPath: 'string', mountPath: 'string', readOnly: 'bool', pathType: 'string' },
  JoinControlPlane: endpoint,
  LocalEtcd: {
    ...image,
    dataDir: 'string',
    extraArgs: '[]Arg',
    extraEnvs: '[]EnvVar',
    serverCertSANs: '[]string',
    peerCertSANs: '[]string',
  },
  Networking: { serviceSubnet: 'string', podSubnet: 'string', dnsDomain: 'string' },
  NodeRegistrationOptions: {
    name: 'string',
    criSocket: 'string',
    taints: '[]Taint',
    kubeletExtraArgs: '[]Arg',
    ignorePreflightErrors: '[]string',
    imagePullPolicy: 'string',
    imagePullSerial: 'bool',
  },
  Patches: { directory: 'string' },
  Proxy: { disabled: 'bool' },
  Taint: { key: 'string', value: 'string', effect: 'string', timeAdded: 'string' },
  Timeouts: {
    controlPlaneComponentHealthCheck: 'duration',
    kubeletHealthCheck: 'duration',
    kubernetesAPICall: 'duration',
    etcdAPICall: 'duration',
    tlsBootstrap: 'duration',
    discovery: 'duration',
    upgradeManifests: 'duration',
  },
};

function without(fields: FieldTypes | undefined, ...names: readonly string[]): FieldTypes {
  return Object.fromEntries(Object.entries(fields ?? {}).filter(([name]) => !names.includes(name)));
}

const oldComponent: FieldTypes = { extraArgs: 'map[string]', extraVolumes: '[]HostPathMount' };

/** In v1beta3, extra arguments are maps and timeouts are spread over several structs. */
export const v1beta3: FieldTable = {
  ...v1beta4,
  InitConfiguration: without(v1beta4['InitConfiguration'], 'dryRun', 'timeouts'),
  JoinConfiguration: without(v1beta4['JoinConfiguration'], 'dryRun', 'timeouts'),
  ClusterConfiguration: without(
    v1beta4['ClusterConfiguration'],
    'proxy',
    'encryptionAlgorithm',
    'certificateValidityPeriod',
    'caCertificateValidityPeriod',
  ),
  APIServer: { ...oldComponent, certSANs: '[]string', timeoutForControlPlane: 'duration' },
  ControlPlaneComponent: oldComponent,
  DNS: image,
  Discovery: { ...v1beta4['Discovery'], timeout: 'duration' },
  LocalEtcd: { ...without(v1beta4['LocalEtcd'], 'extraEnvs'), extraArgs: 'map[string]' },
  ExternalEtcd: without(v1beta4['ExternalEtcd'], 'httpEndpoints'),
  NodeRegistrationOptions: {
    ...without(v1beta4['NodeRegistrationOptions'], 'imagePullSerial'),
    kubeletExtraArgs: 'map[string]',
  },
};
/** Kinds that v1beta3 does not have. */
export const newInV1beta4: readonly string[] = ['ResetConfiguration', 'UpgradeConfiguration'];
