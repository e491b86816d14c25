import { lstat, mkdir, readdir, readFile, rename } from 'node:fs/promises';
import path from 'node:path';
import { ifMissing } from '../../base/errors.ts';
import { replaceFile } from '../../base/files/replace-file.ts';
import { cniConfig, cniConfigName, cniNetworkName, mergedCniConfig, withGate } from './cni-config.ts';

/** Our settings in the runtime's directory of CNI configurations, which the installers of other plugins also change. */
export class CniDirectory {
  readonly #directory: string;
  #name: string;
  #written = '';
  constructor(directory: string, name = cniNetworkName) {
    this.#directory = directory;
    this.#name = name;
  }

  async #configNames(): Promise<readonly string[]> {
    const names = await readdir(this.#directory).catch(ifMissing([]));
    return names.filter((name) => /\.(conf|conflist|json)$/.test(name));
  }

  async #configFile(): Promise<string> {
    // A network with another name would assign the addresses of the running pods again.
    if ((await this.#configNames()).includes(cniConfigName(cniNetworkName))) this.#name = cniNetworkName;
    return path.join(this.#directory, cniConfigName(this.#name));
  }

  /** Replaces our configuration with the copy that a migration of the node's disk has converted, if there is one. */
  async adoptConvertedConfig(): Promise<void> {
    const converted = path.join(this.#directory, '10-coxswain-routed.conflist');
    await rename(converted, await this.#configFile()).catch(ifMissing(undefined));
  }

  /** Returns the text of our configuration, which is empty if there is none. */
  async readConfig(): Promise<string> {
    return readFile(await this.#configFile(), 'utf8').catch(ifMissing(''));
  }

  /** Adds or removes the gate in our configuration, and in the copies that plugins such as Multus have made of it. */
  async setGate(isGated: boolean): Promise<void> {
    for (const name of await this.#configNames()) {
      const file = path.join(this.#directory, name);
      const details = await lstat(file).catch(ifMissing(undefined));
      if (details?.isFile() !== true) continue;
      const current = await readFile(file, 'utf8');
      const text = withGate(current, isGated);
      if (text === current) continue;
      await replaceFile(file, text, { mode: details.mode & 0o777 });
    }
  }

  /**
   * Updates the configuration on the first call, when the arguments change, and when the node has no configuration at
   * all. Another program can therefore edit or rename it. Returns whether the file changed.
   */
  async writeConfig(podRanges: readonly string[], mtu: number, isGated: boolean): Promise<boolean> {
    const names = await this.#configNames();
    const settings = [mtu, ...podRanges].join();
    if (names.length > 0 && this.#written === settings) return false;
    await mkdir(this.#directory, { recursive: true });
    const file = await this.#configFile();
    const current = await this.readConfig();
    const text = mergedCniConfig(cniConfig(this.#name, podRanges, mtu, isGated), current);
    // The installers of other plugins cannot follow a link.
    const isChanged = text !== current || (await lstat(file)).isSymbolicLink();
    if (isChanged) await replaceFile(file, text);
    this.#written = settings;
    return isChanged;
  }
}
