import type { JsonObject } from '../../base/json.ts';
import type { Target } from '../objects/target.ts';
import { subresourceRow } from '../resources/served-resource.ts';
import { queryBool, type RequestInfo } from '../contracts/request-info.ts';
import { forwardedPorts } from './pod-location.ts';

const switches = ['stdin', 'stdout', 'stderr', 'tty'];

/** Returns the query of a connection as an object (PodExecOptions and similar kinds) for admission. */
export function connectOptions({
  served,
  subresource,
  exchange: { info },
}: Pick<Target, 'served' | 'subresource' | 'exchange'>): JsonObject {
  const { query } = info;
  const kind = subresourceRow(served, subresource)?.kind ?? served.kind;
  if (subresource === 'proxy') return { kind, apiVersion: served.apiVersion, ...proxyOptions(info) };
  const command = query.getAll('command');
  const ports = subresource === 'portforward' ? forwardedPorts(query) : [];
  const container = query.get('container') ?? '';
  const on = switches.filter((name) => queryBool(query, name));
  return {
    kind,
    apiVersion: served.apiVersion,
    ...Object.fromEntries(on.map((name) => [name, true])),
    ...(container === '' ? {} : { container }),
    ...(command.length === 0 ? {} : { command }),
    ...(ports.length === 0 ? {} : { ports }),
  };
}

/** Admission sees the path before it is cleaned, with a slash at its end if the request has one. */
function proxyOptions({ parts, path }: RequestInfo): JsonObject {
  const below = parts
    .slice(3)
    .join('/')
    .replace(/^(?=[^/])/, '/');
  const whole = path.endsWith('/') ? `${below}/` : below;
  return whole === '' ? {} : { path: whole };
}
