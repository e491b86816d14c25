import type { AcceptedFlags } from '../../base/flags/accepted-flags.ts';

const noBatches = 'changes of endpoints are written immediately';
const noMigration = 'leader migration is not implemented, so two managers could run the same controller';
const localCloud = 'the built-in provider has no configuration';
const attachments = 'attachments are synced when they change';

export const acceptedFlags: AcceptedFlags = {
  harmless: [
    ['cluster-name', 'string', 'kubernetes', localCloud],
    ['allow-untagged-cloud', 'bool', 'false', localCloud],
    ['external-cloud-volume-plugin', 'string', '', 'there are no in-tree cloud volume plugins'],
    ['node-sync-period', 'duration', '0s', 'upstream ignores it too'],
    ['disable-attach-detach-reconcile-sync', 'bool', 'false', attachments],
  ],
  warned: [
    ['cloud-config', 'string', '', localCloud],
    ['configure-cloud-routes', 'bool', 'false', 'node-network configures routes'],
    ['route-reconciliation-period', 'duration', '10s', 'node-network configures routes'],
    ['concurrent-service-syncs', 'int', '1', 'load balancers get their addresses one at a time'],
    ['controller-start-interval', 'duration', '0s', 'all controllers start together'],
    ['controller-shutdown-timeout', 'duration', '10s', 'requests in progress are canceled at shutdown'],
    ['min-resync-period', 'duration', '12h0m0s', 'controllers sync objects when they change, and do not resync'],
    ['attach-detach-reconcile-sync-period', 'duration', '1m0s', attachments, { range: [1000, Infinity] }],
    ['endpoint-updates-batch-period', 'duration', '0s', noBatches],
    ['endpointslice-updates-batch-period', 'duration', '0s', noBatches],
    ['mirroring-endpointslice-updates-batch-period', 'duration', '0s', noBatches],
    [
      'enable-hostpath-provisioner',
      'bool',
      'false',
      'kubernetes.io/host-path provisions nothing; use the default StorageClass',
    ],
    [
      'flex-volume-plugin-dir',
      'string',
      '/usr/libexec/kubernetes/kubelet-plugins/volume/exec/',
      'flexVolumes are not supported; use a CSI driver',
    ],
  ],
  refused: [
    ['cidr-allocator-type', 'string', 'RangeAllocator', 'nodes get their blocks from --cluster-cidr only'],
    ['enable-leader-migration', 'bool', 'false', noMigration],
    ['leader-migration-config', 'string', '', noMigration],
  ],
};
