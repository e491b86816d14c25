import { spawn, type ChildProcess } from 'node:child_process';
import type { Socket } from 'node:net';
import { RuntimeError } from '../runtime-error.ts';

/**
 * Runs in the pod's network namespace. A socket stays in the namespace where it was created, even when passed to
 * another process. Both loopback addresses are tried, because a server can listen on either.
 */
const command = `
const { connect } = require('node:net');
const dial = (id, port, [host, ...rest], first) => {
  const socket = connect({ host, port, allowHalfOpen: true });
  socket.pause();
  socket.once('connect', () => process.send({ id }, socket));
  socket.once('error', (err) => (rest.length > 0 ? dial(id, port, rest, err) : process.send({ id, error: (first ?? err).message })));
};
process.on('message', ({ id, port }) => dial(id, port, ['127.0.0.1', '::1']));
process.on('disconnect', () => process.exit());
`;

interface Answer {
  readonly id: number;
  readonly error?: string;
}

/** Connects to ports on the loopback interface of one pod, through one small process. */
export class NamespaceDialer {
  readonly #child: ChildProcess;
  readonly #waiting = new Map<number, { resolve: (socket: Socket) => void; reject: (err: Error) => void }>();
  #last = 0;
  constructor(namespace: string) {
    this.#child = spawn(
      'nsenter',
      [`--net=${namespace}`, '--', process.execPath, '--max-semi-space-size=1', '-e', command],
      {
        stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
      },
    );
    let errors = '';
    this.#child.stderr?.on('data', (chunk: Buffer) => {
      errors = (errors + chunk.toString()).slice(-1000);
    });
    this.#child.on('message', (message, handle) => {
      const { id, error } = message as Answer;
      const call = this.#waiting.get(id);
      this.#waiting.delete(id);
      if (error === undefined && handle !== undefined) call?.resolve(handle as Socket);
      else call?.reject(new RuntimeError('failed', error ?? 'no connection'));
    });
    const fail = (text: string): void => {
      for (const { reject } of this.#waiting.values()) reject(new RuntimeError('failed', text));
      this.#waiting.clear();
    };
    this.#child.on('error', (err) => fail(`failed to enter the pod's network namespace: ${err.message}`));
    this.#child.on('exit', () => fail(`failed to enter the pod's network namespace: ${errors.trim()}`));
  }

  connect(port: number): Promise<Socket> {
    const id = ++this.#last;
    return new Promise((resolve, reject) => {
      this.#waiting.set(id, { resolve, reject });
      if (!this.#child.connected) {
        this.#waiting.delete(id);
        reject(new RuntimeError('failed', 'the pod has terminated'));
        return;
      }
      this.#child.send({ id, port });
    });
  }

  close(): void {
    if (this.#child.connected) this.#child.disconnect();
  }
}
