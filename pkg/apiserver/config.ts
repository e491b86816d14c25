import type { Server } from 'node:net';
import type { Features } from '../api/features/features.ts';
import type { AuditConfig } from './audit/audit.ts';
import type { AuthenticationConfig } from './authentication/authentication.ts';
import type { AuthorizationConfig } from './authorization/authorization.ts';
import type { TlsLimits } from '../base/crypto/tls-limits.ts';
import type { PublicHandler } from './request/public-handler.ts';
import type { StorageMediaType } from './storage/value-codec.ts';
import type { ApiSelection } from './resources/api-selection.ts';

/**
 * The complete configuration from the command line, parsed. Where a part needs the contents of a PEM file, the field
 * contains the text.
 */
export interface ApiServerConfig extends ApiSelection {
  readonly bindAddress: string;
  /** All flags with their values, for /flagz. */
  readonly flags?: Readonly<Record<string, string>>;
  /** The build information for /version. */
  readonly build: { readonly commit: string; readonly date: string; readonly runtime: string };
  readonly port: number;
  /** An already listening socket, so that a server on an ephemeral port advertises the correct port. */
  readonly socket?: Server;
  /** Whether open connections keep the process alive. Default: true. */
  readonly keepsProcess?: boolean;
  /** See ListenerOptions. */
  readonly tlsAtFirstClient?: boolean;
  /** The address at which the cluster reaches this server. */
  readonly advertiseAddress: string;
  readonly tls: { readonly cert: string; readonly key: string };
  readonly etcd: {
    readonly endpoints: readonly string[];
    readonly tls?: { readonly ca: Buffer; readonly cert?: Buffer; readonly key?: Buffer };
    readonly prefix: string;
    readonly mediaType: StorageMediaType;
    readonly compactionIntervalMs: number;
  };
  readonly authentication: AuthenticationConfig;
  readonly authorizationModes: readonly string[];
  readonly admission: {
    readonly enabled: readonly string[];
    readonly disabled: readonly string[] /** --admission-control-config-file */;
    readonly configFile?: string;
  };
  readonly serviceAccount: {
    readonly signingKeyFile?: string;
    readonly keySetUri?: string;
    readonly maxExpirationSeconds: number;
    readonly extendExpiration: boolean;
  };
  readonly kubelet: {
    readonly certFile?: string;
    readonly keyFile?: string;
    readonly caFile?: string;
    readonly addressTypes: readonly string[];
  };
  /** --service-cluster-ip-range, one or two networks. */
  readonly serviceRanges: readonly string[];
  readonly nodePorts: { readonly first: number; readonly last: number };
  readonly limits: { readonly readsMax: number; readonly writesMax: number };
  readonly eventTtlSeconds: number;
  /** The number of API servers that share the storage. The default is 1. */
  readonly serverCount?: number;
  /** Whether to maintain the endpoints of the Service `kubernetes`. The default is true. */
  readonly writesEndpoints?: boolean;
  /** Replaces the advertise address in discovery documents. It can include a port. */
  readonly externalHost?: string;
  readonly minRequestTimeoutMs: number;
  readonly tolerationSeconds: { readonly notReady: number; readonly unreachable: number };
  /** The Kubernetes version and the feature gates. */
  readonly features: Features;
  readonly hostname: string;
  /** Authorization settings other than the modes. */
  readonly authorization?: Omit<AuthorizationConfig, 'modes' | 'nodeRules'>;
  readonly audit?: AuditConfig;
  /** --enable-priority-and-fairness; absent: enabled. */
  readonly priorityAndFairness?: boolean;
  readonly serving?: ServingConfig;
  /** --proxy-client-cert-file and --proxy-client-key-file: the client certificate for aggregated servers. */
  readonly proxyClient?: { readonly certFile: string; readonly keyFile: string };
  /** Serves static content without authentication. */
  readonly publicHandler?: PublicHandler;
  /** --enable-aggregator-routing */
  readonly aggregatorToEndpoints?: boolean;
  /** For the playground, which has no signer and cannot verify the signature of a CertificateSigningRequest. */
  readonly skipsRequestSignatures?: boolean;
}

/** Settings of the listener and of shutdown. */
export interface ServingConfig {
  /** The files of `tls`, if it comes from files; reloaded when they change. */
  readonly certFile?: string;
  readonly keyFile?: string;
  readonly limits?: TlsLimits;
  /** --tls-sni-cert-key */
  readonly named?: readonly {
    readonly certFile: string;
    readonly keyFile: string;
    readonly names: readonly string[];
  }[];
  readonly goawayChance?: number;
  readonly streamsMax?: number;
  readonly http1Only?: boolean;
  /** --request-timeout; absent: one minute. */
  readonly requestTimeoutMs?: number;
  /** --shutdown-delay-duration */
  readonly shutdownDelayMs?: number;
  /** --cors-allowed-origins */
  readonly corsOrigins?: readonly string[];
  /** --strict-transport-security-directives */
  readonly transportSecurity?: readonly string[];
}
