import { hostname } from 'node:os';
import { HealthServer, type HealthServerOptions } from '../../pkg/base/http/health-server.ts';
import type { Runnable } from '../../pkg/base/lifecycle.ts';
import type { Options } from '../../pkg/base/options.ts';
import { createSelfSigned } from '../../pkg/base/pki/certificates.ts';
import type { ApiClient, ClientDependencies } from '../../pkg/client/api-client.ts';
import { runLeaderElection } from '../../pkg/client/leader-election.ts';
import { delegatedAccess } from '../../pkg/controller/flags/access.ts';
import { read } from './read-file.ts';
import { servingLimits } from '../../pkg/controller/flags/serving-options.ts';

/** Runs the controllers while this process holds the Lease named by the --leader-elect-resource-* flags. */
export function lead(
  options: Options,
  client: ApiClient,
  onLeading: (signal: AbortSignal) => Promise<void>,
  deps: ClientDependencies,
  signal: AbortSignal,
): Promise<void> {
  return runLeaderElection(
    {
      client,
      lease: {
        namespace: options.string('leader-elect-resource-namespace'),
        name: options.string('leader-elect-resource-name'),
      },
      identity: `${hostname()}_${deps.random.uuid()}`,
      leaseDurationMs: options.durationMs('leader-elect-lease-duration'),
      renewDeadlineMs: options.durationMs('leader-elect-renew-deadline'),
      retryPeriodMs: options.durationMs('leader-elect-retry-period'),
      onLeading,
    },
    deps,
    signal,
  );
}

/**
 * Serves health and metrics on --secure-port to users that the API server authorizes. `name` goes into the certificate.
 */
export async function healthService(
  name: string,
  options: Options,
  deps: ClientDependencies,
  pages: Pick<HealthServerOptions, 'registry' | 'moreMetrics' | 'extra'>,
): Promise<readonly Runnable[]> {
  const port = options.int('secure-port');
  if (port === 0) return [];
  const certFile = options.optional('tls-cert-file');
  const keyFile = options.optional('tls-private-key-file');
  const pair =
    certFile === undefined || keyFile === undefined
      ? await createSelfSigned(name, deps.clock.nowMs())
      : { cert: read(certFile, 'tls-cert-file'), key: read(keyFile, 'tls-private-key-file') };
  const tls = { ...pair, ...servingLimits(options) };
  const access = delegatedAccess(options, deps);
  const admission: HealthServerOptions['admission'] = (request) => access.refusal(request);
  const address = options.string('bind-address');
  return [access, new HealthServer({ address, port, tls, admission, checks: {}, ...pages })];
}
