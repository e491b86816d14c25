import { formatLabelSelector } from '../../api/selectors/label-selector.ts';
import { attempt } from '../../base/errors.ts';
import {
  type PodSpec,
  type PodTemplateSpec,
  type Toleration,
  type TopologySpreadConstraint,
} from '../../generated/types/core-v1.ts';
import type { LabelSelector } from '../../generated/types/meta-v1.ts';
import { formatTaint } from '../changes/taint-text.ts';
import { containerLines } from './container.ts';
import type { Lines } from './lines.ts';
import { annotationLines, labelLines } from './metadata.ts';
import { volumeLines } from './volumes.ts';

function tolerationText(toleration: Toleration): string {
  const { value = '', operator, tolerationSeconds } = toleration;
  const what = formatTaint(toleration);
  const exists = operator === 'Exists' && value === '' ? `${what === '' ? '' : ' '}op=Exists` : '';
  return `${what}${exists}${typeof tolerationSeconds === 'number' ? ` for ${tolerationSeconds}s` : ''}`;
}

export function tolerationLines(lines: Lines, level: number, tolerations: readonly Toleration[] = []): void {
  const sorted = [...tolerations].sort(({ key: a = '' }, { key: b = '' }) => (a < b ? -1 : a > b ? 1 : 0));
  lines.column(level, 'Tolerations:', sorted.map(tolerationText));
}

function selectorText(selector: LabelSelector): string {
  return attempt(() => formatLabelSelector(selector)) ?? '<error>';
}

export function spreadLines(
  lines: Lines,
  level: number,
  constraints: readonly TopologySpreadConstraint[] | undefined,
): void {
  if (constraints === undefined || constraints.length === 0) return;
  const sorted = [...constraints].sort((a, b) => (a.topologyKey < b.topologyKey ? -1 : 1));
  const texts = sorted.map(({ topologyKey, whenUnsatisfiable, maxSkew, labelSelector }) => {
    const selector = labelSelector ? ` for selector ${selectorText(labelSelector)}` : '';
    return `${topologyKey}:${whenUnsatisfiable} when max skew ${maxSkew} is exceeded${selector}`;
  });
  lines.column(level, 'Topology Spread Constraints:', texts);
}

export function podTemplateLines(lines: Lines, { metadata = {}, spec }: PodTemplateSpec): void {
  lines.add(0, 'Pod Template:');
  labelLines(lines, 1, 'Labels:', metadata.labels);
  if (Object.keys(metadata.annotations ?? {}).length > 0)
    annotationLines(lines, 1, 'Annotations:', metadata.annotations);
  if (spec === undefined) return;
  lines.addIfSet(1, 'Service Account:', spec.serviceAccountName);
  const init = spec.initContainers ?? [];
  if (init.length > 0) containerLines(lines, 'Init Containers', init, { inTemplate: true });
  containerLines(lines, 'Containers', spec.containers ?? [], { inTemplate: true });
  volumeLines(lines, spec.volumes, true);
  spreadLines(lines, 1, spec.topologySpreadConstraints);
  lines.addIfSet(1, 'Priority Class Name:', spec.priorityClassName);
  labelLines(lines, 1, 'Node-Selectors:', spec.nodeSelector);
  tolerationLines(lines, 1, spec.tolerations);
  schedulingGroupLines(lines, 1, spec);
}

export function schedulingGroupLines(lines: Lines, level: number, { schedulingGroup }: PodSpec): void {
  if (!schedulingGroup) return;
  lines.add(level, 'SchedulingGroup:');
  lines.add(1, 'PodGroupName:', schedulingGroup.podGroupName);
}
