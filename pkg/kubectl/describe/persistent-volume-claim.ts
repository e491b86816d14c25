import { ageOf } from '../../api/meta/time.ts';
import type { PersistentVolumeClaim, PersistentVolumeClaimTemplate, Pod } from '../../generated/types/core-v1.ts';
import type { ObjectMeta } from '../../generated/types/meta-v1.ts';
import { goValue } from '../../api/jsonpath/go-values.ts';
import { dateText } from './dates.ts';
import { withEvents } from './describer.ts';
import type { Lines } from './lines.ts';
import { annotationTexts, labelLines, labelsAndAnnotations, labelTexts, nameLines } from './metadata.ts';
import { itemsOf } from '../server/object.ts';

const classAnnotation = 'volume.beta.kubernetes.io/storage-class';
const shortModes: Readonly<Record<string, string>> = {
  ReadWriteOnce: 'RWO',
  ReadOnlyMany: 'ROX',
  ReadWriteMany: 'RWX',
  ReadWriteOncePod: 'RWOP',
};

/** Formats access modes in a fixed order, such as RWO,RWX. */
export function accessModesText(modes: readonly string[] = []): string {
  return Object.keys(shortModes)
    .filter((mode) => modes.includes(mode))
    .map((mode) => shortModes[mode])
    .join(',');
}

export function storageClassOf(
  metadata: ObjectMeta | undefined,
  spec: { readonly storageClassName?: string | undefined },
): string {
  return metadata?.annotations?.[classAnnotation] ?? spec.storageClassName ?? '';
}

function claimSpecLines(lines: Lines, level: number, { spec }: Pick<PersistentVolumeClaim, 'spec'>): void {
  if (spec.volumeMode) lines.add(level, 'VolumeMode:', spec.volumeMode);
  if (!spec.dataSource) return;
  lines.add(level, 'DataSource:');
  lines.addIfSet(level + 1, 'APIGroup:', spec.dataSource.apiGroup);
  lines.add(level + 1, 'Kind:', spec.dataSource.kind);
  lines.add(level + 1, 'Name:', spec.dataSource.name);
}

/** Writes a PVC template. Upstream also indents the values here. */
export function claimLines(lines: Lines, { metadata, spec }: PersistentVolumeClaimTemplate, level: number): void {
  const indented = (text: string): string => '  '.repeat(level) + text;
  lines.add(level, 'StorageClass:', storageClassOf(metadata, spec));
  lines.add(level, 'Volume:', spec.volumeName);
  const shown = (texts: readonly string[]): readonly string[] =>
    (texts.length === 0 ? ['<none>'] : texts).map(indented);
  lines.column(level, 'Labels:', shown(labelTexts(metadata?.labels)), level);
  lines.column(level, 'Annotations:', shown(annotationTexts(metadata?.annotations)), level);
  lines.add(level, 'Capacity:', (spec.volumeName ?? '') === '' ? '' : '0');
  lines.add(level, 'Access Modes:', '');
  claimSpecLines(lines, level, { spec });
}

/** Writes the volume claim templates of a StatefulSet. */
export function claimTemplateLines(lines: Lines, templates: readonly PersistentVolumeClaim[] = []): void {
  if (templates.length === 0) {
    lines.add(0, 'Volume Claims:', '<none>');
    return;
  }
  lines.add(0, 'Volume Claims:');
  for (const { metadata, spec } of templates) {
    lines.add(1, 'Name:', metadata.name);
    lines.add(1, 'StorageClass:', storageClassOf(metadata, spec));
    labelLines(lines, 1, 'Labels:', metadata.labels);
    const annotations = Object.entries(metadata.annotations ?? {}).map(([key, value]) => `${key}=${value}`);
    lines.column(1, 'Annotations:', annotations.sort());
    lines.add(1, 'Capacity:', spec.resources?.requests?.['storage'] ?? '<default>');
    lines.add(1, 'Access Modes:', goValue(spec.accessModes ?? []));
  }
}

function usersOf({ metadata }: PersistentVolumeClaim, pods: readonly Pod[]): readonly string[] {
  const owners = (metadata.ownerReferences ?? []).filter(({ kind }) => kind === 'Pod').map(({ uid }) => uid);
  return pods
    .filter(
      ({ spec, metadata: { uid = '' } }) =>
        owners.includes(uid) ||
        spec.volumes?.some(({ persistentVolumeClaim: claim }) => claim?.claimName === metadata.name),
    )
    .map(({ metadata: { name = '' } }) => name)
    .sort();
}

export const persistentVolumeClaim = withEvents<PersistentVolumeClaim>(async (lines, claim, { server, nowMs }) => {
  const { metadata, spec, status } = claim;
  const pods = await server.list({ kind: await server.kind('pods'), namespace: metadata.namespace });
  nameLines(lines, metadata);
  lines.add(0, 'StorageClass:', storageClassOf(metadata, spec));
  lines.add(0, 'Status:', terminatingText(metadata, nowMs) ?? status.phase);
  lines.add(0, 'Volume:', spec.volumeName);
  labelsAndAnnotations(lines, metadata);
  lines.add(0, 'Finalizers:', goValue(metadata.finalizers ?? []));
  const isBound = spec.volumeName !== undefined && spec.volumeName !== '';
  lines.add(0, 'Capacity:', isBound ? (status.capacity?.['storage'] ?? '0') : '');
  lines.add(0, 'Access Modes:', isBound ? accessModesText(status.accessModes) : '');
  claimSpecLines(lines, 0, claim);
  lines.column(0, 'Used By:', usersOf(claim, itemsOf<Pod>(pods)));
  const conditions = status.conditions ?? [];
  if (conditions.length === 0) return;
  lines.add(0, 'Conditions:');
  lines.add(1, 'Type', 'Status', 'LastProbeTime', 'LastTransitionTime', 'Reason', 'Message');
  lines.add(1, '----', '------', '-----------------', '------------------', '------', '-------');
  for (const { type, status: value, lastProbeTime, lastTransitionTime, reason = '', message } of conditions)
    lines.add(
      1,
      `${type} `,
      `${value} `,
      `${dateText(lastProbeTime)} `,
      `${dateText(lastTransitionTime)} `,
      `${reason} `,
      message,
    );
});

export function terminatingText({ deletionTimestamp }: ObjectMeta, nowMs: number): string | undefined {
  return deletionTimestamp === undefined ? undefined : `Terminating (lasts ${ageOf(deletionTimestamp, nowMs)})`;
}
