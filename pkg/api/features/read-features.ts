import { defaultKubernetesVersion, isAtLeast, type KubernetesVersion } from '../../base/kubernetes-version.ts';
import { OptionError } from '../../base/option-error.ts';
import { Features, gateStateIn, isOnByDefault, isSwitchable, switchableGates, type GateName } from './features.ts';
import { fixedGates } from './fixed-gates.ts';

/** Before these versions, the gates belong to alpha APIs, which are not served. */
const servedSince: Readonly<Partial<Record<GateName, KubernetesVersion>>> = {
  DRADeviceTaintRules: '1.36',
  PodCertificateRequest: '1.35',
  StorageVersionMigrator: '1.35',
};

export interface FeatureSettings {
  readonly features: Features;
  /** Warnings about values that have no effect. */
  readonly warnings: readonly string[];
}

/**
 * Parses --feature-gates for a version. Gates that are not switchable keep their defaults, so overriding one has no
 * effect. Throws OptionError for a gate that is unknown or locked in the version.
 */
export function readFeatures(
  gates: ReadonlyMap<string, string>,
  version: KubernetesVersion = defaultKubernetesVersion,
  minCompatibilityVersion?: KubernetesVersion,
): FeatureSettings {
  const overrides: Partial<Record<GateName, boolean>> = {};
  const warnings: string[] = [];
  for (const [key, text] of gates) {
    const name = key.replace(/^kube:/, '');
    const invalid = (reason: string): OptionError =>
      new OptionError(`invalid argument "${name}=${text}" for "--feature-gates" flag: ${reason}`);
    if (!/^([01tTfF]|[tT]rue|TRUE|[fF]alse|FALSE)$/.test(text))
      throw invalid(
        `invalid value of ${name}=${text}, err: strconv.ParseBool: parsing ${JSON.stringify(text)}: invalid syntax`,
      );
    const value = /^[1tT]/.test(text);
    if (name === 'AllAlpha' || name === 'AllBeta') {
      if (value) warnings.push(`--feature-gates=${name}=true has no effect: turn on each gate by name`);
      else if (name === 'AllBeta')
        warnings.push('--feature-gates=AllBeta=false has no effect: turn off each gate by name');
      continue;
    }
    const state = gateStateIn((isSwitchable(name) ? switchableGates[name] : fixedGates.get(name)) ?? {}, version);
    if (state === undefined) throw invalid(`unrecognized feature gate: ${name}`);
    if (isOnByDefault(state) === value) continue;
    if (state === 'ga' || state === 'lockedOn' || state === 'lockedOff')
      throw invalid(`cannot set feature gate ${name} to ${value}, feature is locked to ${!value}`);
    if (isSwitchable(name) && isAtLeast(version, servedSince[name] ?? version)) overrides[name] = value;
    else warnings.push(`--feature-gates=${name}=${text} has no effect: this server is built with ${name}=${!value}`);
  }
  return { features: new Features(version, overrides, minCompatibilityVersion), warnings };
}
