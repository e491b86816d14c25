/** As in CoreDNS, the host names of `forward` are resolved once, when a configuration takes effect. */
import { lookup, Resolver } from 'node:dns/promises';
import { parseIp } from '../../../base/ip-address.ts';
import { CorefileError } from '../corefile/corefile-error.ts';
import type { ForwardOptions, Upstream } from '../corefile/forward-options.ts';
import type { ServerConfig } from '../corefile/server-config.ts';

const resolverTimeoutMs = 2000;

async function addressesOf(name: string, resolvers: readonly Upstream[]): Promise<readonly string[]> {
  if (resolvers.length === 0) return (await lookup(name, { all: true }).catch(() => [])).map(({ address }) => address);
  const resolver = new Resolver({ timeout: resolverTimeoutMs, tries: 1 });
  resolver.setServers(
    resolvers.map(({ address, port }) => `${address.includes(':') ? `[${address}]` : address}:${port}`),
  );
  const lookups = [resolver.resolve4(name), resolver.resolve6(name)];
  return (await Promise.all(lookups.map((addresses) => addresses.catch(() => [])))).flat();
}

async function resolveForward(config: ServerConfig, options: ForwardOptions): Promise<ForwardOptions> {
  const resolve = async (upstream: Upstream): Promise<readonly Upstream[]> => {
    if (parseIp(upstream.address) !== undefined) return [upstream];
    const addresses = await addressesOf(upstream.address, options.resolvers);
    if (addresses.length === 0) {
      throw new CorefileError(
        config,
        `forward: "${upstream.address}" is no file, and as a host name it has no address`,
      );
    }
    return addresses.map((address) => ({ ...upstream, address }));
  };
  return { ...options, to: (await Promise.all(options.to.map(resolve))).flat() };
}

/** Throws CorefileError for a name without an address. */
export async function resolveUpstreams(config: ServerConfig): Promise<ServerConfig> {
  return { ...config, forward: await Promise.all(config.forward.map((options) => resolveForward(config, options))) };
}
