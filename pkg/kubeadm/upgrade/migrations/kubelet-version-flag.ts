import { emulatedVersionIn } from '../../../base/flags/emulated-version-flag.ts';
import { kubeadmPaths } from '../../config/constants.ts';
import type { Migration } from './migration.ts';

export function withoutVersionFlag(flagsFile: string): string {
  return flagsFile.replace(/ --emulated-version=[^\s"]*|--emulated-version=[^\s"]* ?/g, '');
}

/** Releases up to 2.2.0 gave the kubelet its version in a flag, which would override the version file. */
export const kubeletVersionFlag: Migration = {
  async run({ files }) {
    const flags = (await files.readIfExists(kubeadmPaths.kubeletFlags)) ?? '';
    if (withoutVersionFlag(flags) === flags) return;
    await files.write(kubeadmPaths.kubeletVersion, `${emulatedVersionIn(flags)}\n`, 0o644);
    await files.write(kubeadmPaths.kubeletFlags, withoutVersionFlag(flags), 0o644);
  },
};
