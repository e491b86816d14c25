import type {
  HorizontalPodAutoscaler,
  HPAScalingRules,
  MetricSpec,
  MetricStatus,
  MetricTarget,
  MetricValueStatus,
} from '../../generated/types/autoscaling-v2.ts';
import { dateText } from './dates.ts';
import { withEvents } from './describer.ts';
import type { Lines } from './lines.ts';
import { labelsAndAnnotations, nameLines } from './metadata.ts';

const unknown = '<unknown>';

const amountText = (current: MetricValueStatus | undefined, field: 'value' | 'averageValue'): string =>
  current === undefined ? unknown : (current[field] ?? '<nil>');

/** Formats a metric and its target, such as `20% (50m) / 80%`. */
function loadCells(title: string, target: MetricTarget, current: MetricValueStatus | undefined): readonly string[] {
  if (target.averageValue) return [`${title}:`, `${amountText(current, 'averageValue')} / ${target.averageValue}`];
  const share = current?.averageUtilization;
  const now = typeof share === 'number' ? `${share}% (${current?.averageValue ?? '<nil>'})` : unknown;
  const goal = typeof target.averageUtilization === 'number' ? `${target.averageUtilization}%` : '<auto>';
  return [`${title}  (as a percentage of request):`, `${now} / ${goal}`];
}

function valueCells(title: string, target: MetricTarget, current: MetricValueStatus | undefined): readonly string[] {
  return target.averageValue
    ? [`${title} (target average value):`, `${current?.averageValue ?? unknown} / ${target.averageValue}`]
    : [`${title} (target value):`, `${amountText(current, 'value')} / ${target.value ?? '<nil>'}`];
}

function metricCells(metric: MetricSpec, status: MetricStatus | undefined): readonly string[] {
  const { type, external, pods, object, resource, containerResource } = metric;
  if (type === 'External' && external)
    return valueCells(JSON.stringify(external.metric.name), external.target, status?.external?.current);
  if (type === 'Pods' && pods) {
    const current = amountText(status?.pods?.current, 'averageValue');
    return [`${JSON.stringify(pods.metric.name)} on pods:`, `${current} / ${pods.target.averageValue ?? '<nil>'}`];
  }
  if (type === 'Object' && object) {
    const { kind, name } = object.describedObject;
    const [word, field] =
      object.target.type === 'AverageValue'
        ? (['average value', 'averageValue'] as const)
        : (['value', 'value'] as const);
    const amounts = `${amountText(status?.object?.current, field)} / ${object.target[field] ?? '<nil>'}`;
    return [`"${object.metric.name}" on ${kind}/${name} (target ${word}):`, amounts];
  }
  if (type === 'Resource' && resource)
    return loadCells(`resource ${resource.name} on pods`, resource.target, status?.resource?.current);
  if (type === 'ContainerResource' && containerResource) {
    const { name, container, target } = containerResource;
    const title = `resource ${name} of container "${container}" on pods`;
    return loadCells(title, target, status?.containerResource?.current);
  }
  return [`<unknown metric type ${JSON.stringify(type)}>`];
}

function behaviorLines(lines: Lines, title: string, rules: HPAScalingRules | undefined): void {
  if (!rules) return;
  const { stabilizationWindowSeconds: window, policies = [], selectPolicy = 'Max' } = rules;
  lines.add(1, title);
  if (typeof window === 'number') lines.add(2, `Stabilization Window: ${window} seconds`);
  if (policies.length === 0) return;
  lines.add(2, `Select Policy: ${selectPolicy}`);
  lines.add(2, 'Policies:');
  for (const { type, value, periodSeconds } of policies)
    lines.add(3, `- Type: ${type}`, `Value: ${value}`, `Period: ${periodSeconds} seconds`);
}

export const autoscaler = withEvents<HorizontalPodAutoscaler>((lines, { metadata, spec, status }) => {
  const { kind, name } = spec.scaleTargetRef;
  nameLines(lines, metadata);
  labelsAndAnnotations(lines, metadata);
  lines.add(0, 'CreationTimestamp:', dateText(metadata.creationTimestamp));
  lines.add(0, 'Reference:', `${kind}/${name}`);
  lines.add(0, 'Metrics:', '( current / target )');
  for (const [index, metric] of (spec.metrics ?? []).entries())
    lines.add(1, ...metricCells(metric, status.currentMetrics?.[index]));
  lines.add(0, 'Min replicas:', spec.minReplicas ?? '<unset>');
  lines.add(0, 'Max replicas:', spec.maxReplicas);
  if (spec.behavior) lines.add(0, 'Behavior:');
  behaviorLines(lines, 'Scale Up:', spec.behavior?.scaleUp);
  behaviorLines(lines, 'Scale Down:', spec.behavior?.scaleDown);
  lines.add(0, `${kind} pods:`, `${status.currentReplicas ?? 0} current / ${status.desiredReplicas} desired`);
  const conditions = status.conditions ?? [];
  if (conditions.length === 0) return;
  lines.add(0, 'Conditions:');
  lines.heading(1, 'Type', 'Status', 'Reason', 'Message');
  for (const { type, status: value, reason, message } of conditions) lines.add(1, type, value, reason, message);
});
