/** A cluster that upstream's programs create on Coxswain's nodes, in the steps of `kind create cluster`. */
import { readFileSync } from 'node:fs';
import { link, rm } from 'node:fs/promises';
import path from 'node:path';
import { must } from '../../../../pkg/base/assert.ts';
import { freePort } from '../../../../pkg/base/testing/free-ports.ts';
import type { ApiClient } from '../../../../pkg/client/api-client.ts';
import { configMaps } from '../../../../pkg/client/resources.ts';
import { connectAdmin, writeKubeconfig } from '../../../../pkg/cluster/readiness/admin-client.ts';
import { untaintControlPlanes } from '../../../../pkg/cluster/modes/kubeadm/control-planes.ts';
import type { ClusterNode } from '../../../../pkg/cluster/model/contracts/node.ts';
import { Progress } from '../../../../pkg/cluster/model/contracts/progress.ts';
import { NamespaceDriver } from '../../../../pkg/cluster/drivers/namespaces/namespace-driver.ts';
import type { NamespaceNode } from '../../../../pkg/cluster/drivers/namespaces/namespace-node.ts';
import { ownInstallation } from '../../../../pkg/cluster/host/package-directory.ts';
import { checkResult } from '../../../../pkg/cluster/host/run-command.ts';
import { ImageStore } from '../../../../pkg/cluster/images/node-images/image-store.ts';
import { buildImages } from '../../../../pkg/cluster/rootfs/build-images.ts';
import { completeSpec } from '../../../../pkg/cluster/model/settings/resolve.ts';
import { binOf, cacheFiles, cacheOf, kubeconfigOf } from '../../../../pkg/cluster/model/state/layout.ts';
import { repository } from '../../../support/checkout.ts';
import type { Contender } from '../contender.ts';
import { type Meter, type ProgramUsage, StartupMeter } from '../meter.ts';
import { initConfig, joinConfig, podSubnet, serviceSubnet } from './kubeadm-config.ts';
import { installPodNetwork } from './pod-network.ts';
import { fetchPrograms, provideImages, upstreamDirectory, upstreamProgram } from './programs.ts';

/** All rounds use this directory, so that the unpacked images stay in its cache. */
const stateDirectory = path.join(upstreamDirectory, 'state');
const configFile = '/etc/kubeadm.yaml';
const ticksPerSecond = 100;

/** The CPU time of this process's children that have exited, such as kubeadm. */
function childrenCpuSeconds(): number {
  const fields = readFileSync('/proc/self/stat', 'utf8').replace(/.*\) /s, '').split(' ');
  return (Number(fields[13]) + Number(fields[14])) / ticksPerSecond;
}

/** Counts the nodes and kubeadm. Coxswain's port forwarder and this process stand in for Docker and kind's command. */
class UpstreamMeter implements Meter {
  readonly nodes = new StartupMeter(stateDirectory);
  commandSeconds = 0;

  cpuSeconds(): number {
    return this.nodes.cpuSeconds() + this.commandSeconds;
  }

  programs(): readonly ProgramUsage[] {
    return this.nodes.programs();
  }
}

async function runKubeadm(node: ClusterNode, args: readonly string[], config: string): Promise<void> {
  await node.writeFile(configFile, config);
  const command = ['kubeadm', ...args, `--config=${configFile}`];
  checkResult(command, await node.exec(command));
}

/** conda-forge's CoreDNS is older than the `disable` option of the cache in kubeadm's Corefile. */
async function adaptCorefile(client: ApiClient): Promise<void> {
  const configMap = await client.get(configMaps, { namespace: 'kube-system', name: 'coredns' });
  const corefile = must(configMap.data?.['Corefile'], 'kubeadm writes a Corefile');
  await client.update(configMaps, { ...configMap, data: { Corefile: corefile.replaceAll(/^ *disable .*\n/gm, '') } });
}

export class UpstreamCluster implements Contender {
  readonly meter = new UpstreamMeter();
  readonly kubeconfig = kubeconfigOf(stateDirectory);
  readonly #driver: NamespaceDriver;
  readonly #images: string;

  private constructor(driver: NamespaceDriver, images: string) {
    this.#driver = driver;
    this.#images = images;
  }

  /** Does all that kind's node image has done in advance. */
  static async prepare(workers: number): Promise<UpstreamCluster> {
    await fetchPrograms();
    // The nodes are those of Coxswain's side. The driver later shares its unpacked images, which that side must not get.
    process.env['XDG_CACHE_HOME'] = path.join(repository, '.cache');
    const installation = ownInstallation();
    await buildImages({ ...installation, stateDirectory, progress: new Progress(() => undefined) });
    process.env['XDG_CACHE_HOME'] = upstreamDirectory;
    const cache = cacheOf(stateDirectory);
    const images = await provideImages(cache);
    await new ImageStore(cacheFiles.containerd.pathIn(cache)).prepare(images, () => undefined);
    const spec = completeSpec({
      workers,
      offline: true,
      apiPort: await freePort(),
      podNetworkCidr: podSubnet,
      serviceCidr: serviceSubnet,
    });
    const driver = new NamespaceDriver({ ...installation, stateDirectory, spec });
    // An interrupted run leaves its nodes.
    await driver.down({ purge: false });
    return new UpstreamCluster(driver, images);
  }

  get firstNode(): NamespaceNode {
    return must(this.#driver.nodes()[0], 'a cluster has a node');
  }

  /** Like kind without --wait, this returns when the workers have joined, whether or not the nodes are ready. */
  async create(): Promise<ApiClient> {
    const secondsBefore = childrenCpuSeconds();
    const nodes = await this.#bootNodes();
    const control = must(nodes[0], 'a cluster has a node');
    const workers = nodes.slice(1);
    await runKubeadm(control, ['init', '--skip-token-print'], initConfig(control));
    await writeKubeconfig(control, { stateDirectory, driver: this.#driver, progress: new Progress(() => undefined) });
    const client = connectAdmin(stateDirectory);
    if (workers.length === 0) await untaintControlPlanes(client);
    await adaptCorefile(client);
    await installPodNetwork(nodes);
    await Promise.all(workers.map((worker) => runKubeadm(worker, ['join'], joinConfig(worker, control))));
    this.meter.commandSeconds = childrenCpuSeconds() - secondsBefore;
    return client;
  }

  async #bootNodes(): Promise<readonly ClusterNode[]> {
    const nodes = await this.#driver.up(
      this.#images,
      () => undefined,
      () => this.#driver.halt(),
    );
    for (const name of ['kubeadm', 'kubelet']) {
      const command = path.join(binOf(stateDirectory), name);
      await rm(command);
      await link(upstreamProgram(name), command);
    }
    return nodes;
  }

  async close(): Promise<void> {
    await this.#driver.finishSharing();
    await this.#driver.down({ purge: false });
    this.meter.nodes.close();
  }
}

/** Calls `use` with a cluster that is ready to be created, and deletes it afterwards. */
export async function onUpstreamCluster<T>(workers: number, use: (cluster: UpstreamCluster) => Promise<T>): Promise<T> {
  const cluster = await UpstreamCluster.prepare(workers);
  try {
    return await use(cluster);
  } finally {
    await cluster.close();
  }
}
