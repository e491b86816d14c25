/**
 * Release 2.1.0 and older kept the IDs and keys of the VMs in the installation, which an update deletes. Release 2.0.0
 * did not record which VMs are the cluster's.
 */
import { mkdir, readFile, rename, rm, stat } from 'node:fs/promises';
import path from 'node:path';
import { replaceFile, syncDirectory } from '../../base/files/replace-file.ts';
import { stateFiles } from '../model/state/layout.ts';
import { listDirectory } from '../host/proc.ts';
import { removePath } from '../host/removal.ts';
import { OwnedVms, vagrantDirectory } from '../drivers/vagrant/owned-vms.ts';
import type { Migration } from './migration.ts';

async function copySynced(from: string, to: string): Promise<void> {
  const stats = await stat(from);
  if (!stats.isDirectory()) return replaceFile(to, await readFile(from), { mode: stats.mode & 0o777 });
  await mkdir(to, { recursive: true, mode: 0o700 });
  for (const name of listDirectory(from)) await copySynced(path.join(from, name), path.join(to, name));
}

export const moveVagrantData: Migration = {
  async migrate({ stateDirectory, deployDirectory }) {
    const vms = new OwnedVms(stateDirectory, vagrantDirectory(deployDirectory));
    if (!vms.mayExist || stateFiles.vagrantData.existsIn(stateDirectory)) return;
    const { known } = vms;
    if (known.length === 0 || vms.select(known).length < known.length) return;
    await vms.record(known);
    if (process.env['VAGRANT_DOTFILE_PATH'] !== undefined) return;

    const source = path.join(vms.data, 'machines');
    const target = stateFiles.vagrantData.pathIn(stateDirectory);
    await removePath(`${target}.new`);
    await copySynced(source, path.join(`${target}.new`, 'machines'));
    await rename(`${target}.new`, target);
    await syncDirectory(stateDirectory);
    // The installation may be read-only.
    await rm(source, { recursive: true }).catch(() => undefined);
    await vms.adopt();
  },
};
