// Generated from proto/. Do not edit.
import type { IntOrString } from './intstr.ts';
import type { Condition, LabelSelector, ListMeta, MicroTime, ObjectMeta, OwnerReference, Time } from './meta-v1.ts';
import type { Quantity } from './resource.ts';
import type { RawExtension } from './runtime.ts';

export type AWSElasticBlockStoreVolumeSource = {
  readonly volumeID: string;
  readonly fsType?: string | undefined;
  readonly partition?: number | undefined;
  readonly readOnly?: boolean | undefined;
};

export type Affinity = {
  /** Selector of the nodes. */
  readonly nodeAffinity?: NodeAffinity | undefined;
  /** Pods to be placed near. */
  readonly podAffinity?: PodAffinity | undefined;
  /** Pods to be kept away from. */
  readonly podAntiAffinity?: PodAntiAffinity | undefined;
};

export type AppArmorProfile = {
  /** RuntimeDefault, Localhost or Unconfined. */
  readonly type: 'Localhost' | 'RuntimeDefault' | 'Unconfined';
  /** For Localhost: a profile that is loaded on the node. */
  readonly localhostProfile?: string | undefined;
};

export type AttachedVolume = {
  readonly name: string;
  readonly devicePath: string;
};

export type AvoidPods = {
  readonly preferAvoidPods?: readonly PreferAvoidPodsEntry[] | undefined;
};

export type AzureDiskVolumeSource = {
  readonly diskName: string;
  readonly diskURI: string;
  readonly cachingMode?: 'None' | 'ReadOnly' | 'ReadWrite' | undefined;
  readonly fsType?: string | undefined;
  readonly readOnly?: boolean | undefined;
  readonly kind?: 'Dedicated' | 'Managed' | 'Shared' | undefined;
};

export type AzureFilePersistentVolumeSource = {
  readonly secretName: string;
  readonly shareName: string;
  readonly readOnly?: boolean | undefined;
  readonly secretNamespace?: string | undefined;
};

export type AzureFileVolumeSource = {
  readonly secretName: string;
  readonly shareName: string;
  readonly readOnly?: boolean | undefined;
};

/** Assigns a pod to a node. The scheduler creates it through the binding subresource of the pod. */
export type Binding = {
  readonly apiVersion: 'v1';
  readonly kind: 'Binding';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  readonly target: ObjectReference;
};

export type CSIPersistentVolumeSource = {
  readonly driver: string;
  readonly volumeHandle: string;
  readonly readOnly?: boolean | undefined;
  readonly fsType?: string | undefined;
  readonly volumeAttributes?: Readonly<Record<string, string>> | undefined;
  readonly controllerPublishSecretRef?: SecretReference | undefined;
  readonly nodeStageSecretRef?: SecretReference | undefined;
  readonly nodePublishSecretRef?: SecretReference | undefined;
  readonly controllerExpandSecretRef?: SecretReference | undefined;
  readonly nodeExpandSecretRef?: SecretReference | undefined;
};

export type CSIVolumeSource = {
  readonly driver: string;
  readonly readOnly?: boolean | undefined;
  readonly fsType?: string | undefined;
  readonly volumeAttributes?: Readonly<Record<string, string>> | undefined;
  readonly nodePublishSecretRef?: LocalObjectReference | undefined;
};

export type Capabilities = {
  /** Capabilities to add, without CAP_ in front. */
  readonly add?: readonly string[] | undefined;
  /** Capabilities to take away; ALL takes away every one. */
  readonly drop?: readonly string[] | undefined;
};

export type CephFSPersistentVolumeSource = {
  readonly monitors: readonly string[];
  readonly path?: string | undefined;
  readonly user?: string | undefined;
  readonly secretFile?: string | undefined;
  readonly secretRef?: SecretReference | undefined;
  readonly readOnly?: boolean | undefined;
};

export type CephFSVolumeSource = {
  readonly monitors: readonly string[];
  readonly path?: string | undefined;
  readonly user?: string | undefined;
  readonly secretFile?: string | undefined;
  readonly secretRef?: LocalObjectReference | undefined;
  readonly readOnly?: boolean | undefined;
};

export type CgroupOptions = {
  readonly mountMode?: 'ReadOnly' | 'ReadWrite' | undefined;
};

export type CinderPersistentVolumeSource = {
  readonly volumeID: string;
  readonly fsType?: string | undefined;
  readonly readOnly?: boolean | undefined;
  readonly secretRef?: SecretReference | undefined;
};

export type CinderVolumeSource = {
  readonly volumeID: string;
  readonly fsType?: string | undefined;
  readonly readOnly?: boolean | undefined;
  readonly secretRef?: LocalObjectReference | undefined;
};

export type ClientIPConfig = {
  readonly timeoutSeconds?: number | undefined;
};

export type ClusterTrustBundleProjection = {
  readonly name?: string | undefined;
  readonly signerName?: string | undefined;
  readonly labelSelector?: LabelSelector | undefined;
  readonly optional?: boolean | undefined;
  readonly path: string;
  /** User ID that owns the file. */
  readonly user?: number | undefined;
};

export type ComponentCondition = {
  /** Type of the condition. */
  readonly type: string;
  /** True, False or Unknown. */
  readonly status: string;
  /** Details of the condition in a readable sentence. */
  readonly message?: string | undefined;
  readonly error?: string | undefined;
};

/** Health of a control-plane component. Deprecated; ask the component's /readyz instead. */
export type ComponentStatus = {
  readonly apiVersion: 'v1';
  readonly kind: 'ComponentStatus';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Latest conditions, one entry for each type. */
  readonly conditions?: readonly ComponentCondition[] | undefined;
};

/** A list of ComponentStatus objects. */
export type ComponentStatusList = {
  readonly apiVersion: 'v1';
  readonly kind: 'ComponentStatusList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly ComponentStatus[];
};

/** Settings as plain text or bytes, for pods to read as environment variables or files. */
export type ConfigMap = {
  readonly apiVersion: 'v1';
  readonly kind: 'ConfigMap';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** When true, the content can never change again; only deleting the object is possible. */
  readonly immutable?: boolean | undefined;
  /** Values by key, as text. Keys are made of letters, digits, '-', '_' and '.'. */
  readonly data?: Readonly<Record<string, string>> | undefined;
  /** Values that are not UTF-8, in base64. A key may not stand in data as well. */
  readonly binaryData?: Readonly<Record<string, string>> | undefined;
};

export type ConfigMapEnvSource = LocalObjectReference & {
  readonly optional?: boolean | undefined;
};

export type ConfigMapKeySelector = LocalObjectReference & {
  /** The key to take. */
  readonly key: string;
  /** When true, a missing map or key is no error. */
  readonly optional?: boolean | undefined;
};

/** A list of ConfigMap objects. */
export type ConfigMapList = {
  readonly apiVersion: 'v1';
  readonly kind: 'ConfigMapList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly ConfigMap[];
};

export type ConfigMapNodeConfigSource = {
  readonly namespace: string;
  readonly name: string;
  readonly uid?: string | undefined;
  readonly resourceVersion?: string | undefined;
  readonly kubeletConfigKey: string;
};

export type ConfigMapProjection = LocalObjectReference & {
  /** Which keys, and as which files; all when absent. */
  readonly items: readonly KeyToPath[];
  /** Whether the ConfigMap may be missing. */
  readonly optional?: boolean | undefined;
};

export type ConfigMapVolumeSource = LocalObjectReference & {
  /** Which keys to write, and where; all of them under their own names when absent. */
  readonly items: readonly KeyToPath[];
  /** Mode of the files, 0644 by default. */
  readonly defaultMode?: number | undefined;
  /** When true, a missing map or key is no error. */
  readonly optional?: boolean | undefined;
  /** User ID that owns the files, unless a file has its own. */
  readonly defaultUser?: number | undefined;
};

/** A container: its image, command, environment, resources and mounts. */
export type Container = {
  /** Its name, unique in the pod. It cannot change. */
  readonly name: string;
  /** The image to run. */
  readonly image?: string | undefined;
  /** The program to run, without a shell; the image's entry point when absent. */
  readonly command?: readonly string[] | undefined;
  /** Arguments for the program; the image's own when absent. $(NAME) is replaced by the environment variable. */
  readonly args?: readonly string[] | undefined;
  /** Its working directory; the image's when absent. */
  readonly workingDir?: string | undefined;
  /** Ports it listens on. Leaving one out does not close it. */
  readonly ports?: readonly ContainerPort[] | undefined;
  /** Whole ConfigMaps and Secrets as environment variables; env wins. */
  readonly envFrom?: readonly EnvFromSource[] | undefined;
  /** Environment variables. */
  readonly env?: readonly EnvVar[] | undefined;
  /** What it needs (requests) and what it may use at most (limits). */
  readonly resources?: ResourceRequirements | undefined;
  /** Whether changing a resource restarts it. */
  readonly resizePolicy?: readonly ContainerResizePolicy[] | undefined;
  /** For init containers: Always makes it run beside the others. */
  readonly restartPolicy?: string | undefined;
  readonly restartPolicyRules?: readonly ContainerRestartRule[] | undefined;
  /** Where the pod's volumes appear in it. */
  readonly volumeMounts?: readonly VolumeMount[] | undefined;
  /** Block devices in it. */
  readonly volumeDevices?: readonly VolumeDevice[] | undefined;
  /** Tells whether it still works; the kubelet restarts it when not. */
  readonly livenessProbe?: Probe | undefined;
  /** Tells whether it can serve; when not, services send it no traffic. */
  readonly readinessProbe?: Probe | undefined;
  /** Until it succeeds, the other probes wait. */
  readonly startupProbe?: Probe | undefined;
  /** What to run after its start and before its end. */
  readonly lifecycle?: Lifecycle | undefined;
  /** File whose content becomes the message of its end; /dev/termination-log by default. */
  readonly terminationMessagePath?: string | undefined;
  /** File, or FallbackToLogsOnError to take the end of the log where the file is empty. */
  readonly terminationMessagePolicy?: 'FallbackToLogsOnError' | 'File' | undefined;
  /** Always, IfNotPresent or Never. Always by default for the tag latest, otherwise IfNotPresent. */
  readonly imagePullPolicy?: 'Always' | 'IfNotPresent' | 'Never' | undefined;
  /** User, capabilities and other settings; they override the pod's. */
  readonly securityContext?: SecurityContext | undefined;
  /** Whether the container shares the node's cgroup namespace. */
  readonly hostCgroupNamespace?: boolean | undefined;
  /** Keeps standard input open. */
  readonly stdin?: boolean | undefined;
  /** Closes standard input after the first client. */
  readonly stdinOnce?: boolean | undefined;
  /** Gives it a terminal. */
  readonly tty?: boolean | undefined;
};

export type ContainerExtendedResourceRequest = {
  readonly containerName: string;
  readonly resourceName: string;
  readonly requestName: string;
};

export type ContainerImage = {
  readonly names?: readonly string[] | undefined;
  readonly sizeBytes?: number | undefined;
};

export type ContainerPort = {
  /** Name that services and probes can use for it, unique in the pod. */
  readonly name?: string | undefined;
  /** Port of the node that leads here. Most pods do without. */
  readonly hostPort?: number | undefined;
  /** Number of the port, 1 to 65535. */
  readonly containerPort: number;
  /** TCP (the default), UDP or SCTP. */
  readonly protocol?: 'SCTP' | 'TCP' | 'UDP' | undefined;
  /** Address of the node to bind hostPort to. */
  readonly hostIP?: string | undefined;
};

export type ContainerResizePolicy = {
  readonly resourceName: string;
  readonly restartPolicy: string;
};

export type ContainerRestartRule = {
  readonly action: string;
  readonly exitCodes?: ContainerRestartRuleOnExitCodes | undefined;
};

export type ContainerRestartRuleOnExitCodes = {
  readonly operator: string;
  readonly values?: readonly number[] | undefined;
};

export type ContainerState = {
  readonly waiting?: ContainerStateWaiting | undefined;
  readonly running?: ContainerStateRunning | undefined;
  readonly terminated?: ContainerStateTerminated | undefined;
};

export type ContainerStateRunning = {
  readonly startedAt?: Time | undefined;
};

export type ContainerStateTerminated = {
  readonly exitCode: number;
  readonly signal?: number | undefined;
  readonly reason?: string | undefined;
  readonly message?: string | undefined;
  readonly startedAt?: Time | undefined;
  readonly finishedAt?: Time | undefined;
  readonly containerID?: string | undefined;
};

export type ContainerStateWaiting = {
  readonly reason?: string | undefined;
  readonly message?: string | undefined;
};

export type ContainerStatus = {
  readonly name: string;
  /** Waiting, running or terminated, with details. */
  readonly state?: ContainerState | undefined;
  /** How it ended the time before. */
  readonly lastState?: ContainerState | undefined;
  /** Whether the readiness probe succeeds. */
  readonly ready: boolean;
  /** Number of restarts. */
  readonly restartCount: number;
  /** The image it runs. */
  readonly image: string;
  /** Digest of that image. */
  readonly imageID: string;
  /** Id at the runtime, as <runtime>://<id>. */
  readonly containerID?: string | undefined;
  /** Whether it has passed its startup probe. */
  readonly started?: boolean | undefined;
  readonly allocatedResources?: Readonly<Record<string, Quantity>> | undefined;
  readonly resources?: ResourceRequirements | undefined;
  readonly volumeMounts?: readonly VolumeMountStatus[] | undefined;
  readonly user?: ContainerUser | undefined;
  readonly allocatedResourcesStatus?: readonly ResourceStatus[] | undefined;
  readonly stopSignal?: 'SIGABRT' | 'SIGALRM' | 'SIGBUS' | 'SIGCHLD' | 'SIGCLD' | 'SIGCONT' | 'SIGFPE' | 'SIGHUP' | 'SIGILL' | 'SIGINT' | 'SIGIO' | 'SIGIOT' | 'SIGKILL' | 'SIGPIPE' | 'SIGPOLL' | 'SIGPROF' | 'SIGPWR' | 'SIGQUIT' | 'SIGRTMAX' | 'SIGRTMAX-1' | 'SIGRTMAX-10' | 'SIGRTMAX-11' | 'SIGRTMAX-12' | 'SIGRTMAX-13' | 'SIGRTMAX-14' | 'SIGRTMAX-2' | 'SIGRTMAX-3' | 'SIGRTMAX-4' | 'SIGRTMAX-5' | 'SIGRTMAX-6' | 'SIGRTMAX-7' | 'SIGRTMAX-8' | 'SIGRTMAX-9' | 'SIGRTMIN' | 'SIGRTMIN+1' | 'SIGRTMIN+10' | 'SIGRTMIN+11' | 'SIGRTMIN+12' | 'SIGRTMIN+13' | 'SIGRTMIN+14' | 'SIGRTMIN+15' | 'SIGRTMIN+2' | 'SIGRTMIN+3' | 'SIGRTMIN+4' | 'SIGRTMIN+5' | 'SIGRTMIN+6' | 'SIGRTMIN+7' | 'SIGRTMIN+8' | 'SIGRTMIN+9' | 'SIGSEGV' | 'SIGSTKFLT' | 'SIGSTOP' | 'SIGSYS' | 'SIGTERM' | 'SIGTRAP' | 'SIGTSTP' | 'SIGTTIN' | 'SIGTTOU' | 'SIGURG' | 'SIGUSR1' | 'SIGUSR2' | 'SIGVTALRM' | 'SIGWINCH' | 'SIGXCPU' | 'SIGXFSZ' | undefined;
};

export type ContainerUser = {
  readonly linux?: LinuxContainerUser | undefined;
};

export type DaemonEndpoint = {
  readonly Port: number;
};

export type DownwardAPIProjection = {
  /** The files. */
  readonly items: readonly DownwardAPIVolumeFile[];
};

export type DownwardAPIVolumeFile = {
  /** The file's name. */
  readonly path: string;
  /** A field of the pod: its name, namespace, labels, annotations. */
  readonly fieldRef?: ObjectFieldSelector | undefined;
  /** A request or limit of a container. */
  readonly resourceFieldRef?: ResourceFieldSelector | undefined;
  /** Permissions of this file. */
  readonly mode?: number | undefined;
  /** User ID that owns the file. */
  readonly user?: number | undefined;
};

export type DownwardAPIVolumeSource = {
  /** The files. */
  readonly items: readonly DownwardAPIVolumeFile[];
  /** Permissions of files that say nothing else; 0644 by default. */
  readonly defaultMode?: number | undefined;
  /** User ID that owns the files, unless a file has its own. */
  readonly defaultUser?: number | undefined;
};

export type EmptyDirVolumeSource = {
  /** Memory for a tmpfs; the node's disk when empty. */
  readonly medium?: string | undefined;
  /** The pod is evicted when it holds more. */
  readonly sizeLimit?: Quantity | undefined;
  /** Permission bits of the directory. */
  readonly mode?: number | undefined;
};

export type EndpointAddress = {
  readonly ip: string;
  readonly hostname?: string | undefined;
  readonly nodeName?: string | undefined;
  readonly targetRef?: ObjectReference | undefined;
};

export type EndpointPort = {
  readonly name?: string | undefined;
  readonly port: number;
  readonly protocol?: 'SCTP' | 'TCP' | 'UDP' | undefined;
  readonly appProtocol?: string | undefined;
};

export type EndpointSubset = {
  readonly addresses?: readonly EndpointAddress[] | undefined;
  readonly notReadyAddresses?: readonly EndpointAddress[] | undefined;
  readonly ports?: readonly EndpointPort[] | undefined;
};

/** Addresses behind a Service, all in one object. EndpointSlice holds the same and scales; prefer it. */
export type Endpoints = {
  readonly apiVersion: 'v1';
  readonly kind: 'Endpoints';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Groups of addresses that share the same ports. */
  readonly subsets?: readonly EndpointSubset[] | undefined;
};

/** A list of Endpoints objects. */
export type EndpointsList = {
  readonly apiVersion: 'v1';
  readonly kind: 'EndpointsList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly Endpoints[];
};

export type EnvFromSource = {
  /** Prefix of each variable's name. */
  readonly prefix?: string | undefined;
  readonly configMapRef?: ConfigMapEnvSource | undefined;
  readonly secretRef?: SecretEnvSource | undefined;
};

export type EnvVar = {
  /** Name of the variable. */
  readonly name: string;
  /** Its value. $(NAME) is replaced by a variable set before; $$ is a dollar sign. */
  readonly value?: string | undefined;
  /** Takes the value from elsewhere, in place of value. */
  readonly valueFrom?: EnvVarSource | undefined;
};

export type EnvVarSource = {
  /** A field of the pod, such as metadata.name, spec.nodeName or status.podIP. */
  readonly fieldRef?: ObjectFieldSelector | undefined;
  /** A request or limit of the container. */
  readonly resourceFieldRef?: ResourceFieldSelector | undefined;
  /** A key of a ConfigMap. */
  readonly configMapKeyRef?: ConfigMapKeySelector | undefined;
  /** A key of a Secret. */
  readonly secretKeyRef?: SecretKeySelector | undefined;
  readonly fileKeyRef?: FileKeySelector | undefined;
};

export type EphemeralContainer = EphemeralContainerCommon & {
  readonly targetContainerName?: string | undefined;
};

export type EphemeralContainerCommon = {
  readonly name: string;
  readonly image?: string | undefined;
  readonly command?: readonly string[] | undefined;
  readonly args?: readonly string[] | undefined;
  readonly workingDir?: string | undefined;
  readonly ports?: readonly ContainerPort[] | undefined;
  readonly envFrom?: readonly EnvFromSource[] | undefined;
  readonly env?: readonly EnvVar[] | undefined;
  readonly resources?: ResourceRequirements | undefined;
  readonly resizePolicy?: readonly ContainerResizePolicy[] | undefined;
  readonly restartPolicy?: string | undefined;
  readonly restartPolicyRules?: readonly ContainerRestartRule[] | undefined;
  readonly volumeMounts?: readonly VolumeMount[] | undefined;
  readonly volumeDevices?: readonly VolumeDevice[] | undefined;
  readonly livenessProbe?: Probe | undefined;
  readonly readinessProbe?: Probe | undefined;
  readonly startupProbe?: Probe | undefined;
  readonly lifecycle?: Lifecycle | undefined;
  readonly terminationMessagePath?: string | undefined;
  readonly terminationMessagePolicy?: 'FallbackToLogsOnError' | 'File' | undefined;
  readonly imagePullPolicy?: 'Always' | 'IfNotPresent' | 'Never' | undefined;
  readonly securityContext?: SecurityContext | undefined;
  /** Whether the container shares the node's cgroup namespace. */
  readonly hostCgroupNamespace?: boolean | undefined;
  readonly stdin?: boolean | undefined;
  readonly stdinOnce?: boolean | undefined;
  readonly tty?: boolean | undefined;
};

export type EphemeralVolumeSource = {
  readonly volumeClaimTemplate?: PersistentVolumeClaimTemplate | undefined;
};

/** Report of something that happened to an object. Events expire after an hour. */
export type Event = {
  readonly apiVersion: 'v1';
  readonly kind: 'Event';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Object that the event is about. */
  readonly involvedObject: ObjectReference;
  readonly reason?: string | undefined;
  readonly message?: string | undefined;
  /** Which component noticed it. */
  readonly source?: EventSource | undefined;
  /** When it was first seen. */
  readonly firstTimestamp?: Time | undefined;
  /** When it was last seen. */
  readonly lastTimestamp?: Time | undefined;
  /** Number of occurrences. */
  readonly count?: number | undefined;
  /** Normal or Warning. */
  readonly type?: string | undefined;
  readonly eventTime?: MicroTime | undefined;
  readonly series?: EventSeries | undefined;
  readonly action?: string | undefined;
  readonly related?: ObjectReference | undefined;
  readonly reportingComponent?: string | undefined;
  readonly reportingInstance?: string | undefined;
};

/** A list of Event objects. */
export type EventList = {
  readonly apiVersion: 'v1';
  readonly kind: 'EventList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly Event[];
};

export type EventSeries = {
  readonly count?: number | undefined;
  readonly lastObservedTime?: MicroTime | undefined;
};

export type EventSource = {
  readonly component?: string | undefined;
  readonly host?: string | undefined;
};

export type EvictionResponder = {
  readonly name: string;
  readonly priority: number;
};

export type ExecAction = {
  /** The command, without a shell. Exit status 0 is success. */
  readonly command?: readonly string[] | undefined;
};

export type ExtraNodeAllocatableResource = {
  readonly containerName: string;
  readonly requests?: Readonly<Record<string, Quantity>> | undefined;
  readonly limits: Readonly<Record<string, Quantity>>;
};

export type FCVolumeSource = {
  readonly targetWWNs?: readonly string[] | undefined;
  readonly lun?: number | undefined;
  readonly fsType?: string | undefined;
  readonly readOnly?: boolean | undefined;
  readonly wwids?: readonly string[] | undefined;
};

export type FileKeySelector = {
  readonly volumeName: string;
  readonly path: string;
  readonly key: string;
  readonly optional?: boolean | undefined;
};

export type FlexPersistentVolumeSource = {
  readonly driver: string;
  readonly fsType?: string | undefined;
  readonly secretRef?: SecretReference | undefined;
  readonly readOnly?: boolean | undefined;
  readonly options?: Readonly<Record<string, string>> | undefined;
};

export type FlexVolumeSource = {
  readonly driver: string;
  readonly fsType?: string | undefined;
  readonly secretRef?: LocalObjectReference | undefined;
  readonly readOnly?: boolean | undefined;
  readonly options?: Readonly<Record<string, string>> | undefined;
};

export type FlockerVolumeSource = {
  readonly datasetName?: string | undefined;
  readonly datasetUUID?: string | undefined;
};

export type GCEPersistentDiskVolumeSource = {
  readonly pdName: string;
  readonly fsType?: string | undefined;
  readonly partition?: number | undefined;
  readonly readOnly?: boolean | undefined;
};

export type GRPCAction = {
  /** The port. */
  readonly port: number;
  /** The service to ask the health of. */
  readonly service?: string | undefined;
  /** Whether the probe connects with TLS. */
  readonly mode?: 'Plaintext' | 'TLS' | undefined;
};

export type GitRepoVolumeSource = {
  readonly repository: string;
  readonly revision?: string | undefined;
  readonly directory?: string | undefined;
};

export type GlusterfsPersistentVolumeSource = {
  readonly endpoints: string;
  readonly path: string;
  readonly readOnly?: boolean | undefined;
  readonly endpointsNamespace?: string | undefined;
};

export type GlusterfsVolumeSource = {
  readonly endpoints: string;
  readonly path: string;
  readonly readOnly?: boolean | undefined;
};

export type HTTPGetAction = {
  /** Path of the request. */
  readonly path?: string | undefined;
  /** Port number, or the name of a container port. */
  readonly port: IntOrString;
  /** Host to connect to; the pod's address when absent. */
  readonly host?: string | undefined;
  /** HTTP (the default) or HTTPS. Certificates are not checked. */
  readonly scheme?: 'HTTP' | 'HTTPS' | undefined;
  /** Headers of the request. */
  readonly httpHeaders?: readonly HTTPHeader[] | undefined;
  /** HTTP version of the request. */
  readonly protocol?: 'HTTP1' | 'HTTP2' | undefined;
};

export type HTTPHeader = {
  /** The header's name. */
  readonly name: string;
  /** Value. */
  readonly value: string;
};

export type HostAlias = {
  /** The address. */
  readonly ip: string;
  /** Names for it in /etc/hosts. */
  readonly hostnames?: readonly string[] | undefined;
};

export type HostIP = {
  /** The address. */
  readonly ip: string;
};

export type HostPathVolumeSource = {
  /** Path on the node. */
  readonly path: string;
  /** What must be there, or is made: DirectoryOrCreate, Directory, FileOrCreate, File, Socket, CharDevice, BlockDevice. Empty checks nothing. */
  readonly type?: '' | 'BlockDevice' | 'CharDevice' | 'Directory' | 'DirectoryOrCreate' | 'File' | 'FileOrCreate' | 'Socket' | undefined;
};

export type ISCSIPersistentVolumeSource = {
  readonly targetPortal: string;
  readonly iqn: string;
  readonly lun: number;
  readonly iscsiInterface?: string | undefined;
  readonly fsType?: string | undefined;
  readonly readOnly?: boolean | undefined;
  readonly portals?: readonly string[] | undefined;
  readonly chapAuthDiscovery?: boolean | undefined;
  readonly chapAuthSession?: boolean | undefined;
  readonly secretRef?: SecretReference | undefined;
  readonly initiatorName?: string | undefined;
};

export type ISCSIVolumeSource = {
  readonly targetPortal: string;
  readonly iqn: string;
  readonly lun: number;
  readonly iscsiInterface?: string | undefined;
  readonly fsType?: string | undefined;
  readonly readOnly?: boolean | undefined;
  readonly portals?: readonly string[] | undefined;
  readonly chapAuthDiscovery?: boolean | undefined;
  readonly chapAuthSession?: boolean | undefined;
  readonly secretRef?: LocalObjectReference | undefined;
  readonly initiatorName?: string | undefined;
};

export type ImageVolumeSource = {
  readonly reference?: string | undefined;
  readonly pullPolicy?: 'Always' | 'IfNotPresent' | 'Never' | undefined;
};

export type ImageVolumeStatus = {
  readonly imageRef: string;
};

export type KeyToPath = {
  /** The key. */
  readonly key: string;
  /** The file, relative to the mount. It may not contain '..'. */
  readonly path: string;
  /** Mode of this file. */
  readonly mode?: number | undefined;
  /** User ID that owns the file. */
  readonly user?: number | undefined;
};

export type Lifecycle = {
  /** Runs right after the start, beside the program. The container is killed when it fails. */
  readonly postStart?: LifecycleHandler | undefined;
  /** Runs before the stop signal, within the grace period. */
  readonly preStop?: LifecycleHandler | undefined;
  /** The signal that asks the container to end. */
  readonly stopSignal?: 'SIGABRT' | 'SIGALRM' | 'SIGBUS' | 'SIGCHLD' | 'SIGCLD' | 'SIGCONT' | 'SIGFPE' | 'SIGHUP' | 'SIGILL' | 'SIGINT' | 'SIGIO' | 'SIGIOT' | 'SIGKILL' | 'SIGPIPE' | 'SIGPOLL' | 'SIGPROF' | 'SIGPWR' | 'SIGQUIT' | 'SIGRTMAX' | 'SIGRTMAX-1' | 'SIGRTMAX-10' | 'SIGRTMAX-11' | 'SIGRTMAX-12' | 'SIGRTMAX-13' | 'SIGRTMAX-14' | 'SIGRTMAX-2' | 'SIGRTMAX-3' | 'SIGRTMAX-4' | 'SIGRTMAX-5' | 'SIGRTMAX-6' | 'SIGRTMAX-7' | 'SIGRTMAX-8' | 'SIGRTMAX-9' | 'SIGRTMIN' | 'SIGRTMIN+1' | 'SIGRTMIN+10' | 'SIGRTMIN+11' | 'SIGRTMIN+12' | 'SIGRTMIN+13' | 'SIGRTMIN+14' | 'SIGRTMIN+15' | 'SIGRTMIN+2' | 'SIGRTMIN+3' | 'SIGRTMIN+4' | 'SIGRTMIN+5' | 'SIGRTMIN+6' | 'SIGRTMIN+7' | 'SIGRTMIN+8' | 'SIGRTMIN+9' | 'SIGSEGV' | 'SIGSTKFLT' | 'SIGSTOP' | 'SIGSYS' | 'SIGTERM' | 'SIGTRAP' | 'SIGTSTP' | 'SIGTTIN' | 'SIGTTOU' | 'SIGURG' | 'SIGUSR1' | 'SIGUSR2' | 'SIGVTALRM' | 'SIGWINCH' | 'SIGXCPU' | 'SIGXFSZ' | undefined;
};

export type LifecycleHandler = {
  /** Runs a command in the container. */
  readonly exec?: ExecAction | undefined;
  /** Sends an HTTP request. */
  readonly httpGet?: HTTPGetAction | undefined;
  /** Of no effect here. */
  readonly tcpSocket?: TCPSocketAction | undefined;
  /** The container waits to be started. */
  readonly sleep?: SleepAction | undefined;
};

/** Limits and defaults for the resources of single containers, pods and claims in a namespace. */
export type LimitRange = {
  readonly apiVersion: 'v1';
  readonly kind: 'LimitRange';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: LimitRangeSpec;
};

export type LimitRangeItem = {
  readonly type: string;
  readonly max?: Readonly<Record<string, Quantity>> | undefined;
  readonly min?: Readonly<Record<string, Quantity>> | undefined;
  readonly default?: Readonly<Record<string, Quantity>> | undefined;
  readonly defaultRequest?: Readonly<Record<string, Quantity>> | undefined;
  readonly maxLimitRequestRatio?: Readonly<Record<string, Quantity>> | undefined;
};

/** A list of LimitRange objects. */
export type LimitRangeList = {
  readonly apiVersion: 'v1';
  readonly kind: 'LimitRangeList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly LimitRange[];
};

export type LimitRangeSpec = {
  readonly limits: readonly LimitRangeItem[];
};

export type LinuxContainerUser = {
  readonly uid: number;
  readonly gid: number;
  readonly supplementalGroups?: readonly number[] | undefined;
};

/** A list of  objects. */
export type List = {
  readonly apiVersion: 'v1';
  readonly kind: 'List';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly RawExtension[];
};

export type LoadBalancerIngress = {
  /** An address. */
  readonly ip?: string | undefined;
  /** Host name, for load balancers that have no fixed IP address. */
  readonly hostname?: string | undefined;
  readonly ipMode?: string | undefined;
  /** State of each port. */
  readonly ports?: readonly PortStatus[] | undefined;
};

export type LoadBalancerStatus = {
  /** Addresses that reach the service from outside. */
  readonly ingress?: readonly LoadBalancerIngress[] | undefined;
};

export type LocalObjectReference = {
  /** Name of an object in the same namespace. */
  readonly name?: string | undefined;
};

export type LocalVolumeSource = {
  readonly path: string;
  readonly fsType?: string | undefined;
};

export type ModifyVolumeStatus = {
  readonly targetVolumeAttributesClassName?: string | undefined;
  readonly status: 'InProgress' | 'Infeasible' | 'Pending';
};

export type NFSVolumeSource = {
  /** Name or address of the server. */
  readonly server: string;
  /** The exported directory. */
  readonly path: string;
  /** Mounts it read-only. */
  readonly readOnly?: boolean | undefined;
};

/** A scope for names, and the unit that quotas, policies and access rules apply to. */
export type Namespace = {
  readonly apiVersion: 'v1';
  readonly kind: 'Namespace';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: NamespaceSpec;
  /** Observed state, written by controllers; users only read it. */
  readonly status: NamespaceStatus;
};

export type NamespaceCondition = {
  /** Type of the condition. */
  readonly type: string;
  /** True, False or Unknown. */
  readonly status: string;
  /** Time of the last change of status. */
  readonly lastTransitionTime?: Time | undefined;
  /** Reason for the present status, as one CamelCase word. */
  readonly reason?: string | undefined;
  /** Details of the condition in a readable sentence. */
  readonly message?: string | undefined;
};

/** A list of Namespace objects. */
export type NamespaceList = {
  readonly apiVersion: 'v1';
  readonly kind: 'NamespaceList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly Namespace[];
};

export type NamespaceSpec = {
  /** Must be empty before the namespace is gone for good. */
  readonly finalizers?: readonly string[] | undefined;
};

export type NamespaceStatus = {
  /** Active, or Terminating once deletion has begun. */
  readonly phase?: 'Active' | 'Terminating' | undefined;
  /** Latest conditions, one entry for each type. */
  readonly conditions?: readonly NamespaceCondition[] | undefined;
};

/** A machine that runs pods. */
export type Node = {
  readonly apiVersion: 'v1';
  readonly kind: 'Node';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: NodeSpec;
  /** Observed state, written by controllers; users only read it. */
  readonly status: NodeStatus;
};

export type NodeAddress = {
  readonly type: string;
  readonly address: string;
};

export type NodeAffinity = {
  /** The node must match. Pods that run already stay when it stops matching. */
  readonly requiredDuringSchedulingIgnoredDuringExecution?: NodeSelector | undefined;
  /** Nodes that match are preferred; the weights of all that match are added up. */
  readonly preferredDuringSchedulingIgnoredDuringExecution?: readonly PreferredSchedulingTerm[] | undefined;
};

export type NodeAllocatableMappedResources = {
  readonly name: string;
  readonly quantity: Quantity;
};

export type NodeAllocatableOverheadResources = {
  readonly name: string;
  readonly perPod?: Quantity | undefined;
  readonly perContainer?: Quantity | undefined;
};

export type NodeAllocatableResourceClaimStatus = {
  readonly resourceClaimName: string;
  readonly containers?: readonly string[] | undefined;
  /** Node resources that the devices of the claim stand for. */
  readonly mapping?: readonly NodeAllocatableMappedResources[] | undefined;
  /** Node resources that using the devices costs in addition. */
  readonly overhead?: readonly NodeAllocatableOverheadResources[] | undefined;
  readonly resources: Readonly<Record<string, Quantity>>;
};

export type NodeCondition = {
  /** Type of the condition. */
  readonly type: string;
  /** True, False or Unknown. */
  readonly status: string;
  /** When it was last reported. */
  readonly lastHeartbeatTime?: Time | undefined;
  /** Time of the last change of status. */
  readonly lastTransitionTime?: Time | undefined;
  /** Reason for the present status, as one CamelCase word. */
  readonly reason?: string | undefined;
  /** Details of the condition in a readable sentence. */
  readonly message?: string | undefined;
};

export type NodeConfigSource = {
  readonly configMap?: ConfigMapNodeConfigSource | undefined;
};

export type NodeConfigStatus = {
  readonly assigned?: NodeConfigSource | undefined;
  readonly active?: NodeConfigSource | undefined;
  readonly lastKnownGood?: NodeConfigSource | undefined;
  readonly error?: string | undefined;
};

export type NodeDaemonEndpoints = {
  readonly kubeletEndpoint?: DaemonEndpoint | undefined;
};

export type NodeFeatures = {
  readonly supplementalGroupsPolicy?: boolean | undefined;
};

/** A list of Node objects. */
export type NodeList = {
  readonly apiVersion: 'v1';
  readonly kind: 'NodeList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly Node[];
};

export type NodePodPreemptionPolicy = {
  readonly disableResizePreemption?: readonly string[] | undefined;
};

export type NodeProxyOptions = {
  readonly apiVersion: 'v1';
  readonly kind: 'NodeProxyOptions';
  readonly path?: string | undefined;
};

export type NodeRuntimeHandler = {
  readonly name?: string | undefined;
  readonly features?: NodeRuntimeHandlerFeatures | undefined;
};

export type NodeRuntimeHandlerFeatures = {
  readonly recursiveReadOnlyMounts?: boolean | undefined;
  readonly userNamespaces?: boolean | undefined;
  /** Whether the handler lets containers choose their cgroup namespace. */
  readonly cgroupNamespaces?: boolean | undefined;
};

export type NodeSelector = {
  /** One of them must match. */
  readonly nodeSelectorTerms: readonly NodeSelectorTerm[];
};

export type NodeSelectorRequirement = {
  /** The label. */
  readonly key: string;
  /** In, NotIn, Exists, DoesNotExist, Gt or Lt. */
  readonly operator: 'DoesNotExist' | 'Exists' | 'Gt' | 'In' | 'Lt' | 'NotIn';
  /** What to compare with; empty for Exists and DoesNotExist, one integer for Gt and Lt. */
  readonly values?: readonly string[] | undefined;
};

export type NodeSelectorTerm = {
  /** All of them must hold, for labels of the node. */
  readonly matchExpressions?: readonly NodeSelectorRequirement[] | undefined;
  /** All of them must hold, for fields of the node. */
  readonly matchFields?: readonly NodeSelectorRequirement[] | undefined;
};

export type NodeSpec = {
  /** Addresses for the pods on this node. */
  readonly podCIDR?: string | undefined;
  /** The same for each address family, the first entry equal to podCIDR. */
  readonly podCIDRs?: readonly string[] | undefined;
  /** Name of the machine at its cloud provider, as <provider>://<id>. */
  readonly providerID?: string | undefined;
  /** When true, no new pods are placed here. kubectl cordon sets it. */
  readonly unschedulable?: boolean | undefined;
  /** Keep pods away that do not tolerate them. */
  readonly taints?: readonly Taint[] | undefined;
  readonly configSource?: NodeConfigSource | undefined;
  readonly externalID?: string | undefined;
  /** Limits preemption on this node. */
  readonly podPreemptionPolicy?: NodePodPreemptionPolicy | undefined;
};

export type NodeStatus = {
  /** All resources of the machine. */
  readonly capacity?: Readonly<Record<string, Quantity>> | undefined;
  /** Part of the capacity that pods may use. */
  readonly allocatable?: Readonly<Record<string, Quantity>> | undefined;
  /** Not used any more. */
  readonly phase?: 'Pending' | 'Running' | 'Terminated' | undefined;
  /** Latest conditions, one entry for each type. */
  readonly conditions?: readonly NodeCondition[] | undefined;
  /** How the node can be reached. */
  readonly addresses?: readonly NodeAddress[] | undefined;
  /** Ports of the kubelet. */
  readonly daemonEndpoints?: NodeDaemonEndpoints | undefined;
  /** Versions of kernel, container runtime, kubelet and operating system. */
  readonly nodeInfo?: NodeSystemInfo | undefined;
  /** Container images that are present, largest first. */
  readonly images?: readonly ContainerImage[] | undefined;
  /** Volumes that are mounted, and must not be detached. */
  readonly volumesInUse?: readonly string[] | undefined;
  /** Volumes that are attached. */
  readonly volumesAttached?: readonly AttachedVolume[] | undefined;
  readonly config?: NodeConfigStatus | undefined;
  readonly runtimeHandlers?: readonly NodeRuntimeHandler[] | undefined;
  readonly features?: NodeFeatures | undefined;
  readonly declaredFeatures?: readonly string[] | undefined;
};

export type NodeSwapStatus = {
  readonly capacity?: number | undefined;
};

export type NodeSystemInfo = {
  /** The id that the operating system was given. */
  readonly machineID: string;
  /** The id of the hardware. */
  readonly systemUUID: string;
  /** Another one after each boot. */
  readonly bootID: string;
  /** Version of the kernel. */
  readonly kernelVersion: string;
  /** Name of the distribution. */
  readonly osImage: string;
  /** The container runtime and its version. */
  readonly containerRuntimeVersion: string;
  /** Version of the kubelet. */
  readonly kubeletVersion: string;
  readonly kubeProxyVersion: string;
  /** linux or windows. */
  readonly operatingSystem: string;
  /** As in amd64. */
  readonly architecture: string;
  readonly swap?: NodeSwapStatus | undefined;
  /** Whether the kubelet runs in a user namespace. */
  readonly runningInUserNamespace?: boolean | undefined;
};

export type ObjectFieldSelector = {
  /** The version whose field names are meant; v1 by default. */
  readonly apiVersion?: string | undefined;
  /** The field, as in metadata.name. */
  readonly fieldPath: string;
};

export type ObjectReference = {
  /** Its kind. */
  readonly kind?: string | undefined;
  /** Its namespace. */
  readonly namespace?: string | undefined;
  /** Its name. */
  readonly name?: string | undefined;
  /** Its uid. */
  readonly uid?: string | undefined;
  /** Group and version of the kind. */
  readonly apiVersion?: string | undefined;
  /** resourceVersion of the object. */
  readonly resourceVersion?: string | undefined;
  /** A part of it, as in spec.containers{name}. */
  readonly fieldPath?: string | undefined;
};

/** A piece of storage in the cluster, made by hand or by a provisioner. */
export type PersistentVolume = {
  readonly apiVersion: 'v1';
  readonly kind: 'PersistentVolume';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: PersistentVolumeSpec;
  /** Observed state, written by controllers; users only read it. */
  readonly status: PersistentVolumeStatus;
};

/** A request for storage, to be bound to one PersistentVolume. */
export type PersistentVolumeClaim = {
  readonly apiVersion: 'v1';
  readonly kind: 'PersistentVolumeClaim';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: PersistentVolumeClaimSpec;
  /** Observed state, written by controllers; users only read it. */
  readonly status: PersistentVolumeClaimStatus;
};

export type PersistentVolumeClaimCondition = {
  /** Type of the condition. */
  readonly type: string;
  /** True, False or Unknown. */
  readonly status: string;
  /** Time of the last check. */
  readonly lastProbeTime?: Time | undefined;
  /** Time of the last change of status. */
  readonly lastTransitionTime?: Time | undefined;
  /** Reason for the present status, as one CamelCase word. */
  readonly reason?: string | undefined;
  /** Details of the condition in a readable sentence. */
  readonly message?: string | undefined;
};

/** A list of PersistentVolumeClaim objects. */
export type PersistentVolumeClaimList = {
  readonly apiVersion: 'v1';
  readonly kind: 'PersistentVolumeClaimList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly PersistentVolumeClaim[];
};

export type PersistentVolumeClaimSpec = {
  /** Access modes that the volume must support. */
  readonly accessModes?: readonly ('ReadOnlyMany' | 'ReadWriteMany' | 'ReadWriteOnce' | 'ReadWriteOncePod')[] | undefined;
  /** Keeps the volumes whose labels match. */
  readonly selector?: LabelSelector | undefined;
  /** Amount that is requested. */
  readonly resources?: VolumeResourceRequirements | undefined;
  /** The volume it is bound to. */
  readonly volumeName?: string | undefined;
  /** Class of the wanted volume. Absent takes the default class; empty takes only volumes without a class. */
  readonly storageClassName?: string | undefined;
  /** Filesystem (the default) or Block. */
  readonly volumeMode?: 'Block' | 'Filesystem' | undefined;
  /** What to fill the new volume from: a snapshot or another claim. */
  readonly dataSource?: TypedLocalObjectReference | undefined;
  /** What to fill the new volume from: a snapshot, another claim, or something custom. */
  readonly dataSourceRef?: TypedObjectReference | undefined;
  /** A VolumeAttributesClass: performance and the like, which may change later. */
  readonly volumeAttributesClassName?: string | undefined;
};

export type PersistentVolumeClaimStatus = {
  /** Pending, Bound or Lost. */
  readonly phase?: 'Bound' | 'Lost' | 'Pending' | undefined;
  /** Access modes of the mount. */
  readonly accessModes?: readonly ('ReadOnlyMany' | 'ReadWriteMany' | 'ReadWriteOnce' | 'ReadWriteOncePod')[] | undefined;
  /** Capacity of the bound volume. */
  readonly capacity?: Readonly<Record<string, Quantity>> | undefined;
  /** Latest conditions, one entry for each type. */
  readonly conditions?: readonly PersistentVolumeClaimCondition[] | undefined;
  /** The size that is being made, while it grows. */
  readonly allocatedResources?: Readonly<Record<string, Quantity>> | undefined;
  readonly allocatedResourceStatuses?: Readonly<Record<string, 'ControllerResizeInProgress' | 'ControllerResizeInfeasible' | 'NodeResizeInProgress' | 'NodeResizeInfeasible' | 'NodeResizePending'>> | undefined;
  readonly currentVolumeAttributesClassName?: string | undefined;
  readonly modifyVolumeStatus?: ModifyVolumeStatus | undefined;
  /** Health of the volume, as its CSI driver reports it. */
  readonly healthStatus?: VolumeHealthStatus | undefined;
};

export type PersistentVolumeClaimTemplate = {
  readonly metadata?: ObjectMeta | undefined;
  readonly spec: PersistentVolumeClaimSpec;
};

export type PersistentVolumeClaimVolumeSource = {
  /** A claim in the pod's namespace. */
  readonly claimName: string;
  /** Mounts it read-only everywhere in the pod. */
  readonly readOnly?: boolean | undefined;
};

/** A list of PersistentVolume objects. */
export type PersistentVolumeList = {
  readonly apiVersion: 'v1';
  readonly kind: 'PersistentVolumeList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly PersistentVolume[];
};

export type PersistentVolumeSource = {
  readonly gcePersistentDisk?: GCEPersistentDiskVolumeSource | undefined;
  readonly awsElasticBlockStore?: AWSElasticBlockStoreVolumeSource | undefined;
  /** A directory of the node. For tests on a single node. */
  readonly hostPath?: HostPathVolumeSource | undefined;
  readonly glusterfs?: GlusterfsPersistentVolumeSource | undefined;
  /** A directory on an NFS server. */
  readonly nfs?: NFSVolumeSource | undefined;
  readonly rbd?: RBDPersistentVolumeSource | undefined;
  readonly iscsi?: ISCSIPersistentVolumeSource | undefined;
  readonly cinder?: CinderPersistentVolumeSource | undefined;
  readonly cephfs?: CephFSPersistentVolumeSource | undefined;
  readonly fc?: FCVolumeSource | undefined;
  readonly flocker?: FlockerVolumeSource | undefined;
  readonly flexVolume?: FlexPersistentVolumeSource | undefined;
  readonly azureFile?: AzureFilePersistentVolumeSource | undefined;
  readonly vsphereVolume?: VsphereVirtualDiskVolumeSource | undefined;
  readonly quobyte?: QuobyteVolumeSource | undefined;
  readonly azureDisk?: AzureDiskVolumeSource | undefined;
  readonly photonPersistentDisk?: PhotonPersistentDiskVolumeSource | undefined;
  readonly portworxVolume?: PortworxVolumeSource | undefined;
  readonly scaleIO?: ScaleIOPersistentVolumeSource | undefined;
  /** A disk or directory of one node. */
  readonly local?: LocalVolumeSource | undefined;
  readonly storageos?: StorageOSPersistentVolumeSource | undefined;
  /** Storage behind a CSI driver. */
  readonly csi?: CSIPersistentVolumeSource | undefined;
};

export type PersistentVolumeSpec = PersistentVolumeSource & {
  /** Capacity. */
  readonly capacity?: Readonly<Record<string, Quantity>> | undefined;
  /** Access modes that the volume supports. */
  readonly accessModes?: readonly ('ReadOnlyMany' | 'ReadWriteMany' | 'ReadWriteOnce' | 'ReadWriteOncePod')[] | undefined;
  /** The claim it belongs to, once bound. */
  readonly claimRef?: ObjectReference | undefined;
  /** What becomes of it when its claim is deleted: Retain keeps it, Delete deletes the storage too. */
  readonly persistentVolumeReclaimPolicy?: 'Delete' | 'Recycle' | 'Retain' | undefined;
  /** Name of its StorageClass. A claim binds only to a volume of the same class; empty is a class of its own. */
  readonly storageClassName?: string | undefined;
  /** Options for mount, unchecked; the mount fails when one is wrong. */
  readonly mountOptions?: readonly string[] | undefined;
  /** Filesystem (the default) or Block. */
  readonly volumeMode?: 'Block' | 'Filesystem' | undefined;
  /** Nodes from which the storage can be reached. */
  readonly nodeAffinity?: VolumeNodeAffinity | undefined;
  /** The VolumeAttributesClass that the volume follows. */
  readonly volumeAttributesClassName?: string | undefined;
};

export type PersistentVolumeStatus = {
  /** Pending, Available, Bound, Released or Failed. */
  readonly phase?: 'Available' | 'Bound' | 'Failed' | 'Pending' | 'Released' | undefined;
  /** Details of the present state in a readable sentence. */
  readonly message?: string | undefined;
  /** Reason for the present state, as one CamelCase word. */
  readonly reason?: string | undefined;
  /** Time of the last change of phase. */
  readonly lastPhaseTransitionTime?: Time | undefined;
};

export type PhotonPersistentDiskVolumeSource = {
  readonly pdID: string;
  readonly fsType?: string | undefined;
};

/** Containers that run together on one node, sharing network and volumes. */
export type Pod = {
  readonly apiVersion: 'v1';
  readonly kind: 'Pod';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: PodSpec;
  /** Observed state, written by controllers; users only read it. */
  readonly status: PodStatus;
};

export type PodAffinity = {
  /** The pod is only placed where all of these terms hold. */
  readonly requiredDuringSchedulingIgnoredDuringExecution?: readonly PodAffinityTerm[] | undefined;
  /** Nodes where these terms hold score higher, by their weight. */
  readonly preferredDuringSchedulingIgnoredDuringExecution?: readonly WeightedPodAffinityTerm[] | undefined;
};

export type PodAffinityTerm = {
  /** Label selector of the pods. */
  readonly labelSelector?: LabelSelector | undefined;
  /** Namespaces to look for them in; by default the pod's own. */
  readonly namespaces?: readonly string[] | undefined;
  /** Node label that defines the topology domain: kubernetes.io/hostname for a single node. */
  readonly topologyKey: string;
  /** Chooses namespaces by their labels; {} means all. */
  readonly namespaceSelector?: LabelSelector | undefined;
  /** Labels whose values are taken from the new pod and added to the selector. */
  readonly matchLabelKeys?: readonly string[] | undefined;
  /** Labels whose values, taken from the new pod, the others must not have. */
  readonly mismatchLabelKeys?: readonly string[] | undefined;
};

export type PodAntiAffinity = {
  /** The pod is never placed where one of these terms holds. */
  readonly requiredDuringSchedulingIgnoredDuringExecution?: readonly PodAffinityTerm[] | undefined;
  /** Nodes where these terms hold score lower, by their weight. */
  readonly preferredDuringSchedulingIgnoredDuringExecution?: readonly WeightedPodAffinityTerm[] | undefined;
};

export type PodAttachOptions = {
  readonly apiVersion: 'v1';
  readonly kind: 'PodAttachOptions';
  readonly stdin?: boolean | undefined;
  readonly stdout?: boolean | undefined;
  readonly stderr?: boolean | undefined;
  readonly tty?: boolean | undefined;
  readonly container?: string | undefined;
};

export type PodCertificateProjection = {
  readonly signerName: string;
  readonly keyType: string;
  readonly maxExpirationSeconds?: number | undefined;
  readonly credentialBundlePath?: string | undefined;
  readonly keyPath?: string | undefined;
  readonly certificateChainPath?: string | undefined;
  readonly userAnnotations?: Readonly<Record<string, string>> | undefined;
  /** User ID that owns the file. */
  readonly user?: number | undefined;
};

export type PodCondition = {
  /** Type of the condition. */
  readonly type: string;
  /** metadata.generation that this condition was computed from. */
  readonly observedGeneration?: number | undefined;
  /** True, False or Unknown. */
  readonly status: string;
  /** Time of the last check. */
  readonly lastProbeTime?: Time | undefined;
  /** Time of the last change of status. */
  readonly lastTransitionTime?: Time | undefined;
  /** Reason for the present status, as one CamelCase word. */
  readonly reason?: string | undefined;
  /** Details of the condition in a readable sentence. */
  readonly message?: string | undefined;
};

export type PodDNSConfig = {
  /** Addresses of name servers, before those of the policy. */
  readonly nameservers?: readonly string[] | undefined;
  /** Domains to complete short names with. */
  readonly searches?: readonly string[] | undefined;
  /** Options of the resolver. */
  readonly options?: readonly PodDNSConfigOption[] | undefined;
};

export type PodDNSConfigOption = {
  /** As in ndots. */
  readonly name?: string | undefined;
  /** Its value, if it takes one. */
  readonly value?: string | undefined;
};

export type PodExecOptions = {
  readonly apiVersion: 'v1';
  readonly kind: 'PodExecOptions';
  readonly stdin?: boolean | undefined;
  readonly stdout?: boolean | undefined;
  readonly stderr?: boolean | undefined;
  readonly tty?: boolean | undefined;
  readonly container?: string | undefined;
  readonly command: readonly string[];
};

export type PodExtendedResourceClaimStatus = {
  readonly requestMappings: readonly ContainerExtendedResourceRequest[];
  readonly resourceClaimName: string;
};

export type PodIP = {
  /** The address. */
  readonly ip: string;
};

/** A list of Pod objects. */
export type PodList = {
  readonly apiVersion: 'v1';
  readonly kind: 'PodList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly Pod[];
};

export type PodLogOptions = {
  readonly apiVersion: 'v1';
  readonly kind: 'PodLogOptions';
  readonly container?: string | undefined;
  readonly follow?: boolean | undefined;
  readonly previous?: boolean | undefined;
  readonly sinceSeconds?: number | undefined;
  readonly sinceTime?: Time | undefined;
  readonly timestamps?: boolean | undefined;
  readonly tailLines?: number | undefined;
  readonly limitBytes?: number | undefined;
  readonly insecureSkipTLSVerifyBackend?: boolean | undefined;
  readonly stream?: string | undefined;
};

export type PodOS = {
  /** linux or windows. */
  readonly name: string;
};

export type PodPortForwardOptions = {
  readonly apiVersion: 'v1';
  readonly kind: 'PodPortForwardOptions';
  readonly ports?: readonly number[] | undefined;
};

export type PodProxyOptions = {
  readonly apiVersion: 'v1';
  readonly kind: 'PodProxyOptions';
  readonly path?: string | undefined;
};

export type PodReadinessGate = {
  /** A condition of the pod that somebody else sets, and that it needs to be ready. */
  readonly conditionType: string;
};

export type PodResourceClaim = {
  readonly name: string;
  readonly resourceClaimName?: string | undefined;
  readonly resourceClaimTemplateName?: string | undefined;
};

export type PodResourceClaimStatus = {
  readonly name: string;
  readonly resourceClaimName?: string | undefined;
};

export type PodSchedulingGate = {
  /** What it waits for. The pod is not placed until all gates are removed. */
  readonly name: string;
};

export type PodSchedulingGroup = {
  readonly podGroupName?: string | undefined;
};

export type PodSecurityContext = {
  /** The SELinux label of all containers. */
  readonly seLinuxOptions?: SELinuxOptions | undefined;
  /** Settings for Windows containers. */
  readonly windowsOptions?: WindowsSecurityContextOptions | undefined;
  /** The user id of all containers that set none. */
  readonly runAsUser?: number | undefined;
  /** The group id of all containers that set none. */
  readonly runAsGroup?: number | undefined;
  /** When true, containers are not started as user 0. */
  readonly runAsNonRoot?: boolean | undefined;
  /** More groups of every container's first process. */
  readonly supplementalGroups?: readonly number[] | undefined;
  /** Merge adds the groups that the image names for its user; Strict does not. */
  readonly supplementalGroupsPolicy?: 'Merge' | 'Strict' | undefined;
  /** A group that owns the files of volumes which support that. */
  readonly fsGroup?: number | undefined;
  /** Kernel settings of the pod's own namespaces. */
  readonly sysctls?: readonly Sysctl[] | undefined;
  /** Always changes the owner of all files at each start; OnRootMismatch only if the top folder is not right. */
  readonly fsGroupChangePolicy?: 'Always' | 'OnRootMismatch' | undefined;
  /** Which system calls the containers may use. */
  readonly seccompProfile?: SeccompProfile | undefined;
  /** The AppArmor profile of the containers. */
  readonly appArmorProfile?: AppArmorProfile | undefined;
  /** How files of volumes get the SELinux label: Recursive or MountOption. */
  readonly seLinuxChangePolicy?: string | undefined;
};

export type PodSignature = {
  readonly podController?: OwnerReference | undefined;
};

export type PodSpec = {
  /** Storage that its containers can mount. */
  readonly volumes?: readonly Volume[] | undefined;
  /** Run to their end one after the other before the containers start. One with restartPolicy Always keeps running beside them. */
  readonly initContainers?: readonly Container[] | undefined;
  /** The containers to run. At least one; the list is fixed once the pod exists. */
  readonly containers: readonly Container[];
  /** Containers added later for debugging, through the ephemeralcontainers subresource. */
  readonly ephemeralContainers?: readonly EphemeralContainer[] | undefined;
  /** Always (the default), OnFailure or Never, for all its containers. */
  readonly restartPolicy?: 'Always' | 'Never' | 'OnFailure' | undefined;
  /** Time between the stop signal and the kill; 30 by default, 0 kills at once. */
  readonly terminationGracePeriodSeconds?: number | undefined;
  /** Ends the pod this long after its start, finished or not. */
  readonly activeDeadlineSeconds?: number | undefined;
  /** ClusterFirst (the default), ClusterFirstWithHostNet, Default (the node's) or None. */
  readonly dnsPolicy?: 'ClusterFirst' | 'ClusterFirstWithHostNet' | 'Default' | 'None' | undefined;
  /** Labels that the node must have. */
  readonly nodeSelector?: Readonly<Record<string, string>> | undefined;
  /** The identity its processes have towards the API. */
  readonly serviceAccountName?: string | undefined;
  /** Old name of serviceAccountName. */
  readonly serviceAccount?: string | undefined;
  /** Whether a token of the service account is mounted. */
  readonly automountServiceAccountToken?: boolean | undefined;
  /** The node it runs on. Empty until the scheduler has chosen; set by hand it bypasses the scheduler. */
  readonly nodeName?: string | undefined;
  /** Uses the node's network; its ports are the node's ports. */
  readonly hostNetwork?: boolean | undefined;
  /** Sees the node's processes. */
  readonly hostPID?: boolean | undefined;
  /** Uses the node's IPC namespace. */
  readonly hostIPC?: boolean | undefined;
  /** Lets the containers see each other's processes. */
  readonly shareProcessNamespace?: boolean | undefined;
  /** User, group and other settings for the whole pod. */
  readonly securityContext?: PodSecurityContext | undefined;
  /** Secrets with registry credentials, in the same namespace. */
  readonly imagePullSecrets?: readonly LocalObjectReference[] | undefined;
  /** Host name inside the pod; its own name when absent. */
  readonly hostname?: string | undefined;
  /** With it the full name is <hostname>.<subdomain>.<namespace>.svc.<cluster domain>. */
  readonly subdomain?: string | undefined;
  /** Rules about which nodes, and which neighbours, it should or must have. */
  readonly affinity?: Affinity | undefined;
  /** The scheduler responsible for it. */
  readonly schedulerName?: string | undefined;
  /** Taints that do not keep it away. */
  readonly tolerations?: readonly Toleration[] | undefined;
  /** Extra lines for /etc/hosts. */
  readonly hostAliases?: readonly HostAlias[] | undefined;
  /** How important it is: a PriorityClass, which also decides who is evicted first. */
  readonly priorityClassName?: string | undefined;
  /** Number behind priorityClassName, filled in by the server. */
  readonly priority?: number | undefined;
  /** Additions to what dnsPolicy gives. */
  readonly dnsConfig?: PodDNSConfig | undefined;
  /** Conditions that must hold, beside ready containers, for the pod to be ready. */
  readonly readinessGates?: readonly PodReadinessGate[] | undefined;
  /** Which container runtime handler runs it. */
  readonly runtimeClassName?: string | undefined;
  /** Whether every service of the namespace shows as environment variables. */
  readonly enableServiceLinks?: boolean | undefined;
  /** Never, or PreemptLowerPriority (the default). */
  readonly preemptionPolicy?: 'Never' | 'PreemptLowerPriority' | undefined;
  /** Resources that the runtime itself needs, from its RuntimeClass. */
  readonly overhead?: Readonly<Record<string, Quantity>> | undefined;
  /** How its kind spreads over zones, nodes or other domains. */
  readonly topologySpreadConstraints?: readonly TopologySpreadConstraint[] | undefined;
  /** Makes the host name the fully qualified name. */
  readonly setHostnameAsFQDN?: boolean | undefined;
  /** The operating system it is made for. */
  readonly os?: PodOS | undefined;
  /** When false, the pod has a user namespace: its root is an unprivileged user of the node. */
  readonly hostUsers?: boolean | undefined;
  /** Gates that keep the pod from being scheduled until all are removed. */
  readonly schedulingGates?: readonly PodSchedulingGate[] | undefined;
  /** Devices that the pod needs, by ResourceClaims. */
  readonly resourceClaims?: readonly PodResourceClaim[] | undefined;
  /** Requests and limits of the pod as a whole. */
  readonly resources?: ResourceRequirements | undefined;
  /** The pod's host name, whatever its own name is. */
  readonly hostnameOverride?: string | undefined;
  readonly schedulingGroup?: PodSchedulingGroup | undefined;
  /** Controllers that handle eviction requests for this pod. */
  readonly evictionResponders?: readonly EvictionResponder[] | undefined;
  /** Whether the pod joins the cluster network. */
  readonly podNetwork?: 'Default' | 'Isolated' | undefined;
};

export type PodStatus = {
  /** metadata.generation of the spec that this status describes. */
  readonly observedGeneration?: number | undefined;
  /** Pending, Running, Succeeded, Failed or Unknown. */
  readonly phase?: 'Failed' | 'Pending' | 'Running' | 'Succeeded' | 'Unknown' | undefined;
  /** Conditions of the pod: scheduled, initialized, containers ready, ready. */
  readonly conditions?: readonly PodCondition[] | undefined;
  /** Details of the present state in a readable sentence. */
  readonly message?: string | undefined;
  /** Reason for the present state, as one CamelCase word. */
  readonly reason?: string | undefined;
  /** Node on which pods are preempted for this one. */
  readonly nominatedNodeName?: string | undefined;
  /** Address of its node. */
  readonly hostIP?: string | undefined;
  /** Addresses of the node. */
  readonly hostIPs?: readonly HostIP[] | undefined;
  /** Its address. */
  readonly podIP?: string | undefined;
  /** Its addresses, at most one for each family. */
  readonly podIPs?: readonly PodIP[] | undefined;
  /** Time at which the kubelet acknowledged the pod. */
  readonly startTime?: Time | undefined;
  /** State of each init container. */
  readonly initContainerStatuses?: readonly ContainerStatus[] | undefined;
  /** State of each container. */
  readonly containerStatuses?: readonly ContainerStatus[] | undefined;
  /** Guaranteed, Burstable or BestEffort, as follows from requests and limits. */
  readonly qosClass?: 'BestEffort' | 'Burstable' | 'Guaranteed' | undefined;
  /** State of each ephemeral container. */
  readonly ephemeralContainerStatuses?: readonly ContainerStatus[] | undefined;
  /** State of a resize of its resources. */
  readonly resize?: string | undefined;
  readonly resourceClaimStatuses?: readonly PodResourceClaimStatus[] | undefined;
  readonly extendedResourceClaimStatus?: PodExtendedResourceClaimStatus | undefined;
  /** What the node has set aside for the pod. */
  readonly allocatedResources?: Readonly<Record<string, Quantity>> | undefined;
  /** Requests and limits of the pod that are in force. */
  readonly resources?: ResourceRequirements | undefined;
  /** Node resources that claims add to those of the containers. */
  readonly extraNodeAllocatableResources?: readonly ExtraNodeAllocatableResource[] | undefined;
  /** The state of each volume. */
  readonly volumeStatuses?: readonly PodVolumeStatus[] | undefined;
  readonly nodeAllocatableResourceClaimStatuses?: readonly NodeAllocatableResourceClaimStatus[] | undefined;
  /** Health of the pod's volumes on its node. */
  readonly volumeHealth?: readonly PodVolumeHealth[] | undefined;
};

export type PodStatusResult = {
  readonly apiVersion: 'v1';
  readonly kind: 'PodStatusResult';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Observed state, written by controllers; users only read it. */
  readonly status: PodStatus;
};

/** A pod to be copied, stored as an object of its own. */
export type PodTemplate = {
  readonly apiVersion: 'v1';
  readonly kind: 'PodTemplate';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  readonly template?: PodTemplateSpec | undefined;
};

/** A list of PodTemplate objects. */
export type PodTemplateList = {
  readonly apiVersion: 'v1';
  readonly kind: 'PodTemplateList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly PodTemplate[];
};

export type PodTemplateSpec = {
  /** Labels and annotations of the pods made from it. */
  readonly metadata?: ObjectMeta | undefined;
  /** Specification of the pods. */
  readonly spec?: PodSpec | undefined;
};

export type PodVolumeHealth = {
  readonly name: string;
  readonly healthConditions?: readonly VolumeHealthCondition[] | undefined;
  readonly lastTransitionTime?: Time | undefined;
};

export type PodVolumeStatus = {
  readonly name: string;
  readonly healthStatus?: VolumeHealthStatus | undefined;
  readonly hostPhase?: 'HostMounted' | 'Pending' | 'Unmounting' | undefined;
};

export type PortStatus = {
  readonly port: number;
  readonly protocol: 'SCTP' | 'TCP' | 'UDP';
  readonly error?: string | undefined;
};

export type PortworxVolumeSource = {
  readonly volumeID: string;
  readonly fsType?: string | undefined;
  readonly readOnly?: boolean | undefined;
};

export type Preconditions = {
  readonly uid?: string | undefined;
};

export type PreferAvoidPodsEntry = {
  readonly podSignature: PodSignature;
  readonly evictionTime?: Time | undefined;
  readonly reason?: string | undefined;
  readonly message?: string | undefined;
};

export type PreferredSchedulingTerm = {
  /** 1 to 100. */
  readonly weight: number;
  /** Terms that the node should match. */
  readonly preference: NodeSelectorTerm;
};

export type Probe = ProbeHandler & {
  /** Time after the start before the first probe. */
  readonly initialDelaySeconds?: number | undefined;
  /** A probe that takes longer has failed; 1 by default. */
  readonly timeoutSeconds?: number | undefined;
  /** Time between probes; 10 by default. */
  readonly periodSeconds?: number | undefined;
  /** Successes in a row that turn failure into success; 1 for liveness and startup. */
  readonly successThreshold?: number | undefined;
  /** Failures in a row that count as failed; 3 by default. */
  readonly failureThreshold?: number | undefined;
  /** In place of the pod's, when this probe ends the container. */
  readonly terminationGracePeriodSeconds?: number | undefined;
};

export type ProbeHandler = {
  /** Runs a command in the container. */
  readonly exec?: ExecAction | undefined;
  /** Sends an HTTP request; 200 to 399 is success. */
  readonly httpGet?: HTTPGetAction | undefined;
  /** Opens a connection. */
  readonly tcpSocket?: TCPSocketAction | undefined;
  /** Calls the gRPC health service. */
  readonly grpc?: GRPCAction | undefined;
};

export type ProjectedVolumeSource = {
  /** Sources whose files are combined. */
  readonly sources?: readonly VolumeProjection[] | undefined;
  /** Permissions of files that say nothing else; 0644 by default. */
  readonly defaultMode?: number | undefined;
  /** User ID that owns the files, unless a file has its own. */
  readonly defaultUser?: number | undefined;
};

export type QuobyteVolumeSource = {
  readonly registry: string;
  readonly volume: string;
  readonly readOnly?: boolean | undefined;
  readonly user?: string | undefined;
  readonly group?: string | undefined;
  readonly tenant?: string | undefined;
};

export type RBDPersistentVolumeSource = {
  readonly monitors: readonly string[];
  readonly image: string;
  readonly fsType?: string | undefined;
  readonly pool?: string | undefined;
  readonly user?: string | undefined;
  readonly keyring?: string | undefined;
  readonly secretRef?: SecretReference | undefined;
  readonly readOnly?: boolean | undefined;
};

export type RBDVolumeSource = {
  readonly monitors: readonly string[];
  readonly image: string;
  readonly fsType?: string | undefined;
  readonly pool?: string | undefined;
  readonly user?: string | undefined;
  readonly keyring?: string | undefined;
  readonly secretRef?: LocalObjectReference | undefined;
  readonly readOnly?: boolean | undefined;
};

export type RangeAllocation = {
  readonly apiVersion: 'v1';
  readonly kind: 'RangeAllocation';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  readonly range: string;
  readonly data: string;
};

/** Keeps a number of identical pods running. A Deployment is preferable. */
export type ReplicationController = {
  readonly apiVersion: 'v1';
  readonly kind: 'ReplicationController';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: ReplicationControllerSpec;
  /** Observed state, written by controllers; users only read it. */
  readonly status: ReplicationControllerStatus;
};

export type ReplicationControllerCondition = {
  /** Type of the condition. */
  readonly type: string;
  /** True, False or Unknown. */
  readonly status: string;
  /** Time of the last change of status. */
  readonly lastTransitionTime?: Time | undefined;
  /** Reason for the present status, as one CamelCase word. */
  readonly reason?: string | undefined;
  /** Details of the condition in a readable sentence. */
  readonly message?: string | undefined;
};

/** A list of ReplicationController objects. */
export type ReplicationControllerList = {
  readonly apiVersion: 'v1';
  readonly kind: 'ReplicationControllerList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly ReplicationController[];
};

export type ReplicationControllerSpec = {
  /** Desired number of pods. */
  readonly replicas?: number | undefined;
  readonly minReadySeconds?: number | undefined;
  /** Labels of its pods. */
  readonly selector?: Readonly<Record<string, string>> | undefined;
  /** Template of the pods. */
  readonly template?: PodTemplateSpec | undefined;
};

export type ReplicationControllerStatus = {
  readonly replicas: number;
  readonly fullyLabeledReplicas?: number | undefined;
  readonly readyReplicas?: number | undefined;
  readonly availableReplicas?: number | undefined;
  /** metadata.generation of the spec that this status describes. */
  readonly observedGeneration?: number | undefined;
  /** Latest conditions, one entry for each type. */
  readonly conditions?: readonly ReplicationControllerCondition[] | undefined;
};

export type ResourceClaim = {
  readonly name: string;
  readonly request?: string | undefined;
};

export type ResourceFieldSelector = {
  /** Which container; needed in volumes. */
  readonly containerName?: string | undefined;
  /** As in limits.cpu or requests.memory. */
  readonly resource: string;
  /** The unit that the value is written in; 1 by default. */
  readonly divisor?: Quantity | undefined;
};

export type ResourceHealth = {
  readonly resourceID: string;
  readonly health?: string | undefined;
  readonly message?: string | undefined;
};

/** Limits the number of objects and the resources of a namespace. */
export type ResourceQuota = {
  readonly apiVersion: 'v1';
  readonly kind: 'ResourceQuota';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: ResourceQuotaSpec;
  /** Observed state, written by controllers; users only read it. */
  readonly status: ResourceQuotaStatus;
};

/** A list of ResourceQuota objects. */
export type ResourceQuotaList = {
  readonly apiVersion: 'v1';
  readonly kind: 'ResourceQuotaList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly ResourceQuota[];
};

export type ResourceQuotaSpec = {
  /** The limit for each resource. */
  readonly hard?: Readonly<Record<string, Quantity>> | undefined;
  /** Only objects that fit all of these are counted: Terminating, BestEffort, ... */
  readonly scopes?: readonly ('BestEffort' | 'CrossNamespacePodAffinity' | 'NotBestEffort' | 'NotTerminating' | 'PriorityClass' | 'Terminating' | 'VolumeAttributesClass')[] | undefined;
  /** The same with operators, as for priority classes. */
  readonly scopeSelector?: ScopeSelector | undefined;
};

export type ResourceQuotaStatus = {
  /** The limits that are in force. */
  readonly hard?: Readonly<Record<string, Quantity>> | undefined;
  /** Part of the quota that is used. */
  readonly used?: Readonly<Record<string, Quantity>> | undefined;
};

export type ResourceRequirements = {
  /** Maximum that it may use. */
  readonly limits?: Readonly<Record<string, Quantity>> | undefined;
  /** What it is promised; the scheduler counts these. Equal to limits where only limits are given. */
  readonly requests?: Readonly<Record<string, Quantity>> | undefined;
  /** Claims of the pod that it uses. */
  readonly claims?: readonly ResourceClaim[] | undefined;
};

export type ResourceStatus = {
  readonly name: string;
  readonly resources?: readonly ResourceHealth[] | undefined;
};

export type SELinuxOptions = {
  /** The user part of the label. */
  readonly user?: string | undefined;
  /** The role part of the label. */
  readonly role?: string | undefined;
  /** The type part of the label. */
  readonly type?: string | undefined;
  /** The level part of the label. */
  readonly level?: string | undefined;
};

export type ScaleIOPersistentVolumeSource = {
  readonly gateway: string;
  readonly system: string;
  readonly secretRef: SecretReference;
  readonly sslEnabled?: boolean | undefined;
  readonly protectionDomain?: string | undefined;
  readonly storagePool?: string | undefined;
  readonly storageMode?: string | undefined;
  readonly volumeName?: string | undefined;
  readonly fsType?: string | undefined;
  readonly readOnly?: boolean | undefined;
};

export type ScaleIOVolumeSource = {
  readonly gateway: string;
  readonly system: string;
  readonly secretRef: LocalObjectReference;
  readonly sslEnabled?: boolean | undefined;
  readonly protectionDomain?: string | undefined;
  readonly storagePool?: string | undefined;
  readonly storageMode?: string | undefined;
  readonly volumeName?: string | undefined;
  readonly fsType?: string | undefined;
  readonly readOnly?: boolean | undefined;
};

export type ScopeSelector = {
  /** All must hold. */
  readonly matchExpressions?: readonly ScopedResourceSelectorRequirement[] | undefined;
};

export type ScopedResourceSelectorRequirement = {
  /** The scope. */
  readonly scopeName: 'BestEffort' | 'CrossNamespacePodAffinity' | 'NotBestEffort' | 'NotTerminating' | 'PriorityClass' | 'Terminating' | 'VolumeAttributesClass';
  /** In, NotIn, Exists or DoesNotExist. */
  readonly operator: 'DoesNotExist' | 'Exists' | 'In' | 'NotIn';
  /** What to compare with. */
  readonly values?: readonly string[] | undefined;
};

export type SeccompProfile = {
  /** RuntimeDefault, Localhost or Unconfined. */
  readonly type: 'Localhost' | 'OCI' | 'RuntimeDefault' | 'Unconfined';
  /** For Localhost: a profile file on the node. */
  readonly localhostProfile?: string | undefined;
  /** A profile from an OCI registry. */
  readonly oci?: SecurityProfileOCI | undefined;
};

/** Passwords, keys and tokens. Base64 is not encryption: whoever may read the object can read them. */
export type Secret = {
  readonly apiVersion: 'v1';
  readonly kind: 'Secret';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** When true, the content can never change again. */
  readonly immutable?: boolean | undefined;
  /** Values by key, in base64. */
  readonly data?: Readonly<Record<string, string>> | undefined;
  /** Values as plain text, only for writing: the server moves them into data. */
  readonly stringData?: Readonly<Record<string, string>> | undefined;
  /** What kind of secret it is, for programs that read it; Opaque by default. */
  readonly type?: string | undefined;
};

export type SecretEnvSource = LocalObjectReference & {
  readonly optional?: boolean | undefined;
};

export type SecretKeySelector = LocalObjectReference & {
  /** The key to take. */
  readonly key: string;
  /** When true, a missing secret or key is no error. */
  readonly optional?: boolean | undefined;
};

/** A list of Secret objects. */
export type SecretList = {
  readonly apiVersion: 'v1';
  readonly kind: 'SecretList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly Secret[];
};

export type SecretProjection = LocalObjectReference & {
  /** Which keys, and as which files; all when absent. */
  readonly items: readonly KeyToPath[];
  /** Whether the Secret may be missing. */
  readonly optional?: boolean | undefined;
};

export type SecretReference = {
  /** Its name. */
  readonly name?: string | undefined;
  /** Its namespace. */
  readonly namespace?: string | undefined;
};

export type SecretVolumeSource = {
  /** A secret in the pod's namespace. */
  readonly secretName?: string | undefined;
  /** Which keys to write, and where; all of them under their own names when absent. */
  readonly items: readonly KeyToPath[];
  /** Mode of the files, 0644 by default. */
  readonly defaultMode?: number | undefined;
  /** When true, a missing secret or key is no error. */
  readonly optional?: boolean | undefined;
  /** User ID that owns the files, unless a file has its own. */
  readonly defaultUser?: number | undefined;
};

export type SecurityContext = {
  /** Linux capabilities to add or take away. */
  readonly capabilities?: Capabilities | undefined;
  /** Runs the container privileged: nearly everything that root on the node may do. */
  readonly privileged?: boolean | undefined;
  /** The SELinux label of the container. */
  readonly seLinuxOptions?: SELinuxOptions | undefined;
  /** Settings for Windows containers. */
  readonly windowsOptions?: WindowsSecurityContextOptions | undefined;
  /** The user id that the process runs as; the image's by default. */
  readonly runAsUser?: number | undefined;
  /** The group id that the process runs as. */
  readonly runAsGroup?: number | undefined;
  /** When true, the container is not started as user 0. */
  readonly runAsNonRoot?: boolean | undefined;
  /** Makes the container's own file system read-only. */
  readonly readOnlyRootFilesystem?: boolean | undefined;
  /** Whether a process may gain more rights than its parent has. */
  readonly allowPrivilegeEscalation?: boolean | undefined;
  /** How /proc is mounted: Default or Unmasked. */
  readonly procMount?: 'Default' | 'Unmasked' | undefined;
  /** Which system calls are allowed. */
  readonly seccompProfile?: SeccompProfile | undefined;
  /** The AppArmor profile of the container. */
  readonly appArmorProfile?: AppArmorProfile | undefined;
  /** How the cgroup file system is mounted. */
  readonly cgroupOptions?: CgroupOptions | undefined;
};

export type SecurityProfileOCI = {
  readonly ref: string;
  readonly baseProfile?: SecurityProfileOCIBase | undefined;
};

export type SecurityProfileOCIBase = {
  readonly type: 'Localhost' | 'RuntimeDefault';
  readonly localhostProfile?: string | undefined;
};

export type SerializedReference = {
  readonly apiVersion: 'v1';
  readonly kind: 'SerializedReference';
  readonly reference?: ObjectReference | undefined;
};

/** Stable address and name of a changing set of pods. */
export type Service = {
  readonly apiVersion: 'v1';
  readonly kind: 'Service';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: ServiceSpec;
  /** Observed state, written by controllers; users only read it. */
  readonly status: ServiceStatus;
};

/** An identity for the processes of pods. */
export type ServiceAccount = {
  readonly apiVersion: 'v1';
  readonly kind: 'ServiceAccount';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Secrets that pods of this account may use. Not needed for tokens. */
  readonly secrets?: readonly ObjectReference[] | undefined;
  /** Registry credentials for pods that name none. */
  readonly imagePullSecrets?: readonly LocalObjectReference[] | undefined;
  /** Whether its pods get a token; a pod can say otherwise. */
  readonly automountServiceAccountToken?: boolean | undefined;
};

/** A list of ServiceAccount objects. */
export type ServiceAccountList = {
  readonly apiVersion: 'v1';
  readonly kind: 'ServiceAccountList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly ServiceAccount[];
};

export type ServiceAccountTokenProjection = {
  /** Audience of the token; the API server by default. */
  readonly audience?: string | undefined;
  /** How long a token is valid; it is renewed in time. */
  readonly expirationSeconds?: number | undefined;
  /** The file's name. */
  readonly path: string;
  /** User ID that owns the file. */
  readonly user?: number | undefined;
};

/** A list of Service objects. */
export type ServiceList = {
  readonly apiVersion: 'v1';
  readonly kind: 'ServiceList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly Service[];
};

export type ServicePort = {
  /** Name of the port; needed when there are several. */
  readonly name?: string | undefined;
  /** TCP (the default), UDP or SCTP. */
  readonly protocol?: 'SCTP' | 'TCP' | 'UDP' | undefined;
  /** What is spoken on it, such as kubernetes.io/h2c. */
  readonly appProtocol?: string | undefined;
  /** The port that clients use. */
  readonly port: number;
  /** Number or name of the port in the pods; the same as port when absent. */
  readonly targetPort?: IntOrString | undefined;
  /** Port on every node, for NodePort and LoadBalancer; chosen by the server when absent. */
  readonly nodePort?: number | undefined;
};

export type ServiceProxyOptions = {
  readonly apiVersion: 'v1';
  readonly kind: 'ServiceProxyOptions';
  readonly path?: string | undefined;
};

export type ServiceSpec = {
  /** The ports it offers. */
  readonly ports?: readonly ServicePort[] | undefined;
  /** Labels of the pods behind it. Without one, endpoints are managed by somebody else. */
  readonly selector?: Readonly<Record<string, string>> | undefined;
  /** Its address, chosen by the server when absent. None makes it headless: its name resolves to the pods themselves. */
  readonly clusterIP?: string | undefined;
  /** The same for each address family, the first entry equal to clusterIP. */
  readonly clusterIPs?: readonly string[] | undefined;
  /** ClusterIP (the default), NodePort, LoadBalancer or ExternalName. */
  readonly type?: 'ClusterIP' | 'ExternalName' | 'LoadBalancer' | 'NodePort' | undefined;
  /** Further addresses whose traffic nodes accept for it. */
  readonly externalIPs?: readonly string[] | undefined;
  /** ClientIP sends one client to the same pod; None (the default) does not. */
  readonly sessionAffinity?: 'ClientIP' | 'None' | undefined;
  /** The address wanted from the load balancer. Deprecated. */
  readonly loadBalancerIP?: string | undefined;
  /** Client addresses that the load balancer lets in. */
  readonly loadBalancerSourceRanges?: readonly string[] | undefined;
  /** The name to answer with, for type ExternalName. */
  readonly externalName?: string | undefined;
  /** Cluster, or Local to reach only pods on the same node and keep the client's address. */
  readonly externalTrafficPolicy?: 'Cluster' | 'Local' | undefined;
  /** Port that tells load balancers whether this node has pods of it. */
  readonly healthCheckNodePort?: number | undefined;
  /** Sends traffic to pods that are not ready, too. */
  readonly publishNotReadyAddresses?: boolean | undefined;
  /** Details of session affinity. */
  readonly sessionAffinityConfig?: SessionAffinityConfig | undefined;
  /** IPv4, IPv6 or both. */
  readonly ipFamilies?: readonly ('' | 'IPv4' | 'IPv6')[] | undefined;
  /** SingleStack, PreferDualStack or RequireDualStack. */
  readonly ipFamilyPolicy?: 'PreferDualStack' | 'RequireDualStack' | 'SingleStack' | undefined;
  /** Whether a LoadBalancer gets node ports as well; true by default. */
  readonly allocateLoadBalancerNodePorts?: boolean | undefined;
  /** Implementation that provides the load balancer. */
  readonly loadBalancerClass?: string | undefined;
  /** Cluster, or Local to reach only pods on the same node. */
  readonly internalTrafficPolicy?: 'Cluster' | 'Local' | undefined;
  /** Preference for endpoints that are close to the client. */
  readonly trafficDistribution?: string | undefined;
};

export type ServiceStatus = {
  /** State of the load balancer. */
  readonly loadBalancer?: LoadBalancerStatus | undefined;
  /** Latest conditions, one entry for each type. */
  readonly conditions?: readonly Condition[] | undefined;
};

export type SessionAffinityConfig = {
  /** For affinity by client address. */
  readonly clientIP?: ClientIPConfig | undefined;
};

export type SleepAction = {
  /** How long. */
  readonly seconds: number;
};

export type StorageOSPersistentVolumeSource = {
  readonly volumeName?: string | undefined;
  readonly volumeNamespace?: string | undefined;
  readonly fsType?: string | undefined;
  readonly readOnly?: boolean | undefined;
  readonly secretRef?: ObjectReference | undefined;
};

export type StorageOSVolumeSource = {
  readonly volumeName?: string | undefined;
  readonly volumeNamespace?: string | undefined;
  readonly fsType?: string | undefined;
  readonly readOnly?: boolean | undefined;
  readonly secretRef?: LocalObjectReference | undefined;
};

export type Sysctl = {
  /** The setting. */
  readonly name: string;
  /** Value. */
  readonly value: string;
};

export type TCPSocketAction = {
  /** Number or name of the port. */
  readonly port: IntOrString;
  /** Where to connect to; the pod's address by default. */
  readonly host?: string | undefined;
};

export type Taint = {
  /** Name of the taint. */
  readonly key: string;
  /** Value of the taint. */
  readonly value?: string | undefined;
  /** NoSchedule keeps new pods away, PreferNoSchedule tries to, NoExecute also evicts running ones. */
  readonly effect: 'NoExecute' | 'NoSchedule' | 'PreferNoSchedule';
  /** When it was added; set for NoExecute. */
  readonly timeAdded?: Time | undefined;
};

export type Toleration = {
  /** The taint; empty together with Exists means every taint. */
  readonly key?: string | undefined;
  /** Equal (the default) or Exists. */
  readonly operator?: 'Equal' | 'Exists' | 'Gt' | 'Lt' | undefined;
  /** Value to be equal to. */
  readonly value?: string | undefined;
  /** The effect tolerated; empty means all. */
  readonly effect?: 'NoExecute' | 'NoSchedule' | 'PreferNoSchedule' | undefined;
  /** How long NoExecute is tolerated; for ever when absent. */
  readonly tolerationSeconds?: number | undefined;
};

export type TopologySelectorLabelRequirement = {
  readonly key: string;
  readonly values: readonly string[];
};

export type TopologySelectorTerm = {
  readonly matchLabelExpressions?: readonly TopologySelectorLabelRequirement[] | undefined;
};

export type TopologySpreadConstraint = {
  /** Maximum difference in the number of pods between two domains. */
  readonly maxSkew: number;
  /** Node label whose values are the topology domains, such as zones or hosts. */
  readonly topologyKey: string;
  /** DoNotSchedule keeps the pod waiting; ScheduleAnyway only prefers emptier places. */
  readonly whenUnsatisfiable: 'DoNotSchedule' | 'ScheduleAnyway';
  /** Label selector of the pods that are counted. */
  readonly labelSelector?: LabelSelector | undefined;
  /** How many places there must be at least. */
  readonly minDomains?: number | undefined;
  /** Whether nodes that the pod's affinity rules out are counted: Honor or Ignore. */
  readonly nodeAffinityPolicy?: 'Honor' | 'Ignore' | undefined;
  /** Whether nodes with taints that the pod does not tolerate are left out: Honor or Ignore. */
  readonly nodeTaintsPolicy?: 'Honor' | 'Ignore' | undefined;
  /** Labels whose values are taken from the new pod and added to the selector. */
  readonly matchLabelKeys?: readonly string[] | undefined;
};

export type TypedLocalObjectReference = {
  /** The kind's group; absent for core kinds. */
  readonly apiGroup?: string | undefined;
  /** Its kind. */
  readonly kind: string;
  /** Its name. */
  readonly name: string;
};

export type TypedObjectReference = {
  /** The kind's group; absent for core kinds. */
  readonly apiGroup?: string | undefined;
  /** Its kind. */
  readonly kind: string;
  /** Its name. */
  readonly name: string;
  /** Its namespace. */
  readonly namespace?: string | undefined;
};

export type Volume = VolumeSource & {
  /** Name for volumeMounts, unique in the pod. */
  readonly name: string;
};

export type VolumeDevice = {
  /** The claim volume to use. */
  readonly name: string;
  /** Where the block device appears in the container. */
  readonly devicePath: string;
};

export type VolumeHealthCondition = {
  readonly status: 'DataLoss' | 'Degraded' | 'Healthy' | 'Inaccessible' | 'Unknown';
  readonly reason: string;
  readonly message?: string | undefined;
};

export type VolumeHealthStatus = {
  readonly healthConditions?: readonly VolumeHealthCondition[] | undefined;
  readonly lastTransitionTime?: Time | undefined;
};

export type VolumeMount = {
  /** The volume. */
  readonly name: string;
  /** Mounts it read-only. */
  readonly readOnly?: boolean | undefined;
  /** Whether mounts below it are read-only, too: Disabled, IfPossible or Enabled. */
  readonly recursiveReadOnly?: string | undefined;
  /** Where in the container. It may not contain ':'. */
  readonly mountPath: string;
  /** A path inside the volume to mount in place of its root. */
  readonly subPath?: string | undefined;
  /** None, HostToContainer or Bidirectional. */
  readonly mountPropagation?: 'Bidirectional' | 'HostToContainer' | 'None' | undefined;
  /** Like subPath, with $(NAME) replaced. */
  readonly subPathExpr?: string | undefined;
  /** Options of the bind mount: noexec, nodev or nosuid. */
  readonly bindMountOptions?: readonly string[] | undefined;
};

export type VolumeMountStatus = {
  readonly name: string;
  readonly mountPath: string;
  readonly readOnly?: boolean | undefined;
  readonly recursiveReadOnly?: string | undefined;
  readonly volumeStatus?: VolumeStatus | undefined;
};

export type VolumeNodeAffinity = {
  /** Nodes that can reach the volume. */
  readonly required?: NodeSelector | undefined;
};

export type VolumeProjection = {
  /** Keys of a Secret. */
  readonly secret?: SecretProjection | undefined;
  /** Fields of the pod. */
  readonly downwardAPI?: DownwardAPIProjection | undefined;
  /** Keys of a ConfigMap. */
  readonly configMap?: ConfigMapProjection | undefined;
  /** A token of the pod's service account. */
  readonly serviceAccountToken?: ServiceAccountTokenProjection | undefined;
  /** Certificates to trust. */
  readonly clusterTrustBundle?: ClusterTrustBundleProjection | undefined;
  /** A key and a certificate of the pod's own. */
  readonly podCertificate?: PodCertificateProjection | undefined;
};

export type VolumeResourceRequirements = {
  /** Maximum that is requested. */
  readonly limits?: Readonly<Record<string, Quantity>> | undefined;
  /** The least that is needed, such as storage. */
  readonly requests?: Readonly<Record<string, Quantity>> | undefined;
};

export type VolumeSource = {
  /** A file or directory of the node. Gives wide access to it; avoid where you can. */
  readonly hostPath?: HostPathVolumeSource | undefined;
  /** An empty directory that lives as long as the pod. */
  readonly emptyDir?: EmptyDirVolumeSource | undefined;
  readonly gcePersistentDisk?: GCEPersistentDiskVolumeSource | undefined;
  readonly awsElasticBlockStore?: AWSElasticBlockStoreVolumeSource | undefined;
  readonly gitRepo?: GitRepoVolumeSource | undefined;
  /** The values of a Secret as files. */
  readonly secret?: SecretVolumeSource | undefined;
  /** A directory on an NFS server. */
  readonly nfs?: NFSVolumeSource | undefined;
  readonly iscsi?: ISCSIVolumeSource | undefined;
  readonly glusterfs?: GlusterfsVolumeSource | undefined;
  /** The volume bound to a claim. */
  readonly persistentVolumeClaim?: PersistentVolumeClaimVolumeSource | undefined;
  readonly rbd?: RBDVolumeSource | undefined;
  readonly flexVolume?: FlexVolumeSource | undefined;
  readonly cinder?: CinderVolumeSource | undefined;
  readonly cephfs?: CephFSVolumeSource | undefined;
  readonly flocker?: FlockerVolumeSource | undefined;
  /** Fields of the pod as files. */
  readonly downwardAPI?: DownwardAPIVolumeSource | undefined;
  readonly fc?: FCVolumeSource | undefined;
  readonly azureFile?: AzureFileVolumeSource | undefined;
  /** The values of a ConfigMap as files. */
  readonly configMap?: ConfigMapVolumeSource | undefined;
  readonly vsphereVolume?: VsphereVirtualDiskVolumeSource | undefined;
  readonly quobyte?: QuobyteVolumeSource | undefined;
  readonly azureDisk?: AzureDiskVolumeSource | undefined;
  readonly photonPersistentDisk?: PhotonPersistentDiskVolumeSource | undefined;
  /** Several sources in one directory. */
  readonly projected?: ProjectedVolumeSource | undefined;
  readonly portworxVolume?: PortworxVolumeSource | undefined;
  readonly scaleIO?: ScaleIOVolumeSource | undefined;
  readonly storageos?: StorageOSVolumeSource | undefined;
  /** Storage of a CSI driver that lives as long as the pod. */
  readonly csi?: CSIVolumeSource | undefined;
  /** A claim made for this pod and deleted with it. */
  readonly ephemeral?: EphemeralVolumeSource | undefined;
  /** The files of an image. */
  readonly image?: ImageVolumeSource | undefined;
};

export type VolumeStatus = {
  readonly image?: ImageVolumeStatus | undefined;
};

export type VsphereVirtualDiskVolumeSource = {
  readonly volumePath: string;
  readonly fsType?: string | undefined;
  readonly storagePolicyName?: string | undefined;
  readonly storagePolicyID?: string | undefined;
};

export type WeightedPodAffinityTerm = {
  /** Weight, 1 to 100. */
  readonly weight: number;
  /** The term that is weighed. */
  readonly podAffinityTerm: PodAffinityTerm;
};

export type WindowsSecurityContextOptions = {
  readonly gmsaCredentialSpecName?: string | undefined;
  readonly gmsaCredentialSpec?: string | undefined;
  readonly runAsUserName?: string | undefined;
  readonly hostProcess?: boolean | undefined;
};
