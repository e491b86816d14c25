import { readYaml } from '../../api/yaml/read-yaml.ts';
import { nodeVersionFile } from '../../base/flags/emulated-version-flag.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { ResetConfiguration } from '../config/kinds.ts';
import { dataVolume } from '../control-plane/etcd-plan.ts';
import { manifestFile } from '../control-plane/static-pods.ts';
import { leaveEtcd } from '../etcd/leave-etcd.ts';
import type { RunContext } from '../node/run-context.ts';
import { stopKubelet } from '../node/service-manager.ts';
import type { Phase } from '../phases/phase.ts';
import { kubeadmPaths } from '../config/constants.ts';
import { isPrivilegedUser } from '../preflight/checks.ts';
import { runChecks } from '../preflight/run-checks.ts';
import { rejectMounts, unmountBelow } from './mounts.ts';

export interface ResetContext extends RunContext {
  readonly reset: ResetConfiguration;
  readonly ignoredChecks: ReadonlySet<string>;
}

/**
 * Stops this node's pods and removes everything that init or join wrote, including etcd's data, so that the node can
 * init or join again. It is idempotent.
 */
async function cleanUp(context: ResetContext): Promise<void> {
  const { files, host, printLine, dryRun, reset } = context;
  const etcdData = await etcdDirectory(context);
  const removed = [
    kubeadmPaths.kubeletFlags,
    kubeadmPaths.kubeletVersion,
    kubeadmPaths.kubeletConfig,
    kubeadmPaths.bootstrapKubeletConf,
    kubeadmPaths.kubeletConf,
    kubeadmPaths.adminConf,
    kubeadmPaths.superAdminConf,
    kubeadmPaths.controllerManagerConf,
    kubeadmPaths.schedulerConf,
    kubeadmPaths.generated,
    kubeadmPaths.progress,
    ...(reset.cleanupTmpDir === true ? [kubeadmPaths.temporary] : []),
  ];
  const emptied = [
    kubeadmPaths.manifests,
    reset.certificatesDir,
    ...(etcdData === undefined ? [] : [etcdData]),
    kubeadmPaths.podAddresses,
    kubeadmPaths.podLogs,
  ];
  if (dryRun) {
    printLine('[dryrun] Would stop the kubelet and the pods of this node');
    printLine(`[dryrun] Would delete files: [${[...removed, kubeadmPaths.cniConfig].join(' ')}]`);
    printLine(`[dryrun] Would delete contents of directories: [${[...emptied, kubeadmPaths.kubelet].join(' ')}]`);
    return;
  }
  for (const directory of emptied) await rejectMounts(directory, context);
  printLine(`[reset] Deleting files: [${removed.join(' ')}]`);
  const manifest = await files.readIfExists(manifestFile('etcd'));
  if (manifest !== undefined) await files.write(kubeadmPaths.resetEtcd, manifest);
  // A reset does not change the version of the node's programs.
  const version = await files.readIfExists(kubeadmPaths.kubeletVersion);
  if (version !== undefined) await files.write(nodeVersionFile, version, 0o644);
  // Remove the manifests before stopping the kubelet, or it would restart the control plane pods.
  await emptyDirectory(kubeadmPaths.manifests, context);
  for (const file of removed) await files.remove(file);
  printLine('[reset] Stopping the kubelet and the pods of this node');
  await stopKubelet(context);
  await removeSandboxes(context);
  for (const file of [kubeadmPaths.cniConfig, kubeadmPaths.kindCniConfig, kubeadmPaths.convertedCniConfig]) {
    if (!files.exists(file)) continue;
    // The node may get a different pod CIDR next time, so the bridge must not keep its address.
    await host.run('ip', ['link', 'delete', kubeadmPaths.bridge]);
    await files.remove(file);
  }
  for (const directory of emptied) {
    printLine(`[reset] Deleting contents of ${directory}`);
    await emptyDirectory(directory, context);
  }
  await files.remove(kubeadmPaths.resetEtcd);
  await unmountBelow(kubeadmPaths.kubelet, reset.unmountFlags ?? [], context);
  printLine(`[reset] Deleting contents of ${kubeadmPaths.kubelet}`);
  await emptyDirectory(kubeadmPaths.kubelet, context);
  if (etcdData === undefined)
    printLine('[reset] This node has no etcd managed by kubeadm. The data of an external etcd is not deleted.');
  printLine(
    "\nThe reset does not remove kube-proxy's iptables rules, which remain until the next reboot, or copies of kubeconfigs such as $HOME/.kube/config. It also keeps other pod networks in /etc/cni/net.d and their interfaces.",
  );
}

/**
 * Returns the data directory in etcd's manifest, which the user may have edited. Returns undefined if kubeadm runs no
 * etcd here, because /var/lib/etcd may belong to an external etcd.
 */
async function etcdDirectory({ files }: ResetContext): Promise<string | undefined> {
  const manifest =
    (await files.readIfExists(manifestFile('etcd'))) ?? (await files.readIfExists(kubeadmPaths.resetEtcd));
  if (manifest === undefined) return undefined;
  const volumes = (readYaml(manifest) as Pod).spec?.volumes ?? [];
  return volumes.find(({ name }) => name === dataVolume)?.hostPath?.path ?? kubeadmPaths.etcdData;
}

/** Keeps the directory itself. The container runtime watches the CNI directory and would not notice a recreated one. */
async function emptyDirectory(directory: string, context: ResetContext): Promise<void> {
  const { files } = context;
  await rejectMounts(directory, context);
  for (const name of await files.list(directory)) await files.remove(`${directory}/${name}`);
}

/** Upstream's kubeadm tries as often. */
const removalAttempts = 5;

async function removeSandboxes({ host, reset, warn }: ResetContext): Promise<void> {
  const listed = async (program: string, args: readonly string[]): Promise<string> => {
    const { code, stdout, stderr } = await host.run(program, args);
    // The runtime may have been removed already.
    if (code !== 0)
      warn(`[reset] WARNING: failed to list the containers of this node, which may still run: ${stderr.trim()}`);
    return stdout;
  };
  if (reset.criSocket.includes('docker')) {
    const stdout = await listed('docker', ['ps', '--all', '--quiet', '--filter=label=io.coxswain.cri']);
    const ids = stdout.split('\n').filter((line) => line !== '');
    if (ids.length > 0) await host.run('docker', ['rm', '--force', '--volumes', ...ids]);
    return;
  }
  const runtime = ['-a', reset.criSocket.replace(/^unix:\/\//, ''), '-n', 'k8s.io'];
  // Selects only pod containers. "nerdctl --namespace k8s.io run" creates others.
  const stdout = await listed('ctr', [...runtime, 'containers', 'list', '-q', 'labels."io.cri-containerd.kind"']);
  for (const id of stdout.split('\n').filter((line) => line !== '')) {
    const error = await removeContainer(host, runtime, id);
    if (error !== undefined)
      warn(`[reset] WARNING: failed to remove the container ${id}, which may still run: ${error}`);
  }
}

/**
 * Returns the last error, or undefined if the container is gone. containerd finishes a start that the kubelet requested
 * before it stopped, so a container can get its task between the two commands.
 */
async function removeContainer(
  host: ResetContext['host'],
  runtimeFlags: readonly string[],
  id: string,
): Promise<string | undefined> {
  for (let attempt = 1; ; attempt++) {
    await host.run('ctr', [...runtimeFlags, 'tasks', 'delete', '-f', id]);
    const { code, stderr } = await host.run('ctr', [...runtimeFlags, 'containers', 'delete', id]);
    if (code === 0 || stderr.includes('not found')) return undefined;
    if (attempt === removalAttempts) return stderr.trim();
  }
}

/** The phases of `kubeadm reset`. */
export const resetPhases: readonly Phase<ResetContext>[] = [
  {
    name: 'preflight',
    description: 'Run reset pre-flight checks',
    run: async (context) => {
      context.printLine('[preflight] Running pre-flight checks');
      await runChecks([isPrivilegedUser], context, context.ignoredChecks);
    },
  },
  {
    name: 'remove-etcd-member',
    description: "Remove this node's etcd members from the etcd cluster",
    run: (context) => leaveEtcd(context.reset.certificatesDir, context),
  },
  { name: 'cleanup-node', description: 'Stop all pods and remove the files that kubeadm created', run: cleanUp },
];
