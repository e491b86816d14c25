import type { ServerDeps } from '../contracts/server-deps.ts';
import type { ConnectHandler } from '../contracts/handlers.ts';
import type { HostCheck } from './host-check.ts';
import type { WatchedFiles } from '../files/watched-files.ts';
import { KubeletTransport, type KubeletConfig } from './kubelet-transport.ts';
import { LogHandler } from './log.ts';
import { proxyHandlers } from './proxy.ts';
import { podStreamHandlers } from './remote-command.ts';

export type StreamConfig = KubeletConfig;

export interface StreamDeps extends ServerDeps {
  /** Decides to which hosts nodes/proxy may connect: hostCheck, unless a test's kubelet is on loopback. */
  readonly checkHost: HostCheck;
  readonly watched: Pick<WatchedFiles, 'add'>;
}

/**
 * Returns the handlers of all subresources that connect to a node: log, exec, attach, portforward, and the three
 * proxies.
 */
export async function streamHandlers(config: StreamConfig, deps: StreamDeps): Promise<readonly ConnectHandler[]> {
  const transport = await KubeletTransport.create(config, deps);
  return [new LogHandler(transport, deps), ...podStreamHandlers(transport, deps), ...proxyHandlers(transport, deps)];
}
