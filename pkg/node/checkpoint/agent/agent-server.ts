import { mkdir, rm } from 'node:fs/promises';
import { createServer, type Socket } from 'node:net';
import path from 'node:path';
import { advice, coxswain } from '../../../base/advice.ts';
import { errorMessage } from '../../../base/errors.ts';
import type { Runnable } from '../../../base/lifecycle.ts';
import { answerCalls, callMethod } from '../../../base/line-calls.ts';
import { ClusterError } from '../../../cluster/model/contracts/cluster-error.ts';
import { serveUntil } from '../../../cluster/host/serve-until.ts';
import type { NodeCalls, ObjectCalls } from '../../../cluster/checkpoint/contracts.ts';
import type { AgentCall, AgentReply } from '../../../cluster/checkpoint/agent-protocol.ts';

/** Creates the objects that serve one session. */
export interface SessionFactory {
  node(): NodeCalls;
  /** Called only on the first node. */
  objects(): Promise<ObjectCalls>;
  /** Runs a session when the previous one has ended. The agent may still be working for a command that was killed. */
  inTurn(session: () => Promise<void>): Promise<void>;
}

function describeError(err: unknown): NonNullable<AgentReply['error']> {
  if (err instanceof ClusterError) return { code: err.code, message: err.message, fix: err.advice };
  const fix = advice`run ${coxswain('start')} to repair the cluster, and repeat the command`;
  return { code: 'command-failed', message: errorMessage(err), fix };
}

async function serveSession(socket: Socket, factory: SessionFactory): Promise<void> {
  // The command may have ended while it waited for its turn.
  if (!socket.readable) return;
  const node = factory.node();
  let objects: ObjectCalls | undefined;
  const handle = async (call: AgentCall): Promise<unknown> => {
    if (call.target === 'node') return callMethod(node, call);
    objects ??= await factory.objects();
    return callMethod(objects, call);
  };
  try {
    await answerCalls(socket, handle, describeError);
  } finally {
    await node.end();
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
