import type { JsonObject } from '../../base/json.ts';
import { type Random, randomInt } from '../../base/random.ts';
import type { Pod, Service } from '../../generated/types/core-v1.ts';
import { ApiError, badRequest, notFound, resourceName } from '../contracts/api-error.ts';
import { readyEndpoints } from '../endpoints/ready-endpoints.ts';
import { checkAddress } from './host-check.ts';

export interface ProxyTarget {
  readonly scheme: 'http' | 'https';
  readonly host: string;
  readonly port: number;
}

export interface ProxyName {
  readonly scheme: string;
  readonly name: string;
  readonly port: string;
}

/** Parses NAME, NAME:PORT or SCHEME:NAME:PORT. `what` is pod, service or node, for the message. */
export function splitProxyName(id: string, what: string): ProxyName {
  const parts = id.split(':');
  const [scheme, name, port] =
    parts.length === 3 ? (parts as [string, string, string]) : (['', ...parts, ''] as [string, string, string]);
  if (parts.length > 3 || name === '' || !['', 'http', 'https'].includes(scheme))
    throw badRequest(`invalid ${what} request "${id}"`);
  return { scheme, name, port };
}

export function podTarget(pod: Pod, { scheme, port }: ProxyName): ProxyTarget {
  const host = pod.status?.podIP ?? '';
  checkAddress(host);
  const declared = pod.spec.containers.flatMap((container) => container.ports ?? []);
  const named = declared.find((item) => item.name === port)?.containerPort;
  const number = port === '' ? declared[0]?.containerPort : (named ?? decimalPort(port));
  return {
    scheme: scheme === 'https' ? 'https' : 'http',
    host,
    port: validPort(number ?? (scheme === 'https' ? 443 : 80), port),
  };
}

/** `Number` would also read `0x50` and `8e1`. */
const decimalPort = (text: string): number => (/^\d+$/.test(text) ? Number(text) : Number.NaN);

function validPort(number: number, text: string): number {
  if (!Number.isInteger(number) || number < 1 || number > 65_535) throw badRequest(`invalid port ${text}`);
  return number;
}

function unavailable(message: string): ApiError {
  return new ApiError(503, 'ServiceUnavailable', message);
}

/** Returns the target for a port of a node other than that of its kubelet. */
export function nodeTarget(host: string, { scheme, port }: ProxyName): ProxyTarget {
  return { scheme: scheme === 'https' ? 'https' : 'http', host, port: validPort(decimalPort(port), port) };
}

/**
 * Returns a random ready endpoint of the Service, for the port that the request gives by name or number; without one,
 * for the port without a name.
 */
export function serviceTarget(
  service: Service,
  slices: readonly JsonObject[],
  id: string,
  random: Random,
): ProxyTarget {
  const { scheme, name, port } = splitProxyName(id, 'service');
  const isNumber = /^[+-]?\d+$/.test(port);
  const declared = isNumber ? service.spec?.ports?.find((item) => item.port === Number(port)) : undefined;
  if (isNumber && declared === undefined)
    throw unavailable(`no service port ${Number(port)} found for service "${name}"`);
  // A Service without endpoint slices gets the same error as a missing one, as in upstream.
  if (slices.length === 0) throw notFound(resourceName('', 'services'), name);
  const places = readyEndpoints(slices, isNumber ? (declared?.name ?? '') : port, service.spec?.ipFamilies?.[0]);
  const place = places[randomInt(random, 0, Math.max(1, places.length))];
  if (place === undefined) throw unavailable(`no endpoints available for service "${id}"`);
  checkAddress(place.host);
  return { scheme: scheme === 'https' ? 'https' : 'http', ...place };
}
