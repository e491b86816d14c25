import { lstat, mkdir, readdir, readFile, rename, rm, stat, symlink, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { isNotFound } from '../../base/errors.ts';
import { cniConfig, cniConfigName, mergedCniConfig } from './cni-config.ts';

/** Hidden, and without the extension of a configuration, so that runtimes and installers skip it. */
export const gateName = '.coxswain-network-policies-ready';

function undefinedIfMissing(err: unknown): undefined {
  if (!isNotFound(err)) throw err;
  return undefined;
}

/** Our files in the runtime's directory of CNI configurations, which the installers of chained plugins also change. */
export class CniDirectory {
  readonly #directory: string;
  readonly #bootDirectory: string;
  #written = '';
  /** `bootDirectory` is empty after a boot. The container runtime sees both directories at the same paths. */
  constructor(directory: string, bootDirectory: string) {
    this.#directory = directory;
    this.#bootDirectory = bootDirectory;
  }

  async isGateOpen(): Promise<boolean> {
    return (await stat(path.join(this.#directory, gateName)).catch(undefinedIfMissing)) !== undefined;
  }

  /**
   * Lets pods start. The gate is the `resolvConf` of host-local, which assigns no address while that file is missing.
   * If there are policies, it links to a file that the next boot removes, so that no pod starts before its rules.
   */
  async openGate(hasPolicies: boolean): Promise<void> {
    const gate = path.join(this.#directory, gateName);
    const target = path.join(this.#bootDirectory, gateName);
    if ((await this.isGateOpen()) && (await lstat(gate)).isSymbolicLink() === hasPolicies) return;
    await mkdir(this.#directory, { recursive: true });
    await rm(`${gate}.new`, { force: true });
    if (hasPolicies) {
      await mkdir(this.#bootDirectory, { recursive: true });
      await writeFile(target, '');
      await symlink(target, `${gate}.new`);
    } else {
      await writeFile(`${gate}.new`, '');
    }
    await rename(`${gate}.new`, gate);
  }

  /**
   * Updates the configuration on the first call, when the arguments change, and when the node has no configuration at
   * all. Another program can therefore edit or rename it. Returns whether the file changed.
   */
  async writeConfig(podRanges: readonly string[], mtu: number): Promise<boolean> {
    const own = cniConfig(podRanges, mtu, path.join(this.#directory, gateName));
    await mkdir(this.#directory, { recursive: true });
    const hasConfig = (await readdir(this.#directory)).some((name) => /\.(conf|conflist|json)$/.test(name));
    if (hasConfig && this.#written === JSON.stringify(own)) return false;
    const file = path.join(this.#directory, cniConfigName);
    const current = await readFile(file, 'utf8').catch(undefinedIfMissing);
    const text = mergedCniConfig(own, current ?? '');
    // Release 2.1.0 left a link here while there were policies, which an installer cannot follow.
    const isChanged = text !== current || (await lstat(file)).isSymbolicLink();
    if (isChanged) {
      await rm(`${file}.new`, { force: true });
      await writeFile(`${file}.new`, text);
      await rename(`${file}.new`, file);
    }
    this.#written = JSON.stringify(own);
    return isChanged;
  }
}
