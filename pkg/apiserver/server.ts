import path from 'node:path';
import { sleep, type Clock } from '../base/clock.ts';
import { ipFamily } from '../base/ip-address.ts';
import type { Runnable } from '../base/lifecycle.ts';
import type { Logger } from '../base/log.ts';
import type { MemoryPressure } from '../base/memory/memory-pressure.ts';
import type { Random } from '../base/random.ts';
import type { Registry } from '../base/metrics/registry.ts';
import { aborted } from '../base/signals.ts';
import { buildAggregation } from './aggregation/aggregation.ts';
import { AdmissionConfigError, readAdmissionConfig, type AdmissionSettings } from './admission/admission-config.ts';
import type { AdmissionManifests } from './admission/manifests/load-manifests.ts';
import { buildAdmission } from './admission/admission.ts';
import { claimStatusAuthorization } from './admission/claim-status-authorization.ts';
import { buildDynamicAdmission, type DynamicAdmission } from './admission/dynamic.ts';
import { ParamAuthorization } from './admission/policy/param-authorization.ts';
import { buildAuthentication, type Authentication } from './authentication/authentication.ts';
import type { Outgoing } from './contracts/outgoing.ts';
import type { ServerDeps } from './contracts/server-deps.ts';
import { buildAuthorization, type Authorization } from './authorization/authorization.ts';
import { holdUntilStarted } from './authorization/hold-until-started.ts';
import { Impersonation } from './authorization/impersonation.ts';
import { buildBootstrap, type Bootstrap, type BootstrapConfig } from './bootstrap/bootstrap.ts';
import { nodeRules } from './bootstrap/roles.ts';
import type { ApiServerConfig } from './config.ts';
import type { AdmissionPlugin } from './contracts/admission-plugin.ts';
import type { RequestInterceptor } from './contracts/request-interceptor.ts';
import type { Authenticator } from './contracts/authenticator.ts';
import type { DocumentHandler, ReadyCheck } from './contracts/handlers.ts';
import { CustomResources } from './custom/custom-resources.ts';
import { converterOf } from './custom/webhook-converter.ts';
import { compileRules } from '../api/structural/rule-set.ts';
import { downgradeEndpoints } from './downgrade/downgrade-endpoint.ts';
import { WebhookClient } from './webhook/webhook-client.ts';
import { VersionedStorage } from './custom/versioned-storage.ts';
import { newExchange } from './request/new-exchange.ts';
import { WatchedFiles } from './files/watched-files.ts';
import { buildGuards, type Guards } from './guards.ts';
import type { Incoming } from './request/incoming.ts';
import { InFlight } from './request/in-flight.ts';
import { serve } from './request/pipeline.ts';
import { sheddingPlugin } from './request/shed-load.ts';
import { ResourceTable, subresourceRow, type BehaviorLookup } from './resources/served-resource.ts';
import { virtualResources } from './reviews/virtual-resources.ts';
import type { ServerContext } from './request/server-context.ts';
import { AddressAllocator } from './services/address-allocator.ts';
import { parseServiceRanges } from './services/service-range.ts';
import { AllocationMetrics } from './services/allocation-metrics.ts';
import { PortAllocator } from './services/port-allocator.ts';
import { AllocationRepair } from './services/repair.ts';
import { podCertificateRequestHooks, withCertificateRules } from './certificates/certificate-rules.ts';
import { certificateRequestHooks } from './objects/certificate-request-hooks.ts';
import { deviceClaimHooks } from './objects/device-claim-hooks.ts';
import { apiServiceHooks, definitionHooks } from './custom/placeholder-hooks.ts';
import type { KindHooks } from './objects/kind-hooks.ts';
import { validationMetrics } from './objects/validation-metrics.ts';
import { ServiceHooks } from './services/service-hooks.ts';
import { discoveryEndpoints } from './routes/discovery.ts';
import { healthEndpoints } from './routes/health.ts';
import { metricsEndpoint } from './routes/metrics.ts';
import { openApiEndpoints } from './routes/open-api.ts';
import { RequestMetrics } from './routes/request-metrics.ts';
import { healthChecks } from './routes/post-start-hooks.ts';
import { Routes, type RouteHandler } from './routes/routes.ts';
import { versionObject, versionEndpoint } from './routes/version.ts';
import { zPages } from './routes/z-pages.ts';
import { Journal } from './steps/journal.ts';
import { RecordingStorage } from './steps/recording-storage.ts';
import { Peers } from './steps/peers.ts';
import { stepsEndpoint, wantedEndpoint } from './steps/steps-endpoint.ts';
import type { Storage } from './storage/storage.ts';
import { storageMetrics } from './storage/storage-metrics.ts';
import { hostCheck } from './streams/host-check.ts';
import { streamHandlers } from './streams/stream-handlers.ts';

export interface ApiServerDeps {
  readonly storage: Storage;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly registry: Registry;
  /** The outbound transport: `nodeOutgoing()`, or functions that simulate other servers. */
  readonly outgoing: Outgoing;
  readonly readText: (path: string) => Promise<string>;
  readonly listFiles?: ServerDeps['listFiles'];
  /** The behaviors of pkg/api/kinds, or a subset in tests. */
  readonly behaviors: BehaviorLookup;
  /**
   * Identify the caller before all other authenticators. A user that they return is final; authorization and admission
   * follow as for everyone.
   */
  readonly authenticators?: readonly Authenticator[];
  /** Admission plugins of the embedding process. They run after the built-in ones. */
  readonly plugins?: readonly AdmissionPlugin[];
  /** Enables load shedding near the memory limit. Absent when the process belongs to another program. */
  readonly memoryPressure?: MemoryPressure | undefined;
  /** Wraps every authenticated request. */
  readonly intercept?: RequestInterceptor;
  /** Additional checks for /healthz, /livez and /readyz that do not need etcd. */
  readonly extraChecks?: readonly ReadyCheck[];
  /** Additional routes that the embedding process serves. */
  readonly pages?: readonly RouteHandler[];
}

/** Handles requests. It does not listen: a listener passes in each request with its client certificate, if any. */
export interface ApiServer {
  /**
   * All must run while the server is serving. `entrances` are the listeners: they stop after the health checks report
   * shutdown, and before the request handlers.
   */
  services(...entrances: readonly Runnable[]): readonly Runnable[];
  /** Resolves when the response has been written. */
  handle(incoming: Incoming): Promise<void>;
  /** Where components in the same process record their steps. */
  readonly journal: Journal;
  /** The CAs that the TLS handshake advertises to clients. */
  readonly clientCas: Pick<Authentication, 'clientCas' | 'onCasChange'>;
  /** Reloads files as long as the services run. */
  readonly watched: WatchedFiles;
  /** Returns the number of requests in flight, excluding watches and streams. */
  inFlight(): number;
}

/** Builds the server. Nothing runs until its services do. Throws for an invalid configuration. */
export async function buildApiServer(config: ApiServerConfig, deps: ApiServerDeps): Promise<ApiServer> {
  const { clock, random, logger, outgoing } = deps;
  const { features } = config;
  const journal = new Journal(clock);
  const versioned = new VersionedStorage(deps.storage);
  // Records the server's own writes. Writes of a request are attributed to its user.
  const storage = new RecordingStorage(versioned, (write) => journal.wrote({ ...write, ...serverItself }));
  const watched = new WatchedFiles(deps.readText, deps);
  const parts: ServerDeps & { readonly watched: WatchedFiles } = {
    features,
    storage,
    clock,
    random,
    logger,
    outgoing,
    readText: deps.readText,
    listFiles: deps.listFiles,
    watched,
  };
  const authentication = await buildAuthentication(config.authentication, {
    ...parts,
    ...(deps.authenticators !== undefined && { authenticators: deps.authenticators }),
  });
  const authorization = await buildAuthorization(
    { modes: config.authorizationModes, nodeRules: nodeRules(features), ...config.authorization },
    parts,
  );
  const table = new ResourceTable(
    withCertificateRules(deps.behaviors, clock, config),
    features,
    (version) => config.enabledVersions.has(version),
    config.disabledResources,
  );
  const aggregation = await buildAggregation(
    {
      ...(config.proxyClient === undefined ? {} : { proxyClient: config.proxyClient }),
      toEndpoints: config.aggregatorToEndpoints ?? false,
    },
    { ...parts, table },
  );
  const peers = new Peers({
    storage,
    clock,
    outgoing,
    ownAddress: config.advertiseAddress,
    identity: aggregation.identity,
  });
  const guards = await buildGuards(config, parts, deps);
  const bootstrap = buildBootstrap(await bootstrapConfig(config, deps), parts);
  const virtual = await virtualResources(
    {
      ...(config.authentication.issuers[0] === undefined ? {} : { issuer: config.authentication.issuers[0] }),
      ...(config.serviceAccount.signingKeyFile === undefined
        ? {}
        : { signingKeyFile: config.serviceAccount.signingKeyFile }),
      maxExpirationSeconds: config.serviceAccount.maxExpirationSeconds,
      extendExpiration: config.serviceAccount.extendExpiration,
      keySetUri: config.serviceAccount.keySetUri ?? `https://${externalAddress(config)}/openid/v1/jwks`,
    },
    { authentication, authorizer: authorization.authorizer },
    parts,
  );
  const allocations = new AllocationMetrics();
  deps.registry.register(...Object.values(allocations));
  const addresses = new AddressAllocator(parseServiceRanges(config.serviceRanges), storage, {
    clock,
    random,
    metrics: allocations,
  });
  const ports = new PortAllocator(config.nodePorts, storage, random, allocations);
  const serviceHooks = new ServiceHooks(addresses, ports);
  const hooks: Readonly<Record<string, KindHooks>> = {
    '/services': serviceHooks,
    'apiextensions.k8s.io/customresourcedefinitions': definitionHooks(storage),
    'apiregistration.k8s.io/apiservices': apiServiceHooks,
    'certificates.k8s.io/certificatesigningrequests': certificateRequestHooks,
    'certificates.k8s.io/podcertificaterequests': podCertificateRequestHooks(authorization.authorizer),
    'resource.k8s.io/resourceclaims': deviceClaimHooks(
      storage,
      'ResourceClaim',
      features.enabled('DRAResourceClaimGranularStatusAuthorization')
        ? claimStatusAuthorization(authorization.authorizer).checkStatus
        : undefined,
    ),
    'resource.k8s.io/resourceclaimtemplates': deviceClaimHooks(storage, 'ResourceClaimTemplate'),
  };
  const inFlight = new InFlight(config.limits);
  const webhooks = new WebhookClient({
    storage,
    clock,
    outgoing,
    random,
    toEndpoints: config.aggregatorToEndpoints ?? false,
  });
  const customResources = new CustomResources({
    storage,
    table,
    clock,
    random,
    logger,
    serverCount: config.serverCount ?? 1,
    serving: {
      features,
      converter: converterOf({ client: webhooks, random }),
      rules: (schema) => compileRules(schema, features),
    },
  });
  const { settings, manifests } = await readAdmissionFiles(config.admission.configFile, parts, deps.registry);
  const dynamic = buildDynamicAdmission(
    {
      table,
      authorizer: authorization.authorizer,
      client: webhooks,
      webhookUsers: settings.webhookUsers,
      staticOrders: settings.staticOrders,
      manifests,
    },
    parts,
  );
  const health = new HealthState(
    {
      authorization,
      bootstrap,
      customResources,
      dynamic,
      guards,
      shutdownDelayMs: config.serving?.shutdownDelayMs ?? 0,
    },
    { ...deps, storage },
  );
  const started = Promise.all([bootstrap.waitUntilDone(), authorization.waitForSync()]);
  const context: ServerContext = {
    storage: versioned,
    journal,
    table,
    clock,
    random,
    logger,
    outgoing,
    inFlight,
    aggregation,
    ...guards.context,
    publicHandler: config.publicHandler,
    intercept: deps.intercept,
    memoryPressure: deps.memoryPressure,
    authenticator: authentication.authenticator,
    authorizer: holdUntilStarted(authorization.authorizer, started, clock),
    impersonation: new Impersonation(authorization.authorizer, features),
    admission: [
      ...buildAdmission(
        {
          enable: config.admission.enabled,
          disable: config.admission.disabled,
          notReadySeconds: config.tolerationSeconds.notReady,
          unreachableSeconds: config.tolerationSeconds.unreachable,
          settings,
        },
        {
          ...authorization,
          paramAuthorization: new ParamAuthorization({ storage, table, authorizer: authorization.authorizer }),
          dynamic: [...dynamic.plugins, ...(await imagePolicyPlugins(config, settings, parts))],
        },
        parts,
      ),
      ...(deps.plugins ?? []),
      ...(deps.memoryPressure === undefined ? [] : [sheddingPlugin(deps.memoryPressure)]),
    ],
    virtual: virtual.resources,
    connect: await streamHandlers(
      {
        addressTypes: config.kubelet.addressTypes,
        ...(config.kubelet.certFile === undefined ? {} : { clientCertificateFile: config.kubelet.certFile }),
        ...(config.kubelet.keyFile === undefined ? {} : { clientKeyFile: config.kubelet.keyFile }),
        ...(config.kubelet.caFile === undefined ? {} : { authorityFile: config.kubelet.caFile }),
      },
      { ...parts, checkHost: hostCheck((host) => outgoing.lookup(host)) },
    ),
    hooks: (group, resource) => hooks[`${group}/${resource}`],
    site: new Routes(
      aggregation.pages([
        ...discoveryEndpoints(table, externalAddress(config)),
        ...openApiEndpoints(table),
        versionEndpoint(versionObject(config.build, features.version)),
        ...healthEndpoints(health.checks, logger),
        metricsEndpoint(deps.registry),
        stepsEndpoint({ journal, peers, clock }),
        wantedEndpoint(journal),
        ...downgradeEndpoints(deps.storage, { ...config, features, behaviors: deps.behaviors }),
        ...(deps.pages ?? []),
        ...guards.pages,
        ...virtual.documents.map(documentEndpoint),
        ...zPages({
          flags: config.flags ?? {},
          features,
          runtime: config.build.runtime,
          clock,
          paths: () => context.site.paths(),
        }),
      ]),
    ),
    eventTtlSeconds: config.eventTtlSeconds,
    minRequestTimeoutMs: config.minRequestTimeoutMs,
  };
  deps.registry.register(...storageMetrics(deps.storage, () => table.stored()), ...validationMetrics);
  const metrics = new RequestMetrics(deps.registry, () => inFlight.peaks(clock.monotonicMs()));
  return {
    services: (...entrances) => [
      watched,
      ...guards.services,
      ...aggregation.services,
      ...authorization.services,
      ...dynamic.services,
      ...bootstrap.services,
      new AllocationRepair({ storage, addresses, ports, clock, random, logger, metrics: allocations }),
      customResources,
      ...entrances,
      health,
    ],
    handle: (incoming) => response(incoming, context, metrics),
    journal,
    clientCas: authentication,
    watched,
    inFlight: () => inFlight.counts.reads + inFlight.counts.writes,
  };
}

const serverItself = { user: 'system:apiserver', agent: 'kube-apiserver' } as const;

async function response(incoming: Incoming, context: ServerContext, metrics: RequestMetrics): Promise<void> {
  const exchange = newExchange(incoming, context.clock);
  const { group, version, resource, subresource } = exchange.info;
  const served = context.table.find(group, version, resource);
  const isServed = served !== undefined && (subresource === '' || subresourceRow(served, subresource) !== undefined);
  const done = metrics.begin(exchange, isServed ? served : undefined);
  try {
    await serve(exchange, context);
  } finally {
    const nowMs = context.clock.monotonicMs();
    const status = incoming.response?.statusCode ?? 101;
    done(status, nowMs);
    context.logger.debug(
      {
        auditId: exchange.auditId,
        verb: exchange.info.verb,
        path: exchange.info.path,
        user: exchange.user.name,
        status,
        ms: Math.round(nowMs - exchange.receivedMs),
      },
      'request',
    );
  }
}

function documentEndpoint({ path, contentType, headers, body }: DocumentHandler): RouteHandler {
  return { path, handle: async () => ({ kind: 'bytes', status: 200, contentType, headers, body: await body() }) };
}

async function readAdmissionFiles(
  file: string | undefined,
  deps: ServerDeps,
  registry: Registry,
): Promise<{ readonly settings: AdmissionSettings; readonly manifests: AdmissionManifests }> {
  if (file === undefined) return { settings: {}, manifests: {} };
  const settings = await readAdmissionConfig(file, {
    readText: deps.readText,
    resolve: (directoryOf, name) => path.resolve(path.dirname(directoryOf), name),
  });
  if (settings.staticOrders !== undefined && !deps.features.atLeast('1.38')) {
    throw new AdmissionConfigError('invalid', '--admission-control-config-file: staticOrder requires Kubernetes 1.38');
  }
  if (settings.manifestDirectories === undefined) return { settings, manifests: {} };
  const { loadManifests } = await import('./admission/manifests/load-manifests.ts');
  return { settings, manifests: await loadManifests(settings.manifestDirectories, deps, registry) };
}

async function imagePolicyPlugins(
  config: ApiServerConfig,
  settings: AdmissionSettings,
  deps: ServerDeps,
): Promise<readonly AdmissionPlugin[]> {
  if (!config.admission.enabled.includes('ImagePolicyWebhook')) return [];
  const { imagePolicyWebhook } = await import('./admission/image-policy/image-policy-webhook.ts');
  return [await imagePolicyWebhook(settings, deps)];
}

function externalAddress({ externalHost, advertiseAddress, port }: ApiServerConfig): string {
  const host = externalHost || advertiseAddress;
  if (ipFamily(host) === 'IPv6') return `[${host}]:${port}`;
  return /:\d+$/.test(host) ? host : `${host}:${port}`;
}

async function bootstrapConfig(config: ApiServerConfig, { readText }: ApiServerDeps): Promise<BootstrapConfig> {
  const { clientCaFile, requestHeader } = config.authentication;
  return {
    advertiseAddress: config.advertiseAddress,
    port: config.port,
    writesEndpoints: config.writesEndpoints ?? true,
    serviceRanges: config.serviceRanges,
    hostname: config.hostname,
    enabledVersions: config.enabledVersions,
    disabledResources: config.disabledResources,
    features: config.features,
    ...(clientCaFile === undefined ? {} : { clientCa: await readText(clientCaFile) }),
    ...(requestHeader === undefined
      ? {}
      : { requestHeader: { ...requestHeader, ca: await readText(requestHeader.caFile) } }),
  };
}

interface HealthStateParts {
  readonly authorization: Authorization;
  readonly bootstrap: Bootstrap;
  readonly customResources: CustomResources;
  readonly dynamic: DynamicAdmission;
  readonly guards: Guards;
  readonly shutdownDelayMs: number;
}

/** Tracks whether the mirrors are complete and whether the server is shutting down. Starts last and stops first. */
class HealthState implements Runnable {
  readonly name = 'health';
  readonly checks: ReturnType<typeof healthChecks>;
  readonly #parts: HealthStateParts;
  readonly #clock: Clock;
  #synced = false;
  #stopping = false;
  constructor(parts: HealthStateParts, { storage, clock, extraChecks = [] }: ApiServerDeps) {
    const { bootstrap, customResources } = parts;
    this.#parts = parts;
    this.#clock = clock;
    this.checks = healthChecks({
      storage,
      bootstrap: bootstrap.readyChecks,
      informersSynced: () => (this.#synced && customResources.synced ? undefined : 'not finished'),
      shuttingDown: () => this.#stopping,
      extra: extraChecks,
    });
  }
  async run(signal: AbortSignal): Promise<void> {
    const { authorization, dynamic, guards, shutdownDelayMs } = this.#parts;
    void Promise.all([authorization.waitForSync(), dynamic.waitForSync(), guards.waitForSync()]).then(() => {
      this.#synced = true;
    });
    await aborted(signal);
    this.#stopping = true;
    // Load balancers notice the failing check and use other servers, while requests are still served.
    if (shutdownDelayMs > 0) await sleep(this.#clock, shutdownDelayMs);
  }
}
