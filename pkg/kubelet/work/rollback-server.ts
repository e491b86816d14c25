import { chmod, mkdir, rm } from 'node:fs/promises';
import { createServer, type Socket } from 'node:net';
import path from 'node:path';
import { errorMessage } from '../../base/errors.ts';
import { listen, stopListening } from '../../base/http/listen.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import { answerCalls, callMethod } from '../../base/line-calls.ts';
import { aborted } from '../../base/signals.ts';
import { KeyedMutex } from '../contracts/keyed-mutex.ts';
import { keepRunningLabel, PodFilesError, rollbackSocketName } from '../contracts/rollback-calls.ts';
import type { KubeletRollback } from './kubelet-rollback.ts';

function describeError(err: unknown): object {
  if (err instanceof PodFilesError) {
    const remedy = `remove that cause, or let the pod keep running with the label ${keepRunningLabel}=true`;
    return { code: 'bad-file', message: err.message, fix: `${remedy}, and take a new checkpoint` };
  }
  const fix = 'run "coxswain start", or "coxswain connect" if the node is disconnected, and roll back again';
  return { code: 'not-up', message: errorMessage(err), fix };
}

async function serveRollback(socket: Socket, rollback: KubeletRollback): Promise<void> {
  // The connection may have closed while it waited for its turn.
  if (!socket.readable) return;
  try {
    await answerCalls(socket, (call) => callMethod(rollback, call), describeError);
  } finally {
    await rollback.end();
  }
}

/** Serves one rollback at a time. */
export function rollbackServer(rootDir: string, rollback: KubeletRollback): Runnable {
  const socketPath = path.join(rootDir, rollbackSocketName);
  const turns = new KeyedMutex();
  const sockets = new Set<Socket>();
  const onConnection = (socket: Socket): void => {
    const close = (): void => void socket.destroy();
    sockets.add(socket);
    socket.on('error', close).on('close', () => sockets.delete(socket));
    turns.take('rollback', () => serveRollback(socket, rollback)).then(close, close);
  };
  return {
    name: 'rollback server',
    run: async (signal) => {
      await mkdir(rootDir, { recursive: true, mode: 0o750 });
      await rm(socketPath, { force: true });
      const server = createServer(onConnection).unref();
      await listen(server, { path: socketPath });
      await chmod(socketPath, 0o600);
      await aborted(signal);
      for (const socket of sockets) socket.destroy();
      await stopListening(server);
    },
  };
}
