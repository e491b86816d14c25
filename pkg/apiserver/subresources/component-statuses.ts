import type { JsonObject } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import { linkSignal } from '../../base/signals.ts';
import { notFound } from '../contracts/api-error.ts';
import { wholeBody } from '../outgoing/whole-body.ts';
import { readSelection } from '../objects/selection.ts';
import type { Target } from '../objects/target.ts';
import type { ApiResponse } from '../responses/exchange.ts';
import type { Stored } from '../storage/storage.ts';

/** The other control plane components are probed only on localhost, as in upstream. */
const probedComponents = [
  { name: 'scheduler', port: 10259 },
  { name: 'controller-manager', port: 10257 },
] as const;
const probeTimeoutMs = 2_000;
const messageBytesMax = 1024 * 1024;
const tooLong = (): Error => new Error(`the response is longer than ${messageBytesMax} bytes`);
/** The name in error messages. */
const singular = 'componentstatus';

interface Health {
  readonly healthy: boolean;
  readonly message: string;
}

/**
 * Requests /healthz of a component. Its certificate is self-signed, and the request carries no credentials, so it is
 * not verified.
 */
async function probe(port: number, { clock, outgoing }: Target['server'], signal: AbortSignal): Promise<Health> {
  const link = linkSignal(signal);
  const timer = clock.after(probeTimeoutMs, () => link.abort(new Error('context deadline exceeded')));
  try {
    const response = await outgoing.send({
      host: '127.0.0.1',
      port,
      tls: { insecure: true },
      method: 'GET',
      path: '/healthz',
      headers: {},
      signal: link.signal,
    });
    return { healthy: response.status === 200, message: await wholeBody(response, messageBytesMax, tooLong) };
  } catch (err) {
    const { code, message } = (link.signal.aborted ? link.signal.reason : err) as NodeJS.ErrnoException;
    const cause = code === 'ECONNREFUSED' ? `dial tcp 127.0.0.1:${String(port)}: connect: connection refused` : message;
    return { healthy: false, message: `Get "https://127.0.0.1:${String(port)}/healthz": ${cause}` };
  } finally {
    timer.cancel();
    link.unlink();
  }
}

function component(name: string, { healthy, message }: Health): JsonObject {
  return {
    kind: 'ComponentStatus',
    apiVersion: 'v1',
    metadata: { name },
    conditions: [{ type: 'Healthy', status: healthy ? 'True' : 'False', message }],
  };
}

/** Returns all componentstatuses. The resource is deprecated, but `kubectl get cs` still uses it. */
async function components({ server, exchange }: Target): Promise<readonly JsonObject[]> {
  const store = async (): Promise<Health> => {
    const cause = await server.storage.health();
    return { healthy: cause === undefined, message: cause ?? 'ok' };
  };
  return Promise.all([
    ...probedComponents.map(async ({ name, port }) =>
      component(name, await probe(port, server, exchange.cancellation.signal)),
    ),
    store().then((health) => component('etcd-0', health)),
  ]);
}

function asStored(object: JsonObject): Stored {
  return {
    key: { namespace: '', name: (object['metadata'] as JsonObject)['name'] as string },
    object,
    revision: 0,
    json: Buffer.from(jsonText(object)),
  };
}

export async function listComponentStatuses(target: Target): Promise<ApiResponse> {
  const { matches = () => true } = readSelection(
    target.served,
    target.exchange.info.query,
    target.server.table.features,
  );
  const items = (await components(target)).filter(matches).map(asStored);
  return { kind: 'list', served: target.served, representation: target.representation, list: { items, revision: '' } };
}

export async function getComponentStatus(target: Target): Promise<ApiResponse> {
  const found = (await components(target)).find((object) => (object['metadata'] as JsonObject)['name'] === target.name);
  if (found === undefined) throw notFound({ group: '', resource: singular, qualified: singular }, target.name);
  return { kind: 'object', status: 200, object: found, served: target.served, representation: target.representation };
}
