import { canonicalIp } from '../../../api/addresses.ts';
import { argumentsOf, durationArgument, noArguments, noLines, readBlockOptions, zoneList } from './arguments.ts';
import type { Block, Line } from './blocks.ts';
import { cacheOptions, type CacheOptions } from './cache-options.ts';
import { CorefileError, type FilePosition } from './corefile-error.ts';
import { forwardOptions, type ForwardOptions } from './forward-options.ts';
import { hostsOptions, type HostsOptions } from './hosts-options.ts';
import { kubernetesOptions, type KubernetesOptions } from './kubernetes-options.ts';
import { listenKey } from './listen-key.ts';
import { rewriteRule, type RewriteRule } from './rewrite-options.ts';

export interface HttpAddress {
  readonly address: string;
  readonly port: number;
}

/**
 * One server block: zones on a port, and the plugins that it enables. The order of plugins in the file has no effect.
 */
export interface ServerConfig extends FilePosition {
  readonly listen: readonly { readonly zone: string; readonly port: number }[];
  readonly bind: readonly string[];
  readonly errors: boolean;
  readonly log: { readonly zones: readonly string[]; readonly classes: readonly string[] } | undefined;
  readonly health: (HttpAddress & { readonly lameduckMs: number }) | undefined;
  readonly ready: HttpAddress | undefined;
  readonly prometheus: HttpAddress | undefined;
  readonly reload: { readonly everyMs: number; readonly jitterMs: number } | undefined;
  readonly loop: boolean;
  readonly loadbalance: boolean;
  readonly rewrite: readonly RewriteRule[];
  readonly cache: CacheOptions | undefined;
  readonly hosts: HostsOptions | undefined;
  readonly kubernetes: KubernetesOptions | undefined;
  readonly forward: readonly ForwardOptions[];
}

export interface ConfigOptions {
  readonly defaultPort: number;
  readonly readNameservers: (file: string) => readonly string[] | undefined;
}

type Change = Partial<ServerConfig>;
type PluginReader = (line: Line, config: ServerConfig, options: ConfigOptions) => Change;

const defaultReloadMs = 30_000;
const reloadMsMin = 2000;

/** All supported plugins. Others are rejected by name. */
const plugins: Readonly<Record<string, PluginReader>> = {
  bind: (line) => ({
    bind: argumentsOf(line, 1, Infinity, 'bind ADDRESS...').map((address) => {
      if (canonicalIp(address) === undefined)
        throw new CorefileError(line, `"${address}" is not an IP address; bind takes IP addresses`);
      return address;
    }),
  }),
  errors: (line) => {
    noArguments(line);
    noLines(line);
    return { errors: true };
  },
  log: (line) => ({ log: logOptions(line) }),
  health: (line) => {
    let lameduckMs = 0;
    readBlockOptions(line, {
      lameduck: (option) => {
        lameduckMs = durationArgument(option, argumentsOf(option, 1, 1, 'lameduck DURATION')[0] ?? '');
      },
    });
    return { health: { ...httpAddress(line, 8080), lameduckMs } };
  },
  ready: (line) => {
    noLines(line);
    return { ready: httpAddress(line, 8181) };
  },
  prometheus: (line) => {
    noLines(line);
    return { prometheus: httpAddress(line, 9153) };
  },
  reload: (line) => {
    noLines(line);
    const [every, jitter] = argumentsOf(line, 0, 2, 'reload [INTERVAL] [JITTER]');
    const everyMs = every === undefined ? defaultReloadMs : durationArgument(line, every);
    if (everyMs !== 0 && everyMs < reloadMsMin)
      throw new CorefileError(line, `the reload interval must be at least 2s, not "${every}"`);
    return {
      reload: {
        everyMs,
        jitterMs: Math.min(jitter === undefined ? everyMs / 2 : durationArgument(line, jitter), everyMs / 2),
      },
    };
  },
  loop: (line) => {
    noArguments(line);
    noLines(line);
    return { loop: true };
  },
  loadbalance: (line) => {
    noLines(line);
    const [policy = 'round_robin'] = argumentsOf(line, 0, 1, 'loadbalance [round_robin]');
    if (policy !== 'round_robin')
      throw new CorefileError(line, `"loadbalance ${policy}" is not supported; use round_robin`);
    return { loadbalance: true };
  },
  rewrite: (line, { rewrite }) => ({ rewrite: [...rewrite, rewriteRule(line)] }),
  cache: (line, config) => ({ cache: cacheOptions(line, zonesOfBlock(config)) }),
  hosts: (line, config) => ({ hosts: hostsOptions(line, zonesOfBlock(config)) }),
  kubernetes: (line, config) => ({ kubernetes: kubernetesOptions(line, zonesOfBlock(config)) }),
  forward: (line, { forward }, { readNameservers }) => ({
    forward: [...forward, forwardOptions(line, readNameservers)],
  }),
};

/** Plugins that may appear more than once in a block. */
const repeatable = new Set(['rewrite', 'forward']);

function zonesOfBlock({ listen }: ServerConfig): readonly string[] {
  return [...new Set(listen.map((row) => row.zone))];
}

function httpAddress(line: Line, defaultPort: number): HttpAddress {
  const [text = ''] = argumentsOf(line, 0, 1, `${line.name} [ADDRESS:PORT]`);
  const [, address = '', port = String(defaultPort)] = /^(.*?)(?::(\d{1,5}))?$/.exec(text) ?? [];
  const bare = address.replace(/^\[(.*)\]$/, '$1');
  if (bare !== '' && bare !== 'localhost' && canonicalIp(bare) === undefined)
    throw new CorefileError(line, `"${text}" is not an address with a port, such as :${defaultPort}`);
  return { address: bare, port: Number(port) };
}

function logOptions(line: Line): ServerConfig['log'] {
  const classes: string[] = [];
  readBlockOptions(line, {
    class: (option) => {
      for (const name of argumentsOf(option, 1, Infinity, 'class success|denial|error|all...')) {
        if (!['success', 'denial', 'error', 'all'].includes(name))
          throw new CorefileError(option, `"${name}" is not a class; use success, denial, error or all`);
        classes.push(name);
      }
    },
  });
  const format = line.args.find((word) => word.includes('{'));
  if (format !== undefined)
    throw new CorefileError(line, `log always writes JSON lines; remove the format "${format}"`);
  return { zones: zoneList(line, line.args, ['']), classes: classes.length === 0 ? ['all'] : classes };
}

/** Converts server blocks to configurations. Throws CorefileError for the first invalid or unsupported line. */
export function serverConfigs(blocks: readonly Block[], options: ConfigOptions): readonly ServerConfig[] {
  const taken = new Map<string, Block>();
  return blocks.map((block) => {
    const listen = block.keys.flatMap((key) => {
      const { zones, port } = listenKey(block, key, options.defaultPort);
      return zones.map((zone) => ({ zone, port }));
    });
    let config: ServerConfig = {
      file: block.file,
      line: block.line,
      listen,
      bind: [],
      errors: false,
      log: undefined,
      health: undefined,
      ready: undefined,
      prometheus: undefined,
      reload: undefined,
      loop: false,
      loadbalance: false,
      rewrite: [],
      cache: undefined,
      hosts: undefined,
      kubernetes: undefined,
      forward: [],
    };
    const seen = new Set<string>();
    for (const line of block.lines) {
      const read = Object.hasOwn(plugins, line.name) ? plugins[line.name] : undefined;
      if (read === undefined)
        throw new CorefileError(
          line,
          `unsupported plugin "${line.name}"; supported plugins: ${Object.keys(plugins).join(', ')}. Remove the line, or use the CoreDNS image`,
        );
      if (seen.has(line.name) && !repeatable.has(line.name))
        throw new CorefileError(line, `${line.name} appears twice in this block; remove one`);
      seen.add(line.name);
      config = { ...config, ...read(line, config, options) };
    }
    // The option `next` leads only to another `forward`.
    const lastForward = config.forward.at(-1);
    if (lastForward !== undefined)
      config = { ...config, forward: config.forward.with(-1, { ...lastForward, next: [] }) };
    for (const { zone, port } of listen) {
      const key = `${zone}:${port} ${config.bind.join(' ')}`;
      const other = taken.get(key);
      if (other !== undefined)
        throw new CorefileError(
          block,
          `the zone "${zone}." on port ${port} is already served by the block at line ${other.line}; remove it from one of them`,
        );
      taken.set(key, block);
    }
    return config;
  });
}
