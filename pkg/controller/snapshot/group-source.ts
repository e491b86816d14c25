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
  type VolumeGroupSnapshotClass,
  type VolumeGroupSnapshotContent,
} from './group-types.ts';
import { claimSource, type SnapshotSource } from './snapshot-source.ts';

/** Finds the volumes of the claims that a group selects. Returns a text if there are none, or one does not fit. */
export function groupSources(
  group: VolumeGroupSnapshot,
  claims: Pick<Informer<PersistentVolumeClaim>, 'list'>,
  volumes: Pick<Informer<PersistentVolume>, 'get'>,
): readonly SnapshotSource[] | string {
  const { selector } = group.spec.source;
  const selected = claims
    .list(group.metadata.namespace)
    .filter(({ metadata }) => selectorMatches(selector, metadata.labels))
    .sort((a, b) => ((a.metadata.name ?? '') < (b.metadata.name ?? '') ? -1 : 1));
  if (selected.length === 0)
    return `label selector ${formatLabelSelector(selector)} for group snapshot not applied to any PVC`;
  const found = selected.map((claim) => claimSource(claim, volumes, `group snapshot:${keyOf(group)}`));
  return (
    found.find((source) => typeof source === 'string') ??
    found.filter((source): source is SnapshotSource => typeof source !== 'string')
  );
}

/** Returns a text if the class does not fit. */
export function newGroupContent(
  group: VolumeGroupSnapshot,
  { metadata, driver, deletionPolicy, parameters }: VolumeGroupSnapshotClass,
  sources: readonly SnapshotSource[],
): NewObject<VolumeGroupSnapshotContent> | string {
  const { name: className = '' } = metadata;
  const other = sources.find((source) => source.driver !== driver);
  if (other !== undefined)
    return `group snapshot class ${className} is for the driver ${driver}, but the volume ${other.volume.metadata.name ?? ''} is of ${other.driver}`;
  const name = groupContentNameOf(group);
  const secret = deletionSecret(parameters, group, name, groupSecretKeys);
  if (typeof secret === 'string') return secret;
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
