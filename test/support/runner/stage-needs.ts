/** What stages can need from the host, and how to find out whether it is there. */
import { spawnSync } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import path from 'node:path';
import { linux, rootNamespaces, rootUser, unmetNeeds } from '../../../pkg/base/testing/host-features.ts';
import type { HostCheck } from '../../../pkg/cluster/host/host-check.ts';

/** Returns why the need is not met, or undefined if it is. */
type Probe = () => string | undefined;

const builtCommand = [process.execPath, 'dist/coxswain/start.cjs'];

function succeeds(program: string, ...args: readonly string[]): boolean {
  return spawnSync(program, args, { env: process.env, stdio: 'ignore' }).status === 0;
}

function working(description: string, program: string, ...args: readonly string[]): Probe {
  return () => (succeeds(program, ...args) ? undefined : `needs ${description}`);
}

/** One of the programs is on the PATH, or at its path. If the variable is set, it names the only candidate. */
function anyProgram(description: string, programs: readonly string[], variableName?: string): Probe {
  const isInstalled = (program: string): boolean => succeeds('/bin/sh', '-c', 'command -v "$0"', program);
  return () => {
    const named = variableName === undefined ? undefined : process.env[variableName] || undefined;
    return (named === undefined ? programs : [named]).some(isInstalled) ? undefined : `needs ${description}`;
  };
}

const onPath = (program: string): Probe => anyProgram(program, [program]);

/** Asks `coxswain doctor`. If that crashes, the stage runs, so that a bug cannot pass for a limit of the host. */
function probeDriver(driver: string, stateHome: string, command = builtCommand): string | undefined {
  const args = [`XDG_STATE_HOME=${stateHome}`, ...command, 'doctor', `--driver=${driver}`, '--output=json'];
  const { stdout } = spawnSync('/usr/bin/env', args, { encoding: 'utf8' });
  if (!stdout.startsWith('{')) return undefined;
  const { drivers } = JSON.parse(stdout) as { readonly drivers: readonly { readonly checks: readonly HostCheck[] }[] };
  const failed = drivers.flatMap(({ checks }) => checks).find(({ status }) => status === 'failed');
  return failed && `needs the ${driver} driver: ${failed.detail}`;
}

/** Root simulates an ordinary user. */
function probeRootlessNodes(): string | undefined {
  if (!rootUser.isPresent()) return firstUnmetNeed(['temporary nodes']);
  const reason = firstUnmetNeed(['root', 'ip', 'setpriv']);
  if (reason !== undefined) return reason;
  const home = mkdtempSync('/var/tmp/coxswain-probe-');
  try {
    chmodSync(home, 0o755);
    const asUser = ['test/platforms/hosts/simulate.sh', home, 'user subordinate-ids', 'coxswain'];
    return probeDriver('namespaces', home, asUser);
  } finally {
    rmSync(home, { recursive: true, force: true });
  }
}

/** A Docker Engine is running, or test/support/docker/engine.sh can start one. */
function probeDocker(): string | undefined {
  if (probeDriver('docker', path.resolve('.cache')) === undefined) return undefined;
  const reason = firstUnmetNeed(['root', 'nsenter', 'nodes']);
  return reason && `no Docker Engine is running, and starting one ${reason}`;
}

const probes = {
  linux: () => unmetNeeds([linux]),
  root: working(rootNamespaces.name, 'unshare', '--mount', '--net', '--pid', '--fork', '--mount-proc', 'true'),
  /** The current user can create a cluster in the checkout. */
  nodes: () => probeDriver('namespaces', path.resolve('.cache')),
  'temporary nodes': () => probeDriver('namespaces', '/var/tmp'),
  'rootless nodes': probeRootlessNodes,
  docker: probeDocker,

  git: working('git, and a clone', 'git', 'ls-files', '--error-unmatch', 'package.json'),
  history: working('the commit of release 2.0.0 (git fetch --unshallow)', 'git', 'cat-file', '-e', 'b1412221^{tree}'),
  go: working('Go', 'go', 'version'),
  minitest: working('Ruby with minitest', 'ruby', '-rminitest', '-e', '0'),
  'python venv': working('Python with venv', 'python3', '-c', 'import ensurepip, venv'),
  'etcd 3.5': working('etcd 3.5 (make deps)', '.cache/etcd-tools/usr/bin/etcd', '--version'),
  /** Another version would print other transcripts. */
  'recorded kubectl': anyProgram('kubectl 1.36 (make deps)', ['.cache/clients/kubectl'], 'REPLAY_KUBECTL'),
  'upstream binaries': anyProgram("micromamba, for upstream's components", ['.cache/clients/kube-proxy', 'micromamba']),
  'upstream server': anyProgram(
    'micromamba, or KUBE_APISERVER_BIN',
    ['.cache/clients/kube-apiserver', 'micromamba'],
    'KUBE_APISERVER_BIN',
  ),
  chromium: anyProgram('Chromium', ['chromium-headless-shell', 'chromium', 'google-chrome'], 'CHROMIUM'),
  firefox: anyProgram('Firefox', ['firefox-esr', 'firefox'], 'FIREFOX'),

  containerd: onPath('containerd'),
  curl: onPath('curl'),
  debootstrap: onPath('debootstrap'),
  etcd: onPath('etcd'),
  ip: onPath('ip'),
  javac: onPath('javac'),
  kubectl: onPath('kubectl'),
  make: onPath('make'),
  micromamba: onPath('micromamba'),
  mvn: onPath('mvn'),
  nsenter: onPath('nsenter'),
  openssl: onPath('openssl'),
  ps: onPath('ps'),
  setpriv: onPath('setpriv'),
  shellcheck: onPath('shellcheck'),
  ss: onPath('ss'),
} satisfies Record<string, Probe>;

export type Need = keyof typeof probes;

/** Returns a reason such as "needs Go", or undefined if the host meets all needs. */
export function firstUnmetNeed(needs: readonly Need[]): string | undefined {
  for (const need of needs) {
    const reason = probes[need]();
    if (reason !== undefined) return reason;
  }
  return undefined;
}
