import type { JsonObject } from '../../../base/json.ts';
import type { KubernetesVersion } from '../../../base/kubernetes-version.ts';
import type { ClusterConfiguration } from '../../config/kinds.ts';
import type { Phase } from '../../phases/phase.ts';
import type { UpgradeContext } from '../upgrade-context.ts';
import { allInOne } from './all-in-one.ts';
import { defaultAlgorithm } from './default-algorithm.ts';
import { kubeletClientGroup } from './kubelet-client-group.ts';
import { kubeletVersionFlag } from './kubelet-version-flag.ts';
import { lenientValues } from './lenient-values.ts';
import { manifestFields } from './manifest-fields.ts';
import { metricsServerNames } from './metrics-server-names.ts';
import type { Migration, StoredSettings } from './migration.ts';
import { temporaryManifests } from './temporary-manifests.ts';

/** In the order in which they run. The control plane is split before `manifestFields` reads its commands. */
const migrations: readonly Migration[] = [
  temporaryManifests,
  kubeletClientGroup,
  metricsServerNames,
  defaultAlgorithm,
  kubeletVersionFlag,
  allInOne,
  manifestFields,
  lenientValues,
];

export async function migrateConfiguration(
  cluster: ClusterConfiguration,
  stored: StoredSettings,
): Promise<ClusterConfiguration> {
  let migrated = cluster;
  for (const { configuration } of migrations) {
    migrated = (await configuration?.(migrated, stored)) ?? migrated;
  }
  return migrated;
}

export function migrateKubelet(fields: JsonObject, version: KubernetesVersion): JsonObject {
  return migrations.reduce((migrated, { kubelet }) => kubelet?.(migrated, version) ?? migrated, fields);
}

export function migrateManifest(pod: JsonObject): JsonObject {
  return migrations.reduce((migrated, { manifest }) => manifest?.(migrated) ?? migrated, pod);
}

export const migratePhase: Phase<UpgradeContext> = {
  name: 'migrate',
  description: 'Convert the files and objects of earlier releases of Coxswain',
  run: async (context) => {
    for (const { run } of migrations) {
      await run?.(context);
    }
  },
};
