import type { OptionRow } from '../../base/options.ts';
import { acceptedRows } from '../../base/flags/accepted-flags.ts';
import { acceptedFlags } from './accepted-options.ts';
import { clientOptions } from './client-options.ts';
import { clusterOptions } from './cluster-options.ts';
import { tlsOptions } from './tls-options.ts';

/**
 * The flags of a member. Names and defaults are upstream's, except for snapshot-count and the address family of
 * localhost.
 */
export const etcdOptions: readonly OptionRow[] = [
  ...grouped('Clustering', clusterOptions),
  ...grouped('Security', tlsOptions),
  ...clientOptions,
  ...acceptedRows(acceptedFlags),
  {
    name: 'config-file',
    group: 'Member',
    type: 'string',
    description: 'YAML file with all settings. If it is set, other flags and environment variables are ignored.',
  },
  ...grouped('Member', [
    {
      name: 'name',
      type: 'string',
      default: 'default',
      description: 'Name of this member; one of the names in --initial-cluster.',
    },
    { name: 'data-dir', type: 'string', description: 'Directory for the WAL and snapshots. Defaults to NAME.etcd.' },
    {
      name: 'wal-dir',
      type: 'string',
      description: 'Dedicated directory for the WAL, for example on a faster disk. Defaults to the data directory.',
    },
    {
      name: 'unsafe-no-fsync',
      type: 'bool',
      default: 'false',
      description: 'Disable fsync. For tests only: a power loss can lose or corrupt data.',
    },
    {
      name: 'listen-client-urls',
      type: 'list',
      default: 'http://localhost:2379',
      description: 'URLs to listen on for gRPC and HTTP clients.',
    },
    {
      name: 'listen-client-http-urls',
      type: 'list',
      description: 'URLs to listen on for HTTP clients. If set, --listen-client-urls serve only gRPC.',
    },
    {
      name: 'advertise-client-urls',
      type: 'list',
      default: 'http://localhost:2379',
      description: 'Client URLs to advertise in the member list.',
    },
    {
      name: 'listen-peer-urls',
      type: 'list',
      default: 'http://localhost:2380',
      description: 'URLs to listen on for peer traffic.',
    },
    {
      name: 'listen-metrics-urls',
      group: 'Profiling and Monitoring',
      type: 'list',
      description: 'Additional URLs for /health, /livez, /readyz, /metrics and /version.',
    },
    {
      name: 'snapshot-count',
      type: 'int',
      default: '10000',
      description:
        'Minimum number of log entries between snapshots. Entries since the last snapshot are replayed at startup.',
    },
    {
      name: 'experimental-snapshot-catchup-entries',
      type: 'int',
      default: '5000',
      description: 'Log entries to keep before a snapshot, for members that are slightly behind.',
    },
    {
      name: 'heartbeat-interval',
      type: 'int',
      default: '100',
      description: 'Milliseconds between heartbeats of the leader.',
    },
    {
      name: 'election-timeout',
      type: 'int',
      default: '1000',
      description: 'Milliseconds without a leader before an election.',
    },
    {
      name: 'pre-vote',
      type: 'bool',
      default: 'true',
      description: 'Run a pre-vote before each election, to avoid disrupting the cluster.',
    },
    {
      name: 'max-txn-ops',
      type: 'int',
      default: '128',
      description: 'Maximum number of operations in one transaction.',
    },
    {
      name: 'max-request-bytes',
      type: 'int',
      default: '1572864',
      description: 'Maximum size of one request in bytes.',
    },
    {
      name: 'quota-backend-bytes',
      type: 'int',
      default: '0',
      description:
        'Reject puts when the estimated snapshot size, including history, exceeds this many bytes. 0 means 2 GiB, or less on a host with little memory. A negative value disables the quota.',
    },
    {
      name: 'auto-compaction-mode',
      group: 'Clustering',
      type: 'string',
      default: 'periodic',
      description: '"periodic" or "revision".',
    },
    {
      name: 'auto-compaction-retention',
      group: 'Clustering',
      type: 'string',
      default: '0',
      description: 'History to keep: a duration (or hours) or a number of revisions; 0 disables compaction.',
    },
    {
      name: 'experimental-watch-progress-notify-interval',
      type: 'duration',
      default: '10m',
      description: 'Time without events after which a watcher gets a progress notification, if it has requested them.',
    },
    {
      name: 'snapshot-catchup-entries',
      type: 'int',
      description: 'Current name of --experimental-snapshot-catchup-entries.',
    },
    {
      name: 'watch-progress-notify-interval',
      type: 'duration',
      description: 'Current name of --experimental-watch-progress-notify-interval.',
    },
    {
      name: 'log-level',
      group: 'Logging',
      type: 'string',
      default: 'info',
      description: 'debug, info, warn or error.',
    },
  ]),
];

function grouped(group: string, rows: readonly OptionRow[]): OptionRow[] {
  return rows.map((row) => ({ group, ...row }));
}
