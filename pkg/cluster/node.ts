import type { DriverName } from './config/driver-features.ts';
import type { LoadedImage } from './images/load-images.ts';

/** What came of a command on a machine. Output is text; `code` is the exit code, 128 + n for signal n. */
export interface CommandResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface CommandOptions {
  readonly input?: string;
  /** Added to the environment, or with undefined taken out of it. */
  readonly env?: Readonly<Record<string, string | undefined>>;
  /** Called with each complete line of stdout while the command runs. */
  readonly onLine?: (line: string) => void;
  readonly signal?: AbortSignal;
}

/** One Linux machine of a cluster, however it came to be. */
export interface ClusterNode {
  readonly name: string;
  readonly ip: string;
  readonly isUp: boolean;
  /** How its kubelet's log is read, as an advice in an error. */
  readonly kubeletLog: string;
  /** The socket of its container runtime, if that is not containerd's. */
  readonly criSocket?: string;
  /** Whether its disk is that of this machine. */
  readonly sharesDisk?: boolean;
  /** What this machine could not have and others have, as a person should know it. */
  readonly notice?: string | undefined;
  /** How long what runs on it may take to answer: an emulated machine is ten times slower than a real one. */
  readonly readyTimeoutMs: number;
  /** Runs to the end; a non-zero exit is a result, not an error. */
  exec(command: readonly string[], options?: CommandOptions): Promise<CommandResult>;
  /** Runs a command, or else an interactive shell, with the standard streams of this process. Returns its exit code. */
  shell?(command?: readonly string[]): Promise<number>;
  writeFile(path: string, content: string, mode?: number): Promise<void>;
  readFile(path: string): Promise<string>;
  /** Names of all files below a folder, from there on. Absent where that takes a process on the machine. */
  listFiles?(folder: string): Promise<readonly string[]>;
  /** As if the cord were pulled: nothing on it gets a chance to say goodbye. Its disk stays. */
  powerOff(): Promise<void>;
  /**
   * Takes its network cable out, or puts it back. All that runs on it goes on, and so do others' connections to it until
   * they find out. Absent where machines cannot be cut off alone.
   */
  setLink?(isUp: boolean): Promise<void>;
  /** Boots it and starts its services; returns once the services are started, not once they are ready. */
  powerOn(): Promise<void>;
}

/** A port of a Service that answers at 127.0.0.1 of this machine. */
export interface ForwardedPort {
  /** NAMESPACE/NAME */
  readonly service: string;
  readonly servicePort: number;
  readonly protocol: 'TCP' | 'UDP';
  readonly kind: 'NodePort' | 'LoadBalancer';
  /** The port that it would have if that were free. */
  readonly wanted: number;
  /** Undefined when no port could be had. */
  readonly port?: number;
}

/**
 * Makes the machines: the lab (network namespaces), Docker containers or Vagrant. All bring-up above it is the same.
 */
export interface NodeDriver {
  readonly name: DriverName;
  /** Where this machine's own clients reach the API, when it is not where the nodes do. */
  readonly apiServer?: string;
  /** Ports of Services that answer at 127.0.0.1, for drivers whose machines this one cannot reach. */
  hostPorts?(): readonly ForwardedPort[];
  /** Opens the page that shows the cluster, signed in; undefined for whoever may not know its token. */
  readonly pageAddress?: string | undefined;
  /** Moves between the machines of a control plane that has several; absent where one is all of it. */
  readonly sharedAddress?: string | undefined;
  /** Whether the machines come with the images of this build, so that none need be built. */
  hasImages?(): Promise<boolean>;
  /** Does ahead of time what `up` would do first with these images. */
  prepare?(images: string, progress: (detail: string) => void): Promise<void>;
  /**
   * Makes what is missing and boots what is off; idempotent. `images` is an OCI layout that every machine's runtime
   * gets. Workers may still be booting when it resolves: they answer once they are up.
   */
  up(images: string, progress: (detail: string) => void): Promise<readonly ClusterNode[]>;
  /** Copies images to all nodes. Absent if the nodes pull loaded images from the layout in the state directory. */
  loadImages?(sources: readonly string[], progress: (detail: string) => void): Promise<readonly LoadedImage[]>;
  /** The workers that exist but are no longer wanted. Absent if the driver cannot remove nodes. */
  readonly surplus?: readonly ClusterNode[];
  /** Powers a node off and deletes its disk. */
  remove?(node: ClusterNode): Promise<void>;
  /** Whether there are machines, and all of them are off. */
  readonly isHalted?: boolean;
  /** The machines as they are now; empty when the driver is down. */
  nodes(): readonly ClusterNode[] | Promise<readonly ClusterNode[]>;
  /** Switches all machines off, as if the cord were pulled. Their disks stay, and `up` boots them again. */
  halt(): Promise<void>;
  /** Leaves no process, mount, namespace, interface or cgroup. With `purge` the machines' disks go too. */
  down(options: { readonly purge: boolean }): Promise<void>;
}

export interface StopOptions {
  /** Removes built images and downloaded packages too; the next start takes minutes instead of seconds. */
  readonly purge?: boolean;
}

/** A running cluster. */
export interface Cluster {
  /** The text of an administrator's kubeconfig, for clients on this machine. */
  readonly kubeconfig: string;
  /** The file that holds it, for KUBECONFIG. */
  readonly kubeconfigFile: string;
  readonly nodes: readonly ClusterNode[];
  /** @deprecated Use `nodes`. */
  readonly machines: readonly ClusterNode[];
  /** Ends every process of the cluster and removes its disks, mounts and network interfaces. */
  stop(options?: StopOptions): Promise<void>;
  /** `stop`, for `await using cluster = await startCluster()`. */
  [Symbol.asyncDispose](): Promise<void>;
}
