/** The files of Buildah's root filesystem. Nothing of the host's Buildah or Podman applies. */
import { stringify } from 'smol-toml';
import { shellQuote } from '../../base/shell/quote.ts';
import type { RegistryMirror } from '../config/cluster-settings.ts';
import { mirrorApi } from '../images/outbound/hosts-files.ts';
import type { BuilderFiles } from './builder-sandbox.ts';
import { registryPath, type GatewayEndpoint } from './registry-gateway.ts';

/** Paths in that root filesystem. */
export const builderPaths = {
  storage: '/var/lib/storage',
  runtime: '/run/storage',
  /** The directory of one build. */
  build: '/build',
  /** Buildah derives this name from $TMPDIR and its user ID. */
  cacheMounts: '/build/tmp/buildah-cache-0',
  dockerfile: '/run/build/Dockerfile',
  context: (index: number): string => `/contexts/${index}`,
  secret: (index: number): string => `/run/build/secrets/${index}`,
} as const;

export interface BuildahSettings {
  readonly gateway: GatewayEndpoint;
  /** The registries of which the cluster may have images. */
  readonly clusterRegistries: readonly string[];
  readonly mirrors: readonly RegistryMirror[];
  /** In PEM format. */
  readonly cas: string;
  /** The node's files, from which Buildah makes those of RUN steps. */
  readonly resolvConf: string;
  readonly hosts: string;
  /** The sed commands that adapt a container's config.json to the host. */
  readonly specEdits: readonly string[];
  readonly inUserNamespace: boolean;
  /** The hard limit of this process. */
  readonly openFilesMax: number;
}

/** Buildah expects a mirror's API at /v2, and can only add a path after that. */
export function isUsableMirror(mirror: RegistryMirror): boolean {
  return /^\/v2(\/|$)/.test(mirrorApi(mirror).pathname);
}

/** As on a node, the cluster's registry comes first, then the mirrors, and then the image's registry. */
export function registriesConf(settings: Pick<BuildahSettings, 'gateway' | 'clusterRegistries' | 'mirrors'>): string {
  const { gateway, clusterRegistries } = settings;
  const mirrors = settings.mirrors.filter(isUsableMirror).map((mirror) => {
    const { host, pathname, protocol } = mirrorApi(mirror);
    return { registry: mirror.registry, location: host + pathname.slice('/v2'.length), insecure: protocol === 'http:' };
  });
  const isPlainHttp = (host: string): boolean =>
    /^(localhost|127\.0\.0\.1)(:|$)/.test(host) ||
    mirrors.some(({ location, insecure }) => insecure && location === host);
  const names = new Set([...clusterRegistries, ...mirrors.map(({ registry }) => registry), 'localhost', '127.0.0.1']);
  const registries = [...names].map((name) => ({
    location: name,
    insecure: isPlainHttp(name),
    mirror: [
      ...(clusterRegistries.includes(name)
        ? [{ location: `${gateway.host}/${registryPath(name)}`, insecure: true }]
        : []),
      ...mirrors.filter(({ registry }) => registry === name).map(({ location, insecure }) => ({ location, insecure })),
    ],
  }));
  return stringify({
    'unqualified-search-registries': ['docker.io'],
    'credential-helpers': ['cluster'],
    registry: registries,
  });
}

function storageConf(inUserNamespace: boolean): string {
  // With these features, Buildah would compare whole trees to find what a step has changed. User namespaces lack them.
  const mountopt = inUserNamespace ? '' : 'redirect_dir=off,metacopy=off';
  const { storage: graphroot, runtime: runroot } = builderPaths;
  return stringify({ storage: { driver: 'overlay', graphroot, runroot, options: { overlay: { mountopt } } } });
}

function containersConf(openFilesMax: number): string {
  // Buildah's defaults can be above the hard limits, which only a privileged process may raise. -1 keeps a limit.
  const ulimits = [`nofile=${Math.min(openFilesMax, 2 ** 20)}`, 'nproc=-1'];
  return stringify({
    containers: { host_containers_internal_ip: 'none', default_ulimits: ulimits },
    engine: { cgroup_manager: 'cgroupfs', helper_binaries_dir: ['/opt/bin'] },
    network: { network_backend: 'netavark' },
  });
}

/** Starts the container of a RUN step, with a command that enters its network. To Buildah, that is the host's. */
const runtimeScript = (enterNetwork: string): string => `#!/usr/bin/busybox sh
for arg in "$@"; do
  [ "$previous" != --bundle ] || sed -i -f /etc/spec-edits.sed "$arg/config.json"
  previous=$arg
done
exec ${enterNetwork} crun --root=/run/crun --cgroup-manager=disabled "$@"
`;

/** Asks the gateway, so that the user's own helpers run only for the registries that a build uses. */
const credentialHelper = `#!/usr/bin/busybox sh
exec wget -Y off -q -O - "$HTTP_PROXY/logins/$(cat)"
`;

export function buildahFiles(settings: BuildahSettings): BuilderFiles {
  const { host, username, password } = settings.gateway;
  const proxy = `http://${username}:${password}@${host}`;
  const variables = {
    HOME: '/root',
    TMPDIR: `${builderPaths.build}/tmp`,
    XDG_RUNTIME_DIR: '/run',
    HTTP_PROXY: proxy,
    HTTPS_PROXY: proxy,
    // Without root, Buildah would look elsewhere.
    CONTAINERS_STORAGE_CONF: '/etc/containers/storage.conf',
  };
  return {
    '/etc/environment': Object.entries(variables)
      .map(([name, value]) => `export ${name}=${shellQuote(value)}\n`)
      .join(''),
    '/etc/passwd': 'root:x:0:0::/root:/bin/sh\n',
    '/etc/resolv.conf': settings.resolvConf,
    '/etc/hosts': settings.hosts,
    '/etc/spec-edits.sed': settings.specEdits.join('\n'),
    '/etc/ssl/certs/ca-certificates.crt': settings.cas,
    '/etc/containers/containers.conf': containersConf(settings.openFilesMax),
    '/etc/containers/policy.json': JSON.stringify({ default: [{ type: 'insecureAcceptAnything' }] }),
    '/etc/containers/registries.conf': registriesConf(settings),
    '/etc/containers/storage.conf': storageConf(settings.inUserNamespace),
    '/opt/bin/crun-on-node': runtimeScript('nsenter --net=/run/network'),
    // Buildah's own --network=none needs netavark.
    '/opt/bin/crun-isolated': runtimeScript(`unshare --net sh -c 'ip link set lo up && exec "$@"' sh`),
    '/opt/bin/docker-credential-cluster': credentialHelper,
    // Buildah requires this program, but runs it only to create networks.
    '/opt/bin/netavark': '#!/usr/bin/busybox false\n',
  };
}
