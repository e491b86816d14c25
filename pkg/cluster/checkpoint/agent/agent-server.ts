import { mkdir, rm } from 'node:fs/promises';
import { createServer, type Socket } from 'node:net';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { must } from '../../../base/assert.ts';
import { errorMessage } from '../../../base/errors.ts';
import type { Runnable } from '../../../base/lifecycle.ts';
import { ClusterError } from '../../contracts/cluster-error.ts';
import { serveUntil } from '../../host/serve-until.ts';
import type { NodeCalls, ObjectCalls } from '../contracts.ts';
import type { CallRequest, CallResponse } from './protocol.ts';

/** Creates the objects that serve one session. */
export interface SessionFactory {
  node(): NodeCalls;
  /** Called only on the first node. */
  objects(): Promise<ObjectCalls>;
  /** Runs a session when the previous one has ended. The agent may still be working for a command that was killed. */
  inTurn(session: () => Promise<void>): Promise<void>;
}

function describeError(err: unknown): CallResponse {
  if (err instanceof ClusterError) return { error: { code: err.code, message: err.message, fix: err.fix } };
  const fix = 'run "coxswain start" to repair the cluster, and repeat the command';
  return { error: { code: 'command-failed', message: errorMessage(err), fix } };
}

async function serveSession(socket: Socket, factory: SessionFactory): Promise<void> {
  // The command may have ended while it waited for its turn.
  if (!socket.readable) return;
  const node = factory.node();
  let objects: ObjectCalls | undefined;
  const call = async (line: string): Promise<CallResponse> => {
    const { target, method, args } = JSON.parse(line) as CallRequest;
    if (target === 'objects') objects ??= await factory.objects();
    const receiver = (target === 'node' ? node : objects) as unknown as Record<string, (...args: unknown[]) => unknown>;
    return { value: await must(receiver[method], 'the command calls a known method').apply(receiver, [...args]) };
  };
  try {
    for await (const line of createInterface({ input: socket })) {
      socket.write(`${JSON.stringify(await call(line).catch(describeError))}\n`);
    }
  } finally {
    await node.resume();
  }
}

export function agentServer(socketPath: string, factory: SessionFactory): Runnable {
  const onConnection = (socket: Socket): void => {
    const close = (): void => void socket.destroy();
    socket.on('error', close);
    factory.inTurn(() => serveSession(socket, factory)).then(close, close);
  };
  return {
    name: 'checkpoint agent',
    run: async (signal) => {
      await mkdir(path.dirname(socketPath), { recursive: true, mode: 0o700 });
      // A killed process leaves its socket behind.
      await rm(socketPath, { force: true });
      await serveUntil(createServer(onConnection), { path: socketPath }, signal);
    },
  };
}
