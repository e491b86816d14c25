/** The version and feature gate flags that the API server, controller manager and scheduler share. */
import { featureGateHelp } from '../../api/features/gate-help.ts';
import { installedVersion } from '../../base/installed-version.ts';
import { readEmulatedVersion, readMinCompatibilityVersion } from '../../api/features/emulated-version.ts';
import { readFeatures, type FeatureSettings } from '../../api/features/read-features.ts';
import { unrecordedVersion, versionRangeText } from '../../base/kubernetes-version.ts';
import type { OptionRow, Options } from '../../base/options.ts';

export const featureRows: readonly OptionRow[] = [
  {
    name: 'emulated-version',
    type: 'list',
    description: `Kubernetes version to run as, with or without the prefix "kube=": ${versionRangeText}. Defaults to ${unrecordedVersion}.`,
  },
  {
    name: 'min-compatibility-version',
    type: 'list',
    description:
      'Oldest version to stay compatible with: the emulated version minus one (the default), or the emulated version. New CEL expressions can call only the functions of this version.',
  },
  {
    name: 'feature-gates',
    type: 'map',
    description:
      'Feature gates of the emulated version, as NAME=true|false. Changing a gate that is not implemented causes a warning. Unknown and locked gates are errors.',
    names: () => featureGateHelp(installedVersion(), 'kube:'),
  },
];

/** Throws OptionError for an unsupported version, and for a gate that is unknown or locked in it. */
export function featureSettings(options: Options): FeatureSettings {
  const oldest = options.list('min-compatibility-version');
  const version = readEmulatedVersion(options.list('emulated-version'), oldest);
  return readFeatures(options.map('feature-gates'), version, readMinCompatibilityVersion(oldest));
}
