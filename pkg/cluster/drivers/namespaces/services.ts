import { readFileSync } from 'node:fs';
import path from 'node:path';
import { isDisposable } from '../../../base/files/disposable-files.ts';
import { makeReadableDirectory } from '../../../base/files/readable-directory.ts';
import { writeStateFile } from './boot.ts';
import { containerdConfig } from '../../model/config/containerd-config.ts';
import { keepalivedConfig } from '../../model/config/keepalived-config.ts';
import { rootlessKubeletFlags } from '../../model/config/rootless-kubelet.ts';
import { serviceUnitText } from '../../model/config/service-unit.ts';
import { rejectHostLinks } from './host-links.ts';
import { isControlPlane, type NodeService, type NodeSpec } from '../../model/contracts/topology.ts';
import { isInUserNamespace, isRoot } from '../../host/user-namespace.ts';
import { generatedUnitPath } from '../../../node/systemd/units/install.ts';
import type { ClusterNode } from '../../model/contracts/node.ts';
import { checkResult } from '../../host/run-command.ts';
import { pathOnDisk } from '../../model/state/node-disk.ts';

export const containerd: NodeService = { name: 'containerd' };

/** The kubelet's start script adds these flags, so that they also apply if the user replaces ExecStart. */
function kubelet({ hasCgroups }: BootOptions): NodeService {
  const flags = rootlessKubeletFlags({ inUserNamespace: !isRoot(), hasCgroups });
  return { name: 'kubelet', environment: flags.length === 0 ? [] : [`KUBELET_ROOTLESS_ARGS=${flags.join(' ')}`] };
}

/** Only a node with an API server may hold the control plane's shared address. */
const keepalived: NodeService = {
  name: 'keepalived',
  condition: '/etc/kubernetes/manifests/kube-apiserver.yaml',
  command: ['keepalived', '-P', '-n', '-l', '-f', '/etc/keepalived/keepalived.conf'],
};

export interface BootOptions {
  /** Undefined if the control plane has only one node. */
  readonly sharedAddress: string | undefined;
  /** The services of the container runtime. */
  readonly runtime: readonly NodeService[];
  /** The single process of a quick cluster's node. Undefined for a kubeadm cluster. */
  readonly cluster?: NodeService | undefined;
  readonly criSocket?: string;
  readonly hasCgroups: boolean;
}

/** Gives a running node a new unit for a service that has a command, and restarts the service. */
export async function replaceService(node: ClusterNode, service: NodeService): Promise<void> {
  await node.writeFile(generatedUnitPath(service.name), serviceUnitText(service));
  for (const args of [['daemon-reload'], ['restart', service.name]]) {
    const command = ['systemctl', ...args];
    checkResult(command, await node.exec(command));
  }
}

/** Whether a process with this /proc/PID/status has CAP_SYS_RESOURCE, without which no OOM score can be lowered. */
export function canLowerOomScore(status: string): boolean {
  const capSysResource = 24n;
  return ((BigInt(`0x${/^CapEff:\s*(\w+)/m.exec(status)?.[1] ?? 0}`) >> capSysResource) & 1n) === 1n;
}

/** The copy of deploy/node/cni. Only quick nodes use it, because the others can have any network plugin. */
const skippingCniPlugins = '/run/programs/scripts/cni';

function runtimeConfig(disk: string, { hasCgroups, cluster }: BootOptions): string {
  // Capabilities in a user namespace do not count for this.
  const isInitialNamespace = !isInUserNamespace('self');
  return containerdConfig({
    restrictOomScoreAdjust: !(isInitialNamespace && canLowerOomScore(readFileSync('/proc/self/status', 'utf8'))),
    ociRuntime: isRoot() ? 'crun' : 'crun-rootless',
    disableCgroups: !hasCgroups,
    isVolatile: isDisposable(disk),
    firstCniDirectory: cluster === undefined ? undefined : skippingCniPlugins,
  });
}

/** Writes a stopped node's configuration to its disk, and returns its services. */
export async function prepareBoot(disk: string, node: NodeSpec, options: BootOptions): Promise<readonly NodeService[]> {
  const { sharedAddress, runtime, criSocket } = options;
  await rejectHostLinks(disk);
  const shares = sharedAddress !== undefined && isControlPlane(node);
  const containerdText = criSocket === undefined && runtimeConfig(disk, options);
  const settings: Readonly<Record<string, string | false>> = {
    'containerd/config.toml': containerdText,
    // systemctl compares the user's configuration with this copy.
    'containerd/config.toml.original': containerdText,
    'crictl.yaml': criSocket !== undefined && `runtime-endpoint: ${criSocket}\n`,
    'keepalived/keepalived.conf': shares && keepalivedConfig(node.name, sharedAddress),
  };
  for (const [name, text] of Object.entries(settings)) {
    if (text === false) continue;
    const file = pathOnDisk(disk, `/etc/${name}`);
    makeReadableDirectory(path.dirname(file));
    await writeStateFile(file, text);
  }
  const programs =
    options.cluster === undefined ? [kubelet(options), ...(shares ? [keepalived] : [])] : [options.cluster];
  return [...runtime, ...programs];
}
