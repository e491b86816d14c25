import { readFile } from 'node:fs/promises';
import { requestHeaderNames } from '../../base/flags/control-plane-flags.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import { OptionError, type OptionRow, type Options } from '../../base/options.ts';
import type { AuditConfig } from '../audit/audit.ts';
import type { AuditMode } from '../audit/batch.ts';
import type { ApiServerConfig, ServingConfig } from '../config.ts';
import { tlsLimits } from '../../base/crypto/tls-limits.ts';
import { runtimeConfigWarnings } from './runtime-config.ts';

type Present<T> = { [K in keyof T]?: NonNullable<T[K]> };

/** Removes undefined fields. */
export function present<T extends object>(values: T): Present<T> {
  return Object.fromEntries(Object.entries(values).filter(([, value]) => value !== undefined)) as Present<T>;
}

function oneOf<T extends string>(options: Options, name: string, ...values: readonly T[]): T {
  const given = options.string(name);
  if ((values as readonly string[]).includes(given)) return given as T;
  throw new OptionError(`--${name}: "${given}" must be one of ${values.join(', ')}`);
}

export function authenticationConfig(options: Options): ApiServerConfig['authentication'] {
  const proxyCaFile = options.optional('requestheader-client-ca-file');
  const audiences = options.list('api-audiences');
  const webhookFile = options.optional('authentication-token-webhook-config-file');
  return {
    ...present({
      clientCaFile: options.optional('client-ca-file'),
      tokenFile: options.optional('token-auth-file'),
      authenticationFile: options.optional('authentication-config'),
      oidc: oidc(options),
    }),
    ...(audiences.length === 0 ? {} : { audiences }),
    bootstrapTokens: options.bool('enable-bootstrap-token-auth'),
    anonymous: options.bool('anonymous-auth') && !allowsEverybody(options),
    forbidsAnonymous: !options.bool('anonymous-auth'),
    issuers: options.list('service-account-issuer'),
    serviceAccountKeyFiles: options.list('service-account-key-file'),
    serviceAccountLookup: options.bool('service-account-lookup'),
    ...(webhookFile === undefined
      ? {}
      : {
          webhook: {
            configFile: webhookFile,
            version: oneOf(options, 'authentication-token-webhook-version', 'v1', 'v1beta1'),
            cacheTtlMs: options.durationMs('authentication-token-webhook-cache-ttl'),
          },
        }),
    ...(proxyCaFile === undefined ? {} : { requestHeader: { caFile: proxyCaFile, ...requestHeaderNames(options) } }),
  };
}

function oidc(options: Options): ApiServerConfig['authentication']['oidc'] {
  const issuerUrl = options.optional('oidc-issuer-url');
  if (issuerUrl === undefined) {
    const isChanged = (row: OptionRow): boolean => ![row.default, ''].includes(options.string(row.name));
    const stray = options.given().find((row) => row.name.startsWith('oidc-') && isChanged(row));
    if (stray !== undefined) throw new OptionError(`--${stray.name} needs --oidc-issuer-url`);
    return undefined;
  }
  return {
    issuerUrl,
    clientId: options.string('oidc-client-id'),
    usernameClaim: options.string('oidc-username-claim'),
    requiredClaims: options.map('oidc-required-claim'),
    signingAlgorithms: options.list('oidc-signing-algs'),
    ...present({
      caFile: options.optional('oidc-ca-file'),
      usernamePrefix: options.optional('oidc-username-prefix'),
      groupsClaim: options.optional('oidc-groups-claim'),
      groupsPrefix: options.optional('oidc-groups-prefix'),
    }),
  };
}

export function authorizationConfig(options: Options): Pick<ApiServerConfig, 'authorizationModes' | 'authorization'> {
  const file = options.optional('authorization-config');
  const configFile = options.optional('authorization-webhook-config-file');
  const given = options.list('authorization-mode');
  if (file !== undefined && (given.length > 0 || configFile !== undefined))
    throw new OptionError(
      '--authorization-config cannot be used together with --authorization-mode or the --authorization-webhook-* flags: put them into the file',
    );
  return {
    authorizationModes: file === undefined && given.length === 0 ? ['AlwaysAllow'] : given,
    authorization: {
      ...present({ file, policyFile: options.optional('authorization-policy-file') }),
      ...(configFile === undefined
        ? {}
        : {
            webhook: {
              configFile,
              version: oneOf(options, 'authorization-webhook-version', 'v1', 'v1beta1'),
              authorizedTtlMs: options.durationMs('authorization-webhook-cache-authorized-ttl'),
              unauthorizedTtlMs: options.durationMs('authorization-webhook-cache-unauthorized-ttl'),
            },
          }),
    },
  };
}

/** In this mode every caller is an administrator, so anonymous requests are rejected. */
function allowsEverybody(options: Options): boolean {
  return authorizationConfig(options).authorizationModes.includes('AlwaysAllow');
}

/** Returns warnings for flags that are overridden or have no effect. */
export function securityWarnings(options: Options, version: KubernetesVersion): readonly string[] {
  return [
    ...(options.bool('anonymous-auth') && allowsEverybody(options)
      ? [
          'AnonymousAuth is not allowed with the AlwaysAllow authorizer. Resetting AnonymousAuth to false. You should use a different authorizer',
        ]
      : []),
    ...(options.optional('audit-policy-file') === undefined
      ? ['audit-log-path', 'audit-webhook-config-file']
          .filter((name) => options.optional(name) !== undefined)
          .map((name) => `--${name} has no effect without --audit-policy-file: no events will be recorded`)
      : []),
    ...runtimeConfigWarnings(options, version),
  ];
}

const dayMs = 86_400_000;
const mebibyte = 1024 * 1024;

export function auditConfig(options: Options): AuditConfig | undefined {
  const policyFile = options.optional('audit-policy-file');
  const file = options.optional('audit-log-path');
  const configFile = options.optional('audit-webhook-config-file');
  if (policyFile === undefined || (file === undefined && configFile === undefined)) return undefined;
  for (const name of ['audit-log-version', 'audit-webhook-version']) oneOf(options, name, 'audit.k8s.io/v1');
  return {
    policyFile,
    ...(file === undefined
      ? {}
      : {
          log: {
            ...backEnd(options, 'audit-log'),
            format: oneOf(options, 'audit-log-format', 'json', 'legacy'),
            rotation: {
              file,
              bytesMax: options.int('audit-log-maxsize') * mebibyte,
              backupsMax: options.int('audit-log-maxbackup'),
              ageMsMax: options.int('audit-log-maxage') * dayMs,
              compress: options.bool('audit-log-compress'),
            },
          },
        }),
    ...(configFile === undefined
      ? {}
      : {
          webhook: {
            ...backEnd(options, 'audit-webhook'),
            configFile,
            initialBackoffMs: options.durationMs('audit-webhook-initial-backoff'),
          },
        }),
  };
}

function backEnd(
  options: Options,
  prefix: string,
): Omit<NonNullable<AuditConfig['webhook']>, 'configFile' | 'initialBackoffMs'> {
  return {
    mode: oneOf<AuditMode>(options, `${prefix}-mode`, 'batch', 'blocking', 'blocking-strict'),
    batch: {
      bufferMax: options.int(`${prefix}-batch-buffer-size`),
      batchMax: options.int(`${prefix}-batch-max-size`),
      waitMs: options.durationMs(`${prefix}-batch-max-wait`),
      ...(options.bool(`${prefix}-batch-throttle-enable`)
        ? {
            throttle: {
              perSecond: options.float(`${prefix}-batch-throttle-qps`),
              burst: options.int(`${prefix}-batch-throttle-burst`),
            },
          }
        : {}),
    },
    ...(options.bool(`${prefix}-truncate-enabled`)
      ? {
          truncate: {
            eventBytesMax: options.int(`${prefix}-truncate-max-event-size`),
            batchBytesMax: options.int(`${prefix}-truncate-max-batch-size`),
          },
        }
      : {}),
  };
}

export function servingConfig(options: Options): Omit<ServingConfig, 'certFile' | 'keyFile'> {
  const goawayChance = options.float('goaway-chance');
  if (goawayChance < 0 || goawayChance > 0.02)
    throw new OptionError('--goaway-chance: must be at least 0 and at most 0.02');
  const requestTimeoutMs = options.durationMs('request-timeout');
  if (requestTimeoutMs < 0) throw new OptionError('--request-timeout can not be negative value');
  try {
    return {
      limits: tlsLimits(options.optional('tls-min-version'), options.list('tls-cipher-suites')),
      named: namedCertificates(options),
      goawayChance,
      streamsMax: options.int('http2-max-streams-per-connection'),
      http1Only: options.bool('disable-http2-serving'),
      requestTimeoutMs,
      shutdownDelayMs: options.durationMs('shutdown-delay-duration'),
      corsOrigins: options.list('cors-allowed-origins'),
      transportSecurity: options.list('strict-transport-security-directives'),
    };
  } catch (err) {
    throw err instanceof OptionError ? err : new OptionError(err instanceof Error ? err.message : String(err));
  }
}

/**
 * Parses certificate,key or certificate,key:name,name; the flag may be repeated. An item without a slash is an
 * additional name for the preceding pair.
 */
function namedCertificates(options: Options): NonNullable<ServingConfig['named']> {
  const pairs: { certFile: string; keyFile: string; names: string[] }[] = [];
  let certFile: string | undefined;
  for (const word of options.list('tls-sni-cert-key')) {
    const last = pairs.at(-1);
    if (certFile === undefined && last !== undefined && last.names.length > 0 && !word.includes('/')) {
      last.names.push(word);
    } else if (certFile === undefined) {
      certFile = word;
    } else {
      const [keyFile = '', name] = word.split(':');
      pairs.push({ certFile, keyFile, names: name === undefined || name === '' ? [] : [name] });
      certFile = undefined;
    }
  }
  if (certFile !== undefined)
    throw new OptionError('--tls-sni-cert-key: expected comma separated certificate and key file paths');
  return pairs;
}

export async function proxyClient(options: Options): Promise<Pick<ApiServerConfig, 'proxyClient'>> {
  const [certFile, keyFile] = [options.optional('proxy-client-cert-file'), options.optional('proxy-client-key-file')];
  if (certFile === undefined && keyFile === undefined) return {};
  if (certFile === undefined || keyFile === undefined)
    throw new OptionError('--proxy-client-cert-file and --proxy-client-key-file are needed both or not at all');
  await Promise.all([readFile(certFile), readFile(keyFile)]);
  return { proxyClient: { certFile, keyFile } };
}

export function nodePorts(text: string): { readonly first: number; readonly last: number } {
  const match = /^(\d+)-(\d+)$/.exec(text);
  const [first, last] = [Number(match?.[1]), Number(match?.[2])];
  if (match === null || first < 1 || last > 65535 || first > last)
    throw new OptionError(`--service-node-port-range: "${text}" is not a range such as 30000-32767`);
  return { first, last };
}
