import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import path from 'node:path';
import { openBackend } from '../../../pkg/cluster/drivers/drivers.ts';
import { NamespaceDriver } from '../../../pkg/cluster/drivers/namespaces/namespace-driver.ts';
import type { NamespaceNode } from '../../../pkg/cluster/drivers/namespaces/namespace-node.ts';
import type { CommandResult } from '../../../pkg/cluster/model/contracts/node.ts';
import { runCommand } from '../../../pkg/cluster/host/run-command.ts';
import { LocalCluster } from '../../../pkg/cluster/cluster.ts';
import { quietHost } from '../../../pkg/cluster/testing/fake-backend.ts';
import { until } from '../../../pkg/base/testing/until.ts';

export const repository = path.resolve(import.meta.dirname, '../../..');
/** The soak test, the startup benchmark and the stage cluster-sample set TEST_CLUSTER_DIR to use another cluster. */
export const stateDirectory = process.env['TEST_CLUSTER_DIR'] || path.join(repository, '.coxswain');
export const kubeconfig = path.join(stateDirectory, 'kubeconfig');

const requested = { driver: 'namespaces', apiPort: Number(process.env['TEST_CLUSTER_PORT'] || 6443) } as const;

export const driver = new NamespaceDriver({
  stateDirectory,
  deployDirectory: path.join(repository, 'deploy'),
  bundle: path.join(repository, 'dist/coxswain.cjs'),
  spec: new LocalCluster(stateDirectory, quietHost(openBackend), requested).spec,
});

/** The command of `make up`. */
export const up = ['create', '--reuse', '--preset=tutorial'] as const;

/** Does what `make up` or `make down` does. Throws with its full error output if it fails. */
export function runCluster(command: 'up' | 'down', ...flags: readonly string[]): void {
  const words = command === 'up' ? [...up, `--api-port=${driver.hostPort}`] : ['delete'];
  const args = ['dist/coxswain.cjs', ...words, `--state-dir=${stateDirectory}`, ...flags];
  const { status, signal, stderr } = spawnSync(process.execPath, args, {
    cwd: repository,
    stdio: ['ignore', 'inherit', 'pipe'],
    encoding: 'utf8',
  });
  process.stderr.write(stderr);
  if (status !== 0) throw new Error(`"coxswain ${words[0]}" exited with code ${status ?? signal}: ${stderr}`);
}

export function clusterNode(name: string): NamespaceNode {
  const found = driver.nodes().find((row) => row.name === name);
  if (found === undefined) throw new Error(`the cluster has no running node ${name}`);
  return found;
}

/** Runs the host's kubectl through the forwarded port. Does not throw if kubectl fails. */
export function tryKubectl(args: readonly string[], input?: string): Promise<CommandResult> {
  return runCommand('kubectl', args, { env: { KUBECONFIG: kubeconfig }, ...(input !== undefined && { input }) });
}

/** Returns the output of kubectl; throws with its error output when it fails. */
export async function kubectl(...args: readonly string[]): Promise<string> {
  const result = await tryKubectl(args);
  if (result.code !== 0)
    throw new Error(`kubectl ${args.join(' ')} exited with code ${result.code}: ${result.stderr}${result.stdout}`);
  return result.stdout;
}

export async function apply(manifest: string): Promise<string> {
  const result = await tryKubectl(['apply', '-f', '-'], manifest);
  if (result.code !== 0) throw new Error(`kubectl apply exited with code ${result.code}: ${result.stderr}`);
  return result.stdout;
}

export async function json<T>(...args: readonly string[]): Promise<T> {
  return JSON.parse(await kubectl(...args, '-o', 'json')) as T;
}

/** Creates a namespace and waits for its default ServiceAccount, without which the API server rejects pods. */
export async function createNamespace(name: string): Promise<void> {
  await kubectl('create', 'namespace', name);
  await kubectl('wait', '--for=create', 'serviceaccount/default', `--namespace=${name}`, '--timeout=120s');
}

/** Calls `check` until its result satisfies the condition. On timeout, throws with `summarize` of the last result. */
export async function eventually<T>(
  what: string,
  check: () => Promise<T>,
  satisfied: (result: T) => boolean,
  timeoutMs = 120_000,
  summarize: (result: T) => unknown = (result) => result,
): Promise<T> {
  let last: { readonly result: T } | undefined;
  const probe = async () => {
    last = { result: await check() };
    return satisfied(last.result) && last;
  };
  const details = (): string =>
    `last result: ${(last && JSON.stringify(summarize(last.result), undefined, 1)?.slice(0, 4000)) ?? 'none'}`;
  return (await until(what, probe, { timeoutMs, intervalMs: 250, retriesErrors: true, details })).result;
}

export interface PodRow {
  readonly metadata: {
    readonly name: string;
    readonly uid: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly deletionTimestamp?: string;
  };
  readonly spec: { readonly nodeName?: string; readonly containers: readonly { readonly image: string }[] };
  readonly status: {
    readonly phase?: string;
    readonly podIP?: string;
    readonly conditions?: readonly { readonly type: string; readonly status: string }[];
    readonly containerStatuses?: readonly {
      readonly name: string;
      readonly restartCount: number;
      readonly containerID?: string;
      readonly ready: boolean;
      readonly state?: { readonly waiting?: { readonly reason: string } };
    }[];
  };
}

export async function pods(selector: string, namespace = 'default'): Promise<readonly PodRow[]> {
  return (await json<{ readonly items: readonly PodRow[] }>('get', 'pods', '-n', namespace, '-l', selector)).items;
}

export function isReady(pod: PodRow): boolean {
  return (
    pod.metadata.deletionTimestamp === undefined &&
    pod.status.conditions?.some((row) => row.type === 'Ready' && row.status === 'True') === true
  );
}

export function readyPods(
  selector: string,
  count: number,
  namespace = 'default',
  timeoutMs = 120_000,
): Promise<readonly PodRow[]> {
  return eventually(
    `${count} ready pods of ${selector}`,
    () => pods(selector, namespace),
    (rows) => rows.length === count && rows.every(isReady),
    timeoutMs,
    // Only the status shows why a pod is not ready.
    (rows) => rows.map(({ metadata, spec, status }) => ({ name: metadata.name, node: spec.nodeName, ...status })),
  );
}

/** Waits until a node is Ready. On timeout, throws with the last log lines of its kubelet and container runtime. */
export async function readyNode(name: string, timeoutMs = 120_000): Promise<void> {
  try {
    await eventually(
      `${name} is Ready`,
      () => kubectl('get', 'node', name, '-o', 'jsonpath={.status.conditions[?(@.type=="Ready")]}'),
      (text) => text.includes('"status":"True"'),
      timeoutMs,
    );
  } catch (err) {
    const { stdout } = await clusterNode(name).exec([
      'tail',
      '-n',
      '10',
      '/var/log/kubelet.log',
      '/var/log/containerd.log',
    ]);
    throw new Error(`${(err as Error).message}\n${stdout}`, { cause: err });
  }
}

/** Runs curl on a node, because cluster addresses must never be contacted from the host. */
export async function curl(from: string, url: string, ...flags: readonly string[]): Promise<CommandResult> {
  return clusterNode(from).exec(['curl', '-sS', '--max-time', '5', ...flags, url]);
}

/** Returns the PIDs, in the node's own PID namespace, of the processes whose command line matches. */
async function pidsOf(node: string, pattern: string): Promise<readonly string[]> {
  const { stdout } = await clusterNode(node).exec([
    'sh',
    '-c',
    'for p in /proc/[0-9]*; do c=$(tr "\\0" " " < $p/cmdline 2>/dev/null); case "$c" in *"$0"*) echo "${p#/proc/} $c";; esac; done',
    pattern,
  ]);
  return stdout
    .split('\n')
    .filter((line) => line !== '' && !line.includes('sh -c for p in') && /\.cjs |(containerd|dockerd) /.test(line))
    .map((line) => line.split(' ')[0] as string);
}

/** Kills one process on a node with SIGKILL, and resolves when a new one has replaced it. */
export async function killOne(node: string, pattern: string, timeoutMs?: number): Promise<void> {
  const [found] = await pidsOf(node, pattern);
  if (found === undefined) throw new Error(`no process on ${node} matches "${pattern}"`);
  const { code } = await clusterNode(node).exec(['kill', '-KILL', found]);
  if (code !== 0) throw new Error(`failed to kill process ${found} on ${node}`);
  await eventually(
    `${pattern} on ${node} has a new process`,
    () => pidsOf(node, pattern),
    (now) => now.length > 0 && !now.includes(found),
    timeoutMs,
  );
}

export function isClusterUp(): boolean {
  return existsSync(kubeconfig) && driver.nodes().length > 0;
}
