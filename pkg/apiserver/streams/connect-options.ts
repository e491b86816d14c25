import type { JsonObject } from '../../base/json.ts';
import type { Target } from '../objects/target.ts';
import { subresourceRow } from '../resources/served-resource.ts';
import { queryBool } from '../contracts/request-info.ts';

const switches = ['stdin', 'stdout', 'stderr', 'tty'];

/** Returns the query of a connection as an object (PodExecOptions and similar kinds) for admission. */
export function connectOptions({
  served,
  subresource,
  exchange: { info },
}: Pick<Target, 'served' | 'subresource' | 'exchange'>): JsonObject {
  const { query } = info;
  const kind = subresourceRow(served, subresource)?.kind ?? served.kind;
  const command = query.getAll('command');
  const ports = query
    .getAll('ports')
    .flatMap((text) => text.split(','))
    .filter((text) => /^\d+$/.test(text))
    .map(Number);
  const container = query.get('container') ?? '';
  const on = switches.filter((name) => queryBool(query, name));
  return {
    kind,
    apiVersion: served.apiVersion,
    ...Object.fromEntries(on.map((name) => [name, true])),
    ...(container === '' ? {} : { container }),
    ...(command.length === 0 ? {} : { command }),
    ...(ports.length === 0 ? {} : { ports }),
    ...(subresource === 'proxy' && info.parts.length > 3 ? { path: `/${info.parts.slice(3).join('/')}` } : {}),
  };
}
