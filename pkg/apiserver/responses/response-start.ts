import type { Exchange } from './exchange.ts';

type Methods = Record<string, (...args: unknown[]) => unknown>;

/**
 * Calls `listener` once, with the status, when the first byte of the response is written. Responses are written in many
 * places, so the writing methods of the response or socket are wrapped until then.
 */
export function onResponseStart(exchange: Exchange, listener: (status: number) => void): void {
  if (exchange.startListeners !== undefined) {
    exchange.startListeners.push(listener);
    return;
  }
  const { response, upgrade } = exchange;
  const target = (response ?? upgrade?.socket) as Methods | undefined;
  if (target === undefined) return;
  const all = [listener];
  exchange.startListeners = all;
  const names = response === undefined ? ['write', 'end'] : ['write', 'end', 'flushHeaders'];
  for (const name of names) {
    const original = target[name] as (...args: unknown[]) => unknown;
    target[name] = (...args) => {
      for (const listened of names) delete target[listened];
      const status = response?.statusCode ?? statusIn(args[0]);
      for (const tell of all) tell(status);
      return original.apply(target, args);
    };
  }
}

function statusIn(head: unknown): number {
  const match = /^HTTP\/1\.1 (\d{3})/.exec(Buffer.isBuffer(head) ? head.toString('latin1', 0, 16) : String(head));
  return match === null ? 101 : Number(match[1]);
}
