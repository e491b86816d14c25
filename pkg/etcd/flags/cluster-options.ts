import type { OptionRow } from '../../base/options.ts';

/** The flags for bootstrapping, joining, checking and recovering a cluster. */
export const clusterOptions: readonly OptionRow[] = [
  {
    name: 'initial-advertise-peer-urls',
    type: 'list',
    default: 'http://localhost:2380',
    description: 'Peer URLs of this member, the same as in --initial-cluster.',
  },
  {
    name: 'initial-cluster',
    type: 'list',
    default: 'default=http://localhost:2380',
    description: 'All initial members: name=peer-url, comma-separated. Ignored when the member has data.',
  },
  {
    name: 'initial-cluster-state',
    type: 'string',
    default: 'new',
    description:
      '"new" to bootstrap a cluster, "existing" to join the one to which "member add" has added this member. Ignored when the member has data.',
  },
  {
    name: 'initial-cluster-token',
    type: 'string',
    default: 'etcd-cluster',
    description: 'Initial cluster token. It is part of the IDs, so that clusters with the same URLs do not mix.',
  },
  {
    name: 'restored-bump-revision',
    type: 'int',
    default: '0',
    description:
      "Coxswain only: if nonzero, a restored cluster continues after every revision that clients may have seen, even if the same snapshot is restored repeatedly. At least this number is added, and more as time passes. Earlier revisions are compacted, as with etcdutl's --bump-revision and --mark-compacted. Must be the same on all members.",
  },
  {
    name: 'strict-reconfig-check',
    type: 'bool',
    default: 'true',
    description: 'Reject membership changes that could cause quorum loss.',
  },
  { name: 'max-learners', type: 'int', description: 'Maximum number of learners.' },
  {
    name: 'experimental-max-learners',
    type: 'int',
    default: '1',
    description: 'Deprecated name of the flag without "experimental-".',
  },
  {
    name: 'force-new-cluster',
    type: 'bool',
    default: 'false',
    description:
      'Disaster recovery: create a single-member cluster from the data of this member. The former members must never start again.',
  },
  {
    name: 'experimental-initial-corrupt-check',
    type: 'bool',
    default: 'false',
    description:
      "Compare the data with the other members' before serving; also --feature-gates=InitialCorruptCheck=true.",
  },
  {
    name: 'corrupt-check-time',
    type: 'duration',
    description: "Interval at which the leader compares all members' data; 0 disables it.",
  },
  {
    name: 'experimental-corrupt-check-time',
    type: 'duration',
    default: '0s',
    description: 'Deprecated name of the flag without "experimental-".',
  },
  {
    name: 'experimental-compact-hash-check-enabled',
    type: 'bool',
    default: 'false',
    description:
      "Let the leader compare all members' data as of the last compaction; also --feature-gates=CompactHashCheck=true.",
  },
  {
    name: 'compact-hash-check-time',
    type: 'duration',
    description: 'Interval of the comparison as of the last compaction.',
  },
  {
    name: 'experimental-compact-hash-check-time',
    type: 'duration',
    default: '1m',
    description: 'Deprecated name of the flag without "experimental-".',
  },
  {
    name: 'feature-gates',
    type: 'list',
    description: 'InitialCorruptCheck and CompactHashCheck, as Name=true; others have no effect.',
  },
];
