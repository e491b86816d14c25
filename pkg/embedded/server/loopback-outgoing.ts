import type { Outgoing, OutgoingRequest, Sender } from '../../apiserver/contracts/outgoing.ts';

const local = /^(localhost|127\.\d+\.\d+\.\d+|::1)$/;

/**
 * Blocks connections to all but loopback addresses while `isClosed` returns true. Objects from another cluster contain
 * the addresses of its kubelets, pods and webhooks, which may still be in use or belong to other hosts now.
 */
export function loopbackOutgoing(outgoing: Outgoing, isClosed: () => boolean): Outgoing {
  const check = (host: string): void => {
    if (!isClosed() || local.test(host)) return;
    throw new Error(`connection to ${host} blocked: this control plane holds the saved state of another cluster`);
  };
  const guarded = (sender: Sender): Sender => {
    const after =
      <T>(send: (request: OutgoingRequest) => Promise<T>) =>
      async (request: OutgoingRequest): Promise<T> => {
        check(request.host);
        return send(request);
      };
    return { send: after((request) => sender.send(request)), upgrade: after((request) => sender.upgrade(request)) };
  };
  return {
    ...guarded(outgoing),
    keepAlive: (perServerMax) => {
      const kept = outgoing.keepAlive(perServerMax);
      return { ...guarded(kept), close: () => kept.close() };
    },
    lookup: async (host) => {
      check(host);
      return outgoing.lookup(host);
    },
  };
}
