import type { EnvVar, Taint } from '../../generated/types/core-v1.ts';

/** The kinds of kubeadm.k8s.io/v1beta4, with their JSON field names. Older versions are converted to these. */
export const apiVersion = 'kubeadm.k8s.io/v1beta4';

export interface Arg {
  readonly name: string;
  readonly value?: string;
}

export type HostPathType =
  '' | 'BlockDevice' | 'CharDevice' | 'Directory' | 'DirectoryOrCreate' | 'File' | 'FileOrCreate' | 'Socket';

export interface HostPathMount {
  readonly name: string;
  readonly hostPath: string;
  readonly mountPath: string;
  readonly readOnly?: boolean;
  readonly pathType?: HostPathType;
}

export interface ComponentSettings {
  readonly extraArgs?: readonly Arg[];
  readonly extraVolumes?: readonly HostPathMount[];
  readonly extraEnvs?: readonly EnvVar[];
}

export interface ImageSource {
  readonly imageRepository?: string;
  readonly imageTag?: string;
}

export interface LocalEtcd extends ImageSource {
  readonly dataDir: string;
  readonly extraArgs?: readonly Arg[];
  readonly extraEnvs?: readonly EnvVar[];
  readonly serverCertSANs?: readonly string[];
  readonly peerCertSANs?: readonly string[];
}

export interface ExternalEtcd {
  readonly endpoints: readonly string[];
  readonly httpEndpoints?: readonly string[];
  readonly caFile: string;
  readonly certFile: string;
  readonly keyFile: string;
}

export const keyAlgorithms = ['ECDSA-P256', 'ECDSA-P384', 'RSA-2048', 'RSA-3072', 'RSA-4096'] as const;
export type EncryptionAlgorithm = (typeof keyAlgorithms)[number];

/** Cluster-wide settings, stored in the ConfigMap kubeadm-config. */
export interface ClusterConfiguration {
  readonly apiServer: ComponentSettings & { readonly certSANs?: readonly string[] };
  readonly controllerManager: ComponentSettings;
  readonly scheduler: ComponentSettings;
  readonly dns: ImageSource & { readonly disabled?: boolean };
  readonly proxy: { readonly disabled?: boolean };
  readonly etcd: { readonly local?: LocalEtcd; readonly external?: ExternalEtcd };
  readonly networking: { readonly serviceSubnet: string; readonly podSubnet: string; readonly dnsDomain: string };
  readonly kubernetesVersion: string;
  /** The host:port that clients use instead of the address of a single node. */
  readonly controlPlaneEndpoint?: string;
  readonly certificatesDir: string;
  readonly imageRepository: string;
  readonly featureGates?: Readonly<Record<string, boolean>>;
  readonly clusterName: string;
  readonly encryptionAlgorithm: EncryptionAlgorithm;
  readonly [algorithmIsGiven]?: true;
  readonly certificateValidityPeriod: string;
  readonly caCertificateValidityPeriod: string;
}

export interface BootstrapToken {
  readonly token: string;
  readonly description?: string;
  /** A Go duration. 0s means that the token never expires. */
  readonly ttl?: string;
  readonly expires?: string;
  readonly usages: readonly string[];
  readonly groups: readonly string[];
}

export interface NodeRegistration {
  readonly name: string;
  /** In the form unix:///path. */
  readonly criSocket: string;
  /** If unset, the node gets the default taints of its role. */
  readonly taints?: readonly Taint[] | null;
  readonly kubeletExtraArgs?: readonly Arg[];
  readonly ignorePreflightErrors?: readonly string[];
  readonly imagePullPolicy: 'Always' | 'IfNotPresent' | 'Never';
  readonly imagePullSerial: boolean;
}

export interface ApiEndpoint {
  readonly advertiseAddress: string;
  readonly bindPort: number;
}

export interface Timeouts {
  readonly controlPlaneComponentHealthCheck: string;
  readonly kubeletHealthCheck: string;
  readonly kubernetesAPICall: string;
  readonly etcdAPICall: string;
  readonly tlsBootstrap: string;
  readonly discovery: string;
  readonly upgradeManifests: string;
}

interface Run {
  readonly dryRun?: boolean;
  readonly skipPhases?: readonly string[];
  readonly patches?: { readonly directory?: string };
  readonly timeouts: Timeouts;
}

export interface InitConfiguration extends Run {
  readonly bootstrapTokens: readonly BootstrapToken[];
  readonly nodeRegistration: NodeRegistration;
  readonly localAPIEndpoint: ApiEndpoint;
  /** 64 hexadecimal digits. */
  readonly certificateKey?: string;
}

export interface TokenDiscovery {
  readonly token: string;
  readonly apiServerEndpoint: string;
  readonly caCertHashes?: readonly string[];
  readonly unsafeSkipCAVerification?: boolean;
}

export interface JoinConfiguration extends Run {
  readonly nodeRegistration: NodeRegistration;
  readonly caCertPath: string;
  readonly discovery: {
    readonly bootstrapToken?: TokenDiscovery;
    readonly file?: { readonly kubeConfigPath: string };
    readonly tlsBootstrapToken?: string;
  };
  readonly controlPlane?: { readonly localAPIEndpoint: ApiEndpoint; readonly certificateKey?: string };
}

export interface ResetConfiguration {
  readonly cleanupTmpDir?: boolean;
  readonly certificatesDir: string;
  readonly criSocket: string;
  readonly dryRun?: boolean;
  readonly force?: boolean;
  readonly ignorePreflightErrors?: readonly string[];
  readonly skipPhases?: readonly string[];
  readonly unmountFlags?: readonly string[];
  readonly timeouts: Timeouts;
}

interface UpgradeRun {
  readonly certificateRenewal?: boolean;
  readonly dryRun?: boolean;
  readonly etcdUpgrade?: boolean;
  readonly imagePullPolicy?: string;
  readonly ignorePreflightErrors?: readonly string[];
  readonly patches?: { readonly directory?: string };
  readonly skipPhases?: readonly string[];
}

export interface UpgradeConfiguration {
  readonly apply: UpgradeRun & {
    readonly kubernetesVersion?: string;
    readonly forceUpgrade?: boolean;
    readonly printConfig?: boolean;
  };
  readonly diff: { readonly kubernetesVersion?: string; readonly contextLines?: number };
  readonly node: UpgradeRun;
  readonly plan: {
    readonly kubernetesVersion?: string;
    readonly ignorePreflightErrors?: readonly string[];
    readonly printConfig?: boolean;
  };
  readonly timeouts: Timeouts;
}

/** Marks a ClusterConfiguration whose file names an `encryptionAlgorithm`. A symbol is not written to YAML. */
export const algorithmIsGiven = Symbol('algorithmIsGiven');
