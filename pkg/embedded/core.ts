import type { ApiServerConfig } from '../apiserver/config.ts';
import type { Outgoing } from '../apiserver/contracts/outgoing.ts';
import { initialState } from '../apiserver/bootstrap/initial-state.ts';
import { buildApiServer, type ApiServer, type ApiServerDeps } from '../apiserver/server.ts';
import { MemoryStorage } from '../apiserver/storage/memory-storage.ts';
import { type Clock, SystemClock, VirtualClock } from '../base/clock.ts';
import { type Runnable as Service, runServices } from '../base/lifecycle.ts';
import { silentLogger } from '../base/log.ts';
import { ApiClient } from '../client/api-client.ts';
import type { Transport } from '../client/transport.ts';
import { defaultOptions } from '../controller/default-options.ts';
import type { ControllerOptions } from '../controller/registry.ts';
import type { BuildOptions } from '../scheduler/scheduler-parts.ts';
import { Faults } from './faults/faults.ts';
import { InProcessListener } from './in-process-listener.ts';
import { InProcessAuthenticator } from './in-process-authenticator.ts';
import { ControllerRunner, managerName, type NodeSimulator } from './controller-runner.ts';
import type { CoreControlPlane, CoreOptions, Snapshot } from './core-types.ts';
import { advanceTime } from './virtual-time.ts';

/** What the flags of the control plane's components would set, if they were processes of their own. */
export interface ControlPlaneSettings {
  readonly apiserver?: (config: ApiServerConfig) => ApiServerConfig;
  readonly controllerOptions?: Partial<ControllerOptions>;
  readonly schedulerOptions?: BuildOptions | undefined;
}

/** What a control plane has from the program around it: files, randomness, hashes, and sockets if there are some. */
export interface CoreDependencies
  extends Omit<ApiServerDeps, 'storage' | 'clock' | 'logger' | 'plugins' | 'authenticators'> {
  readonly config: ApiServerConfig;
  /** What differs from the controllers' defaults. */
  readonly controllerOptions: Partial<ControllerOptions>;
  readonly schedulerOptions?: BuildOptions | undefined;
  /** What the controllers and the scheduler send goes through it. */
  readonly wrapControllerTransport?: (server: Transport) => Transport;
  /** The nodes for the option `containers`, and the server's way to them. Absent: the option is refused. */
  readonly simulator?: NodeSimulator & {
    outgoing(
      outside: Outgoing,
      cluster: { readonly clock: Clock; readonly serviceRanges: readonly string[] },
    ): Outgoing;
    nextDueMs(): number;
  };
  /** Another way to the server than `transport`; it runs as long as the control plane. */
  readonly listener?: (server: ApiServer) => Promise<Service>;
}

const mastersGroup = 'system:masters';

/** Starts a control plane and resolves when it is ready. */
export async function startCore(options: CoreOptions, around: CoreDependencies): Promise<CoreControlPlane> {
  const {
    controllers = ['*'],
    scheduler = true,
    nodes = 0,
    clock = new SystemClock(),
    logger = silentLogger,
  } = options;
  const {
    config,
    controllerOptions,
    schedulerOptions,
    listener,
    simulator,
    wrapControllerTransport = (server) => server,
    ...outside
  } = around;
  const withContainers = options.containers === undefined ? undefined : simulator;
  if (
    options.containers !== undefined &&
    (withContainers === undefined || !/^(?:played|known)$/.test(options.containers))
  )
    throw new Error(`containers: '${options.containers}' is not possible here`);
  const deps = { clock, logger, random: outside.random };
  const { after } = options;
  const memory = new MemoryStorage({ clock, after });
  memory.restore(options.from ?? initialState(config, deps));
  // What happened between the two states is not known here.
  if (after !== undefined) memory.compact(await memory.currentRevision());
  const faults = new Faults();
  const callers = new InProcessAuthenticator();
  const server = await buildApiServer(config, {
    ...outside,
    ...deps,
    outgoing:
      withContainers?.outgoing(outside.outgoing, { clock, serviceRanges: config.serviceRanges }) ?? outside.outgoing,
    storage: faults.over(memory),
    plugins: [faults.plugin],
    authenticators: [callers],
  });
  const within = new InProcessListener(server, deps);
  const listeners = listener === undefined ? [within] : [within, await listener(server)];
  const stopping = new AbortController();
  const serving = runServices(server.services(...listeners), stopping.signal);
  const transport: CoreControlPlane['transport'] = (user, ...groups) =>
    within.transport(callers.admit(user, ...groups));
  const connect = (way: Transport): ApiClient =>
    new ApiClient({ server: 'https://embedded' }, way, { token: () => undefined }, deps);
  const probe = connect(transport('kubernetes-admin', mastersGroup));
  while (!(await isReady(probe))) await new Promise(setImmediate);
  const loops = new ControllerRunner(
    {
      labelledNodes: options.labelledNodes ?? false,
      controllers,
      scheduler,
      schedulerOptions,
      nodes,
      ...(withContainers !== undefined && { withContainers, onlyKnownImages: options.containers === 'known' }),
      options: {
        ...defaultOptions,
        serviceCidrs: config.serviceRanges,
        // Longer than a step of `advance`: the heartbeats come after the look at the nodes.
        nodeMonitorGraceMs: 87_600 * 3_600_000,
        ...controllerOptions,
      },
    },
    () => connect(wrapControllerTransport(transport(managerName, mastersGroup))),
    { ...deps, faults, steps: server.journal },
  );
  loops.start();
  const initial = memory.snapshot();
  /** Counts restores and the stop: time must not run on in the next test after one has timed out. */
  let epoch = 0;
  const restore = async (snapshot: Snapshot): Promise<void> => {
    epoch++;
    await loops.stop();
    memory.restore(snapshot);
    loops.start();
  };
  return {
    transport,
    faults,
    advance: async (ms, { signal } = {}) => {
      if (!(clock instanceof VirtualClock)) throw new Error('advance: start the control plane with a VirtualClock');
      const began = epoch;
      await advanceTime(clock, ms, {
        isCancelled: () => epoch !== began || signal?.aborted === true,
        inFlight: () => server.inFlight(),
        writes: () => faults.writes,
        snapshot: (resources) => memory.snapshot(resources),
        ...(withContainers !== undefined && { nextDueMs: () => withContainers.nextDueMs() }),
      });
      signal?.throwIfAborted();
    },
    snapshot: () => memory.snapshot(),
    currentRevision: () => memory.currentRevision(),
    restore,
    reset: () => restore(initial),
    crashControllersAfter: (writes) => loops.crashAfter(writes),
    stop: async () => {
      epoch++;
      await loops.stop();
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
