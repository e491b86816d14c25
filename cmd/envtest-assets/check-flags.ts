import { rejectRemovedSettings } from '../../pkg/api/features/removed-settings.ts';
import { must } from '../../pkg/base/assert.ts';
import { findKubernetesVersion, type KubernetesVersion } from '../../pkg/base/kubernetes-version.ts';

/** Returns the default version of a script. Throws, and names the fix, if the API server's flags need an earlier one. */
export function checkFlags(defaultVersion: string, args: readonly string[]): KubernetesVersion {
  // envtest passes every flag as --NAME=VALUE.
  const flags = args.map((arg) => {
    const [, name = '', value] = /^--([^=]+)=(.*)$/.exec(arg) ?? [];
    return { name, value };
  });
  const version = must(findKubernetesVersion(defaultVersion), 'the script names a supported version');
  const selection = (earlier: string): string => `"coxswain envtest-assets --kubernetes-version=${earlier}"`;
  rejectRemovedSettings({ flags, selection }, version);
  return version;
}
