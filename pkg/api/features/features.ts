/** The Kubernetes version of a component and its feature gates. */
import { isAtLeast, kubernetesVersions, type KubernetesVersion } from '../../base/kubernetes-version.ts';
import { gateStateIn, isOnByDefault } from './gate.ts';
import { switchableGateNames, switchableGates, type GateName } from './switchable-gates.ts';

export type { GateName };

export type GateOverrides = Readonly<Partial<Record<GateName, boolean>>>;

/** Immutable. Pass it as an argument: control planes of different versions can run in one process. */
export class Features {
  readonly version: KubernetesVersion;
  readonly overrides: GateOverrides;
  /**
   * The oldest version that must be able to read new objects: by default the previous one, to allow a rollback.
   * Undefined if that is older than all supported versions.
   */
  readonly minCompatibilityVersion: KubernetesVersion | undefined;
  /** The API server's --allow-privileged. Like a gate, it changes the validation of every pod template. */
  readonly allowsPrivileged: boolean;
  readonly #enabled: ReadonlySet<string>;
  /** Does not validate the overrides. Use `readFeatures` for user input. */
  constructor(
    version: KubernetesVersion,
    overrides: GateOverrides = {},
    minCompatibilityVersion?: KubernetesVersion,
    { allowsPrivileged = true } = {},
  ) {
    this.allowsPrivileged = allowsPrivileged;
    this.minCompatibilityVersion =
      minCompatibilityVersion ?? kubernetesVersions[kubernetesVersions.indexOf(version) - 1];
    this.version = version;
    this.overrides = overrides;
    const isOn = (gate: GateName): boolean => overrides[gate] ?? this.#isOnByDefault(gate);
    this.#enabled = new Set(switchableGateNames.filter(isOn));
  }
  #isOnByDefault(gate: GateName): boolean {
    const { history, onWithCompatibility } = switchableGates[gate];
    if (isOnByDefault(gateStateIn(history, this.version))) return true;
    const oldest = this.minCompatibilityVersion;
    return onWithCompatibility !== undefined && oldest !== undefined && isAtLeast(oldest, onWithCompatibility);
  }
  enabled(gate: GateName): boolean {
    return this.#enabled.has(gate);
  }
  withoutPrivileged(): Features {
    return new Features(this.version, this.overrides, this.minCompatibilityVersion, { allowsPrivileged: false });
  }
  /** For changes that upstream made without a gate. */
  atLeast(version: KubernetesVersion): boolean {
    return isAtLeast(this.version, version);
  }
}

/** Caches a value that is built from the features, such as a kind's behavior or a CEL environment. */
export function perFeatures<T extends object>(build: (features: Features) => T): (features: Features) => T {
  const built = new WeakMap<Features, T>();
  return (features) => {
    const value = built.get(features) ?? build(features);
    built.set(features, value);
    return value;
  };
}
