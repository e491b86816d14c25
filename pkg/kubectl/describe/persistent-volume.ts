import type { NodeSelectorTerm, PersistentVolume } from '../../generated/types/core-v1.ts';
import { goValue } from '../../api/jsonpath/go-values.ts';
import { withEvents } from './describer.ts';
import type { Lines } from './lines.ts';
import { labelsAndAnnotations } from './metadata.ts';
import { accessModesText, storageClassOf, terminatingText } from './persistent-volume-claim.ts';
import { volumeSourceLines } from './volumes.ts';

function affinityLines(lines: Lines, terms: readonly NodeSelectorTerm[] | undefined): void {
  if (terms === undefined) {
    lines.add(0, 'Node Affinity:', '<none>');
    return;
  }
  lines.add(0, 'Node Affinity:', '');
  lines.add(1, 'Required Terms:', terms.length === 0 ? '<none>' : '');
  for (const [index, { matchExpressions = [] }] of terms.entries()) {
    const texts = matchExpressions.map(({ key, operator, values = [] }) => {
      const list = values.length > 0 ? ` [${values.join(', ')}]` : '';
      return `${key} ${operator.toLowerCase()}${list}`;
    });
    lines.column(2, `Term ${index}:`, texts, 2);
  }
}

export const persistentVolume = withEvents<PersistentVolume>((lines, { metadata, spec, status }, { nowMs }) => {
  const { finalizers = [] } = metadata;
  const { claimRef } = spec;
  lines.add(0, 'Name:', metadata.name);
  labelsAndAnnotations(lines, metadata);
  lines.add(0, 'Finalizers:', goValue(finalizers));
  lines.add(0, 'StorageClass:', storageClassOf(metadata, spec));
  lines.add(0, 'Status:', terminatingText(metadata, nowMs) ?? status.phase);
  lines.add(0, 'Claim:', claimRef ? `${claimRef.namespace ?? ''}/${claimRef.name ?? ''}` : '');
  lines.add(0, 'Reclaim Policy:', spec.persistentVolumeReclaimPolicy);
  lines.add(0, 'Access Modes:', accessModesText(spec.accessModes));
  if (spec.volumeMode) lines.add(0, 'VolumeMode:', spec.volumeMode);
  lines.add(0, 'Capacity:', spec.capacity?.['storage'] ?? '0');
  affinityLines(lines, spec.nodeAffinity?.required?.nodeSelectorTerms);
  lines.add(0, 'Message:', status.message);
  lines.add(0, 'Source:');
  volumeSourceLines(lines, spec, true);
});
