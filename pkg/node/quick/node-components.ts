import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { emulatedVersionFlags } from '../../base/flags/emulated-version-flag.ts';
import { type IpFamily, ipFamily } from '../../base/ip-address.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import { OptionError } from '../../base/options.ts';
import { canConnect } from '../../base/http/can-connect.ts';
import { loadKubeconfig } from '../../client/kubeconfig.ts';
import { completeCluster, defaultCriSocket } from '../../kubeadm/config/defaults.ts';
import { instanceConfiguration, kubeletConfiguration } from '../../kubeadm/kubelet/kubelet-files.ts';
import { NodeFiles } from '../../kubeadm/node/files.ts';
import { nodeAddresses } from '../../kubelet/host/host-info.ts';
import { isDualStack, type ClusterRanges } from '../../cluster/model/config/address-ranges.ts';
import { argsOf, type ComponentArg } from '../../cluster/model/config/component-settings.ts';
import { rootlessKubeletFlags } from '../../cluster/model/config/rootless-kubelet.ts';
import { sharedKernelSettings } from '../../kubelet/contracts/shared-kernel.ts';
import { sharedDiskSettings } from '../../cluster/model/config/shared-disk.ts';
import { type NodeKubeconfigs, splitKubeconfig } from './node-credentials.ts';
import { nodeCapabilities } from '../../cluster/host/node-capabilities.ts';
import { pathExists } from '../../cluster/model/state/stored-file.ts';

const kubeletConfig = '/var/lib/kubelet/config.yaml';

type Main = (argv: readonly string[]) => Promise<void>;

/** The entry points of every node's components. They get the same flags as when they run as separate processes. */
export interface NodeMains extends Readonly<Record<'proxy' | 'network', Main>> {
  readonly kubelet: (argv: readonly string[], stopAlone?: AbortSignal) => Promise<void>;
}

/** The entry points of the first node's components. */
export type ComponentMains = NodeMains & Readonly<Record<'dns' | 'cloud', Main>>;

export interface NodeSettings {
  readonly nodeName: string;
  readonly kubernetesVersion: KubernetesVersion;
  readonly ranges: ClusterRanges;
  readonly extraArgs: readonly ComponentArg[];
}

export function nodeAddress(family: IpFamily = 'IPv4'): string {
  const [address] = nodeAddresses([family === 'IPv4' ? '0.0.0.0' : '::']).filter((each) => ipFamily(each) === family);
  if (address === undefined)
    throw new OptionError(`this node has no ${family} address; give the container a network with ${family}`);
  return address;
}

/** Writes the kubelet's configuration. The kubelet accepts client certificates that this CA has signed. */
export async function configureNode(authorityPem: string, { services }: ClusterRanges): Promise<void> {
  const cluster = completeCluster({ networking: { serviceSubnet: services.join() } });
  const settings = kubeletConfiguration(cluster, {
    ...sharedDiskSettings,
    ...sharedKernelSettings,
    rotateCertificates: false,
  });
  const files = new NodeFiles();
  const own = instanceConfiguration(settings, { criSocket: defaultCriSocket }, files);
  await Promise.all([
    files.write(path.join(cluster.certificatesDir, 'ca.crt'), authorityPem, 0o644),
    files.write(kubeletConfig, JSON.stringify(own), 0o644),
  ]);
}

/** Starts the kubelet, node-network and kube-proxy. If one of them exits, it ends the process. */
export function startNode(
  { nodeName: name, ranges, extraArgs, kubernetesVersion }: NodeSettings,
  kubeconfigs: NodeKubeconfigs,
  mains: NodeMains,
  stopKubelet?: AbortSignal,
): readonly Promise<void>[] {
  const extra = (component: 'kubelet' | 'kube-proxy'): readonly string[] =>
    argsOf({ extraArgs }, component, name).map((arg) => `--${arg.name}=${arg.value}`);
  const podNetworkCidr = ranges.pods.join();
  const addresses = [nodeAddress(), ...(isDualStack(ranges) ? [nodeAddress('IPv6')] : [])];
  const client = (component: keyof NodeKubeconfigs): string => `--kubeconfig=${kubeconfigs[component]}`;
  return [
    mains.kubelet(
      [
        `--config=${kubeletConfig}`,
        ...rootlessKubeletFlags(nodeCapabilities()),
        client('kubelet'),
        `--hostname-override=${name}`,
        `--node-ip=${addresses.join()}`,
        ...emulatedVersionFlags(kubernetesVersion),
        ...extra('kubelet'),
      ],
      stopKubelet,
    ),
    mains.network([client('node-network'), `--node-name=${name}`, `--cluster-cidr=${podNetworkCidr}`]),
    mains.proxy([
      client('kube-proxy'),
      `--hostname-override=${name}`,
      `--cluster-cidr=${podNetworkCidr}`,
      '--proxy-mode=iptables',
      ...emulatedVersionFlags(kubernetesVersion),
      ...extra('kube-proxy'),
    ]),
  ];
}

const pollMs = 20;

/** Runs a worker of a quick cluster: the kubelet, node-network and kube-proxy in one process. */
export async function runWorker(
  kubeconfig: string,
  settings: NodeSettings,
  mains: NodeMains,
  signal: AbortSignal,
): Promise<void> {
  // The host writes this file once the API server is up.
  while (!pathExists(kubeconfig)) await delay(pollMs, undefined, { signal });
  const { ca, server } = loadKubeconfig(kubeconfig);
  // The control-plane node boots at the same time. Waiting here avoids the components' connection backoff.
  const { hostname: host, port } = new URL(server);
  while (!(await canConnect({ host, port: Number(port) }))) await delay(pollMs, undefined, { signal });
  if (ca?.kind !== 'inline') throw new OptionError(`--join: ${kubeconfig} has no certificate-authority-data`);
  await configureNode(ca.text, settings.ranges);
  await Promise.all(startNode(settings, await splitKubeconfig(kubeconfig), mains));
}
