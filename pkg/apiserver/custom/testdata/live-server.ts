import type { Storage } from '../../storage/storage.ts';
import { TestServer, type SendOptions, type Reply } from '../../testdata/api-server.ts';

export type { Reply };

export interface LiveServer {
  readonly send: (method: string, url: string, options?: SendOptions) => Promise<Reply>;
  /** Repeats the request until the response is as wanted, and returns that. */
  readonly until: (url: string, wanted: (reply: Reply) => boolean, headers?: Record<string, string>) => Promise<Reply>;
  readonly storage: Storage;
  stop(): Promise<void>;
}

/** Starts a complete server with in-memory storage on a free port. Requests are sent as an administrator. */
export async function startLiveServer(): Promise<LiveServer> {
  const server = await new TestServer().start();
  return {
    send: (method, url, options) => server.send(method, url, options),
    until: async (url, wanted, headers = {}) => {
      let reply: Reply | undefined;
      await server.until(async () => wanted((reply = await server.send('GET', url, { headers }))));
      return reply as Reply;
    },
    storage: server.storage,
    stop: () => server.end(),
  };
}
