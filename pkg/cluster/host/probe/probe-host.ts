import { existsSync } from 'node:fs';
import { chmod, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { errorCode, errorMessage, ignoreErrno } from '../../../base/errors.ts';
import { atimeOptions } from '../atime-options.ts';
import { runCommand } from '../run-command.ts';
import { isInUserNamespace, isRoot, mappableRanges } from '../user-namespace.ts';
import {
  addLink,
  addNftablesRule,
  extensions,
  findLegacyExtension,
  findNftablesExtension,
  openLegacyTables,
  optionalExtensions,
} from './probe-network.ts';
import { ProbeProcess, workingDirectory } from './probe-process.ts';

/** The steps of the probe in order, and what each shows if it passes. Root skips the two about a user namespace. */
export const probeResults = {
  'state directory': 'executables can run there',
  'user namespaces': 'this user may create them',
  'ID maps': 'this user is root in its namespace',
  namespaces: 'mount, cgroup, UTS, IPC, PID and network namespaces work',
  overlay: 'the state directory can hold the disks of nodes',
  '/proc and /sys': 'nodes can mount their own, and set sysctls',
  'network devices': 'bridges and veth pairs work',
  'packet rules': 'iptables and its extensions work',
};
export type ProbeStep = keyof typeof probeResults;
export const probeSteps = Object.keys(probeResults) as readonly ProbeStep[];

export interface ProbeFailure {
  readonly step: ProbeStep;
  readonly message: string;
  /** The name of an errno or a signal. */
  readonly code?: string | undefined;
  /** The kernel modules that the failed operation needs. */
  readonly modules: readonly string[];
}

/** A feature that a cluster starts without, and the kernel module that it needs. */
interface MissingFeature {
  readonly module: string;
  readonly feature: string;
}

export interface ProbeResult {
  /** The state directory, or its nearest parent that exists. */
  readonly directory: string;
  /** The first step that failed. Later steps depend on it, and were not tried. */
  readonly failure?: ProbeFailure;
  readonly missing?: readonly MissingFeature[];
}

const newNamespace = {
  user: 0x10000000,
  mount: 0x20000,
  cgroup: 0x2000000,
  uts: 0x4000000,
  ipc: 0x8000000,
  pid: 0x20000000,
  network: 0x40000000,
};
const mountFlags: Readonly<Record<string, number>> = {
  ro: 0x1,
  nosuid: 0x2,
  nodev: 0x4,
  noexec: 0x8,
  noatime: 0x400,
  nodiratime: 0x800,
  rslave: 0x84000,
  relatime: 0x200000,
  strictatime: 0x1000000,
};
const writeOnly = 1;
/** CLONE_VFORK suspends the parent, so the child receives all further calls. */
const forkAndWait = 0x4000 | 17;

const flagsOf = (options: string): number => options.split(',').reduce((all, name) => all | (mountFlags[name] ?? 0), 0);

export function createUserNamespace(probe: ProbeProcess): Promise<number> {
  return probe.call('create a user namespace', 'unshare', newNamespace.user);
}

/** Writes the maps that `newUserNamespaceFlags` makes unshare write. */
export async function mapIds(pid: number): Promise<void> {
  const ranges = mappableRanges();
  if (ranges === undefined) await writeFile(`/proc/${pid}/setgroups`, 'deny');
  for (const [kind, own, range] of [
    ['uid', process.getuid?.(), ranges?.users],
    ['gid', process.getgid?.(), ranges?.groups],
  ] as const) {
    if (range === undefined) {
      await writeFile(`/proc/${pid}/${kind}_map`, `0 ${own} 1`);
      continue;
    }
    const { code, stderr } = await runCommand(
      `new${kind}map`,
      [pid, 0, own, 1, 1, range.start, range.count].map(String),
    );
    if (code !== 0) throw new Error(stderr.trim() || `new${kind}map exited with code ${code}`);
  }
}

async function enterNamespaces(probe: ProbeProcess): Promise<void> {
  for (const [name, flag] of Object.entries(newNamespace))
    if (name !== 'user') await probe.call(`create a new ${name} namespace`, 'unshare', flag);
  // No later mount may reach the host.
  await probe.call('change the propagation of mounts', 'mount', 0, '/', 0, flagsOf('rslave'), 0);
  await probe.call('start a process in a PID namespace', 'clone', forkAndWait, 0, 0, 0, 0);
}

async function mountOverlay(probe: ProbeProcess): Promise<void> {
  const attributes = isRoot() && !isInUserNamespace('self') ? '' : ',userxattr';
  // Without "volatile", the unmount waits until the disk has everything that other programs have written.
  const options = `lowerdir=lower,upperdir=upper,workdir=work,volatile${attributes}`;
  await probe.call('mount an overlay', 'mount', 'overlay', 'root', 'overlay', 0, options);
  // On some file systems, an overlay is mounted read-only without an error.
  for (const name of ['proc', 'sys'])
    await probe.call('write to an overlay', 'mkdirat', workingDirectory, `root/${name}`, 0o755);
}

async function mountSystem(probe: ProbeProcess): Promise<void> {
  const mount = (type: string, target: string, options: string): Promise<number> =>
    probe.call(`mount ${target}`, 'mount', type, `root${target}`, type, flagsOf(options), 0);
  await mount('proc', '/proc', `nosuid,nodev,noexec,${atimeOptions('proc')}`);
  await mount('sysfs', '/sys', atimeOptions('sysfs'));
  if (!isRoot()) await mount('cgroup2', '/sys/fs/cgroup', 'ro');
  for (const name of ['net.ipv4.ip_forward', 'net.ipv4.conf.all.route_localnet']) {
    const [action, file] = [`set the sysctl ${name}`, `root/proc/sys/${name.replaceAll('.', '/')}`];
    await probe.call(action, 'write', await probe.call(action, 'openat', workingDirectory, file, writeOnly), '1', 1);
  }
  await probe.call('change the root directory', 'pivot_root', 'root', 'root');
}

/** Runs a step. `modules` are the kernel modules that it needs. */
type RunStep = (step: ProbeStep, modules: readonly string[], run: () => Promise<unknown>) => Promise<void>;

/** Like a node, prefers nftables. Returns the optional features that do not work. */
async function addRules(probe: ProbeProcess, step: RunStep): Promise<readonly MissingFeature[]> {
  let find = findNftablesExtension;
  const missing: MissingFeature[] = [];
  await step('packet rules', ['nf_tables', 'nft_compat', 'nft_chain_nat', 'xt_MASQUERADE'], () =>
    addNftablesRule(probe).catch(async (err: unknown) => {
      await openLegacyTables(probe).catch(() => Promise.reject(err));
      find = findLegacyExtension;
    }),
  );
  // This code means that the extension exists, but only in later revisions.
  const load = (name: string): Promise<void> => find(probe, name).catch(ignoreErrno('EPROTONOSUPPORT'));
  for (const [name, module] of Object.entries(extensions)) await step('packet rules', [module], () => load(name));
  for (const [name, feature] of Object.entries(optionalExtensions)) await load(name).catch(() => missing.push(feature));
  return missing;
}

async function runSteps(probe: ProbeProcess, step: RunStep): Promise<readonly MissingFeature[]> {
  if (!isRoot()) {
    await step('user namespaces', [], () => createUserNamespace(probe));
    await step('ID maps', [], () => mapIds(probe.pid));
  }
  await step('namespaces', [], () => enterNamespaces(probe));
  await step('overlay', ['overlay'], () => mountOverlay(probe));
  await step('/proc and /sys', [], () => mountSystem(probe));
  for (const kind of ['bridge', 'veth']) await step('network devices', [kind], () => addLink(probe, kind));
  return addRules(probe, step);
}

/**
 * Does what the boot of a node does, in temporary namespaces and on the file system of the state directory. It needs
 * no download and no tool of the host, and leaves only the kernel modules that the kernel loads on demand.
 */
export async function probeHost(stateDirectory: string): Promise<ProbeResult> {
  let directory = path.resolve(stateDirectory);
  while (!existsSync(directory)) directory = path.dirname(directory);
  let current: Pick<ProbeFailure, 'step' | 'modules'> = { step: 'state directory', modules: [] };
  let [work, probe]: [string?, ProbeProcess?] = [];
  try {
    work = await mkdtemp(path.join(directory, '.coxswain-probe-'));
    for (const name of ['lower', 'upper', 'work', 'root']) await mkdir(path.join(work, name));
    probe = await ProbeProcess.start(work);
    const missing = await runSteps(probe, async (step, modules, run) => {
      current = { step, modules };
      await run();
    });
    return { directory, missing };
  } catch (err) {
    return { directory, failure: { ...current, message: errorMessage(err), code: errorCode(err) } };
  } finally {
    await probe?.stop();
    if (work !== undefined) {
      // The overlay leaves these directories without any permissions.
      for (const name of ['work', 'work/incompat', 'work/incompat/volatile'])
        await chmod(path.join(work, 'work', name), 0o700).catch(() => undefined);
      await rm(work, { recursive: true, force: true });
    }
  }
}
