import type { ReadyCheck } from '../contracts/handlers.ts';
import type { Storage } from '../storage/storage.ts';
import type { HealthChecks } from './health.ts';

/** The names of upstream's hooks in its order. The checks of some are in `bootstrap`. */
const hooks = [
  'start-apiserver-admission-initializer',
  'generic-apiserver-start-informers',
  'priority-and-fairness-config-consumer',
  'priority-and-fairness-filter',
  'storage-object-count-tracker-hook',
  'start-apiextensions-informers',
  'start-apiextensions-controllers',
  'crd-informer-synced',
  'start-system-namespaces-controller',
  'peer-endpoint-reconciler-controller',
  'start-cluster-authentication-info-controller',
  'start-kube-apiserver-identity-lease-controller',
  'start-kube-apiserver-identity-lease-garbage-collector',
  'storage-readiness',
  'start-legacy-token-tracking-controller',
  'start-service-ip-repair-controllers',
  'rbac/bootstrap-roles',
  'scheduling/bootstrap-system-priority-classes',
  'priority-and-fairness-config-producer',
  'bootstrap-controller',
  'start-kubernetes-service-cidr-controller',
  'aggregator-reload-proxy-client-cert',
  'start-kube-aggregator-informers',
  'apiservice-status-local-available-controller',
  'apiservice-status-remote-available-controller',
  'apiservice-registration-controller',
  'apiservice-discovery-controller',
  'kube-apiserver-autoregistration',
  'autoregister-completion',
  'apiservice-openapi-controller',
  'apiservice-openapiv3-controller',
];

export interface HealthParts {
  readonly storage: Storage;
  /** The checks named poststarthook/NAME. */
  readonly bootstrap: readonly ReadyCheck[];
  /** Returns undefined once the mirrors for authorization are complete, otherwise the reason. */
  readonly informersSynced: () => string | undefined;
  readonly shuttingDown: () => boolean;
  readonly extra?: readonly ReadyCheck[];
}

/**
 * Returns the checks for /healthz, /livez and /readyz under upstream's names. A hook that this server does not have as
 * a separate loop succeeds once the mirrors are complete, on which it depends in upstream.
 */
export function healthChecks({
  storage,
  bootstrap,
  informersSynced,
  shuttingDown,
  extra = [],
}: HealthParts): HealthChecks {
  const ping: ReadyCheck = { name: 'ping', check: () => undefined };
  const log: ReadyCheck = { name: 'log', check: () => undefined };
  const loopback: ReadyCheck = { name: 'loopback-serving-certificate', check: () => undefined };
  // Share one probe between a request's two etcd checks, because each probe wakes all etcd members.
  let underWay: Promise<string | undefined> | undefined;
  const probeEtcd = (): Promise<string | undefined> =>
    (underWay ??= storage.health().finally(() => {
      underWay = undefined;
    }));
  const etcd: ReadyCheck = { name: 'etcd', check: probeEtcd };
  const poststart = hooks.map((hook): ReadyCheck => {
    const name = hook === 'autoregister-completion' ? hook : `poststarthook/${hook}`;
    return bootstrap.find((check) => check.name === name) ?? { name, check: informersSynced };
  });
  const live = [ping, log, loopback, etcd, ...extra, ...poststart];
  const ready: readonly ReadyCheck[] = [
    ping,
    log,
    etcd,
    { name: 'etcd-readiness', check: probeEtcd },
    { name: 'informer-sync', check: informersSynced },
    ...extra,
    ...poststart,
    { name: 'shutdown', check: () => (shuttingDown() ? 'process is shutting down' : undefined) },
  ];
  return { healthz: live, livez: live, readyz: ready };
}
