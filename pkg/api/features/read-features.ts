import { isAtLeast, type KubernetesVersion } from '../../base/kubernetes-version.ts';
import { OptionError } from '../../base/option-error.ts';
import { Features } from './features.ts';
import { fixedGates } from './fixed-gates.ts';
import { gateStateIn, isLocked, isOnByDefault, type GateState } from './gate.ts';
import { isSwitchable, switchableGates, type GateName } from './switchable-gates.ts';

/** Returns undefined if the version has no gate with this name. */
export function knownGateState(name: string, version: KubernetesVersion): GateState | undefined {
  const history = isSwitchable(name) ? switchableGates[name].history : fixedGates.get(name);
  return history && gateStateIn(history, version);
}

export function isImplemented(name: string, version: KubernetesVersion): name is GateName {
  if (!isSwitchable(name)) return false;
  const { implementedSince, betaApi } = switchableGates[name];
  return isAtLeast(version, implementedSince ?? betaApi?.since ?? version);
}

export interface FeatureSettings {
  readonly features: Features;
  /** Warnings about values that have no effect. */
  readonly warnings: readonly string[];
  /** The gates that those warnings are about, as `NAME` and the given value. */
  readonly unsupported: ReadonlyMap<string, string>;
}

/**
 * Parses --feature-gates for a version. Gates that are not switchable keep their defaults, so overriding one has no
 * effect. Throws OptionError for a gate that is unknown or locked in the version.
 */
export function readFeatures(
  gates: ReadonlyMap<string, string>,
  version: KubernetesVersion,
  minCompatibilityVersion?: KubernetesVersion,
): FeatureSettings {
  const overrides: Partial<Record<GateName, boolean>> = {};
  const warnings: string[] = [];
  const unsupported = new Map<string, string>();
  const ignore = (name: string, text: string, reason: string): void => {
    unsupported.set(name, text);
    warnings.push(`--feature-gates=${name}=${text} has no effect: ${reason}`);
  };
  const defaults = new Features(version, {}, minCompatibilityVersion);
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
      if (value) ignore(name, 'true', 'turn on each gate by name');
      else if (name === 'AllBeta') ignore(name, 'false', 'turn off each gate by name');
      continue;
    }
    const state = knownGateState(name, version);
    if (state === undefined) throw invalid(`unrecognized feature gate: ${name}`);
    const defaultValue = isSwitchable(name) ? defaults.enabled(name) : isOnByDefault(state);
    if (defaultValue === value) continue;
    if (isLocked(state)) throw invalid(`cannot set feature gate ${name} to ${value}, feature is locked to ${!value}`);
    if (isImplemented(name, version)) overrides[name] = value;
    else ignore(name, text, `this server is built with ${name}=${!value}`);
  }
  return { features: new Features(version, overrides, minCompatibilityVersion), warnings, unsupported };
}
