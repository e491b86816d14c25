import { ClusterError } from '../../model/contracts/cluster-error.ts';
import type { RegistryMirror } from '../../model/config/cluster-settings.ts';
import { hostnameOf, isLoopback } from './host-proxy.ts';

export interface HostsOptions {
  /** The cluster's own registry, which is tried first. */
  readonly own: string;
  /** Sent to `own`, and to mirrors whose URL begins with it. */
  readonly headers?: Readonly<Record<string, string>>;
  readonly mirrors: readonly RegistryMirror[];
  /** If true, the registry that an image names is contacted only when `own` redirects to it. */
  readonly offline: boolean;
}

/** Returns the URL under which containerd expects the API of the registry that an image names, ending in /v2. */
export function registryApi(registry: string): URL {
  const api = new URL(`https://${registry === 'docker.io' ? 'registry-1.docker.io' : registry}/v2`);
  return isLoopback(hostnameOf(api)) && api.port !== '' ? new URL(`http://${registry}/v2`) : api;
}

/** Returns the URL under which a mirror serves the registry API, ending in /v2. Throws for an invalid mirror. */
export function mirrorApi({ registry, url }: RegistryMirror): URL {
  const api = URL.canParse(url) ? new URL(url) : undefined;
  if (api === undefined || !/^https?:$/.test(api.protocol) || !/^\w[\w.-]*(:\d+)?$/.test(registry))
    throw new ClusterError(
      'boot-failed',
      `the mirror of "${registry}" is invalid`,
      'write it as REGISTRY=URL, for example --mirror docker.io=https://mirror.example',
    );
  if (api.username !== '' || api.search !== '')
    throw new ClusterError(
      'boot-failed',
      `the URL of the mirror for ${registry} contains credentials or a query`,
      'remove them; a mirror receives the credentials of the registry that it mirrors',
    );
  const base = api.pathname.replace(/\/+$/, '');
  api.pathname = /\/v2(\/|$)/.test(base) ? base : `${base}/v2`;
  return api;
}

/**
 * Returns containerd's registry configuration, by path below /etc/containerd/certs.d. containerd tries the hosts in
 * order, and then `server`, which defaults to the registry that the image names.
 */
export function hostsFiles({ own, headers = {}, mirrors, offline }: HostsOptions): Readonly<Record<string, string>> {
  const host = (url: string, extra = ''): string => {
    const table = `host.${JSON.stringify(url)}`;
    const sent = url === own || url.startsWith(`${own}/`) ? Object.entries(headers) : [];
    const lines = sent.map(([name, value]) => `    ${name} = ${JSON.stringify(value)}\n`).join('');
    return `[${table}]\n  capabilities = ["pull", "resolve"]\n${extra}${lines && `  [${table}.header]\n${lines}`}`;
  };
  // containerd 1.6 ignores a file that has a server and no host.
  const first = `${offline ? `server = ${JSON.stringify(own)}\n` : ''}${host(own)}`;
  const files: Record<string, string> = { '_default/hosts.toml': first };
  const rows = mirrors.map((mirror) => [`${mirror.registry}/hosts.toml`, mirrorApi(mirror).href] as const);
  for (const [file, url] of new Map(rows.map((row) => [row.join(' '), row])).values())
    files[file] = (files[file] ?? first) + host(url, '  override_path = true\n');
  return files;
}
