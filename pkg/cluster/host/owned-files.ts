/**
 * The names that Coxswain writes in a state directory and in the user's cache. Either can be any directory, including
 * one in which the user has a `bin`, `cache` or `lab`, so entries are removed only by name. See removal.ts.
 */
import { isTemporaryName } from '../../base/files/replace-file.ts';

export const recordFile = 'coxswain-cluster.json';
/** Exists while the pods of the cluster are being stopped. */
export const stoppingFile = 'coxswain-stopping';
/** The container engine of a Docker cluster. */
export const engineFile = 'coxswain-engine.json';
/** The virtual machines of a Vagrant cluster. */
export const vmsFile = 'coxswain-vms.json';
/** The port mappings, for the port forwarder. */
export const portsFile = 'coxswain-ports.json';
/** Holds copies of the files that component flags name. Each has its percent-encoded path on the nodes as its name. */
export const flagFilesDirectory = 'coxswain-flag-files';
/** In the sandbox's directory: the snapshot that the cluster was restored from. */
export const savedDirectory = 'saved';
export const sshConfigFile = 'vagrant-ssh-config';
export const kubectlCacheDirectory = 'kubectl-cache';
/** The files that are written through a temporary file. */
export const replacedFiles: readonly string[] = [
  recordFile,
  engineFile,
  vmsFile,
  portsFile,
  'kubeconfig',
  'docker-forward.kubeconfig',
  'docker-forward.nodes',
  'docker-forward.ports.json',
];

export interface OwnedDirectory {
  /** The entries that the cluster writes. */
  readonly names: RegExp;
  /** Entries that only a cluster creates, and that mark the directory as its own. They are written first. */
  readonly markers: RegExp;
  /** Entries that a purge by an earlier release left behind. */
  readonly leftBehind?: RegExp;
}

/** The build outputs in a cluster's cache, apart from the `rootfs-ID` to which `rootfs` links. Any user can use them. */
export const portableBuildNames = /^(rootfs|commands-\w+|debs|layout|.+\.inputs|coxswain-base\.tar\.gz|busybox-.+)$/;
/** The unpacked images, whose owners depend on the user's ID maps, and the file that marks the build as complete. */
export const unpackedBuildNames = /^(containerd|state)$/;
const otherCacheNames =
  /^(rootfs(-\w+)?(\.new)?|(commands-\w+|images)\.new|node-docker(\.new)?|pulled|coxswain-base\.tar(\.new)?|docker|docker-images|node|node\.tar(\.new)?|node-layout|\.build-\w+|\.(docker|node)\.\w{6})$/;

/** The subdirectories of a state directory. */
export const ownedDirectories = {
  bin: {
    names:
      /^(coxswain\.cjs|programs|node|coxswain|kubeadm|kubelet|etcdutl|crictl|systemctl|service|journalctl|poweroff|halt|shutdown|sudo|etcdctl|crun-rootless|dockerd|docker|docker-proxy|docker-init)(\.new)?$/,
    markers: /^coxswain\.cjs(\.new)?$/,
    leftBehind: /^(sudo|etcdctl)$/,
  },
  cache: {
    names: new RegExp([portableBuildNames, unpackedBuildNames, otherCacheNames].map(({ source }) => source).join('|')),
    markers: /^(debs|layout)$/,
  },
  lab: {
    names:
      /^(cgroup|pid|mounts\.json|ready|fstab|hosts|host-port|(begun|quick|machines|registry)\.json|runtime|registry\.key|local-registry|network-notice|nodes(\.new|\.former)?|saved(\.new)?|saving|ports\.json(\.new)?|page\.json|uplink\.(pid|ready|sock)|(lab|forward|page|uplink)\.log)$/,
    markers: /^(cgroup|host-port)$/,
  },
} as const satisfies Readonly<Record<string, OwnedDirectory>>;

export type DirectoryName = keyof typeof ownedDirectories;

/** The entries of the user's cache. A read-only installation unpacks itself into a directory named by its hash. */
export const userCacheNames = /^(lock|layers|downloads|(images|clients)(\.new|\.(new|former)-\d+)?|[0-9a-f]{12})$/;

/** For a temporary file of `replaceFile` that a killed process left behind, returns the file that it was to replace. */
export function targetOfTemporary(entry: string): string | undefined {
  return isTemporaryName(entry) ? entry.slice(1).replace(/\.\d+-\d+-\d+\.tmp$/, '') : undefined;
}
