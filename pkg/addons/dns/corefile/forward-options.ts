import { parseIp } from '../../../base/ip-address.ts';
import { argumentsOf, durationArgument, noArguments, numberArgument, readBlockOptions, zoneList } from './arguments.ts';
import type { Line } from './blocks.ts';
import { CorefileError } from './corefile-error.ts';

export interface Upstream {
  readonly address: string;
  readonly port: number;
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
  });
  return options;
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
  const address = addressAndPort(text);
  if (address !== undefined) return [address];
  const servers = readNameservers(text);
  if (servers === undefined)
    throw new CorefileError(
      line,
      `"${target}" is neither an address nor a file with name servers; host names of resolvers are not supported`,
    );
  return servers
    .map((server) => ({ address: server.replace(/%.*$/, ''), port: defaultPort }))
    .filter(({ address: found }) => parseIp(found) !== undefined);
}

function addressAndPort(text: string): Upstream | undefined {
  if (parseIp(text) !== undefined) return { address: text, port: defaultPort };
  const [, bracketed, plain, port] = /^(?:\[([^\]]+)\]|([^:]+))(?::(\d{1,5}))?$/.exec(text) ?? [];
  const address = bracketed ?? plain ?? '';
  const number = port === undefined ? defaultPort : Number(port);
  return parseIp(address) === undefined || number < 1 || number > 65_535 ? undefined : { address, port: number };
}
