import { chooseVersion } from '../../pkg/api/features/fallback-version.ts';
import { must } from '../../pkg/base/assert.ts';
import { findKubernetesVersion, type KubernetesVersion } from '../../pkg/base/kubernetes-version.ts';

/** Returns the default version of a script, or 1.36 if only that accepts the API server's flags. */
export function versionForFlags(defaultVersion: string, args: readonly string[]): KubernetesVersion {
  // envtest passes every flag as --NAME=VALUE.
  const flags = args.map((arg) => {
    const [, name = '', value] = /^--([^=]+)=(.*)$/.exec(arg) ?? [];
    return { name, value };
  });
  const preferred = must(findKubernetesVersion(defaultVersion), 'the script names a supported version');
  const { version, notice } = chooseVersion(preferred, flags);
  if (notice !== undefined) process.stderr.write(`Warning: ${notice}\n`);
  return version;
}

/** Runs `envtest-assets choose-version DEFAULT FLAG...` for the script that starts the API server. */
export function printVersionForFlags([defaultVersion = '', ...args]: readonly string[]): void {
  process.stdout.write(`${versionForFlags(defaultVersion, args)}\n`);
}
