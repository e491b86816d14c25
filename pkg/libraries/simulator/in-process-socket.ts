import { Channel } from '../../base/collections/channel.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { errorMessage } from '../../base/errors.ts';
import type { SimulatedNodes } from './simulated-nodes.ts';
import type { Input } from './process.ts';
import { runSession, type SessionRequest } from './run-session.ts';
import { openPipe } from './shell/pipe.ts';

/** An in-process replacement for a WebSocket with binary messages. */
export interface InProcessSocket {
  readonly messages: AsyncIterable<Uint8Array>;
  send(message: Uint8Array): void;
  close(): void;
}

/** The first byte of each message is its channel, as in the v5.channel.k8s.io protocol. */
const channels = { stdin: 0, stdout: 1, stderr: 2, status: 3, closed: 255 } as const;

/** Parses a path such as `/api/v1/namespaces/NAMESPACE/pods/POD/exec?command=ls&stdin=true`. */
function parseRequest(path: string): SessionRequest & { readonly hasInput: boolean } {
  const { pathname, searchParams } = new URL(path, 'https://server');
  const [, namespace = '', pod = '', kind] =
    /^\/api\/v1\/namespaces\/([^/]+)\/pods\/([^/]+)\/(exec|attach)$/.exec(pathname)?.map(decodeURIComponent) ?? [];
  if (kind === undefined) throw new Error(`${pathname}: in-process streams support only exec and attach`);
  return {
    kind: kind === 'attach' ? 'attach' : 'exec',
    namespace,
    pod,
    container: searchParams.get('container') ?? '',
    argv: searchParams.getAll('command'),
    isTerminal: searchParams.get('tty') === 'true',
    hasInput: searchParams.get('stdin') === 'true',
  };
}

/**
 * Opens an `exec` or `attach` stream where connections cannot be upgraded. Rejects unless the API server authorizes the
 * client's user.
 */
export async function openInProcessSocket(
  path: string,
  nodes: SimulatedNodes,
  client: ApiClient,
): Promise<InProcessSocket> {
  const request = parseRequest(path);
  await assertAllowed(request, client);
  const messages = new Channel<Uint8Array>(Infinity);
  const emit = (channel: number, text: string): void => {
    const bytes = new TextEncoder().encode(` ${text}`);
    bytes[0] = channel;
    messages.push(bytes);
  };
  const pipe = openPipe();
  const input: Input | undefined = request.hasInput ? pipe : undefined;
  const out = (text: string): void => emit(channels.stdout, text);
  const err = (text: string): void => emit(channels.stderr, text);
  void runSession(request, nodes, { input, out, err })
    .then(statusOf, (thrown: unknown) => ({ status: 'Failure', message: errorMessage(thrown) }))
    .then((status) => {
      emit(channels.status, JSON.stringify(status));
      messages.close();
    });
  const decoder = new TextDecoder();
  return {
    messages,
    send: (message) => {
      if (message[0] === channels.stdin) pipe.write(decoder.decode(message.subarray(1), { stream: true }));
      else if (message[0] === channels.closed) pipe.end();
    },
    close: () => {
      pipe.end();
      messages.close();
    },
  };
}

function statusOf(code: number): object {
  if (code === 0) return { status: 'Success' };
  return { status: 'Failure', details: { causes: [{ reason: 'ExitCode', message: String(code) }] } };
}

async function assertAllowed({ kind, namespace, pod }: SessionRequest, client: ApiClient): Promise<void> {
  const resourceAttributes = { verb: 'create', resource: 'pods', subresource: kind, namespace, name: pod };
  const review = await client.raw<{ readonly status?: { readonly allowed?: boolean } }>(
    'POST',
    '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews',
    { apiVersion: 'authorization.k8s.io/v1', kind: 'SelfSubjectAccessReview', spec: { resourceAttributes } },
  );
  if (review.status?.allowed !== true)
    throw new Error(
      `pods "${pod}" is forbidden: cannot create resource "pods/${kind}" in the namespace "${namespace}"`,
    );
}
