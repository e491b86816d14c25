import { readYaml } from '../../api/yaml/read-yaml.ts';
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
import { refuseMounts, unmountBelow } from './mounts.ts';

export interface ResetContext extends RunContext {
  readonly reset: ResetConfiguration;
  readonly ignoredChecks: ReadonlySet<string>;
}

/**
 * Stops this node's pods and removes what init or join wrote, etcd's data included. The machine can then init or join
 * again. Doing it again does what is missing.
 */
async function cleanUp(context: ResetContext): Promise<void> {
  const { files, host, say, dryRun, reset } = context;
  const etcdData = await etcdDirectory(context);
  const removed = [
    kubeadmPaths.kubeletFlags,
    kubeadmPaths.kubeletConfig,
    kubeadmPaths.bootstrapKubeletConf,
    kubeadmPaths.kubeletConf,
    kubeadmPaths.adminConf,
    kubeadmPaths.superAdminConf,
    kubeadmPaths.controllerManagerConf,
    kubeadmPaths.schedulerConf,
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
    say('[dryrun] Would stop the kubelet and the pods of this node');
    say(`[dryrun] Would delete files: [${[...removed, kubeadmPaths.cniConfig].join(' ')}]`);
    say(`[dryrun] Would delete contents of directories: [${[...emptied, kubeadmPaths.kubelet].join(' ')}]`);
    return;
  }
  for (const directory of emptied) await refuseMounts(directory, context);
  say(`[reset] Deleting files: [${removed.join(' ')}]`);
  const manifest = await files.readIfThere(manifestFile('etcd'));
  if (manifest !== undefined) await files.write(kubeadmPaths.resetEtcd, manifest);
  // Before the kubelet ends: it would start the control plane's pods again.
  await emptyDirectory(kubeadmPaths.manifests, context);
  for (const file of removed) await files.remove(file);
  say('[reset] Stopping the kubelet and the pods of this node');
  await stopKubelet(context);
  await removeSandboxes(context);
  if (files.exists(kubeadmPaths.cniConfig)) {
    // The next pod range will be another one: the bridge must not keep this one's address.
    await host.run('ip', ['link', 'delete', kubeadmPaths.bridge]);
    await files.remove(kubeadmPaths.cniConfig);
  }
  for (const directory of emptied) {
    say(`[reset] Deleting contents of ${directory}`);
    await emptyDirectory(directory, context);
  }
  await files.remove(kubeadmPaths.resetEtcd);
  await unmountBelow(kubeadmPaths.kubelet, reset.unmountFlags ?? [], context);
  say(`[reset] Deleting contents of ${kubeadmPaths.kubelet}`);
  await emptyDirectory(kubeadmPaths.kubelet, context);
  if (etcdData === undefined) say('[reset] No etcd ran here by kubeadm: the data of an external one stays.');
  say(
    '\nRules that kube-proxy made in iptables stay until the machine starts anew, and so do copies of kubeconfigs such as $HOME/.kube/config. Pod networks that others made in /etc/cni/net.d stay, with their interfaces.',
  );
}

/**
 * The directory that etcd's manifest names, which may have been changed by hand. Undefined where kubeadm runs no etcd:
 * /var/lib/etcd may be that of an external one.
 */
async function etcdDirectory({ files }: ResetContext): Promise<string | undefined> {
  const manifest = (await files.readIfThere(manifestFile('etcd'))) ?? (await files.readIfThere(kubeadmPaths.resetEtcd));
  if (manifest === undefined) return undefined;
  const volumes = (readYaml(manifest) as Pod).spec?.volumes ?? [];
  return volumes.find(({ name }) => name === dataVolume)?.hostPath?.path ?? kubeadmPaths.etcdData;
}

/**
 * The directory itself stays: the container runtime watches that of the CNI configurations, and a new one of the same
 * name it would not see.
 */
async function emptyDirectory(directory: string, context: ResetContext): Promise<void> {
  const { files } = context;
  await refuseMounts(directory, context);
  for (const name of await files.list(directory)) await files.remove(`${directory}/${name}`);
}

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
  // Containers of pods; "nerdctl --namespace k8s.io run" makes others.
  const stdout = await listed('ctr', [...runtime, 'containers', 'list', '-q', 'labels."io.cri-containerd.kind"']);
  for (const task of stdout.split('\n').filter((line) => line !== '')) {
    await host.run('ctr', [...runtime, 'tasks', 'delete', '-f', task]);
    await host.run('ctr', [...runtime, 'containers', 'delete', task]);
  }
}

/** Everything of `kubeadm reset`. */
export const resetPhases: readonly Phase<ResetContext>[] = [
  {
    name: 'preflight',
    prose: 'Look whether this may be done',
    run: async (context) => {
      context.say('[preflight] Running pre-flight checks');
      await runChecks([isPrivilegedUser], context, context.ignoredChecks);
    },
  },
  {
    name: 'remove-etcd-member',
    prose: "Take this machine's etcd out of a cluster that goes on",
    run: (context) => leaveEtcd(context.reset.certificatesDir, context),
  },
  { name: 'cleanup-node', prose: 'Stop all pods and remove every file of kubeadm', run: cleanUp },
];
