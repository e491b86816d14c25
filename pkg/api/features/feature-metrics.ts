import { reading, type Instrument, type Reading } from '../../base/metrics/instruments.ts';
import { gitVersionOf, minorOf } from '../../base/kubernetes-version.ts';
import {
  gateStateIn,
  isOnByDefault,
  isSwitchable,
  switchableGates,
  type Features,
  type GateState,
} from './features.ts';
import { fixedGates } from './fixed-gates.ts';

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
    [...fixedGates, ...Object.entries(switchableGates)].flatMap(([name, history]) => {
      const state = gateStateIn(history, version);
      if (state === undefined) return [];
      const isEnabled = isSwitchable(name) ? features.enabled(name) : isOnByDefault(state);
      return [{ labels: { name, stage: stageLabels[state] ?? '' }, value: Number(isEnabled) }];
    });
  return [
    reading('gauge', 'kubernetes_build_info', 'Version of this component.', () => [{ labels: build, value: 1 }]),
    reading('gauge', 'kubernetes_feature_enabled', 'Whether a feature gate is enabled.', gates),
  ];
}
