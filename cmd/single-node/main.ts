import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { SystemClock } from '../../pkg/base/clock.ts';
import { runMain } from '../../pkg/base/main.ts';
import { runServices } from '../../pkg/base/lifecycle.ts';
import { createLogger } from '../../pkg/base/create-logger.ts';
import type { Logger } from '../../pkg/base/log.ts';
import { parseOptions, type Options } from '../../pkg/base/options.ts';
import { SystemRandom } from '../../pkg/base/random.ts';
import { decodeText } from '../../pkg/base/text-file.ts';
import { connectClient } from '../../pkg/client/connect-client.ts';
import { loadKubeconfig } from '../../pkg/client/kubeconfig.ts';
import { adminKubeconfig } from '../../pkg/embedded/admin-kubeconfig.ts';
import { startControlPlane } from '../../pkg/embedded/control-plane.ts';
import { createIdentity, tokenKeyOf } from '../../pkg/embedded/identity.ts';
import { completeCluster } from '../../pkg/kubeadm/config/defaults.ts';
import { NodeFiles } from '../../pkg/kubeadm/node/files.ts';
import { kubeadmPaths } from '../../pkg/kubeadm/config/constants.ts';
import { main as runCloud } from '../cloud-controller-manager/main.ts';
import { main as runDns } from '../cluster-dns/main.ts';
import { defaultSettings } from '../../pkg/cluster/config/cluster-settings.ts';
import { Reachability } from '../../pkg/cluster/images/reachability.ts';
import { LayoutRegistry } from '../../pkg/cluster/drivers/namespaces/registry.ts';
import { ControlServer, type ControlHandlers } from '../../pkg/cluster/quick/node/control-server.ts';
import { dnsCorefile, dnsReadyUrl } from '../../pkg/cluster/quick/node/dns.ts';
import { initialObjects } from '../../pkg/cluster/quick/node/initial-objects.ts';
import { ImageIndex } from '../../pkg/cluster/quick/node/image-index.ts';
import { grantNodeNetwork, nodeKubeconfig, splitKubeconfig } from '../../pkg/cluster/quick/node/node-credentials.ts';
import { configureNode, join, ownAddress, startNode } from './node-components.ts';
import { extraArgsOf, singleNodeOptions } from './options.ts';
import { systemPodProcesses } from '../../pkg/cluster/quick/node/pod-processes.ts';
import { waitUntilUsable } from '../../pkg/cluster/quick/node/readiness.ts';
import { waitForExpected } from '../../pkg/cluster/snapshot/node/expected-workloads.ts';
import { StateWriter, reserveRevisions } from '../../pkg/cluster/snapshot/node/state-writer.ts';
import { fillDisks, openNode } from '../../pkg/cluster/snapshot/node/open-node.ts';
import { saveNode } from '../../pkg/cluster/snapshot/node/save-node.ts';
import { SnapshotStore } from '../../pkg/cluster/quick/node/snapshot-store.ts';

const corefilePath = '/etc/coredns/Corefile';
/** As /etc/containerd/certs.d/_default/hosts.toml of the node's image has it. */
const registryPort = 5000;

/**
 * Control plane, kubelet, kube-proxy, node-network and DNS in this process. The node's programs are the real ones with
 * their own flags; each ends the process when it ends.
 */
async function run(options: Options, logger: Logger, signal: AbortSignal): Promise<void> {
  const address = ownAddress();
  const clock = new SystemClock();
  const bootMs = clock.nowMs();
  const nodeName = options.string('node-name');
  const podNetworkCidr = options.string('pod-network-cidr');
  const images = new ImageIndex('/var/lib/coxswain/layout');
  const place = { node: nodeName, address, podNetworkCidr, clock, logger };
  const stateFile = options.optional('state');
  const from = options.optional('from') ?? (stateFile !== undefined && existsSync(stateFile) ? stateFile : undefined);
  const saved = from === undefined ? undefined : await openNode(from, place);
  const disks = saved === undefined ? undefined : fillDisks(saved, images);
  // Awaited below.
  disks?.catch(() => undefined);
  const serviceAccountKeyPem = saved?.keys.serviceAccountKeyPem ?? tokenKeyOf().privateKey;
  const identity = await createIdentity([address, nodeName, ...options.list('tls-san')], saved?.keys.authority);
  const after = saved === undefined ? undefined : await reserveRevisions(saved.file, stateFile, place);
  const extraArgs = extraArgsOf(options);
  // Loaded only when needed: it brings the option tables of three components.
  const { controllers, ...settings } =
    extraArgs.length === 0 ? {} : (await import('./component-args.ts')).controlPlaneSettings(extraArgs);
  const controlPlane = await startControlPlane(
    {
      port: options.int('api-port'),
      access: { address, identity, podNetworkCidr, serviceAccountKeyPem },
      logger,
      ...(saved !== undefined && { from: saved.snapshot }),
      ...(after !== undefined && { after }),
      ...(controllers !== undefined && { controllers }),
    },
    { ...settings, readText: async (file) => decodeText(await readFile(file)) },
  );
  const kubeconfigOf = async (user: string): Promise<string> =>
    adminKubeconfig(controlPlane.url, identity.authority.certPem, await identity.issue(user, 'system:masters'));
  const admitNode = (name: string): Promise<string> => nodeKubeconfig(identity, controlPlane.url, name);
  let tellReady = (_: ControlHandlers): void => undefined;
  const ready = new Promise<ControlHandlers>((resolve) => (tellReady = resolve));
  const controlPlace = options.optional('control-socket') ?? options.int('control-port');
  const files = new NodeFiles();
  await Promise.all([
    configureNode(identity.authority.certPem),
    files.write(kubeadmPaths.adminConf, controlPlane.kubeconfig),
    files.write(kubeadmPaths.kubeletConf, await admitNode(nodeName)),
    files.write(
      corefilePath,
      dnsCorefile(completeCluster({}).networking.dnsDomain, kubeadmPaths.adminConf, address),
      0o644,
    ),
  ]);
  const client = connectClient(loadKubeconfig(kubeadmPaths.adminConf), { clock, random: new SystemRandom(), logger });
  const balancerAddresses = options.optional('load-balancer-addresses');
  // A saved cluster has them.
  const objects = saved === undefined ? initialObjects({ address, balancerAddresses }) : [];
  for (const [path, object] of objects) await client.raw('POST', path, object);
  await grantNodeNetwork(client);
  const parts = {
    node: nodeName,
    keys: { authority: identity.authority, serviceAccountKeyPem },
    snapshot: () => controlPlane.snapshot(),
    currentRevision: () => controlPlane.currentRevision(),
    images,
  };
  const kept = stateFile === undefined ? undefined : new StateWriter(stateFile, parts, { clock, logger });
  // A pod that starts before its image is there would wait for the next attempt. With --state, all is on this disk.
  if (from !== stateFile) await disks;
  const reachability = new Reachability(defaultSettings(process.env).network, process.env);
  const programs = [
    runServices(
      [
        new LayoutRegistry(images.layout, '127.0.0.1', registryPort, {
          isReachable: (name) => reachability.check(name),
        }),
        new ControlServer(controlPlace, { identity, admitNode }, ready),
      ],
      signal,
    ),
    // The API server accepts writes already, and pods can take a minute to come back.
    ...(kept === undefined ? [] : [runServices([kept], signal)]),
    ...startNode({
      kubeconfigs: await splitKubeconfig(kubeadmPaths.kubeletConf),
      name: nodeName,
      address,
      podNetworkCidr,
      extraArgs,
    }),
    runDns([`-conf=${corefilePath}`]),
  ];
  await waitUntilUsable({ client, clock, nodeName, dnsReadyUrl }, signal);
  await (disks ?? images.start());
  const notReady = saved === undefined ? [] : await waitForExpected(client, saved.expected, place, signal);
  client.close();
  if (balancerAddresses !== undefined) {
    await files.write(kubeadmPaths.controllerManagerConf, await kubeconfigOf('system:cloud-controller-manager'));
    programs.push(
      runCloud([`--kubeconfig=${kubeadmPaths.controllerManagerConf}`, '--leader-elect=false', '--secure-port=0']),
    );
  }
  const states = new SnapshotStore({ controlPlane, processes: systemPodProcesses(), clock });
  // With its keys, so that kubeconfigs stay good when the machine loses its power.
  if (saved === undefined) await kept?.write();
  tellReady({
    states,
    images,
    notReady,
    keep: kept === undefined ? undefined : () => kept.write(),
    save: () => saveNode({ ...parts, bootMs }),
  });
  // testcontainers waits for this line.
  logger.info({ node: nodeName, address }, 'the cluster is ready');
  await Promise.all(programs);
  await kept?.write();
}

export async function main(argv: readonly string[]): Promise<void> {
  const options = parseOptions(singleNodeOptions, argv);
  const logger = createLogger('single-node', options.int('v') >= 4 ? 'debug' : 'info');
  const kubeconfig = options.optional('join');
  await runMain(logger, (signal) =>
    kubeconfig === undefined ? run(options, logger, signal) : join(kubeconfig, options, signal),
  );
}
