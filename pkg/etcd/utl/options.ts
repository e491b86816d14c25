import type { OptionRow } from '../../base/options.ts';

/** Flags are upstream's. */
export const writeOut: OptionRow = {
  name: 'write-out',
  short: 'w',
  type: 'string',
  default: 'simple',
  description: 'Output format: simple, json, fields or table.',
};

export const restoreOptions: readonly OptionRow[] = [
  { name: 'data-dir', type: 'string', description: 'Directory to create; must be empty or missing. Required.' },
  {
    name: 'wal-dir',
    type: 'string',
    description: 'Directory for the WAL, if not in the data directory. The member needs the same --wal-dir.',
  },
  {
    name: 'name',
    type: 'string',
    default: 'default',
    description: 'Name of the member that starts from the directory.',
  },
  {
    name: 'initial-cluster',
    type: 'list',
    default: 'default=http://localhost:2380',
    description:
      'All members of the new cluster: name=peer-url, comma-separated. Each needs its own directory from the same snapshot.',
  },
  {
    name: 'initial-cluster-token',
    type: 'string',
    default: 'etcd-cluster',
    description: 'Initial cluster token. The member must use the same one.',
  },
  {
    name: 'initial-advertise-peer-urls',
    type: 'list',
    default: 'http://localhost:2380',
    description: 'Peer URLs of this member, the same as in --initial-cluster.',
  },
  {
    name: 'skip-hash-check',
    type: 'bool',
    default: 'false',
    description: 'Accept a file without a SHA-256 at the end, copied from a data directory (member/snap/db).',
  },
  {
    name: 'bump-revision',
    type: 'int',
    default: '0',
    description: 'Added to the revision, so that it is higher than any that clients have seen. Needs --mark-compacted.',
  },
  {
    name: 'mark-compacted',
    type: 'bool',
    default: 'false',
    description: 'Compact all earlier revisions, so that old watches end and clients list again.',
  },
  {
    name: 'initial-memory-map-size',
    type: 'int',
    default: '10737418240',
    description: 'The file is read in pieces, not mapped.',
    ignored: true,
  },
  writeOut,
];

export const statusOptions: readonly OptionRow[] = [writeOut];

export const hashOptions: readonly OptionRow[] = [
  { name: 'rev', type: 'int', default: '0', description: 'Hash the changes up to this revision; 0 is the latest.' },
  writeOut,
];
