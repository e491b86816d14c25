import type { Transport } from '../../client/transport.ts';

/** The way to the real cluster: nothing can be written on it, and no Secret read. */
export function readOnlyTransport(transport: Transport): Transport {
  return {
    send: (request) => {
      const { method, path, body = '' } = request;
      if (method !== 'GET' || body !== '')
        return Promise.reject(new Error(`${method} ${path}: a what-if only reads from the cluster`));
      if (/\/secrets(?:[/?]|$)/.test(path)) return Promise.reject(new Error(`GET ${path}: a what-if reads no Secrets`));
      return transport.send(request);
    },
    close: () => transport.close(),
  };
}
