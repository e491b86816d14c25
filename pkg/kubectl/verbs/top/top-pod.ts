import { formatGoDuration } from '../../../base/duration.ts';
import type { Call, Command } from '../../command.ts';
import { rejectIf, Failure, usageFailure } from '../../failure.ts';
import { on, text } from '../../flags/flag.ts';
import { type KubeObject, objectName } from '../../server/object.ts';
import {
  measuredResources,
  usageCell,
  usageTitle,
  metricsOf,
  orderOf,
  type PodMetrics,
  sortByUsage,
  topText,
  totalOf,
} from './top-table.ts';
import { parseTime } from '../../../api/meta/time.ts';
import type { Query } from '../../server/server.ts';
import type { ResourceList } from '../../../api/resources.ts';

const usageOf = ({ containers }: PodMetrics): Readonly<Record<string, string>> =>
  totalOf(containers.map(({ usage }) => usage));

/** A new pod has no metrics for about this long. */
const metricsDelayMs = 120_000;

/** Throws if pods match although no metrics do. */
async function rejectMissingMetrics({ server, terminal, namespace }: Call, query: Query): Promise<void> {
  const { items } = await server.list({ kind: await server.kind('pods'), namespace }, query);
  for (const { metadata } of items ?? []) {
    const ageMs = terminal.clock.nowMs() - (parseTime(metadata.creationTimestamp ?? undefined) ?? 0);
    rejectIf([
      ageMs > metricsDelayMs,
      `Metrics not available for pod ${namespace}/${metadata.name}, age: ${formatGoDuration(ageMs * 1e6)}`,
    ]);
  }
  rejectIf([(items ?? []).length > 0, 'metrics not available yet']);
}

/** The Metrics API does not know the fields of pods, so a field selector is applied to the pods themselves. */
async function selectByFields(
  { flags, server, namespace }: Call,
  metrics: readonly PodMetrics[],
  query: Query,
): Promise<readonly PodMetrics[]> {
  if (query['fieldSelector'] === '' || metrics.length === 0) return metrics;
  const kind = await server.kind('pods');
  const { items } = await server.list(flags.on('all-namespaces') ? { kind } : { kind, namespace }, query);
  const keyOf = ({ metadata }: KubeObject): string => `${metadata.namespace}/${metadata.name}`;
  const selected = new Set((items ?? []).map(keyOf));
  return metrics.filter((pod) => selected.has(keyOf(pod)));
}

async function run(call: Call): Promise<undefined> {
  const { flags, server, terminal, namespace, command } = call;
  const order = orderOf(flags);
  const [name, ...more] = flags.args;
  if (more.length > 0) throw usageFailure(command, 'pod [NAME | -l label]');
  const query = { labelSelector: flags.text('selector', ''), fieldSelector: flags.text('field-selector', '') };
  if (name !== undefined && (query.labelSelector !== '' || query.fieldSelector !== ''))
    throw new Failure('error: only one of NAME or selector can be provided');
  const all = flags.on('all-namespaces');
  rejectIf([all && name !== undefined, 'an empty namespace may not be set when a resource name is provided']);
  const path = all ? 'pods' : `namespaces/${encodeURIComponent(namespace)}/pods`;
  const metrics = await selectByFields(
    call,
    await metricsOf<PodMetrics>(server, path, name, { labelSelector: query.labelSelector }),
    query,
  );
  if (metrics.length === 0) {
    await rejectMissingMetrics(call, query);
    terminal.err(all ? 'No resources found\n' : `No resources found in ${namespace} namespace.\n`);
    return undefined;
  }
  const [byContainer, hasHeaders] = [flags.on('containers'), !flags.on('no-headers')];
  const resources = measuredResources(flags);
  const cells = (usage: ResourceList): readonly string[] => resources.map((resource) => usageCell(usage, resource));
  // A space sorts before every character of a namespace name.
  const pods = sortByUsage(metrics, order, (pod) => ({
    name: `${pod.metadata.namespace} ${objectName(pod)}`,
    usage: usageOf(pod),
  }));
  const rows = pods.flatMap((pod) => {
    const names = [...(all ? [pod.metadata.namespace ?? ''] : []), objectName(pod)];
    if (!byContainer) return [[...names, ...cells(usageOf(pod))]];
    const containers = sortByUsage(pod.containers, order, (container) => container);
    return containers.map((container) => [...names, container.name, ...cells(container.usage)]);
  });
  const leading = hasHeaders ? [...(all ? ['NAMESPACE'] : []), ...(byContainer ? ['POD'] : [])] : [];
  const titles = [...leading, 'NAME', ...resources.map(usageTitle)];
  const blanks = titles.slice(2).map(() => '');
  const total = [
    [...blanks, '________', '________'],
    [...blanks, ...cells(totalOf(metrics.map(usageOf)))],
  ];
  terminal.out(topText([...(hasHeaders ? [titles] : []), ...rows, ...(flags.on('sum') ? total : [])]));
  return undefined;
}

export const topPod: Command = {
  summary: 'Display resource (CPU/memory) usage of pods',
  names: 'pods',
  usage: '[NAME | -l label]',
  aliases: ['pods', 'po'],
  flags: {
    'all-namespaces': on('A'),
    containers: on(),
    'field-selector': text(),
    'no-headers': on(),
    selector: text('l'),
    'sort-by': text(),
    'show-swap': on(),
    sum: on(),
    'use-protocol-buffers': on(),
  },
  run,
};
