import path from 'node:path';
import { listDirectory, readValue } from '../../host/proc.ts';
import { isCopyOf } from '../../host/state-directory.ts';
import { stateFiles } from '../../state/layout.ts';

/**
 * The VMs that belong to a cluster. All clusters and the user's own `vagrant up` share one Vagrant directory, so a VM's
 * name does not show who created it.
 */
export class OwnedVms {
  readonly #stateDirectory: string;
  readonly #machines: string;
  constructor(stateDirectory: string, vagrantDirectory: string) {
    this.#stateDirectory = stateDirectory;
    const data = path.resolve(vagrantDirectory, process.env['VAGRANT_DOTFILE_PATH'] ?? '.vagrant');
    this.#machines = path.join(data, 'machines');
  }

  /** Whether the cluster has got as far as running `vagrant up`. */
  get mayExist(): boolean {
    return [stateFiles.vms, stateFiles.sshConfig].some((file) => file.existsIn(this.#stateDirectory));
  }

  /** The names of all VMs that the Vagrant directory has an ID for, including those that the Vagrantfile omits now. */
  get known(): readonly string[] {
    return listDirectory(this.#machines).filter((name) => this.#idOf(name) !== '');
  }

  #idOf(name: string): string {
    const directory = path.join(this.#machines, name);
    return listDirectory(directory)
      .map((provider) => readValue(path.join(directory, provider, 'id')))
      .join('');
  }

  /** Returns those of the existing VMs that this cluster has created. */
  select(existing: readonly string[]): readonly string[] {
    const record = stateFiles.vms.read(this.#stateDirectory);
    // Release 2.0.0 wrote only the SSH settings, after "vagrant up" had succeeded.
    if (record === undefined) return this.mayExist ? existing : [];
    const { stateDirectory, ids } = record;
    if (isCopyOf(this.#stateDirectory, stateDirectory)) return [];
    return existing.filter((name) => ids[name] === '' || ids[name] === this.#idOf(name));
  }

  /** Records the VMs that exist, and those that are about to be created. */
  async record(existing: readonly string[], planned: readonly string[] = []): Promise<void> {
    const ids: Record<string, string> = {};
    for (const name of [...planned, ...existing]) ids[name] = existing.includes(name) ? this.#idOf(name) : '';
    await stateFiles.vms.write(this.#stateDirectory, { stateDirectory: this.#stateDirectory, ids });
  }
}
