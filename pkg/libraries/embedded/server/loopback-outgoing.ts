import type { Outgoing, OutgoingRequest, Sender } from '../../../apiserver/contracts/outgoing.ts';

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
  return {
    ...mapRequests(outgoing, (request) => {
      check(request.host);
      return request;
    }),
    lookup: async (host) => {
      check(host);
      return outgoing.lookup(host);
    },
  };
}

/** Passes every request through `change` first. If that throws, the request is rejected. */
export function mapRequests(outgoing: Outgoing, change: (request: OutgoingRequest) => OutgoingRequest): Outgoing {
  const mapped = (sender: Sender): Sender => ({
    send: async (request) => sender.send(change(request)),
    upgrade: async (request) => sender.upgrade(change(request)),
  });
  return {
    ...mapped(outgoing),
    keepAlive: (perServerMax) => {
      const kept = outgoing.keepAlive(perServerMax);
      return { ...mapped(kept), close: () => kept.close() };
    },
    lookup: (host) => outgoing.lookup(host),
  };
}
