import { at } from '../../api/behavior.ts';
import { Counter, published } from '../../base/metrics/instruments.ts';
import type { JsonObject } from '../../base/json.ts';
import { errorMessage } from '../../base/errors.ts';
import { readToEnd } from '../outgoing/whole-body.ts';
import type { Storage } from '../storage/storage.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import { dialText } from '../streams/kubelet-transport.ts';
import { localAvailability, type Availability, type Registration } from './api-service.ts';
import { readyEndpoints, type ReadyEndpoint } from '../endpoints/ready-endpoints.ts';
import { servicePortOf } from '../endpoints/service-resolver.ts';
import { remoteHeaders, type RemoteServers } from './remote-server.ts';
import { sleep, type Clock } from '../../base/clock.ts';
import { linkSignal } from '../../base/signals.ts';

const passed: Availability = { status: 'True', reason: 'Passed', message: 'all checks passed' };

/** The identity of this server in its own requests to aggregated servers. */
export const aggregatorUser = { name: 'system:kube-aggregator', uid: '', groups: ['system:masters'], extra: {} };

const unavailable = published(
  new Counter('aggregator_unavailable_apiservice', 'Whether an APIService is unavailable.', ['name'], 'gauge'),
);
const unavailableTotal = published(
  new Counter('aggregator_unavailable_apiservice_total', 'Number of checks that found an APIService unavailable.', [
    'name',
    'reason',
  ]),
);

function no(reason: string, message: string): Availability {
  return { status: 'False', reason, message };
}

/** Updates the availability metrics. */
export function recordAvailability(registration: Registration, found: Availability): void {
  if (found.status !== 'True') unavailableTotal.add([registration.name, found.reason]);
  unavailable.set([registration.name], found.status === 'True' ? 0 : 1);
}

/**
 * Checks whether the server of an APIService is available: its Service exists, has endpoints, and responds for the
 * version.
 */
export async function checkAvailability(
  registration: Registration,
  servers: RemoteServers,
  deps: { readonly storage: Storage; readonly clock: Clock },
  signal: AbortSignal,
): Promise<Availability> {
  const { service } = registration;
  if (service === undefined) return localAvailability;
  const { namespace, name } = service;
  const stored = await deps.storage.get(storedAt('', 'services'), { namespace, name }, { match: 'any' });
  if (stored === undefined)
    return no('ServiceNotFound', `service/${name} in ${JSON.stringify(namespace)} is not present`);
  const rejection =
    (at(stored.object, 'spec', 'type') ?? 'ClusterIP') === 'ClusterIP'
      ? await checkEndpoints(stored.object, registration, servers)
      : undefined;
  if (rejection !== undefined) return rejection;
  try {
    await anyResponse((own) => checkDiscovery(registration, servers, own), deps.clock, signal);
    return passed;
  } catch (err) {
    return no('FailedDiscoveryCheck', errorMessage(err).slice(0, messageCharsMax));
  }
}

const messageCharsMax = 2048;
const attemptsMax = 5;

/** A healthy server responds within this time, so it receives only one request. */
const headStartMs = 250;

/**
 * One successful response is enough: the Service may still list a removed endpoint that rejects the connection or never
 * responds.
 */
async function anyResponse(
  probe: (signal: AbortSignal) => Promise<void>,
  clock: Clock,
  signal: AbortSignal,
): Promise<void> {
  const link = linkSignal(signal);
  const first = probe(link.signal);
  const waited = sleep(clock, headStartMs, { signal: link.signal });
  try {
    const hasResponded = await Promise.race([first.then(() => true), waited.then(() => false)]).catch(() => false);
    if (hasResponded) return;
    await Promise.any([first, ...Array.from({ length: attemptsMax - 1 }, () => probe(link.signal))]);
  } catch (err) {
    throw err instanceof AggregateError ? err.errors.at(-1) : err;
  } finally {
    link.abort();
    link.unlink();
  }
}

async function checkEndpoints(
  object: JsonObject,
  { service = { namespace: '', name: '', port: 0 } }: Registration,
  servers: RemoteServers,
): Promise<Availability | undefined> {
  const { namespace, name, port } = service;
  const where = `service/${name} in ${JSON.stringify(namespace)}`;
  const found = servicePortOf(object, port);
  if (found === undefined) return no('ServicePortError', `${where} is not listening on port ${port}`);
  const slices = await servers.slices(namespace, name);
  if (slices.length === 0) return no('EndpointsNotFound', `cannot find endpointslices for ${where}`);
  const portName = String(found['name'] ?? '');
  const ready = readyEndpoints(slices, portName).length > 0;
  return ready
    ? undefined
    : no(
        'MissingEndpoints',
        `endpointslices for ${where} have no addresses with port name ${JSON.stringify(portName)}`,
      );
}

/** Go's certificate error messages, by Node.js error code. */
const certificateProblems: Readonly<Record<string, string>> = {
  CERT_HAS_EXPIRED: 'certificate has expired or is not yet valid',
  DEPTH_ZERO_SELF_SIGNED_CERT: 'certificate signed by unknown authority',
  SELF_SIGNED_CERT_IN_CHAIN: 'certificate signed by unknown authority',
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: 'certificate signed by unknown authority',
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: 'certificate signed by unknown authority',
};

function problemText(place: ReadyEndpoint, err: Error): string {
  const problem = 'code' in err ? certificateProblems[String(err.code)] : undefined;
  return problem === undefined ? dialText(place, err) : `tls: failed to verify certificate: x509: ${problem}`;
}

/** Throws with upstream's message. */
async function checkDiscovery(registration: Registration, servers: RemoteServers, signal: AbortSignal): Promise<void> {
  const place = await servers.locate(registration.service as NonNullable<Registration['service']>);
  const path = registration.name === 'v1.' ? '/api/v1' : `/apis/${registration.group}/${registration.version}`;
  const url = `https://${place.host.includes(':') ? `[${place.host}]` : place.host}:${place.port}${path}`;
  let status: number;
  try {
    const response = await servers.send(registration, place, {
      method: 'GET',
      path,
      headers: { ...remoteHeaders(aggregatorUser), accept: 'application/json' },
      signal,
    });
    await readToEnd(response);
    status = response.status;
  } catch (err) {
    if (signal.aborted) throw new Error(`timed out waiting for ${url}`);
    throw new Error(
      `failing or missing response from ${url}: Get ${JSON.stringify(url)}: ${problemText(place, err as Error)}`,
    );
  }
  if (status < 200 || status >= 300)
    throw new Error(`failing or missing response from ${url}: bad status from ${url}: ${status}`);
}
