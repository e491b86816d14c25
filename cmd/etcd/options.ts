import type { OptionRow } from '../../pkg/base/options.ts';
import { acceptedRows } from '../../pkg/base/accepted-flags.ts';
import { acceptedFlags } from './accepted-options.ts';
import { clientOptions } from './client-options.ts';
import { clusterOptions } from './cluster-options.ts';

/**
 * The flags of a member. Names and defaults are upstream's, except for snapshot-count and the address family of
 * localhost.
 */
export const etcdOptions: readonly OptionRow[] = [
  ...grouped('Clustering', clusterOptions),
  ...clientOptions,
  ...acceptedRows(acceptedFlags),
  {
    name: 'config-file',
    group: 'Member',
    type: 'string',
    prose: 'YAML file with all settings; flags and variables besides it are ignored.',
  },
  ...grouped('Member', [
    {
      name: 'name',
      type: 'string',
      default: 'default',
      prose: 'Name of this member; one of the names in --initial-cluster.',
    },
    { name: 'data-dir', type: 'string', prose: 'Directory of the log and the snapshots; NAME.etcd when not given.' },
    {
      name: 'wal-dir',
      type: 'string',
      prose: 'Directory of the log alone, such as on a faster disk; in the data directory when not given.',
    },
    {
      name: 'unsafe-no-fsync',
      type: 'bool',
      default: 'false',
      prose: 'Do not wait for the disk. For tests: a loss of power can lose or corrupt the data.',
    },
    {
      name: 'listen-client-urls',
      type: 'list',
      default: 'http://localhost:2379',
      prose: 'URLs to serve clients at, with gRPC and HTTP.',
    },
    {
      name: 'advertise-client-urls',
      type: 'list',
      default: 'http://localhost:2379',
      prose: 'Client URLs that the member list shows.',
    },
    {
      name: 'listen-peer-urls',
      type: 'list',
      default: 'http://localhost:2380',
      prose: 'URLs to serve the other members at.',
    },
    {
      name: 'listen-metrics-urls',
      group: 'Profiling and Monitoring',
      type: 'list',
      prose: 'Additional URLs for /health, /livez, /readyz, /metrics and /version.',
    },
    { name: 'cert-file', group: 'Security', type: 'string', prose: 'Certificate for https client URLs.' },
    { name: 'key-file', group: 'Security', type: 'string', prose: 'Its key.' },
    {
      name: 'client-cert-auth',
      group: 'Security',
      type: 'bool',
      default: 'false',
      prose: 'Serve only clients with a certificate of --trusted-ca-file.',
    },
    { name: 'trusted-ca-file', group: 'Security', type: 'string', prose: 'Authority of client certificates.' },
    {
      name: 'peer-cert-file',
      group: 'Security',
      type: 'string',
      prose: 'Certificate for connections with other members, as server and as client.',
    },
    { name: 'peer-key-file', group: 'Security', type: 'string', prose: 'Its key.' },
    {
      name: 'peer-client-cert-auth',
      group: 'Security',
      type: 'bool',
      default: 'false',
      prose: 'Accept only members with a certificate of --peer-trusted-ca-file.',
    },
    {
      name: 'peer-trusted-ca-file',
      group: 'Security',
      type: 'string',
      prose: "Authority of the members' certificates.",
    },
    {
      name: 'snapshot-count',
      type: 'int',
      default: '10000',
      prose: 'Least number of log entries between two snapshots; a start replays those since the last one.',
    },
    {
      name: 'experimental-snapshot-catchup-entries',
      type: 'int',
      default: '5000',
      prose: 'Log entries to keep before a snapshot, for members that are slightly behind.',
    },
    {
      name: 'heartbeat-interval',
      type: 'int',
      default: '100',
      prose: 'Milliseconds between heartbeats of the leader.',
    },
    {
      name: 'election-timeout',
      type: 'int',
      default: '1000',
      prose: 'Milliseconds without a leader before an election.',
    },
    { name: 'pre-vote', type: 'bool', default: 'true', prose: 'Ask before an election whether it could be won.' },
    { name: 'max-txn-ops', type: 'int', default: '128', prose: 'Operations in one transaction.' },
    { name: 'max-request-bytes', type: 'int', default: '1572864', prose: 'Bytes of one request.' },
    {
      name: 'quota-backend-bytes',
      type: 'int',
      default: '0',
      prose:
        'Limit for the estimated size of a snapshot in bytes, past versions included, beyond which puts are refused; 0 is 2 GiB, a negative value disables it.',
    },
    {
      name: 'auto-compaction-mode',
      group: 'Clustering',
      type: 'string',
      default: 'periodic',
      prose: '"periodic" or "revision".',
    },
    {
      name: 'auto-compaction-retention',
      group: 'Clustering',
      type: 'string',
      default: '0',
      prose: 'History to keep: a duration (or hours) or a number of revisions; 0 disables compaction.',
    },
    {
      name: 'experimental-watch-progress-notify-interval',
      type: 'duration',
      default: '10m',
      prose: 'Time without events after which a watcher gets a progress notification, if it has requested them.',
    },
    {
      name: 'snapshot-catchup-entries',
      type: 'int',
      prose: 'Present name of --experimental-snapshot-catchup-entries.',
    },
    {
      name: 'watch-progress-notify-interval',
      type: 'duration',
      prose: 'Present name of --experimental-watch-progress-notify-interval.',
    },
    { name: 'log-level', group: 'Logging', type: 'string', default: 'info', prose: 'debug, info, warn or error.' },
  ]),
];

function grouped(group: string, rows: readonly OptionRow[]): OptionRow[] {
  return rows.map((row) => ({ group, ...row }));
}
