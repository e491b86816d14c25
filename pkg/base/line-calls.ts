/** Calls between two processes of a node. Each request and each response is a line of JSON, in the same order. */
import type { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { must } from './assert.ts';

export interface MethodCall {
  readonly method: string;
  readonly args: readonly unknown[];
}

export function callMethod(receiver: object, { method, args }: MethodCall): unknown {
  const methods = receiver as Record<string, (...args: unknown[]) => unknown>;
  return must(methods[method], 'the command calls a known method').apply(receiver, [...args]);
}

/** Answers one call at a time, with `{ value }` or `{ error }`, until the connection closes. */
export async function answerCalls<Call extends MethodCall>(
  socket: Socket,
  handle: (call: Call) => unknown,
  describeError: (err: unknown) => object,
): Promise<void> {
  for await (const line of createInterface({ input: socket })) {
    let response: object;
    try {
      response = { value: await handle(JSON.parse(line) as Call) };
    } catch (err) {
      response = { error: describeError(err) };
    }
    socket.write(`${JSON.stringify(response)}\n`);
  }
}
