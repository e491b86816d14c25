import { existsSync, readFileSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import path from 'node:path';
import { errorMessage } from '../../../base/errors.ts';
import { replaceFile } from '../../../base/files/replace-file.ts';
import { ClusterError } from '../../contracts/cluster-error.ts';
import { sshConfigFile, vmsFile } from '../../host/owned-files.ts';
import { listDirectory, readValue } from '../../host/proc.ts';
import { isCopyOf } from '../../host/state-directory.ts';

interface VmRecord {
  readonly stateDirectory: string;
  /** The provider's ID of each VM, by name. It is empty while `vagrant up` may be creating the VM. */
  readonly ids: Readonly<Record<string, string>>;
}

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

  get #file(): string {
    return path.join(this.#stateDirectory, vmsFile);
  }

  /** Whether the cluster has got as far as running `vagrant up`. */
  get mayExist(): boolean {
    return existsSync(this.#file) || existsSync(path.join(this.#stateDirectory, sshConfigFile));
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

  #read(): VmRecord {
    try {
      return JSON.parse(readFileSync(this.#file, 'utf8')) as VmRecord;
    } catch (cause) {
      const fix = 'remove the file, and destroy the VMs with "vagrant destroy"';
      throw new ClusterError('bad-file', `cannot read ${this.#file}: ${errorMessage(cause)}`, fix, { cause });
    }
  }

  /** Returns those of the existing VMs that this cluster has created. */
  select(existing: readonly string[]): readonly string[] {
    // Earlier releases wrote only the SSH settings, after "vagrant up" had succeeded.
    if (!existsSync(this.#file)) return this.mayExist ? existing : [];
    const { stateDirectory, ids } = this.#read();
    if (isCopyOf(this.#stateDirectory, stateDirectory)) return [];
    return existing.filter((name) => ids[name] === '' || ids[name] === this.#idOf(name));
  }

  /** Records the VMs that exist, and those that are about to be created. */
  async record(existing: readonly string[], planned: readonly string[] = []): Promise<void> {
    const ids: Record<string, string> = {};
    for (const name of [...planned, ...existing]) ids[name] = existing.includes(name) ? this.#idOf(name) : '';
    const record: VmRecord = { stateDirectory: this.#stateDirectory, ids };
    await mkdir(this.#stateDirectory, { recursive: true });
    await replaceFile(this.#file, `${JSON.stringify(record, undefined, 2)}\n`);
  }
}
