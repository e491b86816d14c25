/** Recovers etcd's damaged data on running nodes, with "etcdutl recover". Only the user's request starts this. */
import path from 'node:path';
import { Readable } from 'node:stream';
import { advice, coxswain } from '../../../base/advice.ts';
import { readEtcdPlan } from '../../../kubeadm/control-plane/etcd-plan.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import type { ClusterNode, CommandOptions } from '../../model/contracts/node.ts';
import { hostnameOfNode } from '../../model/contracts/topology.ts';
import { finishAll } from '../../host/in-parallel.ts';
import { poll } from '../../host/poll.ts';
import { mustExec, readFileIfExists } from '../../readiness/node-commands.ts';
import { controlPlaneContainers } from './renew-certificates.ts';
import { syncTreesCommand } from '../../host/sync-trees.ts';

const manifestFile = '/etc/kubernetes/manifests/etcd.yaml';
const workDirectory = '/var/lib/etcd-recovery';
const listContainers = ['crictl', 'ps', '-a', '-q', '--namespace', '^kube-system$', '--name', controlPlaneContainers];
const fix = advice`correct that and run ${coxswain('start', '--recover-etcd')} again, or start over with ${coxswain('reset')}`;

/** A directory on a node. */
interface NodeDirectory {
  readonly node: ClusterNode;
  readonly directory: string;
}

function run(node: ClusterNode, ...command: readonly string[]): Promise<string> {
  return mustExec(node, command, { fix });
}

/** Returns the report for the user. The control plane restarts, so that no cache has a write that was lost. */
export async function recoverEtcd(controlPlanes: readonly ClusterNode[]): Promise<string> {
  const members = (await Promise.all(controlPlanes.map(dataDirectories))).flat();
  const [first] = members;
  if (first === undefined) return 'This cluster has no etcd, so there is nothing to recover.';
  try {
    await finishAll(controlPlanes.map(stopControlPlane));
    const isOnOneNode = members.every(({ node }) => node === first.node);
    return await (isOnOneNode ? runEtcdutl(first.node, members) : recoverAcrossNodes(first.node, members));
  } finally {
    await finishAll(controlPlanes.map((node) => run(node, 'systemctl', 'start', 'kubelet')));
  }
}

async function dataDirectories(node: ClusterNode): Promise<NodeDirectory[]> {
  const manifest = await readFileIfExists(node, manifestFile);
  if (manifest === undefined) return [];
  const { members, data = { hostPath: '/', mountPath: '/' } } = readEtcdPlan(manifest);
  return members.map(({ dataDir }) => ({
    node,
    directory: path.posix.join(data.hostPath, path.posix.relative(data.mountPath, dataDir)),
  }));
}

/** Removes the containers too, so that the kubelet starts new ones without a back-off. */
async function stopControlPlane(node: ClusterNode): Promise<void> {
  // The node may have just booted.
  await poll(async () => (await node.exec(listContainers)).code === 0, node.readyTimeoutMs, 200);
  await run(node, 'systemctl', 'stop', 'kubelet');
  await removeControlPlaneContainers(node);
}

/**
 * Stopping the kubelet cancels the starts that it has requested. containerd refuses to remove such a container while it
 * is starting. It can also report the start as failed but keep the task, and then refuses until that task is deleted.
 * Throws the last error if a container still cannot be removed after the node's timeout.
 */
async function removeControlPlaneContainers(node: ClusterNode): Promise<void> {
  let lastError: unknown;
  const tryToRemove = async (): Promise<boolean> => {
    const containers = (await run(node, ...listContainers)).split('\n').filter((id) => id !== '');
    try {
      if (containers.length > 0) await run(node, 'crictl', 'rm', '--force', ...containers);
      return true;
    } catch (error) {
      lastError = error;
      // This fails for a container without a task. The next attempt shows whether it has helped.
      for (const id of containers) await node.exec(['ctr', '-n', 'k8s.io', 'tasks', 'delete', '--force', id]);
      return false;
    }
  };
  if (!(await poll(tryToRemove, node.readyTimeoutMs, 200))) throw lastError;
}

async function runEtcdutl(node: ClusterNode, members: readonly NodeDirectory[]): Promise<string> {
  const directories = members.map(({ directory }) => directory);
  return (await run(node, 'etcdutl', 'recover', `--data-dir=${directories.join()}`)).trim();
}

/** etcdutl compares all members, so it works on copies on one node. */
async function recoverAcrossNodes(host: ClusterNode, members: readonly NodeDirectory[]): Promise<string> {
  const workingCopy = ({ node }: NodeDirectory): NodeDirectory => ({
    node: host,
    directory: `${workDirectory}/${node.name}`,
  });
  const removeCopies = (): Promise<unknown> =>
    finishAll(members.map(({ node }) => run(node, 'rm', '-rf', workDirectory)));
  await removeCopies();
  try {
    for (const member of members) await copyMemberFiles(member, workingCopy(member), 'member');
    let report = await runEtcdutl(host, members.map(workingCopy));
    const backups = await run(host, 'find', workDirectory, '-name', 'member.replaced');
    if (backups === '') return report;
    for (const member of members) {
      await copyMemberFiles(workingCopy(member), member, 'member.building');
      report = report.replaceAll(workingCopy(member).directory, `${hostnameOfNode(member.node)}:${member.directory}`);
    }
    await finishAll(members.map(activateMember));
    return report;
  } finally {
    await removeCopies();
  }
}

/** At its next start, etcd moves member.ready into place, and keeps its former files. */
async function activateMember({ node, directory }: NodeDirectory): Promise<void> {
  await run(node, 'mv', `${directory}/member.building`, `${directory}/member.ready`);
  await run(node, 'sync', directory);
}

/** Copies the subdirectory `member` of one data directory into another, under `name`. */
async function copyMemberFiles(from: NodeDirectory, to: NodeDirectory, name: string): Promise<void> {
  const archive = `${workDirectory}/member.tgz`;
  await run(from.node, 'mkdir', '-p', '-m', '700', workDirectory);
  await run(from.node, 'tar', '-czf', archive, '-C', `${from.directory}/member`, '.');
  const runOnTarget = async (command: readonly string[], options?: CommandOptions): Promise<void> => {
    const { code, stderr } = await to.node.exec(command, options);
    if (code === 0) return;
    throw new ClusterError('command-failed', `cannot copy etcd's data to ${hostnameOfNode(to.node)}: ${stderr}`, fix);
  };
  const target = `${to.directory}/${name}`;
  await runOnTarget(['rm', '-rf', target]);
  await runOnTarget(['mkdir', '-p', target]);
  const input = Readable.from(readInParts(from.node, archive), { objectMode: false });
  await runOnTarget(['tar', '-xzf', '-', '-C', target], { input });
  await runOnTarget(syncTreesCommand([to.directory]));
}

/** The output of a command on a node is text, and is held in memory. */
async function* readInParts(node: ClusterNode, file: string): AsyncGenerator<Buffer> {
  for (let part = 0; ; part++) {
    const text = await run(node, 'sh', '-c', `dd if=${file} bs=1M skip=${part} count=1 | base64`);
    if (text.trim() === '') return;
    yield Buffer.from(text, 'base64');
  }
}
