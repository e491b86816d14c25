import { featuresOfVersion } from '../../api/features/features-of-version.ts';
import type { Features } from '../../api/features/features.ts';
import type { ApiServerConfig } from '../../apiserver/config.ts';
import type { Outgoing } from '../../apiserver/contracts/outgoing.ts';
import { mastersGroup } from '../../apiserver/contracts/user.ts';
import { initialState } from '../../apiserver/bootstrap/initial-state.ts';
import type { ServerVersion } from '../../apiserver/downgrade/stored-version.ts';
import { buildApiServer, type ApiServer, type ApiServerDeps } from '../../apiserver/server.ts';
import { versionOfSnapshot, withDataVersion } from '../../apiserver/storage/data-version.ts';
import { MemoryStorage } from '../../apiserver/storage/memory-storage.ts';
import { type Clock, SystemClock, VirtualClock } from '../../base/clock.ts';
import { defaultKubernetesVersion } from '../../base/kubernetes-version.ts';
import { type Runnable, runServices } from '../../base/lifecycle.ts';
import { silentLogger } from '../../base/log.ts';
import { OptionError } from '../../base/option-error.ts';
import { parseKubernetesVersion } from '../../base/parse-kubernetes-version.ts';
import { ApiClient } from '../../client/api-client.ts';
import type { Transport } from '../../client/transport.ts';
import { defaultOptions } from '../../controller/default-options.ts';
import type { ControllerOptions } from '../../controller/registry.ts';
import type { BuildOptions } from '../../scheduler/scheduler-parts.ts';
import { convertSnapshot } from './convert-snapshot.ts';
import { createFakeStorageClass, staticVolumesPlugin } from './fake-nodes/storage-class.ts';
import { Faults } from './faults/faults.ts';
import { InProcessListener } from './in-process-listener.ts';
import { InProcessAuthenticator } from './in-process-authenticator.ts';
import { ControllerRunner, managerName, type NodeSimulator } from './controller-runner.ts';
import type { CoreControlPlane, CoreOptions, Snapshot } from './core-types.ts';
import { advanceTime } from './virtual-time.ts';

/** The settings that command-line flags would give the components if they ran as separate processes. */
export interface ControlPlaneSettings {
  readonly apiserver?: (config: ApiServerConfig) => ApiServerConfig;
  readonly controllerOptions?: Partial<ControllerOptions>;
  readonly schedulerOptions?: Partial<BuildOptions> | undefined;
}

/** The parts of a control plane that a rollback works on. */
export interface CoreInternals {
  readonly storage: MemoryStorage;
  readonly controllers: Pick<ControllerRunner, 'start' | 'stop'>;
}

/** The platform dependencies of a control plane: files, randomness and, outside a browser, sockets. */
export interface CoreDependencies
  extends Omit<ApiServerDeps, 'storage' | 'clock' | 'logger' | 'plugins' | 'authenticators' | 'intercept'> {
  /** Without `features`, the options select the version. */
  readonly config: Omit<ApiServerConfig, 'features'> & Partial<Pick<ApiServerConfig, 'features'>>;
  /** Overrides the controllers' defaults. */
  readonly controllerOptions: Partial<ControllerOptions>;
  readonly schedulerOptions?: Partial<BuildOptions> | undefined;
  /** Wraps the transport of the controllers and the scheduler. */
  readonly wrapControllerTransport?: (server: Transport) => Transport;
  /** Implements the `containers` option, which is rejected without it. */
  readonly simulator?: NodeSimulator & {
    outgoing(
      network: Outgoing,
      cluster: { readonly clock: Clock; readonly serviceRanges: readonly string[] },
    ): Outgoing;
    nextDueMs(): number;
  };
  readonly onStarted?: ((internals: CoreInternals) => void) | undefined;
  /** Builds a network listener, which runs as long as the control plane. */
  readonly listener?: (server: ApiServer) => Promise<Runnable>;
}

const containerModes = ['simulated', 'simulated-strict'];

function simulatorFor({ containers }: CoreOptions, { simulator }: CoreDependencies): CoreDependencies['simulator'] {
  if (containers === undefined) return undefined;
  if (!containerModes.includes(containers))
    throw new OptionError(`containers: '${containers}' must be 'simulated' or 'simulated-strict'`);
  if (simulator === undefined) throw new Error('containers: this control plane has no container simulator');
  return simulator;
}

export function selectedFeatures({ kubernetesVersion, from }: CoreOptions): Features {
  const saved = from === undefined ? defaultKubernetesVersion : versionOfSnapshot(from);
  return featuresOfVersion(parseKubernetesVersion('kubernetesVersion', kubernetesVersion) ?? saved);
}

async function createStorage(
  { from, after, nodes = 0, containers, defaultStorageClass = nodes > 0 && containers === undefined }: CoreOptions,
  config: ApiServerConfig & ServerVersion,
  deps: Parameters<typeof initialState>[1],
): Promise<MemoryStorage> {
  const memory = new MemoryStorage({ clock: deps.clock, after });
  memory.restore(
    from === undefined
      ? withDataVersion(initialState(config, deps), config.features.version)
      : await convertSnapshot(from, config),
  );
  if (from === undefined && defaultStorageClass) await createFakeStorageClass(memory);
  // The changes since the previous control plane's state are unknown, so no watch may resume from it. The revisions
  // that restore its objects would also look like their creation.
  if (from !== undefined || after !== undefined) memory.compact(await memory.currentRevision());
  return memory;
}

/** Starts a control plane and resolves when it is ready. */
export async function startCore(options: CoreOptions, dependencies: CoreDependencies): Promise<CoreControlPlane> {
  const {
    controllers = ['*'],
    scheduler = true,
    nodes = 0,
    clock = new SystemClock(),
    logger = silentLogger,
  } = options;
  const {
    config: given,
    controllerOptions,
    schedulerOptions,
    listener,
    onStarted,
    wrapControllerTransport,
    ...platform
  } = dependencies;
  const config = { ...given, features: given.features ?? selectedFeatures(options) };
  const features = featuresOfVersion(config.features.version);
  const target = { ...config, behaviors: platform.behaviors };
  const simulator = simulatorFor(options, dependencies);
  const deps = { clock, logger, random: platform.random };
  const memory = await createStorage(options, target, deps);
  // The history holds deleted objects, so it has to go before memory pressure can end.
  platform.memoryPressure?.addCache(() => memory.compact());
  const faults = new Faults();
  const authenticator = new InProcessAuthenticator();
  const server = await buildApiServer(config, {
    ...platform,
    ...deps,
    outgoing:
      simulator?.outgoing(platform.outgoing, { clock, serviceRanges: config.serviceRanges }) ?? platform.outgoing,
    storage: faults.over(memory),
    plugins: [staticVolumesPlugin(memory), faults.plugin],
    intercept: (request) => faults.intercept(request),
    authenticators: [authenticator],
  });
  const inProcess = new InProcessListener(server, deps);
  const listeners = listener === undefined ? [inProcess] : [inProcess, await listener(server)];
  const stopping = new AbortController();
  const serving = runServices(server.services(...listeners), stopping.signal);
  const transport: CoreControlPlane['transport'] = (user, ...groups) =>
    inProcess.transport(authenticator.admit(user, ...groups));
  const connect = (via: Transport): ApiClient =>
    new ApiClient({ server: 'https://embedded' }, via, { token: () => undefined }, deps);
  const probe = connect(transport('kubernetes-admin', mastersGroup));
  while (!(await isReady(probe))) await new Promise(setImmediate);
  const runner = new ControllerRunner(
    {
      labelledNodes: options.labelledNodes ?? false,
      controllers,
      scheduler,
      schedulerOptions: { features, ...schedulerOptions },
      nodes,
      simulator,
      onlyKnownImages: options.containers === 'simulated-strict',
      controllerOptions: {
        ...defaultOptions,
        features,
        serviceCidrs: config.serviceRanges,
        // Longer than any step of `advance`, after which node health is checked before the Leases are renewed.
        nodeMonitorGraceMs: 87_600 * 3_600_000,
        ...controllerOptions,
      },
    },
    () => {
      const direct = transport(managerName, mastersGroup);
      return connect(wrapControllerTransport?.(direct) ?? direct);
    },
    { ...deps, faults, steps: server.journal },
  );
  runner.start();
  onStarted?.({ storage: memory, controllers: runner });
  const initial = memory.snapshot();
  /** Incremented by `restore` and `stop`, to cancel an `advance` that a timed-out test left running. */
  let epoch = 0;
  const restore = async (snapshot: Snapshot): Promise<void> => {
    const converted = await convertSnapshot(snapshot, target);
    epoch++;
    faults.clear();
    await runner.stop();
    memory.restore(converted);
    runner.start();
  };
  return {
    kubernetesVersion: features.version,
    transport,
    faults,
    advance: async (ms, { signal } = {}) => {
      if (!(clock instanceof VirtualClock))
        throw new OptionError('advance: start the control plane with a VirtualClock');
      const startEpoch = epoch;
      await advanceTime(clock, ms, {
        isCancelled: () => epoch !== startEpoch || signal?.aborted === true,
        inFlight: () => server.inFlight(),
        writes: () => faults.writes,
        snapshot: (resources) => memory.snapshot(resources),
        ...(simulator !== undefined && { nextDueMs: () => simulator.nextDueMs() }),
      });
      signal?.throwIfAborted();
    },
    snapshot: () => memory.snapshot(),
    currentRevision: () => memory.currentRevision(),
    restore,
    reset: () => restore(initial),
    crashControllersAfter: (writes) => runner.crashAfter(writes),
    stop: async () => {
      epoch++;
      await runner.stop();
      stopping.abort(new Error('the control plane was stopped'));
      await serving;
      memory.close();
    },
  };
}

async function isReady(client: ApiClient): Promise<boolean> {
  return client.raw('GET', '/readyz').then(
    () => true,
    () => false,
  );
}
