import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { closeSync, existsSync, mkdirSync, openSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { launch } from '../../support/control-plane/launcher.ts';
import { backendRange, nodeName } from './services.ts';
import { endWithParent } from '../../support/control-plane/end-with-parent.ts';

/** How rules are written: by iptables for one of the two interfaces of the kernel, or by nft. */
export const ways = ['iptables-legacy', 'iptables-nft', 'nftables'] as const;
export type Way = (typeof ways)[number];

const probes: Readonly<Record<Way, readonly string[]>> = {
  'iptables-legacy': ['iptables-legacy', '-t', 'nat', '-S'],
  'iptables-nft': ['iptables-nft', '-t', 'nat', '-S'],
  nftables: ['nft', 'list', 'tables'],
};

export function isPossible(way: Way): boolean {
  const [program = '', ...args] = probes[way];
  return spawnSync(program, args, { stdio: 'ignore' }).status === 0;
}

/** Removes every rule of this network namespace. */
export function removeRules(): void {
  const empty = ['nat', 'filter', 'mangle'].map((table) => `*${table}\nCOMMIT\n`).join('');
  for (const family of ['iptables', 'ip6tables'])
    if (isPossible('iptables-legacy')) spawnSync(`${family}-legacy-restore`, [], { input: empty });
  if (isPossible('nftables')) spawnSync('nft', ['flush', 'ruleset']);
}

export interface ProxyPlace {
  readonly dir: string;
  readonly kubeconfig: string;
  readonly bundle: string;
}

/** A folder in which `iptables` is the program of this way, for a kube-proxy that knows only that name. */
function iptablesFolder(dir: string, way: Way): string {
  const folder = path.join(dir, `bin-${way}`);
  if (existsSync(folder)) return folder;
  mkdirSync(folder, { recursive: true });
  const program = way === 'iptables-legacy' ? 'xtables-legacy-multi' : 'xtables-nft-multi';
  for (const family of ['iptables', 'ip6tables'])
    for (const verb of ['', '-save', '-restore'])
      symlinkSync(`/usr/sbin/${program}`, path.join(folder, `${family}${verb}`));
  return folder;
}

/** Starts kube-proxy. `theirs` is a program with upstream's flags; ours starts as in its image. */
export function startProxy(
  { dir, kubeconfig, bundle }: ProxyPlace,
  way: Way,
  theirs: string | undefined,
): ChildProcess {
  const flags = [
    `--kubeconfig=${kubeconfig}`,
    `--hostname-override=${nodeName}`,
    `--cluster-cidr=${backendRange}`,
    `--proxy-mode=${way === 'nftables' ? 'nftables' : 'iptables'}`,
  ];
  const backend = way === 'nftables' ? [] : [`--iptables-backend=${way.replace('iptables-', '')}`];
  // The limits of the host's connection tracking cannot be set in a network namespace, and upstream's ends if it must.
  const unlimited = ['--conntrack-max-per-core=0', '--conntrack-min=0'];
  const [program = '', ...args] =
    theirs === undefined ? launch(bundle, 'kube-proxy', [...flags, ...backend]) : [theirs, ...flags, ...unlimited];
  const log = openSync(process.env['BENCH_PROXY_LOG'] ?? path.join(dir, 'kube-proxy.log'), 'a');
  const folder = theirs === undefined ? '' : `${iptablesFolder(dir, way)}:`;
  const env = { ...process.env, PATH: `${folder}${process.env['PATH'] ?? ''}` };
  const child = spawn(program, args, { stdio: ['ignore', log, log], cwd: dir, env });
  closeSync(log);
  return endWithParent(child);
}

/** Seconds of processor time: a process's own, and those of the programs that it has waited for. */
function ownSeconds(pid: number): readonly [own: number, waitedFor: number] {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]?.split(' ') ?? [];
  const [user = 0, system = 0, childUser = 0, childSystem = 0] = stat.slice(11, 15).map((ticks) => Number(ticks) / 100);
  return [user + system, childUser + childSystem];
}

/** Of a process and the programs that it has run, also by a shell that it keeps. */
export function cpuSeconds(pid: number): number {
  const [own, waitedFor] = ownSeconds(pid);
  try {
    // Programs in Go start others from any of their threads.
    const children = readdirSync(`/proc/${pid}/task`).flatMap((thread) =>
      readFileSync(`/proc/${pid}/task/${thread}/children`, 'utf8').split(' ').filter(Boolean),
    );
    const running = children.reduce((sum, child) => sum + cpuSeconds(Number(child)), 0);
    if (ownSeconds(pid)[1] === waitedFor) return own + waitedFor + running;
  } catch (err) {
    if (!existsSync(`/proc/${pid}`)) throw err;
  }
  // A program has ended in the meantime: its time is now its parent's.
  return cpuSeconds(pid);
}

export function residentMb(pid: number): number {
  return Number(/^VmRSS:\s+(\d+) kB/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1024;
}
