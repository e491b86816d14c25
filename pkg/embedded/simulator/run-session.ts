import type { SimulatedNodes } from './simulated-nodes.ts';
import { type Input, noInput } from './process.ts';
import { terminalInput } from './terminal-input.ts';

/** What `exec` and `attach` ask of a kubelet. */
export interface SessionRequest {
  readonly kind: 'exec' | 'attach';
  readonly namespace: string;
  readonly pod: string;
  readonly container: string;
  readonly words: readonly string[];
  readonly isTerminal: boolean;
}

export interface SessionStreams {
  /** Undefined: the client sends nothing. */
  readonly input: Input | undefined;
  readonly out: (text: string) => void;
  readonly err: (text: string) => void;
}

/** Reads what a kubelet's path means: `/exec/NAMESPACE/POD/CONTAINER?command=ls&tty=1`. */
export function parseSessionRequest(path: string): SessionRequest {
  const { pathname, searchParams } = new URL(path, 'https://kubelet');
  const [, kind, namespace = '', pod = '', container = ''] = pathname.split('/').map(decodeURIComponent);
  return {
    kind: kind === 'attach' ? 'attach' : 'exec',
    namespace,
    pod,
    container,
    words: searchParams.getAll('command'),
    isTerminal: searchParams.get('tty') === '1',
  };
}

/** Joins a client with a container until the command has ended. Resolves with its exit code; rejects if it does not run. */
export async function runSession(wish: SessionRequest, nodes: SimulatedNodes, client: SessionStreams): Promise<number> {
  const played = nodes.find(wish.namespace, wish.pod)?.containers.newest(wish.container)?.played;
  if (played === undefined) throw new Error(`unable to upgrade connection: container not found ("${wish.container}")`);
  const shown =
    (write: (text: string) => void) =>
    (text: string): void =>
      write(wish.isTerminal ? text.replaceAll('\n', '\r\n') : text);
  const [out, err] = [shown(client.out), shown(wish.isTerminal ? client.out : client.err)];
  const input = wish.isTerminal && client.input !== undefined ? terminalInput(client.input, out) : client.input;
  if (wish.kind === 'attach') {
    await played.attach({ input, out, err });
    // A runtime tells how the connection ended, not the process: its exit code is in the pod's status.
    return 0;
  }
  try {
    return await played.exec(wish.words, { input: input ?? noInput, out, err, isTerminal: wish.isTerminal });
  } catch (thrown) {
    // The container ended below it.
    if (played.hasEnded) return 137;
    throw thrown;
  }
}
