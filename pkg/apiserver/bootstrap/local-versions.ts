import { at } from '../../api/behavior.ts';
import { objectKeyOf } from '../objects/object-writer.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import { StorageError, type Storage } from '../storage/storage.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import { kinds } from '../../generated/schema.ts';
import { existsIn } from '../../generated/versioned-schema.ts';
import type { JsonObject } from '../../base/json.ts';
import { localApiService, managedLabel } from '../objects/local-api-service.ts';
import { versionedResourceName, type ApiSelection } from '../resources/api-selection.ts';

/** Group, version, minimum priority of the group, priority of the version within it. */
type VersionRow = readonly [string, string, number, number];

const versions: readonly VersionRow[] = [
  ['', 'v1', 18_000, 1],
  ['admissionregistration.k8s.io', 'v1', 16_700, 15],
  ['apiextensions.k8s.io', 'v1', 16_700, 15],
  ['apps', 'v1', 17_800, 15],
  ['authentication.k8s.io', 'v1', 17_700, 15],
  ['authorization.k8s.io', 'v1', 17_600, 15],
  ['autoscaling', 'v1', 17_500, 15],
  ['autoscaling', 'v2', 17_500, 30],
  ['batch', 'v1', 17_400, 15],
  ['certificates.k8s.io', 'v1', 17_300, 15],
  ['coordination.k8s.io', 'v1', 16_500, 15],
  ['discovery.k8s.io', 'v1', 16_200, 15],
  ['events.k8s.io', 'v1', 17_750, 15],
  ['flowcontrol.apiserver.k8s.io', 'v1', 16_100, 21],
  ['networking.k8s.io', 'v1', 17_200, 15],
  ['node.k8s.io', 'v1', 16_300, 15],
  ['policy', 'v1', 17_100, 15],
  ['rbac.authorization.k8s.io', 'v1', 17_000, 15],
  ['resource.k8s.io', 'v1', 16_200, 21],
  ['scheduling.k8s.io', 'v1', 16_600, 15],
  ['storage.k8s.io', 'v1', 16_800, 15],
  ['storagemigration.k8s.io', 'v1', 15_800, 15],
];

const versionsOffByDefault: readonly VersionRow[] = [
  ['admissionregistration.k8s.io', 'v1alpha1', 16_700, 9],
  ['admissionregistration.k8s.io', 'v1beta1', 16_700, 12],
  ['certificates.k8s.io', 'v1alpha1', 17_300, 1],
  ['certificates.k8s.io', 'v1beta1', 17_300, 9],
  ['coordination.k8s.io', 'v1alpha2', 16_500, 9],
  ['coordination.k8s.io', 'v1beta1', 16_500, 12],
  ['internal.apiserver.k8s.io', 'v1alpha1', 16_000, 9],
  ['networking.k8s.io', 'v1beta1', 17_200, 12],
  ['resource.k8s.io', 'v1alpha3', 16_200, 1],
  ['resource.k8s.io', 'v1beta1', 16_200, 9],
  ['resource.k8s.io', 'v1beta2', 16_200, 15],
  ['storage.k8s.io', 'v1alpha1', 16_800, 1],
  ['storage.k8s.io', 'v1beta1', 16_800, 9],
  ['storagemigration.k8s.io', 'v1beta1', 15_800, 9],
];

/** Returns the APIServices of the versions of this server, without those of custom resources. */
export function localApiServices(
  { enabledVersions, disabledResources }: ApiSelection,
  now: string,
  kubernetesVersion: KubernetesVersion,
): readonly JsonObject[] {
  const isServed = ([group, version]: VersionRow): boolean => {
    const rows = kinds.filter((row) => row.group === group && row.version === version);
    return rows.some((row) => existsIn(row, kubernetesVersion) && !disabledResources?.has(versionedResourceName(row)));
  };
  return [...versions, ...versionsOffByDefault.filter(([group, version]) => enabledVersions.has(`${group}/${version}`))]
    .filter(isServed)
    .map(([group, version, groupPriorityMinimum, versionPriority]) =>
      localApiService({ group, version, groupPriorityMinimum, versionPriority }, 'onstart', now),
    );
}

/** Deletes the built-in APIServices that another Kubernetes version or --runtime-config left behind. */
export async function removeUnservedApiServices(storage: Storage, served: readonly JsonObject[]): Promise<void> {
  const resource = storedAt('apiregistration.k8s.io', 'apiservices');
  const names = new Set(served.map((object) => objectKeyOf(object).name));
  const { items } = await storage.list(resource, { match: 'latest' });
  for (const { key, object } of items) {
    if (names.has(key.name) || at(object, 'metadata', 'labels', managedLabel) !== 'onstart') continue;
    try {
      await storage.delete(resource, key);
    } catch (err) {
      if (!(err instanceof StorageError) || err.code !== 'notFound') throw err;
    }
  }
}
