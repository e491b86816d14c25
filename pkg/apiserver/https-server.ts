import type { ApiServerConfig } from './config.ts';
import { Listener, type ListenerOptions, type ServingCertificates } from './request/listener.ts';
import type { NamedCertificate } from './request/tls-options.ts';
import { buildApiServer, type ApiServer, type ApiServerDeps } from './server.ts';
import type { Runnable } from '../base/lifecycle.ts';

/** An API server with its own listener. */
export interface HttpsServer extends Pick<ApiServer, 'handle' | 'inFlight'> {
  /** All must run while the server serves. */
  readonly services: readonly Runnable[];
  /** Resolves to the port once it is bound. */
  listening(): Promise<number>;
}

/** Builds an API server that listens. Nothing runs until its services do. Throws for an invalid configuration. */
export async function buildHttpsServer(config: ApiServerConfig, deps: ApiServerDeps): Promise<HttpsServer> {
  const server = await buildApiServer(config, deps);
  const listener = await buildListener(config, server, deps);
  return {
    services: server.services(listener),
    listening: () => listener.listening(),
    handle: (incoming) => server.handle(incoming),
    inFlight: () => server.inFlight(),
  };
}

/** Creates the listener of a server. Its certificates are reloaded when their files change. */
export async function buildListener(
  config: ApiServerConfig,
  { clientCas: authentication, watched, handle }: ApiServer,
  deps: Pick<ApiServerDeps, 'clock' | 'logger' | 'random' | 'readText'>,
): Promise<Listener> {
  const { serving = {} } = config;
  const current: { tls: ServingCertificates['tls']; named: NamedCertificate[] } = {
    tls: config.tls,
    named: await Promise.all(
      (serving.named ?? []).map(async ({ certFile, keyFile, names }) => ({
        cert: await deps.readText(certFile),
        key: await deps.readText(keyFile),
        names,
      })),
    ),
  };
  const options: ListenerOptions = {
    address: config.bindAddress,
    port: config.port,
    ...(config.socket === undefined ? {} : { socket: config.socket }),
    ...(config.keepsProcess === undefined ? {} : { keepsProcess: config.keepsProcess }),
    tls: config.tls,
    ...(config.tlsAtFirstClient === undefined ? {} : { tlsAtFirstClient: config.tlsAtFirstClient }),
    clientCas: authentication.clientCas,
    named: current.named,
    ...(serving.limits === undefined ? {} : { limits: serving.limits }),
    ...(serving.goawayChance === undefined ? {} : { goawayChance: serving.goawayChance }),
    ...(serving.streamsMax === undefined ? {} : { streamsMax: serving.streamsMax }),
    ...(serving.http1Only === undefined ? {} : { http1Only: serving.http1Only }),
    drainMs: serving.requestTimeoutMs ?? 60_000,
  };
  const listener = new Listener(options, handle, deps);
  const apply = (): void => listener.useCertificates({ ...current, clientCas: authentication.clientCas });
  authentication.onCasChange(apply);
  if (serving.certFile !== undefined && serving.keyFile !== undefined) {
    await watched.add([serving.certFile, serving.keyFile], ([cert = '', key = '']) => {
      const before = current.tls;
      current.tls = { cert, key };
      try {
        apply();
      } catch (err) {
        current.tls = before;
        throw err;
      }
    });
  }
  for (const [i, { certFile, keyFile, names }] of (serving.named ?? []).entries()) {
    await watched.add([certFile, keyFile], ([cert = '', key = '']) => {
      current.named[i] = { cert, key, names };
      apply();
    });
  }
  return listener;
}
