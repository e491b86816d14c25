/** Parses --emulated-version and --min-compatibility-version, with upstream's syntax and errors. */
import {
  findKubernetesVersion,
  kubernetesVersions,
  minCompatibilityVersionOf,
  minorOf,
  unrecordedVersion,
  type KubernetesVersion,
} from '../../base/kubernetes-version.ts';
import { OptionError } from '../../base/option-error.ts';

const [oldest] = kubernetesVersions;

/**
 * Each value is `[COMPONENT=]MAJOR.MINOR`. Without one, the version does not follow the default: manifests and service
 * files outlive the release that they were written for. Throws OptionError.
 */
export function readEmulatedVersion(
  emulated: readonly string[],
  minCompatibility: readonly string[] = [],
): KubernetesVersion {
  const requested = versionOfKube(emulated) ?? unrecordedVersion;
  const version = findKubernetesVersion(requested);
  if (version === undefined)
    throw new OptionError(`emulation version ${requested} is not between [${oldest}, ${kubernetesVersions.at(-1)}]`);
  checkMinCompatibility(versionOfKube(minCompatibility), version);
  return version;
}

/** Returns undefined for the default. Call `readEmulatedVersion` first, which validates the values. */
export function readMinCompatibilityVersion(values: readonly string[]): KubernetesVersion | undefined {
  return findKubernetesVersion(versionOfKube(values) ?? '');
}

function checkMinCompatibility(requested: string | undefined, version: KubernetesVersion): void {
  const supported = minCompatibilityVersionOf(version);
  if (requested === undefined || requested === supported || requested === version) return;
  const floor = minCompatibilityVersionOf(oldest);
  const minor = minorOf(requested);
  if (!requested.startsWith('1.') || minor < minorOf(floor) || minor > minorOf(version))
    throw new OptionError(`minCompatibilityVersion version ${requested} is not between [${floor}, ${version}]`);
  throw new OptionError(
    `--min-compatibility-version=${requested} is not supported: Kubernetes ${version} needs ${supported} or ${version}`,
  );
}

/** Returns `MAJOR.MINOR` for the component "kube", which is the only one. */
function versionOfKube(values: readonly string[]): string | undefined {
  let found: string | undefined;
  for (const value of values) {
    const separator = value.indexOf('=');
    const component = separator < 0 ? 'kube' : value.slice(0, separator).trim();
    const text = value.slice(separator + 1).trim();
    const [, major, minor, patch = '0'] = /^v?(\d+)\.(\d+)(?:\.(\d+))?$/.exec(text) ?? [];
    if (major === undefined) throw new OptionError(`could not parse ${JSON.stringify(text)} as version`);
    const version = `${Number(major)}.${Number(minor)}`;
    if (Number(patch) !== 0) throw new OptionError(`patch version not allowed, got: ${component}=${version}.${patch}`);
    if (component !== 'kube') throw new OptionError(`component not registered: ${component}`);
    if (found !== undefined) throw new OptionError(`duplicate version flag, kube=${found} and kube=${version}`);
    found = version;
  }
  return found;
}
