import { chooseVersion } from '../../pkg/api/features/fallback-version.ts';
import { must } from '../../pkg/base/assert.ts';
import { findKubernetesVersion } from '../../pkg/base/kubernetes-version.ts';

/** Runs `envtest-assets choose-version DEFAULT FLAG...` for the script that starts the API server. */
export function printVersionForFlags([defaultVersion = '', ...args]: readonly string[]): void {
  // envtest passes every flag as --NAME=VALUE.
  const flags = args.map((arg) => {
    const [, name = '', value] = /^--([^=]+)=(.*)$/.exec(arg) ?? [];
    return { name, value };
  });
  const preferred = must(findKubernetesVersion(defaultVersion), 'the script names a supported version');
  const { version, notice } = chooseVersion(preferred, flags);
  if (notice !== undefined) process.stderr.write(`Warning: ${notice}\n`);
  process.stdout.write(`${version}\n`);
}
