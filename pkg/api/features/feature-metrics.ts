import { reading, type Instrument, type Reading } from '../../base/metrics/instruments.ts';
import { gitVersionOf, minorOf } from '../../base/kubernetes-version.ts';
import type { Features } from './features.ts';
import { fixedGates } from './fixed-gates.ts';
import { isOnByDefault, type GateState } from './gate.ts';
import { knownGateState } from './read-features.ts';
import { isSwitchable, switchableGateNames } from './switchable-gates.ts';

const stageLabels: Readonly<Partial<Record<GateState, string>>> = {
  alpha: 'ALPHA',
  beta: 'BETA',
  betaOff: 'BETA',
  deprecated: 'DEPRECATED',
  deprecatedOff: 'DEPRECATED',
  lockedOn: 'DEPRECATED',
  lockedOff: 'DEPRECATED',
};

/** Returns the metrics that report a component's version and feature gates. */
export function featureMetrics(features: Features): readonly Instrument[] {
  const { version } = features;
  const build = { major: '1', minor: String(minorOf(version)), git_version: gitVersionOf(version) };
  const gates = (): readonly Reading[] =>
    [...fixedGates.keys(), ...switchableGateNames].flatMap((name) => {
      const state = knownGateState(name, version);
      if (state === undefined) return [];
      const isEnabled = isSwitchable(name) ? features.enabled(name) : isOnByDefault(state);
      return [{ labels: { name, stage: stageLabels[state] ?? '' }, value: Number(isEnabled) }];
    });
  return [
    reading('gauge', 'kubernetes_build_info', 'Version of this component.', () => [{ labels: build, value: 1 }]),
    reading('gauge', 'kubernetes_feature_enabled', 'Whether a feature gate is enabled.', gates),
  ];
}
