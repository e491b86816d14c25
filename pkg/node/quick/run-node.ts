/** The process of a quick cluster's first node: the control plane, DNS and the node's components. */
import { readFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { featuresOfVersion } from '../../api/features/features-of-version.ts';
import type { QuickControlPlaneSettings } from '../../cluster/component-flags/quick-args.ts';
import { versionOfSnapshot } from '../../apiserver/storage/data-version.ts';
import { must } from '../../base/assert.ts';
import { SystemClock } from '../../base/clock.ts';
import { processMemoryPressure } from '../../base/memory/process-memory.ts';
import { decodeText } from '../../base/files/text-file.ts';
import { runServices, type Runnable } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/log.ts';
import { SystemRandom } from '../../base/random.ts';
import type { ApiClient, ClientDependencies } from '../../client/api-client.ts';
import { connectClient } from '../../client/connect-client.ts';
import { parseKubeconfig } from '../../client/kubeconfig.ts';
import { adminCertificateOf } from '../../libraries/embedded/admin-certificate.ts';
import { adminKubeconfig } from '../../libraries/embedded/admin-kubeconfig.ts';
import {
  startControlPlane,
  type ControlPlane,
  type ControlPlaneOptions,
} from '../../libraries/embedded/control-plane.ts';
import { createIdentity, tokenKeyOf } from '../../libraries/embedded/identity.ts';
import { standardClass } from '../../kubeadm/cluster/local-storage.ts';
import { completeCluster } from '../../kubeadm/config/defaults.ts';
import { nthAddress } from '../../kubeadm/plan/control-plane-node.ts';
import { NodeFiles } from '../../kubeadm/node/files.ts';
import { kubeadmPaths } from '../../kubeadm/config/constants.ts';
import { listUsersWith } from '../../cluster/network/uplink/image-host.ts';
import { containerPortForwarder } from '../container/container-balancers.ts';
import { createMetricsServer, ensureCurrentAddOns, ingressInstaller } from './add-ons.ts';
import { addMissingBalancerPool, createBalancerPool } from './balancer-pool.ts';
import { ControlServer, type ReadyNode } from './control-server.ts';
import { dnsCorefile, dnsObjects, extraHostEntries } from './dns.ts';
import { imagesDirectory, LocalImages } from '../images/local-images.ts';
import { nodeRegistry } from '../images/node-registry.ts';
import { grantNodeNetwork, nodeKubeconfig, readExistingCa, splitKubeconfig } from './node-credentials.ts';
import { waitForExpected } from '../saved/expected-workloads.ts';
import { StateWriter, reserveRevisions } from '../saved/state-writer.ts';
import {
  restoreVolumesAndImages,
  openSavedNode,
  openStateFile,
  type OpenedNode,
  type RestoreTarget,
} from '../saved/open-node.ts';
import { requireServiceRanges } from '../saved/relocate-objects.ts';
import { type SavedParts, saveNode } from '../saved/save-node.ts';
import { NodeCheckpoints } from './node-checkpoints.ts';
import { waitUntilUsable } from './wait-until-usable.ts';
import type { ControlPlaneSettings, CoreInternals } from '../../libraries/embedded/core.ts';
import { configureNode, nodeAddress, startNode, type ComponentMains, type NodeSettings } from './node-components.ts';
import { internalWildcard } from '../../cluster/model/contracts/internal-server.ts';
import type { ClusterParts } from '../../cluster/service/cluster-service.ts';
import { pathExists } from '../../cluster/model/state/stored-file.ts';

export interface FirstNodeOptions extends NodeSettings {
  /** Whether the node is a container of the node image. */
  readonly isContainer: boolean;
  readonly apiPort: number;
  /** The port or the socket path of the control server. */
  readonly controlAddress: number | string;
  /** Persists the objects and keys between starts. */
  readonly stateFile: string | undefined;
  /** A saved cluster to restore. It is only the first state: `stateFile` takes precedence once it exists. */
  readonly from: string | undefined;
  /** The flags that a saved cluster records. */
  readonly savedFlags: readonly string[];
  readonly tlsSans: readonly string[];
  readonly balancerAddresses: string | undefined;
  /** The control plane settings derived from `extraArgs`. */
  readonly settings: QuickControlPlaneSettings;
}

const corefilePath = '/etc/coredns/Corefile';
/** For DNS and this process, which start before admin.conf has its RSA key. */
const internalKubeconfig = '/etc/kubernetes/internal.conf';

async function writeCorefile(files: NodeFiles, address: string, isContainer: boolean): Promise<void> {
  const hostsFile = (await files.readIfExists('/etc/hosts')) ?? '';
  const { dnsDomain } = completeCluster({}).networking;
  const extraHosts = isContainer ? extraHostEntries(hostsFile, hostname()) : [];
  await files.write(corefilePath, dnsCorefile(dnsDomain, internalKubeconfig, address, hostsFile, extraHosts), 0o644);
}

/** Creates the objects of a new cluster. `address` is the node's. */
async function createInitialObjects(client: ApiClient, address: string, options: FirstNodeOptions): Promise<void> {
  const { ranges, balancerAddresses: addresses } = options;
  await Promise.all([
    ...dnsObjects(address, ranges.services[0]).map(([path, object]) => client.raw('POST', path, object)),
    client.raw('POST', '/apis/storage.k8s.io/v1/storageclasses', standardClass),
    grantNodeNetwork(client, options.kubernetesVersion),
    ...(addresses === undefined ? [] : [createBalancerPool(client, addresses)]),
  ]);
}

/** Keeps a failure from being reported as an unhandled rejection before it is awaited. */
function awaitedLater<T>(work: Promise<T>): Promise<T> {
  work.catch(() => undefined);
  return work;
}

/** The node image's health check reads this file, and the Testcontainers module waits for this line. */
async function announceReady(files: NodeFiles, apiServer: string, logger: Logger): Promise<void> {
  await files.write('/run/cluster-ready', apiServer, 0o644);
  logger.info({}, 'the cluster is ready');
}

async function openNode(file: string, target: RestoreTarget, options: FirstNodeOptions): Promise<OpenedNode> {
  const { stateFile, ranges } = options;
  const saved = await (file === stateFile ? openStateFile(file, target) : openSavedNode(file, target));
  requireServiceRanges(saved.snapshot, ranges.services);
  return saved;
}

/** Returns the services that the host runs for the nodes of a driver. Any other node runs them itself. */
async function prepareHostServices(
  { isContainer, controlAddress, balancerAddresses }: FirstNodeOptions,
  images: LocalImages,
  deps: ClientDependencies,
): Promise<readonly Runnable[]> {
  const hasDriver = !isContainer && typeof controlAddress === 'string';
  if (hasDriver) return [];
  const registry = nodeRegistry(images.places);
  await images.openLayout();
  const services = [registry, images.collector(deps)];
  if (isContainer && balancerAddresses !== undefined) {
    services.push(containerPortForwarder(internalKubeconfig, nodeAddress(), deps));
  }
  return services;
}

function nodeParts(images: LocalImages, checkpoints: NodeCheckpoints, saved: SavedParts): ClusterParts {
  return {
    images: () => images.manager(),
    listImageUsers: images.listUsers,
    withAgents: (use) => checkpoints.withAgents(use),
    // A save pauses the pods too.
    save: (file) => checkpoints.inTurn(() => saveNode(saved, file)),
  };
}

async function startWithInternals(
  options: ControlPlaneOptions,
  settings: ControlPlaneSettings,
  logger: Logger,
): Promise<{ readonly controlPlane: ControlPlane; readonly internals: CoreInternals }> {
  let internals: CoreInternals | undefined;
  const controlPlane = await startControlPlane(options, {
    ...settings,
    readText: async (file) => decodeText(await readFile(file)),
    memoryPressure: processMemoryPressure(logger),
    onStarted: (started) => (internals = started),
  });
  return { controlPlane, internals: must(internals, 'the control plane has started') };
}

/** Runs until `signal` aborts. If a component exits, it ends the process. */
export async function runFirstNode(
  options: FirstNodeOptions,
  mains: ComponentMains,
  logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  const address = nodeAddress();
  const clock = new SystemClock();
  const bootMs = clock.nowMs();
  const { nodeName, ranges, stateFile, balancerAddresses, kubernetesVersion, isContainer } = options;
  const { controllers, features = featuresOfVersion(kubernetesVersion), ...settings } = options.settings;
  const deps = { clock, random: new SystemRandom(), logger };
  const images = new LocalImages(nodeName, () => listUsersWith(internalKubeconfig, deps));
  const target = { node: nodeName, address, podNetworkCidr: ranges.pods[0], features, clock, logger };
  const from = stateFile !== undefined && pathExists(stateFile) ? stateFile : options.from;
  const saved = from === undefined ? undefined : await openNode(from, target, options);
  const disks = saved === undefined ? undefined : awaitedLater(restoreVolumesAndImages(saved, images));
  const serviceAccountKeyPem = saved?.keys.serviceAccountKeyPem ?? tokenKeyOf().privateKey;
  const identity = await createIdentity(
    [address, nthAddress(ranges.services[0], 1), nodeName, internalWildcard, ...options.tlsSans],
    saved?.keys.authority ?? (await readExistingCa()),
  );
  const adminKey = awaitedLater(adminCertificateOf(identity.ca).prepare());
  const after = saved === undefined ? undefined : await reserveRevisions(saved.file, stateFile, target);
  const { controlPlane, internals } = await startWithInternals(
    {
      kubernetesVersion,
      port: options.apiPort,
      access: {
        address,
        identity,
        podNetworkCidr: ranges.pods.join(),
        serviceCidr: ranges.services.join(),
        serviceAccountKeyPem,
      },
      logger,
      ...(saved !== undefined && { from: saved.snapshot }),
      ...(after !== undefined && { after }),
      ...(controllers !== undefined && { controllers }),
    },
    settings,
    logger,
  );
  const kubeconfigOf = async (user: string): Promise<string> =>
    adminKubeconfig(controlPlane.url, identity.ca.certPem, await identity.issue(user, 'system:masters'));
  const admitNode = (name: string): Promise<string> => nodeKubeconfig(identity, controlPlane.url, name);
  const { promise: ready, resolve: markReady } = Promise.withResolvers<ReadyNode>();
  const files = new NodeFiles();
  const internalConfig = await kubeconfigOf('kubernetes-admin');
  const client = connectClient(parseKubeconfig(internalConfig, { file: internalKubeconfig }), deps);
  const [kubeconfigs] = await Promise.all([
    files
      .write(kubeadmPaths.kubeletConf, await admitNode(nodeName))
      .then(() => splitKubeconfig(kubeadmPaths.kubeletConf)),
    files.write(internalKubeconfig, internalConfig),
    configureNode(identity.ca.certPem, ranges),
    writeCorefile(files, address, isContainer),
    // A restored cluster already has these objects.
    saved === undefined ? createInitialObjects(client, address, options) : undefined,
  ]);
  const addOnTarget = { kubeconfig: internalKubeconfig, kubernetesVersion, clock };
  const addOns = saved === undefined ? undefined : awaitedLater(ensureCurrentAddOns(client, addOnTarget));
  const parts = {
    node: nodeName,
    kubernetesVersion,
    keys: { authority: identity.ca, serviceAccountKeyPem },
    snapshot: () => controlPlane.snapshot(),
    currentRevision: () => controlPlane.currentRevision(),
    images,
  };
  const writer = stateFile === undefined ? undefined : new StateWriter(stateFile, parts, { clock, logger });
  // A pod that starts before its image is imported would back off. With --state, the images are already on disk.
  if (from !== stateFile) await disks;
  const hostServices = await prepareHostServices(options, images, deps);
  const kubelet = new AbortController();
  const stopKubelet = (): void => kubelet.abort(new Error('the node is shutting down'));
  const keep = writer === undefined ? undefined : () => writer.write();
  const adminConf = adminKey.then(() => files.write(kubeadmPaths.adminConf, controlPlane.kubeconfig));
  const states = new NodeCheckpoints({ ...internals, nodeName, client, clock, images: images.checkpoints });
  const running = [
    runServices([states.agent], signal),
    ...hostServices.map((service) => runServices([service], signal)),
    // The host reads admin.conf as soon as the control server listens.
    adminConf.then(() =>
      runServices(
        [new ControlServer(options.controlAddress, { identity, admitNode, stopKubelet, keep }, ready)],
        signal,
      ),
    ),
    // The API server accepts writes already, and pods can take a minute to come back.
    ...(writer === undefined ? [] : [runServices([writer], signal)]),
    ...startNode(options, kubeconfigs, mains, kubelet.signal),
    mains.dns([`-conf=${corefilePath}`]),
  ];
  try {
    const metricsServer = saved === undefined ? createMetricsServer(client, kubernetesVersion) : undefined;
    await Promise.all([adminConf, metricsServer, waitUntilUsable(client, nodeName, { ...deps, signal })]);
    await (disks ?? images.start());
    const unreadyWorkloads = saved === undefined ? [] : await waitForExpected(client, saved.expected, target, signal);
    const notReady = [...unreadyWorkloads, ...((await addOns) ?? [])];
    if (balancerAddresses !== undefined) {
      if (isContainer && saved !== undefined) await addMissingBalancerPool(client, balancerAddresses, logger);
      await files.write(kubeadmPaths.controllerManagerConf, await kubeconfigOf('system:cloud-controller-manager'));
      running.push(
        mains.cloud([`--kubeconfig=${kubeadmPaths.controllerManagerConf}`, '--leader-elect=false', '--secure-port=0']),
      );
    }
    const isStored = saved !== undefined && from === stateFile;
    if (!isStored && isContainer) await states.discardFormer();
    // Persist new keys and a new version now, so that they survive a power failure.
    if (!isStored || versionOfSnapshot(saved.snapshot) !== kubernetesVersion) await writer?.write();
    const saveParts = { ...parts, bootMs, flags: options.savedFlags, ranges };
    markReady({ parts: nodeParts(images, states, saveParts), notReady, workDirectory: imagesDirectory });
    await announceReady(files, controlPlane.url, logger.child({ node: nodeName, address }));
    await Promise.all([...running, runServices([ingressInstaller(client, deps)], signal)]);
  } finally {
    client.close();
    // The API server stops first, so that the file has every write that it has acknowledged.
    if (signal.aborted && keep !== undefined) await controlPlane.stop().finally(keep);
  }
}
