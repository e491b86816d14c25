import { existsSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { OptionError, type Options } from '../../pkg/base/options.ts';
import { canConnect } from '../../pkg/base/can-connect.ts';
import { loadKubeconfig } from '../../pkg/client/kubeconfig.ts';
import { completeCluster, defaultCriSocket } from '../../pkg/kubeadm/config/defaults.ts';
import { instanceConfiguration, kubeletConfiguration } from '../../pkg/kubeadm/kubelet/kubelet-files.ts';
import { NodeFiles } from '../../pkg/kubeadm/node/files.ts';
import { nodeAddresses } from '../../pkg/kubelet/host/host-info.ts';
import { argsOf, type ComponentArg } from '../../pkg/cluster/config/component-settings.ts';
import { rootlessKubeletFlags } from '../../pkg/cluster/config/rootless-kubelet.ts';
import { sharedDiskSettings } from '../../pkg/cluster/config/shared-disk.ts';
import { main as runProxy } from '../kube-proxy/main.ts';
import { main as runKubelet } from '../kubelet/main.ts';
import { main as runNetwork } from '../node-network/main.ts';
import { type NodeKubeconfigs, splitKubeconfig } from '../../pkg/cluster/quick/node/node-credentials.ts';
import { extraArgsOf } from './options.ts';
import { nodeCapabilities } from '../../pkg/cluster/quick/node/node-capabilities.ts';

const kubeletConfig = '/var/lib/kubelet/config.yaml';

export interface NodeOptions {
  readonly kubeconfigs: NodeKubeconfigs;
  readonly name: string;
  readonly address: string;
  readonly podNetworkCidr: string;
  readonly extraArgs: readonly ComponentArg[];
}

export function ownAddress(): string {
  const address = nodeAddresses([]).find((each) => !each.includes(':'));
  if (address === undefined)
    throw new OptionError('this machine has no IPv4 address; give the container a network other than "none"');
  return address;
}

/** Writes what a kubelet is configured by. It takes requests of whom this authority has signed. */
export async function configureNode(authorityPem: string): Promise<void> {
  const cluster = completeCluster({});
  const settings = kubeletConfiguration(cluster, {
    ...sharedDiskSettings,
    rotateCertificates: false,
    staticPodPath: '',
  });
  const files = new NodeFiles();
  const own = instanceConfiguration(settings, { criSocket: defaultCriSocket }, files);
  await Promise.all([
    files.write(path.join(cluster.certificatesDir, 'ca.crt'), authorityPem, 0o644),
    files.write(kubeletConfig, JSON.stringify(own), 0o644),
  ]);
}

/** Starts the node's programs, which are the real ones with their own flags. Each ends the process when it ends. */
export function startNode({
  kubeconfigs,
  name,
  address,
  podNetworkCidr,
  extraArgs,
}: NodeOptions): readonly Promise<void>[] {
  const extra = (component: 'kubelet' | 'kube-proxy'): readonly string[] =>
    argsOf({ extraArgs }, component, name).map((arg) => `--${arg.name}=${arg.value}`);
  const client = (component: keyof NodeKubeconfigs): string => `--kubeconfig=${kubeconfigs[component]}`;
  return [
    runKubelet([
      `--config=${kubeletConfig}`,
      ...rootlessKubeletFlags(nodeCapabilities()),
      client('kubelet'),
      `--hostname-override=${name}`,
      `--node-ip=${address}`,
      ...extra('kubelet'),
    ]),
    runNetwork([client('node-network'), `--node-name=${name}`, `--cluster-cidr=${podNetworkCidr}`]),
    runProxy([
      client('kube-proxy'),
      `--hostname-override=${name}`,
      `--cluster-cidr=${podNetworkCidr}`,
      ...extra('kube-proxy'),
    ]),
  ];
}

const lookEveryMs = 20;

/** A further node of such a cluster: kubelet, node-network and kube-proxy in this process. */
export async function join(kubeconfig: string, options: Options, signal: AbortSignal): Promise<void> {
  // Whoever starts the cluster brings it when there is an API server.
  while (!existsSync(kubeconfig)) await delay(lookEveryMs, undefined, { signal });
  const { ca, server } = loadKubeconfig(kubeconfig);
  // The control plane's machine boots at the same time. Each program would wait longer after each attempt.
  const { hostname: host, port } = new URL(server);
  while (!(await canConnect({ host, port: Number(port) }))) await delay(lookEveryMs, undefined, { signal });
  if (ca?.kind !== 'inline') throw new OptionError(`--join: ${kubeconfig} has no certificate-authority-data`);
  await configureNode(ca.text);
  const [name, podNetworkCidr] = [options.string('node-name'), options.string('pod-network-cidr')];
  const kubeconfigs = await splitKubeconfig(kubeconfig);
  await Promise.all(
    startNode({ kubeconfigs, name, address: ownAddress(), podNetworkCidr, extraArgs: extraArgsOf(options) }),
  );
}
