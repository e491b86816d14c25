import { OptionError, type Options } from '../base/options.ts';

/** The options of a member's cluster. */
export interface ClusterConfig {
  /** The peer URLs of each initial member, by name. */
  readonly initialCluster: ReadonlyMap<string, readonly string[]>;
  /**
   * `new`: the members of `initialCluster` bootstrap the cluster together. `existing`: this member joins a running
   * cluster.
   */
  readonly initialState: 'new' | 'existing';
  readonly token: string;
  /** Peer URLs of this member. */
  readonly advertisePeerUrls: readonly string[];
  readonly forceNewCluster: boolean;
  readonly strictReconfigCheck: boolean;
  readonly learnersMax: number;
  readonly initialCorruptCheck: boolean;
  /** Interval at which the members' data are compared; 0 disables it. */
  readonly corruptCheckMs: number;
  /** Interval of the cheaper comparison at the last compacted revision; 0 disables it. */
  readonly compactHashCheckMs: number;
}

/**
 * Reads the cluster options. Throws OptionError with the name of the flag. Contradictions with the data directory are
 * reported when that is opened.
 */
export function clusterConfig(options: Options, name: string): ClusterConfig {
  const state = options.string('initial-cluster-state');
  if (state !== 'new' && state !== 'existing')
    throw new OptionError(`--initial-cluster-state: "${state}" must be new or existing`);
  const advertisePeerUrls = options.list('initial-advertise-peer-urls');
  const gates = featureGates(options);
  const learnersMax = currentOrFormer(options, 'max-learners', 'experimental-max-learners', (flag) =>
    options.int(flag),
  );
  if (learnersMax < 0) throw new OptionError('--max-learners must not be negative');
  const compactHashCheck = gates.get('CompactHashCheck') ?? options.bool('experimental-compact-hash-check-enabled');
  return {
    initialCluster: initialCluster(options, name, advertisePeerUrls),
    initialState: state,
    token: options.string('initial-cluster-token'),
    advertisePeerUrls,
    forceNewCluster: options.bool('force-new-cluster'),
    strictReconfigCheck: options.bool('strict-reconfig-check'),
    learnersMax,
    initialCorruptCheck: gates.get('InitialCorruptCheck') ?? options.bool('experimental-initial-corrupt-check'),
    corruptCheckMs: currentOrFormer(options, 'corrupt-check-time', 'experimental-corrupt-check-time', (flag) =>
      options.durationMs(flag),
    ),
    compactHashCheckMs: compactHashCheck
      ? currentOrFormer(options, 'compact-hash-check-time', 'experimental-compact-hash-check-time', (flag) =>
          options.durationMs(flag),
        )
      : 0,
  };
}

/** Reads a flag by its current name, or by its deprecated name if only that is set. */
function currentOrFormer<T>(options: Options, name: string, earlier: string, read: (flag: string) => T): T {
  return read(options.has(name) ? name : earlier);
}

const defaultCluster = 'default=http://localhost:2380';

/** Without --initial-cluster the cluster consists of this member. */
function initialCluster(
  options: Options,
  name: string,
  advertised: readonly string[],
): ReadonlyMap<string, readonly string[]> {
  const pairs = options.list('initial-cluster');
  if (pairs.join() === defaultCluster) return new Map([[name, advertised]]);
  const cluster = new Map<string, string[]>();
  for (const pair of pairs) {
    const at = pair.indexOf('=');
    const url = pair.slice(at + 1);
    if (at <= 0 || !URL.canParse(url)) throw new OptionError(`--initial-cluster: "${pair}" is not name=url`);
    cluster.set(pair.slice(0, at), [...(cluster.get(pair.slice(0, at)) ?? []), url]);
  }
  return cluster;
}

/**
 * Checks the flags of a member without data. Throws OptionError when --initial-cluster does not list this member with
 * its advertised peer URLs.
 */
export function requireOwnEntry({ initialCluster: cluster, advertisePeerUrls }: ClusterConfig, name: string): void {
  const own = cluster.get(name);
  if (own === undefined) throw new OptionError(`--initial-cluster has no member "${name}" (the --name of this one)`);
  if ([...own].sort().join() !== [...advertisePeerUrls].sort().join())
    throw new OptionError(
      `--initial-cluster gives ${own.join()} for "${name}", but --initial-advertise-peer-urls is ${advertisePeerUrls.join()}`,
    );
}

/** Upstream has feature gates for two options since 3.6. Other gates have no effect here. */
function featureGates(options: Options): ReadonlyMap<string, boolean> {
  return new Map(
    options.list('feature-gates').map((pair) => {
      const [gate = '', value = ''] = pair.split('=');
      if (value !== 'true' && value !== 'false')
        throw new OptionError(`--feature-gates: "${pair}" is not Name=true or Name=false`);
      return [gate, value === 'true'];
    }),
  );
}
