import { isAtLeast, kubernetesVersions, type KubernetesVersion } from '../../base/kubernetes-version.ts';

/** The stage and the default of a gate. `ga` gates are locked, as are the deprecated `lockedOn` and `lockedOff`. */
export type GateState =
  | 'alpha'
  | 'betaOff'
  | 'beta'
  | 'gaUnlocked'
  | 'ga'
  | 'deprecated'
  | 'lockedOn'
  | 'deprecatedOff'
  | 'lockedOff'
  | 'removed';

/** The state of a gate from each version on. The gate does not exist before its first entry. */
export type GateHistory = Readonly<Partial<Record<KubernetesVersion, GateState>>>;

export type GateComponent = 'kube-apiserver' | 'kube-controller-manager' | 'kube-scheduler' | 'kubelet' | 'kube-proxy';

/** Everything about a feature gate that code checks. */
export interface Gate {
  readonly history: GateHistory;
  /** Earlier versions have the gate with another API, which is not implemented. It cannot be enabled in them. */
  readonly implementedSince?: KubernetesVersion;
  /** The gate is also on by default if --min-compatibility-version is at least this version. */
  readonly onWithCompatibility?: KubernetesVersion;
  /** The components whose behavior the gate changes. All others accept it, and ignore it. */
  readonly components: readonly GateComponent[];
  /** The API version that the feature needs, which is not served by default. */
  readonly betaApi?: {
    readonly groupVersion: string;
    /** Before this version the API is alpha. It is then not served, and the gate cannot be enabled. */
    readonly since?: KubernetesVersion;
  };
  /** Whether the kubelet lists the feature in its node's `status.declaredFeatures`. */
  readonly isDeclared?: true;
  /** The name in that list, if it is not the gate's. */
  readonly declaredAs?: string;
}

/** Returns undefined if the version does not have the gate. */
export function gateStateIn(history: GateHistory, version: KubernetesVersion): GateState | undefined {
  const since = kubernetesVersions.findLast((each) => isAtLeast(version, each) && history[each] !== undefined);
  const state = since === undefined ? undefined : history[since];
  return state === 'removed' ? undefined : state;
}

export function isOnByDefault(state: GateState | undefined): boolean {
  return state === 'beta' || state === 'gaUnlocked' || state === 'ga' || state === 'deprecated' || state === 'lockedOn';
}

export function isLocked(state: GateState): boolean {
  return state === 'ga' || state === 'lockedOn' || state === 'lockedOff';
}
