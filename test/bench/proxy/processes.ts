import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { closeSync, existsSync, mkdirSync, openSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { launch } from '../../support/control-plane/launcher.ts';
import { cpuSecondsOf } from '../../support/process-usage.ts';
import { backendRange, nodeName } from './services.ts';
import { endWithParent } from '../../support/control-plane/end-with-parent.ts';

/** The rule backends: either variant of iptables, or nftables. */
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

/** Returns a directory in which `iptables` is the selected variant. */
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

/** Starts kube-proxy. `theirs` is an upstream binary; without it, Coxswain's starts as in its image. */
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
  // Conntrack limits cannot be set in a network namespace, and upstream's kube-proxy exits if it tries.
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

/** Returns the CPU seconds of a process and all of its descendants. */
export function cpuSeconds(pid: number): number {
  const { own, waitedFor } = cpuSecondsOf(pid);
  try {
    // A Go process can start children from any of its threads.
    const children = readdirSync(`/proc/${pid}/task`).flatMap((thread) =>
      readFileSync(`/proc/${pid}/task/${thread}/children`, 'utf8').split(' ').filter(Boolean),
    );
    const running = children.reduce((sum, child) => sum + cpuSeconds(Number(child)), 0);
    if (cpuSecondsOf(pid).waitedFor === waitedFor) return own + waitedFor + running;
  } catch (err) {
    if (!existsSync(`/proc/${pid}`)) throw err;
  }
  // A child exited in the meantime, so its time is now counted in its parent.
  return cpuSeconds(pid);
}
