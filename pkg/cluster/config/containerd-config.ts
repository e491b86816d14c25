import { existsSync } from 'node:fs';
import path from 'node:path';
import { pauseImage } from '../topology.ts';

export interface ContainerdConfigOptions {
  /** A machine that may not raise its own OOM score (no CAP_SYS_RESOURCE) must not ask containers to either. */
  readonly restrictOomScoreAdjust: boolean;
  readonly root?: string;
  readonly state?: string;
  /** The program that makes containers; runc unless said. */
  readonly ociRuntime?: string;
  /** For a node that cannot create cgroups. */
  readonly disableCgroups?: boolean;
}

/** crun where it is installed: it is smaller than runc, and a start of three machines calls it a hundred times. */
export function installedOciRuntime(): string {
  const folders = (process.env['PATH'] ?? '').split(':');
  return folders.some((folder) => existsSync(path.join(folder, 'crun'))) ? 'crun' : 'runc';
}

/**
 * /etc/containerd/config.toml (containerd 1.6 or newer, cgroupfs driver). Most of what an idle containerd does is to
 * count the files that containers have written, every ten seconds, and to see four times a second whether it has garbage
 * to collect: both are made rarer here. The plugin `restart` looks for containers that are not a kubelet's.
 */
export function containerdConfig(options: ContainerdConfigOptions): string {
  const state = options.state ?? '/run/containerd';
  return `version = 2
root = ${JSON.stringify(options.root ?? '/var/lib/containerd')}
state = "${state}"
disabled_plugins = ["io.containerd.snapshotter.v1.aufs", "io.containerd.snapshotter.v1.btrfs", "io.containerd.snapshotter.v1.devmapper", "io.containerd.snapshotter.v1.zfs", "io.containerd.internal.v1.restart", "io.containerd.internal.v1.tracing", "io.containerd.tracing.processor.v1.otlp"]
[grpc]
  address = "${state}/containerd.sock"
[plugins."io.containerd.gc.v1.scheduler"]
  pause_threshold = 0.001
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "${pauseImage}"
  disable_tcp_service = true
  stream_server_address = "127.0.0.1"
  stream_server_port = "10010"
  stats_collect_period = 30
  disable_apparmor = true
  disable_cgroup = ${options.disableCgroups === true}
  restrict_oom_score_adj = ${options.restrictOomScoreAdjust}
  netns_mounts_under_state_dir = true
  [plugins."io.containerd.grpc.v1.cri".containerd]
    snapshotter = "overlayfs"
    default_runtime_name = "runc"
    [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
      runtime_type = "io.containerd.runc.v2"
      [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc.options]
        SystemdCgroup = false
        BinaryName = "${options.ociRuntime ?? 'runc'}"
  [plugins."io.containerd.grpc.v1.cri".cni]
    bin_dir = "/opt/cni/bin"
    conf_dir = "/etc/cni/net.d"
    max_conf_num = 1
  [plugins."io.containerd.grpc.v1.cri".registry]
    config_path = "/etc/containerd/certs.d"
`;
}
