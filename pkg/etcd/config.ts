import path from 'node:path';
import { type MemoryLimits, processMemoryLimits } from '../base/memory/memory-limits.ts';
import { OptionError, type Options } from '../base/options.ts';
import { clientApiConfig, type ClientApiConfig } from './client-config.ts';
import { clusterConfig, type ClusterConfig } from './cluster-config.ts';
import type { AutoCompaction } from './server/auto-compaction.ts';
import type { ServerLimits } from './server/etcd-server.ts';
import { plainUrlWarnings, tlsPolicy, type TlsPolicy } from './tls/tls-policy.ts';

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
  readonly clientTls: TlsPolicy;
  readonly client: ClientApiConfig;
  readonly peerTls: TlsPolicy;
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
  const listenPeerUrls = urls(options, 'listen-peer-urls');
  const listenClientUrls = urls(options, 'listen-client-urls');
  const listenClientHttpUrls = urls(options, 'listen-client-http-urls');
  const listenMetricsUrls = urls(options, 'listen-metrics-urls');
  return {
    name,
    cluster: clusterConfig(options, name),
    ...raftTimes(options),
    preVote: options.bool('pre-vote'),
    dataDirectory: options.optional('data-dir') ?? `${name}.etcd`,
    walDirectory:
      options.optional('wal-dir') ?? path.join(options.optional('data-dir') ?? `${name}.etcd`, 'member', 'wal'),
    syncs: !options.bool('unsafe-no-fsync'),
    restoredBumpRevision: notNegative(options, 'restored-bump-revision'),
    listenPeerUrls,
    listenClientUrls,
    listenClientHttpUrls,
    listenMetricsUrls,
    advertiseClientUrls: options.list('advertise-client-urls'),
    clientTls: tlsPolicy(options, 'client', [...listenClientUrls, ...listenClientHttpUrls, ...listenMetricsUrls]),
    client: clientApiConfig(options),
    peerTls: tlsPolicy(options, 'peer', listenPeerUrls),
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

/** Returns a warning for each port that gives access to the data without the certificates that the flags ask for. */
export function unprotectedPortWarnings(config: MemberConfig): string[] {
  return [
    ...plainUrlWarnings(config.clientTls, [...config.listenClientUrls, ...config.listenClientHttpUrls]),
    ...plainUrlWarnings(config.peerTls, config.listenPeerUrls),
  ];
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
