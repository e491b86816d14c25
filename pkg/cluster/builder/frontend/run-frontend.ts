/** A frontend of BuildKit that lets the built-in one compile the Dockerfile, and then edits the graph. */
import { connect, type ClientHttp2Session, type IncomingHttpHeaders } from 'node:http2';
import { unescape } from 'node:querystring';
import type { Duplex } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { must } from '../../../base/assert.ts';
import { errorMessage } from '../../../base/errors.ts';
import { frameMessage, messageHeaderBytes } from '../../../transport/grpc/message-reader.ts';
import { buildKitSessionOptions } from '../engine/grpc-relay.ts';
import { adaptArchiveBuild, isDockerfileInArchive, type CompileRequest } from './archive-context.ts';
import { keepParents } from './keep-parents.ts';
import { decodeFrontendMessage, encodeFrontendMessage, type FrontendOptions } from './messages.ts';
import type { FrontendMessage, FrontendResult, GraphReference } from './messages.ts';

const unknownErrorCode = 2;

class CallError extends Error {
  override readonly name = 'CallError';
  /** The encoded status, with the lines of the Dockerfile that it concerns. */
  readonly status: Buffer | undefined;
  constructor(headers: IncomingHttpHeaders) {
    super(unescape(String(headers['grpc-message'] ?? 'BuildKit has closed the connection')));
    const details = headers['grpc-status-details-bin'];
    this.status = typeof details === 'string' ? Buffer.from(details, 'base64') : undefined;
  }
}

async function call<Method extends 'Inputs' | 'Solve' | 'Return'>(
  session: ClientHttp2Session,
  method: Method,
  request: Partial<FrontendMessage<`${Method}Request`>>,
): Promise<FrontendMessage<`${Method}Response`>> {
  const stream = session.request({
    ':method': 'POST',
    ':path': `/moby.buildkit.v1.frontend.LLBBridge/${method}`,
    'content-type': 'application/grpc',
  });
  const headers: IncomingHttpHeaders = {};
  const collect = (received: IncomingHttpHeaders): void => void Object.assign(headers, received);
  stream.on('response', collect).on('trailers', collect);
  const body = await buffer(stream.end(frameMessage(encodeFrontendMessage(`${method}Request`, request))));
  if (headers['grpc-status'] !== '0') {
    throw new CallError(headers);
  }
  return decodeFrontendMessage(`${method}Response`, body.subarray(messageHeaderBytes));
}

/** No step runs yet: BuildKit evaluates only the graphs that the frontend returns. */
async function compile(session: ClientHttp2Session, options: FrontendOptions): Promise<FrontendResult> {
  const cacheImports = JSON.parse(options['cache-imports'] ?? '[]') as readonly object[];
  const solve = async (request: Partial<FrontendMessage<'SolveRequest'>>): Promise<FrontendResult> =>
    (await call(session, 'Solve', { ...request, allowResultReturn: true, allowResultArrayRef: true })).result;
  const rewrite = async (reference: GraphReference): Promise<GraphReference> => {
    if (reference.graph === null) {
      return reference;
    }
    const rewritten = await solve({ graph: keepParents(reference.graph), cacheImports });
    return must(rewritten.reference ?? undefined, 'BuildKit returns a reference for a graph');
  };

  const { inputs } = await call(session, 'Inputs', {});
  // The options have `cmdline`, with which the built-in frontend ignores the `# syntax=` line.
  const callBuiltIn = (request: CompileRequest): Promise<FrontendResult> =>
    solve({ frontend: 'dockerfile.v0', ...request });
  const request = { options, inputs };
  const result = await callBuiltIn(
    isDockerfileInArchive(options) ? await adaptArchiveBuild(request, callBuiltIn) : request,
  );
  if (result.platforms === null) {
    return { ...result, reference: result.reference && (await rewrite(result.reference)) };
  }
  const references: Record<string, GraphReference> = {};
  for (const [platform, reference] of Object.entries(result.platforms.references)) {
    references[platform] = await rewrite(reference);
  }
  return { ...result, platforms: { references } };
}

function errorStatus(err: unknown): Buffer {
  const status = err instanceof CallError ? err.status : undefined;
  return status ?? encodeFrontendMessage('Status', { code: unknownErrorCode, message: errorMessage(err) });
}

/** Serves one build. `connection` is the standard input and output of the frontend's container. */
export async function runFrontend(connection: Duplex, options: FrontendOptions): Promise<void> {
  const session = connect('http://localhost', { ...buildKitSessionOptions, createConnection: () => connection });
  session.on('error', () => undefined);
  const outcome = await compile(session, options).then(
    (result) => ({ result }),
    (err: unknown) => ({ status: errorStatus(err) }),
  );
  // BuildKit cancels a build whose frontend ends the session before it exits. So the caller closes the connection.
  await call(session, 'Return', outcome);
}
