import type { LimitRange, Namespace, ResourceQuota } from '../../generated/types/core-v1.ts';
import { asTyped, type KubeObject } from '../server/object.ts';
import { conditionLines } from './conditions.ts';
import { withoutEvents } from './describer.ts';
import { limitLines } from './limit-range.ts';
import { labelsAndAnnotations } from './metadata.ts';
import { quotaLines } from './resource-quota.ts';

export const namespace = withoutEvents<Namespace>(async (lines, { metadata, status }, { server }) => {
  const all = async (kind: string): Promise<readonly KubeObject[]> =>
    (await server.list({ kind: await server.kind(kind), namespace: metadata.name })).items ?? [];
  const quotas = (await all('resourcequotas')).map(asTyped<ResourceQuota>);
  const ranges = (await all('limitranges')).map(asTyped<LimitRange>);
  lines.add(0, 'Name:', metadata.name);
  labelsAndAnnotations(lines, metadata);
  lines.add(0, 'Status:', status.phase);
  conditionLines(lines, status.conditions);
  lines.add(0, '');
  if (quotas.length === 0) lines.add(0, 'No resource quota.');
  else quotaLines(lines, quotas);
  lines.add(0, '');
  if (ranges.length === 0) lines.add(0, 'No LimitRange resource.');
  else {
    lines.add(0, 'Resource Limits');
    limitLines(lines, ranges, ' ');
  }
});
