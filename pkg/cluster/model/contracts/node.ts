import type { Readable } from 'node:stream';
import type { Advice } from '../../../base/advice.ts';
import type { WorkloadCluster } from './workload-cluster.ts';

/** The result of a command. `code` is the exit code, or 128 + n if signal n terminated it. */
export interface CommandResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface CommandOptions {
  /** What to write to the command's stdin. */
  readonly input?: string | Readable;
  /** Environment variables to set. A value of undefined unsets the variable. */
  readonly env?: Readonly<Record<string, string | undefined>>;
  /** Called with each complete line of stdout while the command runs. */
  readonly onLine?: (line: string) => void;
  readonly signal?: AbortSignal;
  /** Keeps the terminal's Ctrl+C from reaching the command. */
  readonly detached?: boolean;
}

/** A node of a cluster: a set of Linux namespaces, a container or a virtual machine. */
export interface ClusterNode {
  readonly name: string;
  /** The name of the Node object, if it is not `name`. Only clusters from `coxswain kind` have one. */
  readonly hostname?: string | undefined;
  readonly ip: string;
  /** The second address of a dual-stack node. */
  readonly ipv6?: string | undefined;
  readonly isUp: boolean;
  /** Whether the processes of a node that is up are paused. */
  readonly isPaused?: boolean | undefined;
  /** Instructions for reading the kubelet's log, for use in error messages. */
  readonly kubeletLog: Advice;
  /** The CRI socket, if the container runtime is not containerd. */
  readonly criSocket?: string;
  /** Whether the node stores its files on the host's disk. */
  readonly sharesDisk?: boolean;
  /** Describes a feature that this node lacks, for display to the user. */
  readonly notice?: string | undefined;
  /** How long to wait for the node's components. An emulated virtual machine is ten times slower than a real one. */
  readonly readyTimeoutMs: number;
  /** Runs a command on the node and waits for it to exit. It does not reject on a non-zero exit code. */
  exec(command: readonly string[], options?: CommandOptions): Promise<CommandResult>;
  /**
   * Runs a command, or an interactive shell, attached to the standard streams of this process. Returns its exit code.
   */
  shell(command?: readonly string[]): Promise<number>;
  /** Writes a text file on the node. */
  writeFile(path: string, content: string, mode?: number): Promise<void>;
  /** Reads a text file on the node. */
  readFile(path: string): Promise<string>;
  /** Lists a directory recursively, as relative paths. Absent if the driver would have to run a command to do so. */
  listFiles?(directory: string): Promise<readonly string[]>;
  /** Powers the node off without a graceful shutdown, as in a power failure. Its disk is kept. */
  powerOff(): Promise<void>;
  /**
   * Disconnects the node from the network, or reconnects it. Its processes keep running, and connections to it stay
   * open until they time out. Absent if the driver cannot disconnect a node.
   */
  setLink?(isUp: boolean): Promise<void>;
  /** Pauses all processes of a running node, or resumes them. Absent if the driver cannot pause a node. */
  setPaused?(isPaused: boolean): Promise<void>;
  /** Boots the node and starts its services. It does not wait until they are ready. */
  powerOn(): Promise<void>;
}

/** A port of a Service that `coxswain url` asks the port forwarder to publish. */
export interface RequestedPort {
  /** The Service, as NAMESPACE/NAME. */
  readonly service: string;
  readonly servicePort: number;
  readonly protocol: 'TCP' | 'UDP';
  /** Makes it an HTTP port whose requests are for this origin, such as https://shop.example.com. */
  readonly origin?: string;
}

/** A port of a Service or a node that is published on the host. For a mapping, `service` is what follows its @. */
export interface ForwardedPort extends RequestedPort {
  /** A `RequestedPort` has the kind ClusterIP, whatever the type of its Service is. */
  readonly kind: 'ClusterIP' | 'NodePort' | 'LoadBalancer' | 'Mapping';
  /** The Service to which a mapping leads now, unless it names a node. */
  readonly mappedService?: string;
  /** The addresses of the load balancer to which the port leads, if they are outside the node network. */
  readonly outsideAddresses?: readonly string[] | undefined;
  /** The host address of a mapping. Other ports are published on 127.0.0.1. */
  readonly address?: string;
  /** Whether the Service declares that the port speaks HTTPS. */
  readonly isHttps?: boolean;
  /** The preferred host port. */
  readonly wanted: number;
  /** The actual host port. Undefined if no port was free. */
  readonly port?: number;
  /** The port of 127.0.0.1 to which a container of the host's engine relays `port`. */
  readonly relayPort?: number;
  /** The Services and the other clusters that have ports which this one prefers, by port. */
  readonly usedBy?: Readonly<Record<string, string>>;
}

/** Says where a client on the host reaches a port of the cluster. */
export interface PublishedPort {
  /** A Service of the type LoadBalancer also has an entry for each of its node ports. */
  readonly type: 'ClusterIP' | 'NodePort' | 'LoadBalancer' | 'Mapping';
  /** The Service, as NAMESPACE/NAME. A mapping has one only while it leads to a Service. */
  readonly service?: string;
  /** The node of a mapping that names one. */
  readonly node?: string;
  /** Set if the port serves one host name of an Ingress or a route, such as https://shop.example.com. */
  readonly origin?: string;
  /** The port of the Service or the node. */
  readonly port: number;
  readonly protocol: 'TCP' | 'UDP';
  readonly host: string;
  readonly hostPort: number;
  /** The scheme is `udp` for UDP, `https` for port 443 or a port that is declared so, and otherwise `http`. */
  readonly url: string;
}

/** The addresses and the nodes of a driver, for code that works with any driver. */
export interface NodeDriver {
  /** The API server's URL on the host, if it differs from the URL that the nodes use. */
  readonly apiServer: string | undefined;
  /** The virtual IP of a highly available control plane. */
  readonly sharedAddress: string | undefined;
  /** Returns the current nodes. A driver whose nodes exist only while they run returns none for a stopped cluster. */
  nodes(): readonly ClusterNode[] | Promise<readonly ClusterNode[]>;
  /**
   * Powers all nodes off without stopping their pods. Their disks are kept. A virtual
   * machine's operating system shuts down first, unless `force` is set.
   */
  halt(options?: { readonly force: boolean }): Promise<void>;
}

export interface DownOptions {
  /** Also removes the built images. */
  readonly purge: boolean;
  /** With `purge`, keeps the images in a container engine, which other clusters use too. */
  readonly keepsSharedImages?: boolean | undefined;
}

export interface StopOptions {
  /** Also removes the built images and downloaded packages, so the next start has to build them again. */
  readonly purge?: boolean;
  /** Does not wait for pods to exit. */
  readonly force?: boolean;
}

/** A running cluster. */
export interface Cluster extends WorkloadCluster {
  /** The path of the kubeconfig, for the KUBECONFIG variable. */
  readonly kubeconfigFile: string;
  /** The environment in which a tool such as Helm reaches this cluster, and none that you have selected. */
  readonly env: Readonly<Record<string, string | undefined>>;
  /** The nodes, to run commands on or to power off. */
  readonly nodes: readonly ClusterNode[];
  /** The ports that are published on the host now, as in `coxswain status --output=json`. */
  publishedPorts(): Promise<readonly PublishedPort[]>;
  /** Returns a kubeconfig that works from the pods of your other clusters, as `coxswain kubeconfig --internal` does. */
  internalKubeconfig(): string;
  /**
   * Lets pods reach a port of the host's loopback interface, in addition to those that they reach already. No node
   * restarts. Resolves with the address for pods, such as `host.coxswain.internal:5432`.
   */
  allowHostLoopbackPort(port: number): Promise<string>;
  /** Closes such a port, and its connections. */
  closeHostLoopbackPort(port: number): Promise<void>;
  /** Saves the cluster to a file for the option `from`, as `coxswain save` does. The file contains private keys. */
  saveTo(file: string): Promise<void>;
  /**
   * Deletes the cluster: terminates its processes and removes its disks, mounts and network interfaces. If the cluster
   * has a writable mount, its pods are stopped gracefully first. A cluster that `startCluster()` has found in its state
   * directory is never deleted: it keeps running, or stops again if it was stopped.
   */
  stop(options?: StopOptions): Promise<void>;
  /** Calls `stop`, to support `await using cluster = await startCluster()`. */
  [Symbol.asyncDispose](): Promise<void>;
}
