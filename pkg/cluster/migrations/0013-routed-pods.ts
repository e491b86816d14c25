/**
 * Release 2.5.0 and older connected pods to a bridge. This converts their CNI configuration, and the copies that plugins
 * such as Multus have made of it, before the first pod starts. Their node-network restores its own file until
 * `kubeadm upgrade` has replaced it, so that file gets a copy that takes precedence.
 */
import path from 'node:path';
import { listDirectory } from '../host/proc.ts';
import { kubeadmPaths } from '../../kubeadm/config/constants.ts';
import { editOnDisk, plainPathOnDisk } from './edit-on-disk.ts';
import type { Migration } from './migration.ts';

const { cniConfig, kindCniConfig, convertedCniConfig } = kubeadmPaths;
const directory = path.dirname(cniConfig);

function withoutBridge(config: string): string {
  const isOwn = /"cni0".*\/run\/cni-ipam"/s.test(config);
  return isOwn ? config.replace(/"type": *"bridge"/g, '"type": "ptp"') : config;
}

export const routePods: Migration = {
  async migrateDisk(disk) {
    const onHost = plainPathOnDisk(disk, directory);
    if (onHost === undefined) return;
    for (const name of listDirectory(onHost).filter((entry) => /\.conf(list)?$/.test(entry))) {
      const file = path.join(directory, name);
      const isRestored = file === cniConfig || file === kindCniConfig;
      await editOnDisk(disk, file, withoutBridge, isRestored ? path.basename(convertedCniConfig) : name);
    }
  },
};
