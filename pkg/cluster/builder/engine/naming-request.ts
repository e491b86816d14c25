/** Serves the requests of Docker's API that give images their names. Each ends only when all nodes have them. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { pipeline } from 'node:stream/promises';
import { errorMessage } from '../../../base/errors.ts';
import { parseJsonObject, type JsonObject } from '../../../base/json.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import { loginInTable } from '../../images/outbound/host-credentials.ts';
import type { BuildEngine } from './build-engine.ts';
import { forwardToDockerd, requestUrl, routeName } from './dockerd-requests.ts';
import {
  ProducedImages,
  pushedNames,
  requestedExporter,
  requestedName,
  type ClientLogins,
  type NamingAction,
  type ProducedImage,
} from './produced-images.ts';

export function namingAction(request: IncomingMessage): NamingAction | undefined {
  const route = routeName(request);
  switch (route) {
    case 'POST /build':
      return 'build';
    case 'POST /images/load':
      return 'load';
    case 'POST /images/create':
      return requestUrl(request).searchParams.get('fromImage') ? 'pull' : 'import';
    default:
      return /^POST \/images\/.+\/tag$/.test(route) ? 'tag' : undefined;
  }
}

/** Rejects with a message for Docker's clients. */
export function deliverImages(engine: BuildEngine, images: readonly ProducedImage[]): Promise<void> {
  return engine.names.deliver(images).catch((cause: unknown) => {
    const fix = cause instanceof ClusterError ? `; ${engine.format(cause.advice)}` : '';
    throw new Error(`cannot load the image on the nodes: ${errorMessage(cause)}${fix}`, { cause });
  });
}

/** A pull has one login, and a build has a table of them. */
function clientLogins({ headers }: IncomingMessage): ClientLogins {
  const decoded = (header: string): JsonObject =>
    parseJsonObject(Buffer.from(String(headers[header] ?? ''), 'base64').toString()) ?? {};
  return (name) => {
    const [registry = ''] = name.split('/');
    return (
      loginInTable({ [registry]: decoded('x-registry-auth') }, registry) ??
      loginInTable(decoded('x-registry-config'), registry)
    );
  };
}

/** Passes on the response except for its end, and returns the images that it reports. */
async function relayMessages(
  upstream: IncomingMessage,
  response: ServerResponse,
  produced: ProducedImages,
): Promise<readonly ProducedImage[]> {
  // The headers go out with the first message. Without a length, the client waits for the end.
  response.statusCode = upstream.statusCode ?? 502;
  for (const [name, value] of Object.entries(upstream.headers)) {
    if (name !== 'content-length' && value !== undefined) {
      response.setHeader(name, value);
    }
  }
  upstream.on('data', (chunk: Buffer) => produced.read(chunk.toString('latin1')));
  await pipeline(upstream, response, { end: false });
  return response.statusCode < 300 ? produced.finish() : [];
}

export async function serveNamingRequest(
  engine: BuildEngine,
  action: NamingAction,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const query = requestUrl(request).searchParams;
  const produced = new ProducedImages(action, query);
  const advice = produced.hasStepOutput ? engine.pruneAdvice() : undefined;
  const logins = clientLogins(request);
  await engine.gateway.admitRegistriesOf(pushedNames(requestedExporter(query)));
  const pulledName = action === 'pull' ? requestedName(query, 'fromImage') : undefined;
  const endPull =
    pulledName === undefined ? undefined : await engine.gateway.preferRegistry(pulledName, logins(pulledName));
  // The classic builder also names the base images that it pulls.
  const statesAllNames = action === 'tag' || action === 'import' || query.get('version') === '2';
  const releaseNames = engine.names.claim(statesAllNames ? produced.requestedNames : 'any');
  try {
    const images = await relayMessages(await forwardToDockerd(engine.socket, request, response), response, produced);
    await deliverImages(
      engine,
      images.map((image) => ({ ...image, logins, isFromRegistry: endPull !== undefined })),
    );
    if (produced.untaggedDigest !== undefined) {
      engine.untagged.hold(produced.untaggedDigest);
      // The request that tags it has no logins, and comes when its base image may have lost its name.
      await engine.completeImage(produced.untaggedDigest, logins);
    }
  } finally {
    releaseNames();
    endPull?.();
  }
  const text = response.statusCode === 200 ? await advice : undefined;
  response.end(text && `${JSON.stringify({ status: text })}\r\n`);
}
