/**
 * Releases up to 2.5.0 could run three components of the control plane in one process. A saved cluster gets this
 * release's images, which lack that command, so the manifest is split before the node boots. `kubeadm upgrade` does
 * the rest.
 */
import { lstatSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { replaceFile } from '../../base/files/replace-file.ts';
import { pathOnDisk } from '../model/state/node-disk.ts';
import { splitAllInOneManifests, type ManifestFiles } from '../../kubeadm/upgrade/migrations/all-in-one-manifests.ts';
import { kubeadmConfigFile } from '../modes/kubeadm/join-token.ts';
import { editOnDisk, plainPathOnDisk } from './edit-on-disk.ts';
import type { Migration } from './migration.ts';

function manifestsOnDisk(disk: string): ManifestFiles {
  return {
    async readIfExists(file) {
      const onHost = plainPathOnDisk(disk, file);
      return onHost !== undefined && lstatSync(onHost).isFile() ? readFile(onHost, 'utf8') : undefined;
    },
    // Each file is written beside one that was read.
    write: (file, text) => replaceFile(pathOnDisk(disk, file), text, { mode: 0o600 }),
  };
}

export const splitControlPlane: Migration = {
  async migrateDisk(disk) {
    await splitAllInOneManifests(manifestsOnDisk(disk));
    await editOnDisk(disk, kubeadmConfigFile, (config) => config.replace(/\bAllInOne(?="?: )/, 'SingleEtcdMember'));
  },
};
