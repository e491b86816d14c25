/**
 * Every kubeadm cluster of release 2.0.0 or older has the same bootstrap token, without an expiration. A start deletes
 * its Secret, but `kubeadm init` and `kubeadm token create` would bring it back from the node's configuration.
 */
import { SystemRandom } from '../../base/random.ts';
import { randomToken } from '../../kubeadm/cluster/tokens.ts';
import { joinTokenFields, kubeadmConfigFile, publicToken } from '../modes/kubeadm/join-token.ts';
import { editOnDisk } from './edit-on-disk.ts';
import type { Migration } from './migration.ts';

function withRandomToken(config: string): string {
  if (!config.includes(publicToken)) return config;
  return config
    .replaceAll(publicToken, randomToken(new SystemRandom()))
    .replace(/^( +ttl:) "?0s"?$/m, `$1 ${joinTokenFields.ttl}`);
}

export const replaceFixedToken: Migration = {
  migrateDisk: (disk) => editOnDisk(disk, kubeadmConfigFile, withRandomToken),
};
