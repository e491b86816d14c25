import type { JsonObject } from '../../../base/json.ts';
import type { KubernetesVersion } from '../../../base/kubernetes-version.ts';
import type { ClusterConfiguration } from '../../config/kinds.ts';
import type { NodeFiles } from '../../node/files.ts';
import type { UpgradeContext } from '../upgrade-context.ts';

/** What a cluster has stored besides its ClusterConfiguration. */
export interface StoredSettings {
  /** The content of the ConfigMap kubelet-config. */
  readonly kubelet: JsonObject;
  readonly files: NodeFiles;
}

/**
 * Converts what another release has left on a node or in the cluster. Users can restore backups and run single
 * phases, so nothing records that a migration has run. Each recognizes its input, and survives an interruption.
 */
export interface Migration {
  /** Converts the configuration when an upgrade reads it. The phase `upload-config` stores the result. */
  readonly configuration?: (
    cluster: ClusterConfiguration,
    stored: StoredSettings,
  ) => Promise<ClusterConfiguration> | ClusterConfiguration;
  /** Converts the content of the ConfigMap kubelet-config in the same way. `version` is that before the upgrade. */
  readonly kubelet?: (fields: JsonObject, version: KubernetesVersion) => JsonObject;
  /** Removes from a manifest what its release wrote, if kubeadm has no copy from which to tell the user's edits. */
  readonly manifest?: (pod: JsonObject) => JsonObject;
  /** Changes files and objects, in the phase `migrate`. Workloads keep running. */
  readonly run?: (context: UpgradeContext) => Promise<void>;
}
