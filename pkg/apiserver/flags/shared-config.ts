/** The one mapping from flags to settings, for a separate API server and for that of a quick cluster. */
import type { ApiServerConfig } from '../config.ts';
import type { Options } from '../../base/options.ts';
import { featureSettings } from './feature-options.ts';
import { apiSelection } from './runtime-config.ts';
import {
  auditConfig,
  authenticationConfig,
  authorizationConfig,
  nodePorts,
  present,
  servingConfig,
} from './security-config.ts';

/** All but the addresses, the storage and the server's own keys, which a quick cluster chooses itself. */
export type SharedConfig = Omit<
  ApiServerConfig,
  'bindAddress' | 'port' | 'advertiseAddress' | 'hostname' | 'build' | 'tls' | 'etcd' | 'kubelet' | 'serviceRanges'
>;

/** Reads no files. Throws OptionError for invalid flags. */
export function sharedConfig(options: Options): SharedConfig {
  const { features } = featureSettings(options);
  return {
    authentication: authenticationConfig(options),
    ...authorizationConfig(options),
    ...present({ audit: auditConfig(options) }),
    serving: servingConfig(options),
    aggregatorToEndpoints: options.bool('enable-aggregator-routing'),
    priorityAndFairness: options.bool('enable-priority-and-fairness'),
    admission: {
      enabled: options.list('enable-admission-plugins'),
      disabled: options.list('disable-admission-plugins'),
      ...present({ configFile: options.optional('admission-control-config-file') }),
    },
    serviceAccount: {
      ...present({ keySetUri: options.optional('service-account-jwks-uri') }),
      maxExpirationSeconds: options.durationMs('service-account-max-token-expiration') / 1000,
      extendExpiration: options.bool('service-account-extend-token-expiration'),
    },
    nodePorts: nodePorts(options.string('service-node-port-range')),
    limits: {
      readsMax: options.int('max-requests-inflight'),
      writesMax: options.int('max-mutating-requests-inflight'),
    },
    serverCount: options.int('apiserver-count'),
    writesEndpoints: options.string('endpoint-reconciler-type') !== 'none',
    ...present({ externalHost: options.optional('external-hostname') }),
    eventTtlSeconds: options.durationMs('event-ttl') / 1000,
    minRequestTimeoutMs: options.int('min-request-timeout') * 1000,
    tolerationSeconds: {
      notReady: options.int('default-not-ready-toleration-seconds'),
      unreachable: options.int('default-unreachable-toleration-seconds'),
    },
    ...apiSelection(options),
    features: options.bool('allow-privileged') ? features : features.withoutPrivileged(),
  };
}
