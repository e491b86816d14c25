import { existsSync } from 'node:fs';
import { mkdir, readlink, rm, symlink } from 'node:fs/promises';
import path from 'node:path';
import { listDirectory, readValue } from '../../host/proc.ts';
import { removePath } from '../../host/removal.ts';
import { isCopyOf } from '../../host/state-directory.ts';
import { stateFiles } from '../../model/state/layout.ts';

/** Returns the directory of the Vagrantfile. */
export const vagrantDirectory = (deployDirectory: string): string => path.join(deployDirectory, '..', 'vagrant');

const machinesIn = (data: string): string => path.join(data, 'machines');

function idOf(machines: string, name: string): string {
  return listDirectory(path.join(machines, name))
    .map((provider) => readValue(path.join(machines, name, provider, 'id')))
    .join('');
}

function namesWithId(machines: string): readonly string[] {
  return listDirectory(machines).filter((name) => idOf(machines, name) !== '');
}

/**
 * The VMs that belong to a cluster. Their IDs and keys are in the state directory, because an update deletes the
 * installation. Its `.vagrant` links to them, so other clusters and the user's own `vagrant up` see the same VMs, and a
 * VM's name does not show who created it.
 */
export class OwnedVms {
  readonly #stateDirectory: string;
  readonly #own: string;
  readonly #shared: string;
  constructor(stateDirectory: string, directory: string) {
    this.#stateDirectory = stateDirectory;
    this.#own = stateFiles.vagrantData.pathIn(stateDirectory);
    this.#shared = path.resolve(directory, process.env['VAGRANT_DOTFILE_PATH'] ?? '.vagrant');
  }

  /** Vagrant's data directory. A cluster has its own only after `adopt`. */
  get data(): string {
    return existsSync(this.#own) ? this.#own : this.#shared;
  }

  get #machines(): string {
    return machinesIn(this.data);
  }

  /** Gives the cluster its own data directory, and links to it unless the installation has other VMs. */
  async adopt(): Promise<void> {
    if (process.env['VAGRANT_DOTFILE_PATH'] !== undefined) return;
    const link = machinesIn(this.#shared);
    const isFirstStart = !existsSync(this.#own);
    await mkdir(machinesIn(this.#own), { recursive: true, mode: 0o700 });
    if (!isFirstStart && namesWithId(link).length > 0) return;
    // The installation may be read-only.
    await rm(link, { recursive: true, force: true })
      .then(() => mkdir(this.#shared, { recursive: true }))
      .then(() => symlink(machinesIn(this.#own), link, 'junction'))
      .catch(() => undefined);
  }

  /** Removes the cluster's data directory, unless the user has created a VM through the link. */
  async release(): Promise<void> {
    const link = machinesIn(this.#shared);
    const isLinked = (await readlink(link).catch(() => '')) === machinesIn(this.#own);
    if (isLinked && this.known.length > 0) return;
    if (isLinked) await rm(link);
    for (const directory of [`${this.#own}.new`, this.#own]) await removePath(directory);
  }

  /** Whether the cluster has got as far as running `vagrant up`. */
  get mayExist(): boolean {
    return [stateFiles.vms, stateFiles.sshConfig].some((file) => file.existsIn(this.#stateDirectory));
  }

  /** The names of all VMs that the Vagrant directory has an ID for, including those that the Vagrantfile omits now. */
  get known(): readonly string[] {
    return namesWithId(this.#machines);
  }

  /** Returns those of the existing VMs that this cluster has created. */
  select(existing: readonly string[]): readonly string[] {
    const record = stateFiles.vms[this.data === this.#own ? 'readUnlessDamaged' : 'read'](this.#stateDirectory);
    // Without the record, the SSH settings show that "vagrant up" has succeeded for this cluster.
    if (record === undefined) return this.mayExist ? existing : [];
    const { stateDirectory, ids } = record;
    if (isCopyOf(this.#stateDirectory, stateDirectory)) return [];
    return existing.filter((name) => ids[name] === '' || ids[name] === idOf(this.#machines, name));
  }

  /** Records the VMs that exist, and those that are about to be created. */
  async record(existing: readonly string[], planned: readonly string[] = []): Promise<void> {
    const ids: Record<string, string> = {};
    for (const name of [...planned, ...existing]) ids[name] = existing.includes(name) ? idOf(this.#machines, name) : '';
    await stateFiles.vms.write(this.#stateDirectory, { stateDirectory: this.#stateDirectory, ids });
  }
}
