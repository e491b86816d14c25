import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { savedAtFile } from './contracts/restored-node.ts';
import { attempt } from '../base/errors.ts';
import { CertificateSources } from './certificates/certificate-sources.ts';
import { LimitFiles } from './cgroups/limit-files.ts';
import { MemoryLimiter } from './cgroups/memory-limiter.ts';
import { PodCgroups } from './cgroups/pod-cgroups.ts';
import { assertUsableCgroups, assertUsableSwap } from './cgroups/usable-cgroups.ts';
import { PodBoots } from './checkpoint/pod-boots.ts';
import { ApiPods } from './cluster/api-pods.ts';
import { ClusterObjects } from './cluster/cluster-objects.ts';
import { StatusWriter } from './cluster/status-writer.ts';
import { PodEvents } from './contracts/events.ts';
import { podUid } from './contracts/labels.ts';
import { NodeDevices } from './devices/node-devices.ts';
import { SignalObserver } from './eviction/signal-observations.ts';
import { PressureWatch } from './eviction/pressure-watch.ts';
import { ImageCollector } from './images/image-collector.ts';
import { ImagePuller } from './images/image-puller.ts';
import { PullRecords } from './images/pull-records.ts';
import { swapCapacityBytes } from './host/host-info.ts';
import { NodeAgent } from './node/node-agent.ts';
import { reserved } from './node/node-settings.ts';
import { keptMemoryBytes, nodeResources, podsMemoryBytes } from './node/node-status.ts';
import { ContainerMarks } from './observed/container-marks.ts';
import { RuntimeCache } from './observed/runtime-cache.ts';
import { fixedResources } from './pinning/pinning-settings.ts';
import { AllocationFiles } from './placement/allocation-files.ts';
import { PodAllocations } from './placement/pod-allocations.ts';
import { PodPlacement } from './placement/pod-placement.ts';
import { PluginRegistry } from './plugins/plugin-registry.ts';
import { exclusiveCount } from './pinning/cpu-pool.ts';
import { parseResolvConf } from './pod/dns.ts';
import { pingSysctls } from './pod/sysctls.ts';
import { containerMemoryQos } from './pod/memory-qos.ts';
import { fixedVolumesReason } from './pod/resize-verdict.ts';
import { cpuSharesMin, memoryBytes, milliCpu, type QuotaRules, type ResourceRules } from './pod/resources.ts';
import { runningContainers } from './pod/runtime-state.ts';
import { swapShareBytes } from './pod/swap.ts';
import { Prober } from './probes/prober.ts';
import { readCheckpointImageIds } from './contracts/checkpoint-images.ts';
import { runProbe } from './probes/run-probe.ts';
import { listensOn } from './probes/serving-ports.ts';
import { ContainerKiller } from './runtime/container-killer.ts';
import { ignoresStopSignal } from './runtime/ignores-stop-signal.ts';
import { PodResizer } from './runtime/pod-resizer.ts';
import { PodRuntime } from './runtime/pod-runtime.ts';
import { StartGate } from './runtime/start-gate.ts';
import { UserNamespaces } from './runtime/user-namespaces.ts';
import type { ShutdownState } from './shutdown/shutdown-manager.ts';
import { ManifestPods } from './sources/manifest-pods.ts';
import { ClaimDirectories } from './volumes/claim-directories.ts';
import { SocketCsiDriver } from './volumes/csi/csi-driver.ts';
import { CsiDrivers } from './volumes/csi/csi-drivers.ts';
import { csiLimits } from './volumes/csi/csi-limits.ts';
import { CsiVolumes } from './volumes/csi/csi-volumes.ts';
import { ImageVolumes, volumeImages } from './volumes/image-volumes.ts';
import { LocalSizes } from './volumes/local-sizes.ts';
import { PodVolumes } from './volumes/pod-volumes.ts';
import { ApiSession, type ApiSessionDeps } from './work/api-session.ts';
import { Housekeeping } from './work/housekeeping.ts';
import type { KubeletDeps } from './work/kubelet-deps.ts';
import { KubeletRollback } from './work/kubelet-rollback.ts';
import { NodeGuard } from './work/node-guard.ts';
import { nodeView } from './work/node-view.ts';
import { PodTriggers } from './work/pod-triggers.ts';
import { PodRecords } from './work/pod-records.ts';
import { PodWorkers } from './work/pod-workers.ts';
import { StartRetries } from './work/start-retries.ts';

/**
 * The minimum number of parallel runtime calls: one can wait for I/O while another uses the CPU. More than one per CPU
 * would only slow them all down.
 */
const startsAtOnceMin = 2;

/**
 * Builds the kubelet's modules in dependency order. Each function adds a layer on top of those `below`. Only
 * `PodTriggers` calls upward.
 */
export function buildModules(deps: KubeletDeps): KubeletParts {
  const ground = layGround(deps);
  const observed = observeNode(deps, ground);
  const withGrants = makeGrants(deps, observed);
  const withFiles = makeFiles(deps, withGrants);
  const withWorkers = makeWorkers(deps, withFiles);
  return makeTop(deps, withWorkers);
}

/** The pod sources and the writers that report to the API server. */
interface Ground {
  readonly events: PodEvents;
  readonly triggers: PodTriggers;
  readonly records: PodRecords;
  readonly manifests: ManifestPods;
  readonly api: ApiPods;
  readonly objects: ClusterObjects;
  readonly statuses: StatusWriter;
  /** Aborted at kubelet shutdown. It cancels runtime calls, but containers keep running. */
  readonly stopping: AbortController;
}

function layGround({ clock, logger, settings, connect }: KubeletDeps): Ground {
  return {
    events: new PodEvents(clock),
    triggers: new PodTriggers(),
    records: new PodRecords(),
    manifests: new ManifestPods({ hasDirectory: settings.staticPodPath !== '' }),
    api: new ApiPods({ isStandalone: connect === undefined }),
    objects: new ClusterObjects(clock),
    statuses: new StatusWriter({ clock, logger }),
    stopping: new AbortController(),
  };
}

/** The runtime state, the node's available resources, and the Node object. */
interface Observed extends Ground {
  readonly cgroups: PodCgroups;
  readonly limitFiles: LimitFiles;
  readonly cache: RuntimeCache;
  /** Undefined if the node has cgroups, or cannot show containers their limits. */
  readonly oomKilled: ContainerMarks | undefined;
  readonly boots: PodBoots;
  readonly prober: Prober;
  readonly pressures: PressureWatch;
  readonly shutdownState: ShutdownState;
  readonly agent: NodeAgent;
}

function quotaRules({ settings, hostInfo }: KubeletDeps): QuotaRules {
  return {
    cpuQuota: settings.cpuCfsQuota,
    cpuLimitMilliMax: hostInfo.hasOwnCpus === true && settings.cgroupsPerQos ? hostInfo.cpuMilli : undefined,
    hasExclusiveCpus: (pod, container) => settings.pinning.cpuPolicy === 'static' && exclusiveCount(pod, container) > 0,
  };
}

/** Throws if the node's cgroups or its swap cannot be used with these settings. */
function observeNode(deps: KubeletDeps, below: Ground): Observed {
  const { settings, hostInfo, cri, clock, logger, rootDir, addresses, cgroups: tree } = deps;
  const { triggers, events } = below;
  assertUsableCgroups(tree, settings);
  assertUsableSwap(hostInfo, settings);
  const { allocatable } = nodeResources(settings, hostInfo);
  const hasV2 = tree.version === 2 && settings.cgroupsPerQos;
  const memoryQos = settings.memoryQos && {
    ...settings.memoryQos,
    allocatableBytes: memoryBytes(allocatable),
    wholePages: (bytes: number) =>
      tree.kept({ cpuShares: cpuSharesMin, cpuQuotaUs: 0, memoryBytes: bytes }).memoryBytes,
  };
  if (!hasV2 && (memoryQos?.isTiered === true || memoryQos?.throttlingFactor !== undefined))
    logger.warn({}, 'memoryThrottlingFactor and memoryReservationPolicy have no effect without cgroup v2');
  const cgroups = new PodCgroups(
    tree,
    {
      allocatable: { cpuMilli: milliCpu(allocatable), memoryBytes: podsMemoryBytes(settings, hostInfo) },
      limitMemory: settings.limitPods,
      ...quotaRules(deps),
      pidsLimit: settings.podPidsLimit,
      swap: settings.limitedSwap,
      memoryQos: hasV2 ? memoryQos : undefined,
      resetsProtection: hasV2 && (memoryQos !== undefined || settings.features.atLeast('1.37')),
      sendSignal: deps.sendSignal,
    },
    clock,
  );
  const replaced = new ContainerMarks(rootDir, 'replaced');
  const oomKilled = deps.processPaths && new ContainerMarks(rootDir, 'oom-killed');
  const limitFiles = new LimitFiles({ ...deps, hasCgroups: deps.processPaths === undefined });
  const cache = new RuntimeCache({ cri, clock, logger, replaced, oomKilled, onChange: triggers.syncSoon });
  const hostIp = (): string => addresses[0] ?? '127.0.0.1';
  const boots = new PodBoots({ ...deps, cache, records: below.records });
  const prober = new Prober({
    ...deps,
    formerPorts: (uid) => boots.savedPod(uid)?.ports ?? [],
    runProbe: (probe, target) => runProbe({ cri, clock, version: settings.features.version }, probe, target),
    listensOn: (ports, { containerId }) => listensOn(deps, ports, containerId),
    events,
    hostIp,
    onChange: triggers.probeChanged,
  });
  const pressures = new PressureWatch(new SignalObserver({ ...deps, cgroups }), settings, clock);
  const shutdownState: ShutdownState = { isShuttingDown: false };
  const agent = new NodeAgent({
    ...deps,
    cache,
    events,
    pressure: () => pressures.pressure,
    isShuttingDown: () => shutdownState.isShuttingDown,
    onReadiness: triggers.syncAllSoon,
  });
  return { ...below, cgroups, limitFiles, cache, oomKilled, boots, prober, pressures, shutdownState, agent };
}

/** Whether every pod source has synced. Only then can unknown pods be removed and their devices freed. */
export function areAllPodsKnown({ cache, manifests, api }: Pick<Observed, 'cache' | 'manifests' | 'api'>): boolean {
  return cache.listed && manifests.areKnown && api.areKnown;
}

/** Per-pod allocations: resources, devices, CPUs and user IDs. */
interface WithGrants extends Observed {
  readonly allocations: PodAllocations;
  readonly devices: NodeDevices;
  readonly placement: PodPlacement;
  readonly userNamespaces: UserNamespaces;
}

function makeGrants(deps: KubeletDeps, below: Observed): WithGrants {
  const { settings, hostInfo, clock, logger, rootDir, cri } = deps;
  const { triggers, events, records, objects, cache, agent } = below;
  const allocations = new PodAllocations({
    podDir: (uid) => path.join(rootDir, 'pods', uid),
    clock,
    events,
    logger,
    allocatable: nodeResources(settings, hostInfo).allocatable,
    resizeRules: {
      fixed: fixedResources(settings.pinning),
      limitedSwap: swapForPodsBytes(deps) > 0,
      fixedVolumes: fixedVolumesReason(settings.features, below.limitFiles.showsCgroupV1 ? 1 : deps.cgroups.version),
    },
  });
  const devices = new NodeDevices({
    rootDir,
    claim: async (namespace, name) => objects.resourceClaim(namespace, name),
    activePods: () => records.active(),
    allPodsKnown: () => areAllPodsKnown(below),
    runtime: cri,
    onChange: (amounts) => agent.devicesChanged(amounts),
    onPodChange: triggers.syncSoon,
    runs: (uid, container) => runningContainers(cache.get(uid)).some(({ name }) => name === container),
    end: triggers.end,
    clock,
    logger,
  });
  const placement = new PodPlacement({
    ...deps,
    settings: settings.pinning,
    reservedMilli: reserved('cpu', settings.systemReserved, settings.kubeReserved),
    keptMemoryBytes: keptMemoryBytes(settings, hostInfo),
    devices: devices.ofPods,
    cache,
    activePods: () => (areAllPodsKnown(below) ? new Set(records.active().map(podUid)) : undefined),
  });
  const userNamespaces = new UserNamespaces({
    podsDir: path.join(rootDir, 'pods'),
    idsPerPod: settings.idsPerPod,
    podsMax: settings.maxPods,
    ids: deps.subordinateIds,
    mappedIds: deps.mappedIds,
    handlers: () => agent.handlers,
    formerFirstId: (uid) => below.boots.savedPod(uid)?.rootId,
  });
  return { ...below, allocations, devices, placement, userNamespaces };
}

/** The swap that pods share. */
function swapForPodsBytes({ settings, hostInfo }: KubeletDeps): number {
  return settings.limitedSwap ? swapCapacityBytes(hostInfo) : 0;
}

/** Images and volumes. */
interface WithFiles extends WithGrants {
  readonly images: ImagePuller;
  readonly imageCollector: ImageCollector;
  readonly imageVolumes: ImageVolumes;
  readonly csiDrivers: CsiDrivers;
  readonly csi: CsiVolumes;
  readonly certificates: CertificateSources;
  readonly volumes: PodVolumes;
  readonly claimDirectories: ClaimDirectories;
}

function makeFiles(deps: KubeletDeps, below: WithGrants): WithFiles {
  const { settings, identity, clock, rootDir, mounter } = deps;
  const { events, objects, records, api, triggers, cache, agent, userNamespaces } = below;
  const nodeName = identity.name;
  const pullRecords = new PullRecords(rootDir, settings.imageVerification, deps);
  const images = new ImagePuller(
    {
      ...deps,
      events,
      onPulled: () => agent.imagesChanged(),
      records: pullRecords,
      boots: below.boots,
      nodeCredentials: async (image, pod) => deps.nodeCredentials?.(image, { pod, objects }) ?? [],
    },
    { parallelMax: settings.parallelImagePulls },
  );
  const imageCollector = new ImageCollector({
    ...deps,
    cache,
    volumeImages: () => volumeImages(records.pods()),
    checkpointImages: readCheckpointImageIds,
    pullRecords,
    onImagesRemoved: () => agent.imagesChanged(),
    warn: (reason, message) => events.node(nodeName, 'Warning', reason, message),
  });
  const imageVolumes = new ImageVolumes({ ...deps, images });
  const csiDrivers = new CsiDrivers({
    nodeName,
    connect: (endpoint) => new SocketCsiDriver(endpoint, clock),
    client: () => api.client,
    onRegistered: () => {
      csi.reconcileAll();
      triggers.syncAllSoon();
    },
  });
  const csi: CsiVolumes = new CsiVolumes({
    rootDir,
    nodeName,
    drivers: csiDrivers,
    objects,
    mounter,
    clock,
    logger: deps.logger,
    seLinux: deps.seLinux,
    onChange: (inUse) => agent.volumesChanged(inUse),
    isReported: (name) => agent.reportsInUse(name),
    events,
    reject: (pod, rejection) => triggers.end(podUid(pod), rejection),
  });
  const certificates = new CertificateSources({
    ...deps,
    features: settings.features,
    nodeName,
    nodeUid: () => agent.uid,
    events,
    pods: () => records.active(),
    onChange: triggers.volumesChanged,
  });
  const volumes = new PodVolumes({
    ...deps,
    features: deps.settings.features,
    certificates,
    objects,
    events,
    images: imageVolumes,
    node: () => agent.node ?? { metadata: { name: nodeName, labels: identity.labels } },
    csi,
    sizes: new LocalSizes({ nodeName, objects, mounter, clock, events }),
    onRemoved: (uid) => {
      userNamespaces.release(uid);
      certificates.podCertificates?.forgetPod(uid);
    },
  });
  const claimDirectories = new ClaimDirectories(deps.logger);
  return { ...below, images, imageCollector, imageVolumes, csiDrivers, csi, certificates, volumes, claimDirectories };
}

/** The pod workers. Triggers are delivered from this point on. */
interface WithWorkers extends WithFiles {
  readonly runtime: PodRuntime;
  readonly startRetries: StartRetries;
  readonly workers: PodWorkers;
}

function makeWorkers(deps: KubeletDeps, below: WithFiles): WithWorkers {
  const { cri, settings, hostInfo } = deps;
  const { devices, stopping, triggers } = below;
  const { version } = settings.features;
  const killer = new ContainerKiller({
    ...deps,
    version,
    events: below.events,
    stopping: stopping.signal,
    ignoresStopSignal: (container) => ignoresStopSignal(deps, container),
    keepsGracePeriods: !deps.fastTimers,
  });
  const runtime = makeRuntime(deps, below, killer);
  const startRetries = new StartRetries({ ...deps, ...below });
  const workers = new PodWorkers({
    ...deps,
    ...below,
    runtime,
    killer,
    startRetries,
    abilities: {
      unenforcedLimits: below.limitFiles.unenforced,
      mappedIds: deps.mappedIds,
      substitutesRoot: deps.substitutesRoot,
    },
    savedAtMs: savedAtMs(deps.rootDir),
    devices: devices.ofPods,
    removeContainer: async (id) => cri.removeContainer(id),
    removeSandbox: async (id) => cri.removePodSandbox(id),
    node: nodeView({
      ...deps,
      ...below,
      allocatable: nodeResources(settings, hostInfo).allocatable,
      isPluginResource: (name) => devices.manages(name),
    }),
  });
  triggers.connect(workers);
  return { ...below, runtime, startRetries, workers };
}

function savedAtMs(rootDir: string): number | undefined {
  const ms = Date.parse(readOrEmpty(path.join(rootDir, savedAtFile)).trim());
  return Number.isNaN(ms) ? undefined : ms;
}

function makeRuntime(deps: KubeletDeps, below: WithFiles, killer: ContainerKiller): PodRuntime {
  const { cri, clock, settings, hostInfo, rootDir, cgroups: tree } = deps;
  const { cgroups, cache, stopping, prober, devices } = below;
  const swap = { memoryBytes: hostInfo.memoryBytes, swapBytes: swapForPodsBytes(deps) };
  const { memoryQos } = cgroups;
  const rules: ResourceRules = {
    memoryQos: memoryQos && ((pod, container, amounts) => containerMemoryQos(pod, container, amounts, memoryQos)),
    memoryCapacityBytes: hostInfo.memoryBytes,
    ...quotaRules(deps),
    oomGroup: tree.version === 2 && !settings.singleProcessOomKill,
    omitsPartialLimits: settings.features.atLeast('1.38'),
    hugePageSizes: [...(hostInfo.hugePages?.keys() ?? [])],
    swapBytes: (pod, container) => (cgroups.limitsSwap ? swapShareBytes(pod, container, swap) : undefined),
  };
  return new PodRuntime({
    ...deps,
    ...below,
    version: settings.features.version,
    killer,
    probes: prober,
    stopping: stopping.signal,
    logsDir: settings.podLogsDir,
    gate: new StartGate(clock, Math.max(startsAtOnceMin, Math.round(hostInfo.cpuMilli / 1000))),
    rules,
    devices: devices.ofPods,
    resizer: new PodResizer({ cri, cgroups, cache, rules, limitFiles: below.limitFiles }),
    security: {
      seccompRoot: path.join(rootDir, 'seccomp'),
      seccompDefault: settings.seccompDefault,
      hostMaskedPaths: thermalThrottlePaths(),
      missingCapabilities: deps.missingCapabilities,
      mappedIds: deps.mappedIds,
      substitutesRoot: deps.substitutesRoot,
    },
    builtInImages: deps.hostImages,
    restartDelayMsMax: settings.restartDelayMsMax,
    defaultSysctls: { ...pingSysctls(deps.mappedIds), ...settings.defaultPodSysctls },
    dns: () => ({
      servers: settings.clusterDns,
      domain: settings.clusterDomain,
      hostIps: deps.addresses,
      dropsScopedServers: settings.features.atLeast('1.38'),
      node: settings.resolvConf === '' ? undefined : parseResolvConf(readOrEmpty(settings.resolvConf)),
    }),
    nodeHosts: () => readOrEmpty('/etc/hosts'),
  });
}

/** These counters would let a container observe the load of others. */
function thermalThrottlePaths(): readonly string[] {
  const cpus = '/sys/devices/system/cpu';
  return (existsSync(cpus) ? readdirSync(cpus) : [])
    .map((name) => path.join(cpus, name, 'thermal_throttle'))
    .filter((directory) => existsSync(directory));
}

/** Throws if the file exists but cannot be read, because a pod would otherwise keep an empty copy for its lifetime. */
function readOrEmpty(file: string): string {
  return attempt(() => readFileSync(file, 'utf8'), 'ENOENT') ?? '';
}

/** The loops that drive the workers: API session, eviction, node shutdown and housekeeping. */
export interface KubeletParts extends WithWorkers {
  /** Undefined for a node that runs static pods only. */
  readonly session: ApiSession | undefined;
  readonly rollback: KubeletRollback | undefined;
  readonly guard: NodeGuard;
  readonly allocationFiles: AllocationFiles;
  readonly housekeeping: Housekeeping;
  /** Undefined if the node has cgroups. */
  readonly memoryLimiter: MemoryLimiter | undefined;
}

function makeTop(deps: KubeletDeps, below: WithWorkers): KubeletParts {
  const { connect, identity, rootDir } = deps;
  const { agent, manifests, workers, allocations, imageCollector } = below;
  const session = connect === undefined ? undefined : makeSession(deps, below, connect);
  const rollback = session && new KubeletRollback({ ...deps, ...below, session, nodeName: identity.name });
  const guard = new NodeGuard({
    ...deps,
    ...below,
    nodeName: identity.name,
    images: imageCollector,
    onChange: () => agent.reportSoon(),
    // No controller replaces static pods, so restart them once they have terminated.
    onShutdownCancelled: (uids) => {
      for (const uid of uids) if (manifests.withUid(uid) !== undefined) workers.remove(uid);
    },
  });
  const allocationFiles = new AllocationFiles(rootDir, allocations);
  const housekeeping = new Housekeeping({
    ...deps,
    ...below,
    allocationFiles,
    known: (uid) => workers.has(uid),
    complete: () => areAllPodsKnown(below),
    images: imageCollector,
  });
  return { ...below, session, rollback, guard, allocationFiles, housekeeping, memoryLimiter: makeLimiter(deps, below) };
}

function makeLimiter(deps: KubeletDeps, below: WithGrants): MemoryLimiter | undefined {
  const { processPaths, settings } = deps;
  const { oomKilled, limitFiles } = below;
  if (processPaths === undefined || oomKilled === undefined) return undefined;
  if (limitFiles.unenforced.includes('memory')) return undefined;
  return new MemoryLimiter({
    ...deps,
    ...below,
    processPaths,
    killsSingleProcess: settings.singleProcessOomKill,
    onKilled: (container) => oomKilled.add(container.podUid, container),
  });
}

function makeSession(deps: KubeletDeps, below: WithWorkers, connect: ApiSessionDeps['connect']): ApiSession {
  const { identity, settings, rootDir } = deps;
  const { devices, csiDrivers } = below;
  const plugins = { CSIPlugin: csiDrivers, ...devices.handlers };
  return new ApiSession({
    ...deps,
    ...below,
    connect,
    nodeName: identity.name,
    hostname: identity.hostname,
    leaseSeconds: settings.leaseSeconds,
    alongside: (client) => [
      new PluginRegistry(path.join(rootDir, 'plugins_registry'), plugins, deps),
      ...below.certificates.services(client),
      csiLimits(client, csiDrivers, deps),
      devices.sliceCleanup(client, identity.name),
      ...(deps.alongside?.(client) ?? []),
    ],
  });
}
