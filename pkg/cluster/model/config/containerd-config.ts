import { pauseImage } from '../contracts/topology.ts';

export interface ContainerdConfigOptions {
  /** Set this if the node lacks CAP_SYS_RESOURCE, and so cannot lower the OOM score of containers. */
  readonly restrictOomScoreAdjust: boolean;
  readonly root?: string;
  readonly state?: string;
  /** The OCI runtime binary. Default: runc. */
  readonly ociRuntime?: string;
  /** For a node that cannot create cgroups. containerd 2 ignores this, and leaves it to the OCI runtime. */
  readonly disableCgroups?: boolean;
  /** For a node that need not survive a power cut. Neither a pull nor a container's exit syncs the file system. */
  readonly isVolatile?: boolean;
  /** A directory whose CNI plugins take precedence over the node's. Needs containerd 2.1. */
  readonly firstCniDirectory?: string | undefined;
}

/**
 * Returns /etc/containerd/config.toml for containerd 1.6 or later with the cgroupfs driver. Like kind's, it has the
 * format of version 2, which containerd 2 converts when it starts.
 *
 * An idle containerd spends most of its time measuring containers' disk usage every ten seconds, and checking for
 * garbage four times a second. Both are made less frequent. The `restart` plugin is disabled because it handles only
 * containers that the kubelet does not manage.
 *
 * On a busy host, a shim can miss the default timeouts of 2 and 5 seconds. containerd then takes 0 as the sandbox's PID,
 * and fails to start the pod's next container. After its own restart, it gives up the shim's containers.
 *
 * Non-root pods can bind ports below 1024, which is the default of containerd 2. Its other new default,
 * `enable_unprivileged_icmp`, is not set, because containerd 1.x also applies it to pods with a user namespace.
 *
 * containerd brings up a pod's loopback interface itself. The CNI plugin for that costs two more processes for each pod.
 *
 * Unless pulls are synced, a power cut leaves images with empty files, which containerd never pulls again.
 *
 * As on kind, the CRI plugin pulls images itself, and not through the transfer service. The handler `test-handler` is
 * the one that upstream's tests of RuntimeClasses expect. Each boot rewrites this file, so lasting changes go in conf.d.
 */
export function containerdConfig(options: ContainerdConfigOptions): string {
  const state = options.state ?? '/run/containerd';
  const handler = (name: string): string => `[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.${name}]
      runtime_type = "io.containerd.runc.v2"
      container_annotations = ["coxswain.io/seccomp-filter"]
      [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.${name}.options]
        SystemdCgroup = false
        BinaryName = "${options.ociRuntime ?? 'runc'}"`;
  const isVolatile = options.isVolatile === true;
  const volatileMounts = '[plugins."io.containerd.snapshotter.v1.overlayfs"]\n  mount_options = ["volatile"]\n';
  const cniDirectories =
    options.firstCniDirectory === undefined
      ? 'bin_dir = "/opt/cni/bin"'
      : `bin_dirs = [${JSON.stringify(options.firstCniDirectory)}, "/opt/cni/bin"]`;
  return `version = 2
root = ${JSON.stringify(options.root ?? '/var/lib/containerd')}
state = "${state}"
imports = ["conf.d/*.toml"]
disabled_plugins = ["io.containerd.snapshotter.v1.aufs", "io.containerd.snapshotter.v1.btrfs", "io.containerd.snapshotter.v1.devmapper", "io.containerd.snapshotter.v1.zfs", "io.containerd.internal.v1.restart", "io.containerd.internal.v1.tracing", "io.containerd.tracing.processor.v1.otlp"]
[timeouts]
  "io.containerd.timeout.task.state" = "30s"
  "io.containerd.timeout.shim.load" = "30s"
[grpc]
  address = "${state}/containerd.sock"
[plugins."io.containerd.gc.v1.scheduler"]
  pause_threshold = 0.001
${isVolatile ? volatileMounts : ''}[plugins."io.containerd.cri.v1.images"]
  use_local_image_pull = true
  image_pull_with_sync_fs = ${!isVolatile}
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "${pauseImage}"
  disable_tcp_service = true
  stream_server_address = "127.0.0.1"
  stream_server_port = "10010"
  stats_collect_period = 30
  disable_apparmor = true
  disable_cgroup = ${options.disableCgroups === true}
  restrict_oom_score_adj = ${options.restrictOomScoreAdjust}
  enable_unprivileged_ports = true
  [plugins."io.containerd.grpc.v1.cri".containerd]
    snapshotter = "overlayfs"
    default_runtime_name = "runc"
    ${handler('runc')}
    ${handler('test-handler')}
  [plugins."io.containerd.grpc.v1.cri".cni]
    ${cniDirectories}
    conf_dir = "/etc/cni/net.d"
    max_conf_num = 1
    use_internal_loopback = true
  [plugins."io.containerd.grpc.v1.cri".registry]
    config_path = "/etc/containerd/certs.d"
`;
}
