import type { ApiServerConfig } from './config.ts';

/**
 * Returns the configuration of a server for local clients, with in-process storage, a free port and the default limits.
 * `ca.crt` is the client CA.
 */
export function localConfig(tls: ApiServerConfig['tls']): Omit<ApiServerConfig, 'features'> {
  return {
    bindAddress: '127.0.0.1',
    port: 0,
    advertiseAddress: '127.0.0.1',
    hostname: 'local',
    build: { commit: '', date: '1970-01-01T00:00:00Z', runtime: `node ${process.version}` },
    tls,
    etcd: { endpoints: [], prefix: '/registry', mediaType: 'application/json', compactionIntervalMs: 0 },
    authentication: {
      clientCaFile: 'ca.crt',
      bootstrapTokens: false,
      anonymous: true,
      issuers: [],
      serviceAccountKeyFiles: [],
      serviceAccountLookup: false,
    },
    authorizationModes: ['RBAC'],
    admission: { enabled: [], disabled: [] },
    serviceAccount: { maxExpirationSeconds: 0, extendExpiration: true },
    kubelet: { addressTypes: ['InternalIP'] },
    serviceRanges: ['10.96.0.0/12'],
    nodePorts: { first: 30_000, last: 32_767 },
    limits: { readsMax: 400, writesMax: 200 },
    eventTtlSeconds: 3600,
    minRequestTimeoutMs: 1_800_000,
    tolerationSeconds: { notReady: 300, unreachable: 300 },
    enabledVersions: new Set(),
  };
}
