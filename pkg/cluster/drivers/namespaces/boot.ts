import { existsSync } from 'node:fs';
import { chmod, mkdir, rm, writeFile } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import path from 'node:path';
import { NodeRoot } from '../../../node/systemd/node-root.ts';
import { prepareServices } from '../../../node/systemd/units/boot.ts';
import { serviceUnitText } from '../../model/config/service-unit.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import { isDualStack, type ClusterRanges } from '../../model/config/address-ranges.ts';
import {
  gatewayOf,
  hostAddressOf,
  ipv6AddressOf,
  sandboxMtu,
  type NodeService,
} from '../../model/contracts/topology.ts';
import { currentRootfs } from '../../host/rootfs.ts';
import { atimeSpecEdits } from '../../host/atime-options.ts';
import { layerStoreOnNode, provideLayerStore } from '../../images/shared-layers/layer-store.ts';
import { delegationProblem } from '../../host/cgroup-support.ts';
import { lastingScope } from '../../host/lingering.ts';
import {
  canCreateCgroups,
  cgroupRoot,
  newSandboxCgroup,
  removeCgroupTree,
  sweepCgroups,
  thawKilled,
} from '../../host/cgroups.ts';
import { requireMountSources } from '../../host/host-paths.ts';
import { moduleMounts, savedMounts } from './host-mounts.ts';
import {
  encodeFstab,
  hostMountPaths,
  nodeMounts,
  readCgroupLayout,
  readOnlyCgroupLayout,
  readOnlyPaths,
  shareOptions,
  systemMounts,
  type CgroupLayout,
} from './mount-table.ts';
import { hostFailure } from '../../host/namespace-checks.ts';
import { poll } from '../../host/poll.ts';
import { childPids, isRunning, listDirectory, readValue, signalProcess } from '../../host/proc.ts';
import {
  bootProcesses,
  continueShells,
  hostPidOfNode,
  nodePids,
  sandboxCgroup,
  sandboxHasCgroups,
  sandboxPid,
  type SandboxPaths,
} from '../../host/sandbox-process.ts';
import { Toolbox } from '../../host/toolbox.ts';
import { isInUserNamespace, isRoot } from '../../host/user-namespace.ts';
import { releaseHostMounts, sandboxNeeds } from './release-mounts.ts';
import { mountsOfNode, isAtOrBelow } from '../../model/config/cluster-settings.ts';
import { isDisposable } from '../../../base/files/disposable-files.ts';
import { shellQuote } from '../../../base/shell/quote.ts';
import { sandboxFiles, cacheFiles, cacheOf, nodeDirectory, sandboxLog } from '../../model/state/layout.ts';
import { bootFiles, diskDirectories } from '../../model/state/node-disk.ts';
import { packageDirectory } from '../../host/package-directory.ts';
import { treeStoreOfCache } from '../../host/tree-store.ts';
import { treeStoreOnNode } from '../../model/state/tree-reference.ts';

// This file prepares and supervises a boot. The steps between unshare and the first service are in deploy/node.

/** The CPU weight of one ordinary process. */
const processWeight = 1024;
const bootTimeoutMs = 120_000;
/** Each check reads a few small files, and a boot or a kill takes only tens of milliseconds. */
const pollMs = 3;

/** Replaces a file without following a symbolic link. Other users may read it, whatever the umask. */
export async function writeStateFile(file: string, content: string): Promise<void> {
  await rm(file, { force: true });
  await writeFile(file, content, { flag: 'wx' });
  await chmod(file, 0o644);
}

/** Returns the arguments of `ln` that init scripts need to recreate the links between cgroup v1 controllers. */
function cgroupLinks(layout: CgroupLayout): readonly string[] {
  return layout.version === 'v1' ? [...layout.links].flatMap(([name, target]) => [target, name]) : [];
}

/** The nodes of `make up` can read the clone, although they run nothing from it. */
function enclosingClone(root: string): readonly string[] {
  return [packageDirectory()].filter((clone) => isAtOrBelow(root, clone));
}

interface Boot {
  /** The name of the node or sandbox, for error messages. */
  readonly subject: string;
  /** The unshare process, whose child becomes PID 1. */
  readonly launcher: number;
  /** The proc file system in which `launcher` is valid. */
  readonly proc: string;
  readonly log: string;
}

async function waitDuringBoot<T>({ subject, launcher, proc, log }: Boot, check: () => T | undefined): Promise<T> {
  const fail = async (code: 'boot-failed' | 'timeout', problem: string): Promise<never> => {
    throw await hostFailure(code, `${subject} ${problem}: ${readValue(log)}`, path.dirname(log));
  };
  const result = await poll(
    () => check() || (isRunning(launcher, proc) ? undefined : fail('boot-failed', 'failed to boot')),
    bootTimeoutMs,
    pollMs,
  );
  return result ?? fail('timeout', 'did not boot in time');
}

/** Returns the ID of the new PID 1, once its namespaces exist. */
function waitForInit(boot: Boot): Promise<number> {
  const { launcher, proc } = boot;
  return waitDuringBoot(boot, () =>
    childPids(launcher, proc).find((pid) => readValue(`${proc}/${pid}/comm`) === 'tini-static'),
  );
}

/** The addresses that a sandbox is booted with. */
export interface SandboxAddresses {
  /** The sandbox's address on the node network. */
  readonly gateway: string;
  readonly ranges: ClusterRanges;
}

/** Returns the addresses of an interface on the node network, with their prefixes. */
function interfaceAddresses(address: string, ranges: ClusterRanges): readonly string[] {
  return [`${address}/24`, ...(isDualStack(ranges) ? [`${ipv6AddressOf(address)}/64`] : [])];
}

/**
 * Starts a cluster's sandbox: mount, network, PID, UTS, IPC and cgroup namespaces with the bridge lab0, and no route
 * to the outside. Killing its PID 1 stops everything in it.
 *
 * A sandbox that will contain others needs its own `mountSource`, because "mount --all" skips what seems to be mounted.
 */
export async function bootSandbox(
  { root, scripts }: Pick<SandboxPaths, 'root' | 'scripts'>,
  { gateway, ranges }: SandboxAddresses,
  mountSource = 'sandbox',
): Promise<void> {
  const toolbox = new Toolbox(path.dirname(root));
  const log = sandboxLog(root, 'sandbox');
  // An earlier sandbox may be running without a PID file. Looking for it reads a file of each of the host's processes.
  const hasBooted = sandboxFiles.cgroup.existsIn(root) || sandboxFiles.fstab.existsIn(root) || existsSync(log);
  if (hasBooted) await killSandbox(root);
  await sweepCgroups(sandboxCgroup(root));
  const cgroup = newSandboxCgroup();
  await writeStateFile(sandboxFiles.cgroup.pathIn(root), `${cgroup}\n`);
  for (const name of ['pid', 'ready', 'uplinkPid', 'ports'] as const)
    await rm(sandboxFiles[name].pathIn(root), { force: true });
  for (const name of listDirectory(sandboxFiles.nodes.pathIn(root)))
    await rm(bootFiles.pid.pathIn(nodeDirectory(root, name)), { force: true });

  const isDelegated = !isRoot() && delegationProblem() === undefined;
  const cgroups = isDelegated || canCreateCgroups() ? readCgroupLayout(cgroupRoot) : readOnlyCgroupLayout(cgroupRoot);
  await writeStateFile(sandboxFiles.fstab.pathIn(root), encodeFstab(systemMounts(mountSource, cgroups)));
  // One busy process per CPU. With a higher weight, the cluster would slow down the kubectl that waits for it.
  const weight = processWeight * availableParallelism();
  const addresses = [...interfaceAddresses(gateway, ranges), `${hostAddressOf(gateway)}/32`];
  const kept = toolbox.mountsBelowRun(root, ...enclosingClone(root)).flatMap((mount) => ['--keep', ...mount]);
  const command = [
    ...[path.join(scripts, 'launch.sh'), ...(isDelegated ? ['--delegated'] : []), log, cgroup, `${weight}`],
    ...[path.join(scripts, 'init-sandbox.sh'), root, addresses.join(' '), ...kept, ...cgroupLinks(cgroups)],
  ];
  const options = { prefix: lastingScope(), fix: 'check that /sys/fs/cgroup is writable' };
  const launcher = Number(await toolbox.mustRun(command, options));
  const boot = { subject: "the cluster's sandbox", launcher, proc: '/proc', log };
  const pid = await waitForInit(boot);
  await waitDuringBoot(boot, () => sandboxFiles.ready.existsIn(root));
  await releaseHostMounts(root, pid, sandboxNeeds(root));
  await writeStateFile(sandboxFiles.pid.pathIn(root), `${pid}\n`);
}

/** Kills the PID 1 of a node or of the sandbox, and waits until all processes of its namespace have exited. */
async function killInit(pids: readonly number[], cgroup: string | undefined, sandboxes = pids): Promise<void> {
  for (const pid of pids) signalProcess(pid, 'SIGKILL');
  let checks = 0;
  const hasExited = (): boolean => {
    if (cgroup !== undefined && checks % 10 === 0) thawKilled(cgroup);
    if (++checks % 150 === 0) sandboxes.forEach(continueShells);
    return !pids.some((pid) => isRunning(pid));
  };
  if (pids.length === 0 || (await poll(hasExited, 15_000, pollMs))) return;
  throw new ClusterError(
    'timeout',
    `the cluster's init process (PID ${pids.at(-1)}) did not exit`,
    'check with "ps" for processes in state D, which are waiting for a disk, and for a suspended nsenter in state T',
  );
}

/** Kills all processes of a sandbox and its nodes. Their disks remain. */
export async function killSandbox(root: string): Promise<void> {
  const pid = sandboxPid(root);
  await killInit(pid === undefined ? bootProcesses(root) : [pid], sandboxCgroup(root));
  // Its launcher has yet to reap it.
  await poll(() => sandboxPid(root) === undefined, 10_000, pollMs);
}

/** Kills all processes of a node, even if its boot was interrupted. */
export function killNode(root: string, name: string, sandbox: number): Promise<void> {
  const pids = nodePids(root, name);
  const init = pids && hostPidOfNode(pids);
  const cgroup = sandboxCgroup(root);
  return killInit(init === undefined ? bootProcesses(root, name) : [init], cgroup && `${cgroup}/${name}`, [sandbox]);
}

/** Removes what a stopped sandbox has left on the host. systemd removes the cgroups of a rootless one. */
export async function cleanUpSandbox(root: string): Promise<void> {
  if (isRoot()) await sweepCgroups(sandboxCgroup(root));
}

export interface NodeBoot {
  readonly paths: SandboxPaths;
  readonly name: string;
  readonly hostname: string;
  readonly ip: string;
  readonly ranges: ClusterRanges;
  /** The sandbox's PID 1. */
  readonly sandbox: number;
  readonly services: readonly NodeService[];
  /** Runs a command in the sandbox and returns its output. Throws if it fails. */
  readonly runInSandbox: (command: readonly string[]) => Promise<string>;
  /** The same on the node, whose PID 1 has this ID in the sandbox. */
  readonly runOnNode: (pid: number, command: readonly string[]) => Promise<string>;
}

/** Writes the files that init-node.sh reads: the fstab, and its other settings as Bash arrays. */
async function writeBootFiles(
  { paths, name, hostname, ip, ranges, sandbox }: NodeBoot,
  cgroups: CgroupLayout,
): Promise<void> {
  const directory = nodeDirectory(paths.root, name);
  const cache = cacheOf(path.dirname(paths.root));
  const disk = {
    name,
    directory,
    rootfs: currentRootfs(cache),
    cgroups,
    inUserNamespace: isInUserNamespace(sandbox),
    isVolatile: isDisposable(directory),
  };
  const mounts = mountsOfNode(savedMounts(paths.root), name);
  requireMountSources({ mounts });
  const treeStore = treeStoreOfCache(cache);
  const shared = [
    ...hostMountPaths([...moduleMounts(), ...mounts]),
    ...readOnlyPaths(enclosingClone(paths.root)),
    // Coxswain's own files come last, so that no other mount hides them.
    ...readOnlyPaths([paths.bin, cacheFiles.dockerPrograms.pathIn(cache)]),
    { hostPath: await provideLayerStore(paths.root), nodePath: layerStoreOnNode, readOnly: true },
    ...(treeStore === undefined ? [] : [{ hostPath: treeStore, nodePath: treeStoreOnNode, readOnly: true }]),
  ];
  const arrays = {
    host_name: [hostname],
    directories: diskDirectories,
    addresses: interfaceAddresses(ip, ranges),
    gateways: interfaceAddresses(gatewayOf(ip), ranges).map((cidr) => cidr.replace(/\/.*/, '')),
    service_ranges: ranges.services,
    cgroup_links: cgroupLinks(cgroups),
    spec_edits: atimeSpecEdits(),
    share_sources: shared.map(({ hostPath }) => hostPath),
    share_targets: shared.map(({ nodePath }) => nodePath),
    share_options: shared.map(shareOptions),
  };
  const lines = Object.entries(arrays).map(([key, values]) => `${key}=(${values.map(shellQuote).join(' ')})\n`);
  await writeStateFile(bootFiles.fstab.pathIn(directory), encodeFstab(nodeMounts(disk)));
  await writeStateFile(bootFiles.settings.pathIn(directory), lines.join(''));
}

/** Boots a node in the sandbox, with its own namespaces and cgroup, and eth0 attached to the sandbox's bridge. */
export async function bootNode(node: NodeBoot): Promise<void> {
  const { paths, name, sandbox, runInSandbox } = node;
  const directory = nodeDirectory(paths.root, name);
  const sandboxRoot = `/proc/${sandbox}/root`;
  await mkdir(directory, { recursive: true });
  await rm(bootFiles.pid.pathIn(directory), { force: true });
  const cgroups = sandboxHasCgroups(paths.root)
    ? readCgroupLayout(`${sandboxRoot}${cgroupRoot}`)
    : readOnlyCgroupLayout(`${sandboxRoot}${cgroupRoot}`);
  // The cgroup of an earlier boot delegates controllers to its children, so it cannot take a process.
  if (cgroups.version === 'v2') await removeCgroupTree(`${sandboxRoot}${cgroupRoot}/${name}`);
  await writeBootFiles(node, cgroups);

  // All nodes share the host's CPUs and depend on the control plane, so it gets a higher weight than the workers.
  const weight = name.startsWith('m') ? 8 * processWeight : processWeight;
  const log = bootFiles.log.pathIn(directory);
  const init = path.join(paths.scripts, 'init-node.sh');
  const command = [path.join(paths.scripts, 'launch.sh'), log, name, `${weight}`, init, paths.root, name];
  const boot = { subject: name, launcher: Number(await runInSandbox(command)), proc: `${sandboxRoot}/proc`, log };
  const pid = await waitForInit(boot);
  const link = `v-${name}`;
  // The kernel removes the link of an earlier boot asynchronously, so it may vanish before this command runs.
  if (existsSync(`${sandboxRoot}/sys/class/net/${link}`))
    await runInSandbox(['ip', 'link', 'del', link]).catch(() => undefined);
  // The bridge takes the lowest MTU of its links.
  const mtu = ['mtu', `${sandboxMtu}`];
  const peer = ['peer', 'name', 'eth0', ...mtu, 'netns', `${pid}`];
  await runInSandbox(['ip', 'link', 'add', link, ...mtu, 'up', 'master', 'lab0', 'type', 'veth', ...peer]).catch(
    async (err: unknown) => {
      // If the node has already exited, its log has the cause.
      await waitDuringBoot(boot, () => isRunning(pid, boot.proc) || undefined);
      throw err;
    },
  );
  await waitDuringBoot(boot, () => existsSync(`${boot.proc}/${pid}/root/run/.ready`));
  // The node's mounts can bring unit files, so they are read through its root. No pod runs there yet.
  const root = new NodeRoot(`${boot.proc}/${pid}/root`, node.hostname);
  const units = node.services.map((service) => ({ name: service.name, text: serviceUnitText(service) }));
  await node.runOnNode(pid, prepareServices(root, paths.scripts, units));
  await writeStateFile(bootFiles.pid.pathIn(directory), `${pid}\n`);
}
