import type { IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { parseJsonObject } from '../../../../pkg/base/json.ts';
import { namespacePath } from '../fixture/fixture.ts';
import { type RawRequest, sendRaw, type Server } from '../raw-request.ts';
import { chosenProtocol, openSession, type Protocol, requestUpgrade, type Session } from '../session.ts';

export interface Cluster extends Server {
  readonly kubeconfig: string;
  /** Replaces NODE in requests. */
  readonly nodeName: string;
}

/** What a client can observe. */
export type Answer = Readonly<Record<string, unknown>>;

export interface Case {
  readonly name: string;
  readonly run: (cluster: Cluster) => Promise<Answer>;
}

/** A path without a leading slash is in the fixture's namespace. */
export function fullPath(path: string, { nodeName }: Cluster): string {
  return (path.startsWith('/') ? path : `${namespacePath}/${path}`).replace('NODE', nodeName);
}

/** Reduces an object to its kind, because other suites compare objects. */
export function bodyAnswer(body: string): Answer {
  const object = parseJsonObject(body);
  if (object === undefined) return { body };
  if (object['kind'] === 'Status') return { reason: object['reason'], message: object['message'] };
  return { kind: object['kind'] ?? 'JSON' };
}

export async function responseAnswer(response: IncomingMessage): Promise<Answer> {
  return { status: response.statusCode, location: response.headers.location, ...bodyAnswer(await text(response)) };
}

export function httpCase(method: string, path: string, extras: Pick<RawRequest, 'headers' | 'body'> = {}): Case {
  return {
    name: [method, path, ...Object.values(extras).map((extra) => JSON.stringify(extra))].join(' '),
    run: async (cluster) => {
      const { response, socket } = await sendRaw(cluster, { method, path: fullPath(path, cluster), ...extras });
      return socket === undefined ? responseAnswer(response) : { status: 101, body: await text(socket) };
    },
  };
}

/** What the client does in a session. If it returns an answer, that replaces what the session has received. */
export interface Behavior {
  readonly name: string;
  readonly act: (session: Session, cluster: Cluster) => Promise<Answer | void> | void;
}

export function sessionCase(protocol: Protocol, path: string, behavior?: Behavior): Case {
  return {
    name: `${protocol} ${path}${behavior === undefined ? '' : `, ${behavior.name}`}`,
    run: async (cluster) => {
      const upgrade = await requestUpgrade(cluster, protocol, fullPath(path, cluster));
      if (upgrade.socket === undefined) return responseAnswer(upgrade.response);
      try {
        const session = await openSession(upgrade, path);
        const answer = await behavior?.act(session, cluster);
        if (answer === undefined) await session.ended;
        return { status: 101, protocol: chosenProtocol(upgrade), ...(answer ?? session.received) };
      } finally {
        upgrade.socket.destroy();
      }
    },
  };
}
