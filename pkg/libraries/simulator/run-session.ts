import type { SimulatedContainer } from './simulated-container.ts';
import type { SimulatedNodes } from './simulated-nodes.ts';
import { type Input, noInput } from './process.ts';
import { terminalInput } from './terminal-input.ts';

/** An `exec` or `attach` request to a kubelet. */
export interface SessionRequest {
  readonly kind: 'exec' | 'attach';
  readonly namespace: string;
  readonly pod: string;
  readonly container: string;
  readonly argv: readonly string[];
  readonly isTerminal: boolean;
}

export interface SessionStreams {
  /** Undefined if the client did not request stdin. */
  readonly input: Input | undefined;
  readonly out: (text: string) => void;
  readonly err: (text: string) => void;
}

/** Parses a kubelet path such as `/exec/NAMESPACE/POD/CONTAINER?command=ls&tty=1`. */
export function parseSessionRequest(path: string): SessionRequest {
  const { pathname, searchParams } = new URL(path, 'https://kubelet');
  const [, kind, namespace = '', pod = '', container = ''] = pathname.split('/').map(decodeURIComponent);
  return {
    kind: kind === 'attach' ? 'attach' : 'exec',
    namespace,
    pod,
    container,
    argv: searchParams.getAll('command'),
    isTerminal: searchParams.get('tty') === '1',
  };
}

export function runningContainer(request: SessionRequest, nodes: SimulatedNodes): SimulatedContainer | undefined {
  const simulated = nodes.find(request.namespace, request.pod)?.containers.newest(request.container)?.simulated;
  return simulated?.hasEnded === false ? simulated : undefined;
}

/**
 * Connects a client to a container and resolves with the command's exit code. Rejects if the container is not running.
 */
export async function runSession(
  request: SessionRequest,
  nodes: SimulatedNodes,
  client: SessionStreams,
): Promise<number> {
  const simulated = runningContainer(request, nodes);
  if (simulated === undefined)
    throw new Error(`unable to upgrade connection: container not found ("${request.container}")`);
  const withCrLf =
    (write: (text: string) => void) =>
    (text: string): void =>
      write(request.isTerminal ? text.replaceAll('\n', '\r\n') : text);
  const [out, err] = [withCrLf(client.out), withCrLf(request.isTerminal ? client.out : client.err)];
  const input = request.isTerminal && client.input !== undefined ? terminalInput(client.input, out) : client.input;
  if (request.kind === 'attach') {
    await simulated.attach({ input, out, err });
    // Attach reports only that the stream closed. The exit code is in the pod's status.
    return 0;
  }
  try {
    return await simulated.exec(request.argv, { input: input ?? noInput, out, err });
  } catch (thrown) {
    // The container exited while the command was running.
    if (simulated.hasEnded) return 137;
    throw thrown;
  }
}
