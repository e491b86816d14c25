import type { Transport } from '../../../client/transport.ts';

/** Wraps the transport to the real cluster, and rejects all writes and all reads of Secrets. */
export function readOnlyTransport(transport: Transport): Transport {
  return {
    send: (request) => {
      const { method, path, body = '' } = request;
      if (method !== 'GET' || body !== '')
        return Promise.reject(new Error(`${method} ${path}: what-if never writes to the cluster`));
      if (/\/secrets(?:[/?]|$)/.test(path))
        return Promise.reject(new Error(`GET ${path}: what-if never reads Secrets`));
      return transport.send(request);
    },
    close: () => transport.close(),
  };
}
