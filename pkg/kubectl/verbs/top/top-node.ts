import { quantityToMilli } from '../../../api/quantity.ts';
import type { ResourceList } from '../../../api/resources.ts';
import type { Node } from '../../../generated/types/core-v1.ts';
import type { Call, Command } from '../../command.ts';
import { Failure, usageFailure } from '../../failure.ts';
import { on, text } from '../../flags/flag.ts';
import { asTyped, objectName } from '../../server/object.ts';
import {
  measuredResources,
  usageCell,
  usageTitle,
  metricsOf,
  orderOf,
  type NodeMetrics,
  sortByUsage,
  topText,
} from './top-table.ts';

const unknown = '<unknown>';

/** Returns the cells of one resource. As in upstream, a node that lacks the resource has no percentage cell. */
function resourceCells(usage: ResourceList, available: ResourceList, resource: string): readonly string[] {
  const total = available[resource];
  if (total === undefined) return resource === 'swap' ? [unknown, unknown] : [usageCell(usage, resource)];
  const [used, whole] = [Number(quantityToMilli(usage[resource] ?? '0')), Number(quantityToMilli(total))];
  return [usageCell(usage, resource), `${whole === 0 ? 0 : Math.trunc((used / whole) * 100)}%`];
}

function availableResources({ status }: Node, showsCapacity: boolean): ResourceList {
  const swap = status.nodeInfo?.swap?.capacity;
  return {
    ...(showsCapacity ? status.capacity : status.allocatable),
    ...(swap !== undefined && swap !== null && { swap: String(swap) }),
  };
}

async function run({ flags, server, terminal, command }: Call): Promise<undefined> {
  const order = orderOf(flags);
  const [name, ...more] = flags.args;
  if (more.length > 0) throw usageFailure(command, 'node [NAME | -l label]');
  const labelSelector = flags.text('selector', '');
  if (name !== undefined && labelSelector !== '')
    throw new Failure('error: only one of NAME or --selector can be provided');
  const metrics = await metricsOf<NodeMetrics>(server, 'nodes', name, { labelSelector });
  if (metrics.length === 0) throw new Failure('error: metrics not available yet');
  const kind = await server.kind('nodes');
  const found =
    name === undefined
      ? ((await server.list({ kind }, { labelSelector })).items ?? [])
      : [await server.get({ kind, name })];
  const available = new Map(
    found.map((node) => [objectName(node), availableResources(asTyped<Node>(node), flags.on('show-capacity'))]),
  );
  const resources = measuredResources(flags);
  const titles = ['NAME', ...resources.flatMap((resource) => [usageTitle(resource), `${resource.toUpperCase()}(%)`])];
  const rows = sortByUsage(metrics, order, (node) => ({ name: objectName(node), usage: node.usage })).map((node) => [
    objectName(node),
    ...resources.flatMap((resource) => resourceCells(node.usage, available.get(objectName(node)) ?? {}, resource)),
  ]);
  const missing = [...available.keys()].filter((node) => !metrics.some((other) => objectName(other) === node)).sort();
  terminal.out(
    topText([
      ...(flags.on('no-headers') ? [] : [titles]),
      ...rows,
      ...missing.map((node) => [node, ...titles.slice(1).map(() => unknown)]),
    ]),
  );
  return undefined;
}

export const topNode: Command = {
  summary: 'Display resource (CPU/memory) usage of nodes',
  names: 'nodes',
  usage: '[NAME | -l label]',
  aliases: ['nodes', 'no'],
  flags: {
    'no-headers': on(),
    selector: text('l'),
    'show-capacity': on(),
    'show-swap': on(),
    'sort-by': text(),
    'use-protocol-buffers': on(),
  },
  run,
};
