import { isAtLeast } from '../../base/kubernetes-version.ts';
import type { StatefulSet } from '../../generated/types/apps-v1.ts';
import { dateText } from './dates.ts';
import { withEvents } from './describer.ts';
import { labelsAndAnnotations, nameLines } from './metadata.ts';
import { claimTemplateLines } from './persistent-volume-claim.ts';
import { podCounts, selectorQuery } from './pod-counts.ts';
import { podTemplateLines } from './pod-template.ts';

export const statefulSet = withEvents<StatefulSet>(async (lines, { metadata, spec, status }, { server }) => {
  const counts = await podCounts(server, metadata, selectorQuery(spec.selector));
  nameLines(lines, metadata);
  lines.add(0, 'CreationTimestamp:', dateText(metadata.creationTimestamp));
  lines.add(0, 'Selector:', selectorQuery(spec.selector));
  labelsAndAnnotations(lines, metadata);
  const hasPolicies = isAtLeast(lines.version, '1.37');
  if (hasPolicies) {
    lines.addIfSet(0, 'Service Name:', spec.serviceName);
    lines.addIfSet(0, 'Pod Management Policy:', spec.podManagementPolicy);
  }
  lines.add(0, 'Replicas:', `${spec.replicas ?? 1} desired | ${status.replicas} total`);
  lines.add(0, 'Update Strategy:', spec.updateStrategy?.type);
  const { partition, maxUnavailable } = spec.updateStrategy?.rollingUpdate ?? {};
  if (typeof partition === 'number') {
    lines.add(1, 'Partition:', partition);
    lines.addIfSet(1, 'MaxUnavailable:', maxUnavailable);
  }
  const retention = spec.persistentVolumeClaimRetentionPolicy;
  if (hasPolicies && retention !== undefined) {
    lines.add(0, 'Persistent Volume Claim Retention Policy:');
    lines.add(1, 'WhenDeleted:', retention.whenDeleted);
    lines.add(1, 'WhenScaled:', retention.whenScaled);
  }
  lines.add(0, 'Pods Status:', counts);
  podTemplateLines(lines, spec.template);
  claimTemplateLines(lines, spec.volumeClaimTemplates);
});
