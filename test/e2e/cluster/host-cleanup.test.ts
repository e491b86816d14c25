import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { NamespaceDriver } from '../../../pkg/cluster/drivers/namespaces/namespace-driver.ts';
import { sandboxPid, nodePids } from '../../../pkg/cluster/host/sandbox-process.ts';
import { eventually, repository, up as upCommand } from './cluster.ts';
import { completeSpec } from '../../../pkg/cluster/model/settings/resolve.ts';

// A separate cluster, which reuses the shared cluster's images.
const stateDirectory = mkdtempSync(path.join(tmpdir(), "host's "));
const driver = new NamespaceDriver({
  stateDirectory,
  deployDirectory: path.join(repository, 'deploy'),
  bundle: '',
  spec: completeSpec({}),
});
const root = path.join(stateDirectory, 'sandbox');
const port = 7643;
const options = { encoding: 'utf8' } as const;
/** The cluster has outbound access, so its host is a network namespace with nothing but a loopback interface. */
const network = spawn('unshare', ['--net', 'sh', '-c', 'ip link set lo up && echo && read -r _']);
/** Other stages run kubectl meanwhile, which writes to the home directory that the stages share. */
const home = mkdtempSync(path.join(tmpdir(), 'host-home-'));
const enterHost = [`--target=${network.pid}`, '--net', '--', 'env', `HOME=${home}`];
const onHost = (...command: readonly string[]): string[] => [...enterHost, ...command];
/** Other stages start clusters too. The name of a cluster's cgroup ends with the PID of the command that created it. */
const commandPids: (number | undefined)[] = [];
const isOwnCgroup = (name: string): boolean => commandPids.some((pid) => name.endsWith(`.${pid}`));
beforeAll(async () => {
  await once(network.stdout, 'data');
  spawnSync('cp', ['-al', path.join(repository, '.coxswain/cache'), stateDirectory]);
});
afterAll(async () => {
  await driver.down({ purge: true });
  for (const directory of [stateDirectory, home]) rmSync(directory, { recursive: true, force: true });
  network.stdin.end();
});

function output(script: string): readonly string[] {
  return spawnSync('nsenter', onHost('bash', '-c', script), { encoding: 'utf8', maxBuffer: 2 ** 27 })
    .stdout.split('\n')
    .filter(Boolean);
}

/** Lists the processes whose command line contains the state directory. */
function processes(): readonly string[] {
  return readdirSync('/proc').flatMap((pid) => {
    if (!/^\d+$/.test(pid) || Number(pid) === process.pid) return [];
    try {
      const words = readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ');
      return words.includes(stateDirectory) ? [`${pid} ${words}`] : [];
    } catch {
      return [];
    }
  });
}

/** Captures the host state that a cluster could change. State that changes on its own is left out. */
function host(): Readonly<Record<string, readonly string[]>> {
  return {
    processes: processes(),
    interfaces: output("ip -o addr | awk '{print $2, $4}'; ip route; ip rule"),
    mounts: output("cut -d' ' -f4- /proc/self/mountinfo"),
    cgroups: output('find /sys/fs/cgroup -maxdepth 2 -name "coxswain-lab.*"').filter(isOwnCgroup),
    rules: output(
      `for save in iptables-{legacy,nft}-save ip6tables-{legacy,nft}-save; do $save; done 2> /dev/null | grep -v '^[#:]'`,
    ),
    sysctls: output(
      'grep -rs . /proc/sys/net/{bridge,core,ipv4/{ip_forward,conf}} /proc/sys/kernel/{hostname,core_pattern,panic}',
    ),
    modules: output("grep -o '^br_netfilter' /proc/modules"),
    listening: output(`ss -Hltn 'sport = :${port}'`),
    files: output(
      `find /etc /opt /usr/local/bin /usr/lib/cni ~/.kube ~/.docker -printf '%p %s %m %T@\\n' 2> /dev/null; ls -d /run/coxswain* /home/* /mnt/* /srv/* 2> /dev/null`,
    ),
  };
}

const cluster = (command: string, flags = ['--offline=false']): readonly string[] => [
  ...onHost(process.execPath, path.join(repository, 'dist/coxswain.cjs')),
  ...(command === 'up' ? [...upCommand, `--api-port=${port}`, '--workers=1', ...flags] : [command]),
  `--state-dir=${stateDirectory}`,
];

/** Kills the command of "make up" once `reached` is true, as a closed terminal or the OOM killer would. */
async function upAndKill(reached: () => boolean): Promise<void> {
  const command = spawn('nsenter', cluster('up'), { stdio: 'ignore', detached: true });
  commandPids.push(command.pid);
  const ended = new Promise((resolve) => {
    command.once('close', resolve);
  });
  await eventually('the start reaches the chosen step', () => Promise.resolve(reached()), Boolean, 170_000);
  process.kill(-(command.pid ?? 0), 'SIGKILL');
  await ended;
}

test('"up", "status" and "down" leave nothing on the host', () => {
  const before = host();
  const run = (command: string): readonly unknown[] => {
    const { pid, status, stderr } = spawnSync('nsenter', cluster(command), options);
    commandPids.push(pid);
    return [status, stderr];
  };
  expect(run('up')).toEqual([0, '']);
  expect(host()['cgroups']).not.toEqual([]);
  expect(run('status')).toEqual([0, '']);
  expect(run('delete')).toEqual([0, '']);
  expect(host()).toEqual(before);
}, 400_000);

test.each([
  ['while the sandbox boots', () => existsSync(path.join(root, 'cgroup')), undefined],
  ['while its nodes boot, along with one of them,', () => nodePids(root, 'm-k8s') !== undefined, 'm-k8s'],
])('a start that is killed %s leaves nothing on the host after "down"', async (_, reached, nodeName) => {
  const before = host();
  await upAndKill(reached);
  if (nodeName !== undefined)
    await driver
      .nodes()
      .find(({ name }) => name === nodeName)
      ?.powerOff();
  const { status, stderr } = spawnSync('nsenter', cluster('delete'), options);
  expect([status, stderr]).toEqual([0, '']);
  expect(sandboxPid(root)).toBeUndefined();
  expect(readdirSync(stateDirectory).sort()).toEqual(['.gitignore', 'bin', 'cache', 'kubeconfig']);
  expect(host()).toEqual(before);
});

test('"up" repairs a damaged cluster and keeps its data', async () => {
  const up = (flags?: string[]): void => {
    const { status, stderr } = spawnSync('nsenter', cluster('up', flags), options);
    expect([status, stderr]).toEqual([0, '']);
  };
  const kubectl = (...args: readonly string[]): string => {
    const env = { ...process.env, KUBECONFIG: path.join(stateDirectory, 'kubeconfig') };
    return spawnSync('nsenter', onHost('kubectl', ...args), { env, encoding: 'utf8' }).stdout;
  };
  up([]);
  expect(kubectl('create', 'configmap', 'kept')).toBe('configmap/kept created\n');
  // This also kills the supervisor, whose command line names its service.
  await driver
    .nodes()
    .find(({ name }) => name === 'w1-k8s')
    ?.exec(['pkill', '-f', 'kubelet']);
  up([]);
  // The nodes reboot to get outbound access.
  up();
  expect(existsSync(path.join(root, 'uplink.pid'))).toBe(true);
  const files = ['pid', 'uplink.pid', 'nodes/m-k8s/pid', 'nodes/w1-k8s/pid'].map((name) => path.join(root, name));
  const stopped = spawnSync('nsenter', cluster('stop'), options);
  expect([stopped.status, stopped.stderr]).toEqual([0, '']);
  expect(sandboxPid(root)).toBeUndefined();
  // Simulates a reboot, after which the PID files name unrelated processes.
  const unrelated = spawn('sleep', ['1000'], { argv0: 'slirp4netns', stdio: 'ignore' });
  for (const file of files) writeFileSync(file, `${unrelated.pid}\n`);
  up([]);
  expect(unrelated.exitCode ?? unrelated.signalCode).toBeNull();
  unrelated.kill();
  expect(kubectl('get', 'configmap', 'kept', '-o', 'name')).toBe('configmap/kept\n');
  spawnSync('nsenter', cluster('delete'));
}, 600_000);
