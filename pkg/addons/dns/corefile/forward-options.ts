import { parseIp } from '../../../base/ip-address.ts';
import { rcodes } from '../message.ts';
import { argumentsOf, durationArgument, noArguments, numberArgument, readBlockOptions, zoneList } from './arguments.ts';
import type { Line } from './blocks.ts';
import { CorefileError } from './corefile-error.ts';

export interface Upstream {
  /** A host name is replaced with its addresses before the configuration takes effect. */
  readonly address: string;
  readonly port: number;
  /** The source address of queries. */
  readonly localAddress?: string;
}

export interface ForwardOptions {
  readonly from: readonly string[];
  /** Empty if a file such as /etc/resolv.conf names none, as on a host without a network. */
  readonly to: readonly Upstream[];
  readonly except: readonly string[];
  readonly transport: 'same as query' | 'prefer udp' | 'force tcp';
  readonly policy: 'random' | 'round_robin' | 'sequential';
  /** Consecutive failed checks after which an upstream is tried last; 0: never. */
  readonly failsMax: number;
  readonly checkEveryMs: number;
  /** 0: no limit. */
  readonly concurrentMax: number;
  readonly readTimeoutMs: number;
  /** The servers that resolve the host names of `to`. If empty, the system's resolver does. */
  readonly resolvers: readonly Upstream[];
  /** Response codes after which the next upstream is tried. */
  readonly failover: readonly string[];
  /** Response codes, and NODATA, after which the query goes to the next `forward`. */
  readonly next: readonly string[];
}

const upstreamsMax = 15;
const defaultPort = 53;
const defaults = {
  transport: 'same as query',
  policy: 'random',
  failsMax: 2,
  checkEveryMs: 500,
  concurrentMax: 0,
  readTimeoutMs: 2000,
  resolvers: [],
  failover: [],
  next: [],
} as const;

/**
 * Reads the options of the plugin forward. `readNameservers` returns the addresses in a file such as /etc/resolv.conf;
 * undefined when the file does not exist.
 */
export function forwardOptions(
  line: Line,
  readNameservers: (file: string) => readonly string[] | undefined,
): ForwardOptions {
  const [from = '', ...targets] = argumentsOf(line, 2, Infinity, 'forward ZONE ADDRESS|FILE...');
  const to = targets.flatMap((target) => upstreamsOf(line, target, readNameservers));
  if (to.length > upstreamsMax)
    throw new CorefileError(line, `${to.length} upstreams exceed the maximum of ${upstreamsMax}; remove some`);
  let options: ForwardOptions = { from: zoneList(line, [from], []), to, except: [], ...defaults };
  const set = (change: Partial<ForwardOptions>): void => {
    options = { ...options, ...change };
  };
  readBlockOptions(line, {
    except: (option) =>
      set({ except: [...options.except, ...zoneList(option, argumentsOf(option, 1, Infinity, 'except ZONE...'), [])] }),
    force_tcp: (option) => {
      noArguments(option);
      set({ transport: 'force tcp' });
    },
    prefer_udp: (option) => {
      noArguments(option);
      if (options.transport !== 'force tcp') set({ transport: 'prefer udp' });
    },
    policy: (option) => {
      const [policy = ''] = argumentsOf(option, 1, 1, 'policy random|round_robin|sequential');
      if (policy !== 'random' && policy !== 'round_robin' && policy !== 'sequential')
        throw new CorefileError(option, `"policy ${policy}": the policy must be random, round_robin or sequential`);
      set({ policy });
    },
    max_fails: (option) =>
      set({ failsMax: numberArgument(option, argumentsOf(option, 1, 1, 'max_fails NUMBER')[0] ?? '', 0, 1000) }),
    max_concurrent: (option) =>
      set({
        concurrentMax: numberArgument(
          option,
          argumentsOf(option, 1, 1, 'max_concurrent NUMBER')[0] ?? '',
          0,
          1_000_000,
        ),
      }),
    health_check: (option) =>
      set({ checkEveryMs: durationArgument(option, argumentsOf(option, 1, 1, 'health_check DURATION')[0] ?? '') }),
    read_timeout: (option) =>
      set({ readTimeoutMs: durationArgument(option, argumentsOf(option, 1, 1, 'read_timeout DURATION')[0] ?? '') }),
    resolver: (option) => set({ resolvers: resolverAddresses(option) }),
    source_address: (option) => {
      const [localAddress = ''] = argumentsOf(option, 1, 1, 'source_address IP');
      if (parseIp(localAddress) === undefined)
        throw new CorefileError(option, `"${localAddress}" is not an IP address`);
      set({ to: to.map((upstream) => ({ ...upstream, localAddress })) });
    },
    failover: (option) => {
      const codes = responseCodes(option);
      if (codes.includes('NOERROR')) throw new CorefileError(option, 'NOERROR cannot cause a failover');
      set({ failover: [...options.failover, ...codes] });
    },
    next: (option) => set({ next: [...options.next, ...responseCodes(option)] }),
    next_on_nodata: (option) => {
      noArguments(option);
      set({ next: [...options.next, 'NODATA'] });
    },
    // Each query has a connection of its own, which meets these limits of reused ones.
    expire: (option) => durationArgument(option, argumentsOf(option, 1, 1, 'expire DURATION')[0] ?? ''),
    max_age: (option) => durationArgument(option, argumentsOf(option, 1, 1, 'max_age DURATION')[0] ?? ''),
    max_idle_conns: (option) =>
      numberArgument(option, argumentsOf(option, 1, 1, 'max_idle_conns NUMBER')[0] ?? '', 0, 1_000_000),
  });
  return options;
}

function responseCodes(option: Line): readonly string[] {
  return argumentsOf(option, 1, Infinity, `${option.name} RCODE...`).map((text) => {
    if (Object.hasOwn(rcodes, text.toUpperCase())) return text.toUpperCase();
    throw new CorefileError(option, `"${text}" is not one of ${Object.keys(rcodes).join(', ')}`);
  });
}

function resolverAddresses(option: Line): readonly Upstream[] {
  return argumentsOf(option, 1, Infinity, 'resolver IP[:PORT]...').map((text) => {
    const resolver = hostAndPort(text);
    if (resolver !== undefined && parseIp(resolver.address) !== undefined) return resolver;
    throw new CorefileError(option, `"${text}" is not an IP address with an optional port`);
  });
}

function upstreamsOf(
  line: Line,
  target: string,
  readNameservers: (file: string) => readonly string[] | undefined,
): readonly Upstream[] {
  const scheme = /^([a-z0-9]+):\/\//.exec(target)?.[1] ?? 'dns';
  if (scheme !== 'dns')
    throw new CorefileError(
      line,
      `${target}: forwarding over ${scheme} is not supported; use the address of a resolver for plain DNS`,
    );
  const text = target.replace(/^dns:\/\//, '');
  const host = hostAndPort(text);
  if (host !== undefined && parseIp(host.address) !== undefined) return [host];
  const servers = readNameservers(text);
  if (servers === undefined) {
    if (host !== undefined && /^[\w.-]+$/.test(host.address)) return [host];
    throw new CorefileError(line, `"${target}" is not an address, a host name or a file with name servers`);
  }
  return servers
    .map((server) => ({ address: server.replace(/%.*$/, ''), port: defaultPort }))
    .filter(({ address: found }) => parseIp(found) !== undefined);
}

function hostAndPort(text: string): Upstream | undefined {
  if (parseIp(text) !== undefined) return { address: text, port: defaultPort };
  const [, bracketed, plain, port] = /^(?:\[([^\]]+)\]|([^:]+))(?::(\d{1,5}))?$/.exec(text) ?? [];
  const address = bracketed ?? plain ?? '';
  const number = port === undefined ? defaultPort : Number(port);
  return address === '' || number < 1 || number > 65_535 ? undefined : { address, port: number };
}
