import { Client, credentials, Metadata, type ClientDuplexStream, type ServiceError } from '@grpc/grpc-js';
import { must } from '../../../pkg/base/assert.ts';
import { encodeJson } from '../../../pkg/etcd/gateway/json-form.ts';
import { gatewayRoutes } from '../../../pkg/etcd/gateway/routes.ts';
import { methodTypes, serviceDefinition } from '../../../pkg/etcd/wire/codec.ts';
import {
  callers,
  leaseOfA,
  leaseOfZ,
  type PermissionCaller,
  type PermissionOutcome,
  type PermissionStep,
} from './permission-scenario.ts';
import type { TestServer } from './test-servers.ts';

type Request = Pick<PermissionStep, 'service' | 'method' | 'request'>;
type SendRequest = (server: TestServer, request: Request, token: string) => Promise<string>;

/** A request without a response counts as neither served nor rejected. */
const timeoutMs = 5000;

/** Resolves with the text of the first response or of the error. */
export const byGrpc: SendRequest = async (server, { service, method, request }, token) => {
  const client = new Client(server.endpoint, credentials.createInsecure(), { 'grpc.use_local_subchannel_pool': 1 });
  const { path, requestSerialize, responseDeserialize, requestStream, responseStream } = must(
    serviceDefinition(service)[method],
    `the method ${method}`,
  );
  const metadata = new Metadata();
  if (token !== '') metadata.set('token', token);
  const options = { deadline: Date.now() + timeoutMs };
  try {
    return await new Promise<string>((resolve) => {
      const failed = (cause: ServiceError): void => resolve(cause.details);
      if (!responseStream) {
        client.makeUnaryRequest(path, requestSerialize, responseDeserialize, request, metadata, options, (err, value) =>
          resolve(err?.details ?? JSON.stringify(value)),
        );
        return;
      }
      const call = requestStream
        ? client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize, metadata, options)
        : client.makeServerStreamRequest(path, requestSerialize, responseDeserialize, request, metadata, options);
      call
        .on('error', failed)
        .once('end', () => resolve(''))
        .once('data', (value: unknown) => {
          resolve(JSON.stringify(value));
          call.cancel();
        });
      if (requestStream) (call as ClientDuplexStream<unknown, unknown>).write(request);
    });
  } finally {
    client.close();
  }
};

export const byHttp: SendRequest = async (server, { service, method, request }, token) => {
  const route = must(
    [...gatewayRoutes].find(([, [itsService, itsMethod]]) => itsService === service && itsMethod === method),
    `a route to ${method}`,
  )[0];
  const over = new AbortController();
  const timer = setTimeout(() => over.abort(), timeoutMs);
  try {
    const response = await fetch(`http://${server.endpoint}${route}`, {
      method: 'POST',
      headers: token === '' ? {} : { authorization: token },
      body: JSON.stringify(encodeJson(methodTypes(service, method).request, request)),
      signal: over.signal,
    });
    for await (const chunk of response.body as AsyncIterable<Uint8Array>) return Buffer.from(chunk).toString();
    return '';
  } catch (cause) {
    return `Deadline: ${String(cause)}`;
  } finally {
    clearTimeout(timer);
    over.abort();
  }
};

function outcomeOf(text: string): PermissionOutcome {
  if (/user name is empty/.test(text)) return 'no user';
  if (/permission denied/.test(text)) return 'denied';
  return /unknown (method|service)|invalid auth token|Deadline/i.test(text) ? 'unknown' : 'served';
}

async function login(server: TestServer, name: string): Promise<string> {
  const request = { name, password: 'p' };
  const text = await byGrpc(server, { service: 'etcdserverpb.Auth', method: 'Authenticate', request }, '');
  return (JSON.parse(text) as { readonly token: string }).token;
}

async function addUsers(server: TestServer): Promise<void> {
  const as = (method: string, request: object): Promise<string> =>
    byGrpc(server, { service: 'etcdserverpb.Auth', method, request }, '');
  for (const name of ['root', 'plain', 'part']) await as('UserAdd', { name, password: 'p' });
  await as('RoleAdd', { name: 'root' });
  await as('RoleAdd', { name: 'r' });
  const perm = { permType: 'READWRITE', key: Buffer.from('a'), range_end: Buffer.from('b') };
  await as('RoleGrantPermission', { name: 'r', perm });
  await as('UserGrantRole', { user: 'root', role: 'root' });
  await as('UserGrantRole', { user: 'part', role: 'r' });
  await as('AuthEnable', {});
}

/** Creates the leases and their keys, unless they exist. */
async function addLeases(server: TestServer, token: string): Promise<void> {
  for (const [ID, key] of [
    [leaseOfA, 'a'],
    [leaseOfZ, 'z'],
  ] as const) {
    await byGrpc(server, { service: 'etcdserverpb.Lease', method: 'LeaseGrant', request: { ID, TTL: '600' } }, token);
    const request = { key: Buffer.from(key), lease: ID };
    await byGrpc(server, { service: 'etcdserverpb.KV', method: 'Put', request }, token);
  }
}

/** Returns a line for each step, with the outcomes for all callers. */
export async function outcomes(
  server: TestServer,
  query: SendRequest,
  steps: readonly PermissionStep[],
): Promise<string[]> {
  await addUsers(server);
  const tokens: Record<PermissionCaller, string> = {
    nobody: '',
    plain: await login(server, 'plain'),
    part: await login(server, 'part'),
    root: await login(server, 'root'),
  };
  await addLeases(server, tokens.root);
  const lines: string[] = [];
  for (const step of steps) {
    const found: PermissionOutcome[] = [];
    for (const caller of callers) {
      // Other requests may have revoked a lease or moved its key.
      if (step.service === 'etcdserverpb.Lease') await addLeases(server, tokens.root);
      found.push(outcomeOf(await query(server, step, tokens[caller])));
    }
    lines.push(callLine(step, found));
  }
  return lines;
}

export function callLine({ method, request }: PermissionStep, found: readonly PermissionOutcome[]): string {
  return `${method} ${JSON.stringify(request)}: ${found.join(', ')}`;
}
