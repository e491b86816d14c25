import type { Outgoing, OutgoingRequest, Sender } from '../../../pkg/apiserver/contracts/outgoing.ts';

const local = /^(localhost|127\.\d+\.\d+\.\d+|::1)$/;

/**
 * Reaches nothing but this machine while `isClosed` says so. The objects of another cluster name its kubelets, pods and
 * webhooks: those addresses may belong to other machines by now, or still be in use.
 */
export function loopbackOutgoing(outgoing: Outgoing, isClosed: () => boolean): Outgoing {
  const check = (host: string): void => {
    if (!isClosed() || local.test(host)) return;
    throw new Error(`${host} is not called: this control plane has the saved state of another cluster`);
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
