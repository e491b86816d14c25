import type { ApiClient, ClientDependencies } from '../../client/api-client.ts';
import type { connectClient } from '../../client/connect-client.ts';
import type { ClientConfig } from '../../client/kubeconfig.ts';
import type { Node } from '../../generated/types/core-v1.ts';
import type { ReadKubelet } from './scraper.ts';

export interface KubeletAccess {
  /** Node address types, in order of preference. */
  readonly addressTypes: readonly string[];
  readonly port: number;
  /** Use the port in the node's status where there is one. */
  readonly useStatusPort: boolean;
  /** Do not verify serving certificates. */
  readonly insecure: boolean;
  /** A PEM file. Defaults to the API server's CA. */
  readonly caPath: string | undefined;
}

const deadlineMs = 10_000;

/** Returns https://ADDRESS:PORT of a node's kubelet. Throws when the node has no address of the given types. */
export function kubeletUrl({ metadata, status }: Node, { addressTypes, port, useStatusPort }: KubeletAccess): string {
  const address = addressTypes
    .map((type) => status?.addresses?.find((row) => row.type === type)?.address)
    .find((text) => text !== undefined);
  if (address === undefined)
    throw new Error(`node ${metadata.name} has no address of the types ${addressTypes.join(', ')}`);
  const host = address.includes(':') ? `[${address}]` : address;
  return `https://${host}:${(useStatusPort ? status?.daemonEndpoints?.kubeletEndpoint?.Port : undefined) ?? port}`;
}

/**
 * Scrapes kubelets with the credentials of `config`, over one connection each. The connection is closed when the signal
 * of the node's first request aborts, so that signal must last as long as the node.
 */
export function kubeletReader(
  config: ClientConfig,
  access: KubeletAccess,
  { connect, ...deps }: ClientDependencies & { readonly connect: typeof connectClient },
): ReadKubelet {
  const clients = new Map<string, ApiClient>();
  return (node, signal) => {
    const server = kubeletUrl(node, access);
    const name = node.metadata.name ?? '';
    let client = clients.get(name);
    if (client === undefined)
      signal.addEventListener(
        'abort',
        () => {
          clients.get(name)?.close();
          clients.delete(name);
        },
        { once: true },
      );
    if (client?.config.server !== server) {
      client?.close();
      const { caPath, insecure } = access;
      const ca = caPath === undefined ? config.ca : ({ kind: 'file', path: caPath } as const);
      client = connect(
        { ...config, server, ...(ca !== undefined && { ca }), ...(insecure && { insecureSkipVerify: true }) },
        deps,
      );
      clients.set(name, client);
    }
    return client.raw<string>('GET', '/metrics/resource', undefined, { signal, deadlineMs, accept: 'text/plain' });
  };
}
