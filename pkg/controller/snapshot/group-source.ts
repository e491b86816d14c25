import { formatLabelSelector, selectorMatches } from '../../api/selectors/label-selector.ts';
import { referenceTo } from '../../client/event-recorder.ts';
import type { Informer } from '../../client/informer.ts';
import { keyOf, type NewObject } from '../../client/resource.ts';
import type { PersistentVolume, PersistentVolumeClaim } from '../../generated/types/core-v1.ts';
import { deletionSecret, groupSecretKeys } from './deletion-secret.ts';
import {
  groupContentNameOf,
  groupSecretName,
  groupSecretNamespace,
  type VolumeGroupSnapshot,
  type VolumeGroupSnapshotContent,
} from './group-types.ts';
import { claimSource, type SnapshotSource } from './snapshot-source.ts';
import { SnapshotInputError } from './snapshot-input-error.ts';
import type { VolumeSnapshotClass } from './types.ts';

/** Returns the volumes of the PVCs that a group selects. Throws SnapshotInputError if there is none or one is unusable. */
export function groupSources(
  group: VolumeGroupSnapshot,
  claims: Pick<Informer<PersistentVolumeClaim>, 'list'>,
  volumes: Pick<Informer<PersistentVolume>, 'get'>,
): readonly SnapshotSource[] {
  const { selector } = group.spec.source;
  const selected = claims
    .list(group.metadata.namespace)
    .filter(({ metadata }) => selectorMatches(selector, metadata.labels))
    .sort((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1));
  if (selected.length === 0)
    throw new SnapshotInputError(
      `label selector ${formatLabelSelector(selector)} for group snapshot not applied to any PVC`,
    );
  return selected.map((claim) => claimSource(claim, volumes, `group snapshot:${keyOf(group)}`));
}

/** Throws SnapshotInputError if the class does not match the volumes or has invalid parameters. */
export function newGroupContent(
  group: VolumeGroupSnapshot,
  { metadata, driver, deletionPolicy, parameters }: VolumeSnapshotClass,
  sources: readonly SnapshotSource[],
): NewObject<VolumeGroupSnapshotContent> {
  const { name: className = '' } = metadata;
  const other = sources.find((source) => source.driver !== driver);
  if (other !== undefined)
    throw new SnapshotInputError(
      `group snapshot class ${className} is for the driver ${driver}, but the volume ${other.volume.metadata.name ?? ''} belongs to ${other.driver}`,
    );
  const name = groupContentNameOf(group);
  const secret = deletionSecret(parameters, group, name, groupSecretKeys);
  const annotations = secret && { [groupSecretName]: secret.name, [groupSecretNamespace]: secret.namespace };
  return {
    apiVersion: group.apiVersion,
    kind: 'VolumeGroupSnapshotContent',
    metadata: { name, ...(annotations !== undefined && { annotations }) },
    spec: {
      volumeGroupSnapshotRef: referenceTo(group),
      source: { volumeHandles: sources.map(({ handle }) => handle) },
      volumeGroupSnapshotClassName: className,
      deletionPolicy,
      driver,
    },
  };
}
