/** A host directory that nodes see. Changes are visible in both directions while the cluster runs. */
export interface HostMount {
  /** An absolute path on the host. */
  readonly hostPath: string;
  /** An absolute path on the nodes. */
  readonly nodePath: string;
  readonly readOnly: boolean;
  /** Set if `hostPath` was a regular file when the mount was added. */
  readonly isFile?: boolean;
  /** Set if nodes also see what the host mounts below `hostPath` after their boot. */
  readonly followsHost?: true;
  /** Limits the mount to one node. */
  readonly node?: string;
}

export function mountsOfNode(mounts: readonly HostMount[], name: string): readonly HostMount[] {
  return mounts.filter(({ node = name }) => node === name);
}

/** Reports whether any node has both mounts. */
export function shareNode(a: HostMount, b: HostMount): boolean {
  return a.node === undefined || b.node === undefined || a.node === b.node;
}

/** Reports whether `file` is `directory`, or is inside it. Both must be absolute and normalized. */
export function isAtOrBelow(file: string, directory: string): boolean {
  return `${file}/`.startsWith(directory.endsWith('/') ? directory : `${directory}/`);
}

/** Nodes try `url` first when they pull images from `registry`. */
export interface RegistryMirror {
  /** The registry as it appears in image names, such as docker.io or localhost:5001. */
  readonly registry: string;
  readonly url: string;
}

/** How nodes reach registries and the rest of the network. */
export interface NetworkSettings {
  /** Nodes and pods have no outbound access, and only built-in and loaded images exist. */
  readonly offline: boolean;
  readonly mirrors: readonly RegistryMirror[];
  /** Absolute paths of PEM or DER files with CAs that nodes trust in addition to the host's. */
  readonly caFiles: readonly string[];
  /** The registries for which nodes get the user's login. */
  readonly registryLogins?: readonly string[];
  /** Serves a registry that accepts pushes at this port of localhost. */
  readonly localRegistryPort?: number;
  /** Ports of the host's loopback interface that nodes and pods may reach, over TCP and UDP. */
  readonly hostLoopbackPorts?: readonly number[];
}

/** The settings that connect a cluster to its host. */
export interface ClusterSettings {
  readonly network: NetworkSettings;
  readonly mounts: readonly HostMount[];
}

/** The host, as seen from the container of a Docker cluster. */
export interface EngineHost {
  /** Absent if the engine has no name for the host. */
  readonly address?: string | undefined;
  /** Whether the address leads to the host's loopback interface, as it does for an engine in a virtual machine. */
  readonly isLoopback: boolean;
}

function isSwitchedOn(variable = ''): boolean {
  return !['', '0', 'false'].includes(variable);
}

export function isOfflineEnvironment(env: Readonly<Record<string, string | undefined>>): boolean {
  return isSwitchedOn(env['COXSWAIN_OFFLINE']);
}

export function isKeepEnvironment(env: Readonly<Record<string, string | undefined>>): boolean {
  return isSwitchedOn(env['COXSWAIN_KEEP']);
}

export function isFastTimersEnvironment(env: Readonly<Record<string, string | undefined>>): boolean {
  return isSwitchedOn(env['COXSWAIN_FAST_TIMERS']);
}
