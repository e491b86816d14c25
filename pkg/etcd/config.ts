import path from 'node:path';
import { type MemoryLimits, processMemoryLimits } from '../base/memory/memory-limits.ts';
import { OptionError, type Options } from '../base/options.ts';
import { clientApiConfig, type ClientApiConfig } from './client-config.ts';
import { clusterConfig, peerCertRule, type ClusterConfig, type PeerCertRule } from './cluster-config.ts';
import type { AutoCompaction } from './server/auto-compaction.ts';
import type { ServerLimits } from './server/etcd-server.ts';

export interface TlsFiles {
  readonly certFile: string | undefined;
  readonly keyFile: string | undefined;
  readonly trustedCaFile: string | undefined;
  readonly clientCertAuth: boolean;
}

export interface MemberConfig {
  readonly name: string;
  readonly cluster: ClusterConfig;
  readonly dataDirectory: string;
  readonly walDirectory: string;
  /** False for --unsafe-no-fsync. */
  readonly syncs: boolean;
  /** The minimum revision bump for restored data (see server/restored-revision.ts). Zero disables it. */
  readonly restoredBumpRevision: number;
  readonly listenPeerUrls: readonly URL[];
  readonly listenClientUrls: readonly URL[];
  readonly listenClientHttpUrls: readonly URL[];
  readonly listenMetricsUrls: readonly URL[];
  readonly advertiseClientUrls: readonly string[];
  readonly clientTls: TlsFiles;
  readonly client: ClientApiConfig;
  readonly peerTls: TlsFiles;
  readonly peerCertRule: PeerCertRule | undefined;
  readonly tickMs: number;
  readonly heartbeatTicks: number;
  readonly electionTicks: number;
  readonly preVote: boolean;
  readonly limits: ServerLimits;
  readonly autoCompaction: AutoCompaction;
  readonly progressIntervalMs: number;
}

const quotaDefaultBytes = 2 * 1024 ** 3;
/** Caps the tick, because the first election and the one after a leader exits wait for a few ticks. */
const tickMsMax = 300;

/** Reads the options of a member. Throws OptionError with the name of the flag. */
export function memberConfig(options: Options, memory = processMemoryLimits()): MemberConfig {
  const name = options.string('name');
  const config: MemberConfig = {
    name,
    cluster: clusterConfig(options, name),
    ...raftTimes(options),
    preVote: options.bool('pre-vote'),
    dataDirectory: options.optional('data-dir') ?? `${name}.etcd`,
    walDirectory:
      options.optional('wal-dir') ?? path.join(options.optional('data-dir') ?? `${name}.etcd`, 'member', 'wal'),
    syncs: !options.bool('unsafe-no-fsync'),
    restoredBumpRevision: notNegative(options, 'restored-bump-revision'),
    listenPeerUrls: urls(options, 'listen-peer-urls'),
    listenClientUrls: urls(options, 'listen-client-urls'),
    listenClientHttpUrls: urls(options, 'listen-client-http-urls'),
    listenMetricsUrls: urls(options, 'listen-metrics-urls'),
    advertiseClientUrls: options.list('advertise-client-urls'),
    clientTls: tlsFiles(options, ''),
    client: clientApiConfig(options),
    peerTls: tlsFiles(options, 'peer-'),
    peerCertRule: peerCertRule(options, tlsFiles(options, 'peer-'), urls(options, 'listen-peer-urls')),
    limits: {
      snapshotCount: options.int('snapshot-count'),
      catchUpEntries: options.int(
        options.has('snapshot-catchup-entries') ? 'snapshot-catchup-entries' : 'experimental-snapshot-catchup-entries',
      ),
      requestBytesMax: options.int('max-request-bytes'),
      txnOpsMax: options.int('max-txn-ops'),
      ...quotas(options.int('quota-backend-bytes'), memory),
    },
    autoCompaction: autoCompaction(options),
    progressIntervalMs: options.durationMs(
      options.has('watch-progress-notify-interval')
        ? 'watch-progress-notify-interval'
        : 'experimental-watch-progress-notify-interval',
    ),
  };
  requireFiles(config);
  return config;
}

/**
 * The whole store is in memory. A member holds it twice while it installs a snapshot, and needs memory to delete keys
 * after the alarm, so the quotas are a fraction of the limits.
 */
function quotas(flag: number, memory: MemoryLimits): Pick<ServerLimits, 'quotaBytes' | 'heapQuotaBytes'> {
  if (flag < 0) return { quotaBytes: Infinity };
  const derived = Math.min(quotaDefaultBytes, memory.heapBytes, Math.floor(memory.availableBytes / 4));
  const heapBytes = Math.min(memory.heapBytes, memory.availableBytes / 2);
  return { quotaBytes: flag > 0 ? flag : derived, heapQuotaBytes: Math.floor(heapBytes / 4) };
}

function raftTimes(options: Options): Pick<MemberConfig, 'tickMs' | 'heartbeatTicks' | 'electionTicks'> {
  const heartbeatMs = options.int('heartbeat-interval');
  const electionMs = options.int('election-timeout');
  if (heartbeatMs <= 0 || electionMs < 5 * heartbeatMs)
    throw new OptionError(
      `--election-timeout must be at least 5 times --heartbeat-interval (${electionMs} ms, ${heartbeatMs} ms)`,
    );
  if (electionMs > 50_000) throw new OptionError('--election-timeout must be at most 50000 ms');
  const heartbeatTicks = Math.ceil(heartbeatMs / tickMsMax);
  const tickMs = heartbeatMs / heartbeatTicks;
  return { tickMs, heartbeatTicks, electionTicks: Math.round(electionMs / tickMs) };
}

function notNegative(options: Options, flag: string): number {
  const value = options.int(flag);
  if (value < 0) throw new OptionError(`--${flag} must not be negative`);
  return value;
}

function urls(options: Options, flag: string): URL[] {
  return options.list(flag).map((text) => {
    const url = URL.canParse(text) ? new URL(text) : undefined;
    if (
      url === undefined ||
      (url.protocol !== 'http:' && url.protocol !== 'https:') ||
      !/^[^/]*\/\/[^/]*:\d+(\/|$)/.test(text)
    )
      throw new OptionError(`--${flag}: "${text}" is not http(s)://host:port`);
    return url;
  });
}

function tlsFiles(options: Options, prefix: string): TlsFiles {
  return {
    certFile: options.optional(`${prefix}cert-file`),
    keyFile: options.optional(`${prefix}key-file`),
    trustedCaFile: options.optional(`${prefix}trusted-ca-file`),
    clientCertAuth: options.bool(`${prefix}client-cert-auth`),
  };
}

/** In upstream, a CA file alone makes a port require certificates. Returns a warning for each that does not here. */
export function unenforcedCaWarnings({ clientTls, peerTls }: MemberConfig): string[] {
  return Object.entries({ '--': clientTls, '--peer-': peerTls })
    .filter(([, files]) => files.trustedCaFile !== undefined && !files.clientCertAuth)
    .map(([prefix]) => `${prefix}trusted-ca-file admits callers without a certificate; add ${prefix}client-cert-auth`);
}

function requireFiles(config: MemberConfig): void {
  const check = (secure: boolean, files: TlsFiles, prefix: string): void => {
    if (!secure) return;
    if (files.certFile === undefined || files.keyFile === undefined)
      throw new OptionError(`https URLs need --${prefix}cert-file and --${prefix}key-file`);
    if (files.clientCertAuth && files.trustedCaFile === undefined)
      throw new OptionError(`--${prefix}client-cert-auth needs --${prefix}trusted-ca-file`);
  };
  check(
    [...config.listenClientUrls, ...config.listenClientHttpUrls, ...config.listenMetricsUrls].some(
      (url) => url.protocol === 'https:',
    ),
    config.clientTls,
    '',
  );
  check(
    config.listenPeerUrls.some((url) => url.protocol === 'https:'),
    config.peerTls,
    'peer-',
  );
}

function autoCompaction(options: Options): AutoCompaction {
  const mode = options.string('auto-compaction-mode');
  const retention = options.string('auto-compaction-retention');
  if (mode === 'revision') return { mode, retention: notNegative(options, 'auto-compaction-retention') };
  if (mode !== 'periodic') throw new OptionError(`--auto-compaction-mode: "${mode}" must be periodic or revision`);
  // A number without a unit is in hours.
  const retentionMs = /^\d+$/.test(retention)
    ? Number(retention) * 3_600_000
    : options.durationMs('auto-compaction-retention');
  if (retentionMs < 0) throw new OptionError('--auto-compaction-retention must not be negative');
  return { mode, retentionMs };
}
