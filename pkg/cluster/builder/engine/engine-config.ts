/** The files of the engine's root filesystem. Nothing of the host's Docker applies. */
import { stringify } from 'smol-toml';
import type { RegistryMirror } from '../../model/config/cluster-settings.ts';
import { hostArchitecture } from '../../host/architecture.ts';
import { userSwitchFilter } from '../../../base/single-id-filters.ts';
import { hostsFiles } from '../../images/outbound/hosts-files.ts';
import { builderSockets } from '../socket-paths.ts';
import type { BuilderFiles } from '../toolbox-files.ts';
import { gatewayPort } from './registry-gateway.ts';

export interface EngineSettings {
  readonly mirrors: readonly RegistryMirror[];
  /** In PEM format. */
  readonly cas: string;
  /** The node's files, for RUN steps. */
  readonly resolvConf: string;
  readonly hosts: string;
  /** Says why steps have no outbound access, although the cluster is not offline. */
  readonly networkNotice: string | undefined;
  /** The sed commands that adapt a container's config.json to the host. */
  readonly specEdits: readonly string[];
  /** The text of deploy/images/build-step.sh. */
  readonly stepScript: string;
  readonly substitutesRoot: boolean;
}

const gatewayUrl = `http://127.0.0.1:${gatewayPort}`;
const containerdSocket = `/run/sockets/${builderSockets.containerd}`;

/** The successor of a pinned dockerd may come with a library that nodes lack. */
const environment = (): string => `export PATH=/opt/bin:/opt/docker/sbin:/usr/bin
export LD_LIBRARY_PATH=/opt/docker/lib/${hostArchitecture().triplet}
export HTTP_PROXY=${gatewayUrl} HTTPS_PROXY=${gatewayUrl}
`;

const containerdSettings = {
  version: 3,
  disabled_plugins: ['cri.v1.images', 'cri.v1.runtime', 'grpc.v1.cri', 'nri.v1.nri'].map((id) => `io.containerd.${id}`),
  grpc: { address: containerdSocket },
  debug: { level: 'error' },
};

const dockerdSettings = {
  hosts: [`unix:///run/sockets/${builderSockets.dockerd}`],
  group: 'root',
  'log-level': 'error',
  containerd: containerdSocket,
  // ContainerdClient works in this namespace.
  'containerd-namespace': 'k8s.io',
  features: { 'containerd-snapshotter': true, cdi: false },
  // The service trims the cache, at a time when no load needs its blobs.
  builder: { gc: { enabled: false } },
  // BuildKit needs the default bridge to exist, but build-step.sh connects nothing to it.
  iptables: false,
  ip6tables: false,
  'ip-forward': false,
  'ip-masq': false,
  'userland-proxy': false,
};

/** Returns what `--add-host NAME:host-gateway` means: the address at which the node reaches the host. */
function hostAddresses(hosts: string): readonly string[] {
  return /^([\d.]+)\s.*\bhost\.docker\.internal\b/m.exec(hosts)?.slice(1) ?? [];
}

export function engineFiles(settings: EngineSettings): BuilderFiles {
  // As on a node, the cluster's registry comes first, then the mirrors, and then the image's registry. While the
  // cluster is offline, the proxy refuses the last.
  const registries = Object.entries(hostsFiles({ own: gatewayUrl, mirrors: settings.mirrors, offline: false }));
  return {
    ...Object.fromEntries(registries.map(([file, text]) => [`/etc/docker/certs.d/${file}`, text])),
    '/etc/docker/daemon.json': JSON.stringify({
      ...dockerdSettings,
      'host-gateway-ips': hostAddresses(settings.hosts),
    }),
    '/etc/containerd/config.toml': stringify(containerdSettings),
    '/etc/environment': environment(),
    '/etc/passwd': 'root:x:0:0::/root:/bin/sh\n',
    '/etc/group': 'root:x:0:\n',
    '/etc/hosts': '127.0.0.1 localhost\n',
    '/etc/node-hosts': settings.hosts,
    ...(settings.networkNotice !== undefined && { '/etc/network-notice': `coxswain: ${settings.networkNotice}\n` }),
    '/etc/resolv.conf': settings.resolvConf,
    '/etc/spec-edits.sed': settings.specEdits.join('\n'),
    ...(!settings.substitutesRoot && { '/etc/user-switches.bpf': userSwitchFilter(process.arch) }),
    '/etc/ssl/certs/ca-certificates.crt': settings.cas,
    '/opt/bin/runc': settings.stepScript,
  };
}
