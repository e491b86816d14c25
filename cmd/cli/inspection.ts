/** Commands that inspect or use a running cluster. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { advice, coxswain } from '../../pkg/base/advice.ts';
import { OptionError } from '../../pkg/base/option-error.ts';
import { builtInCommand } from '../../pkg/cluster/host/built-in-kubectl.ts';
import { provideConnectionFile } from '../../pkg/cluster/host/connection.ts';
import { exportLogs } from '../../pkg/cluster/operations/export-logs.ts';
import { logSources } from '../../pkg/cluster/operations/log-sources.ts';
import { isNodeName, runningNode, setNodeLink } from '../../pkg/cluster/operations/running-node.ts';
import { hostPathOf } from '../../pkg/cluster/model/settings/spec-values.ts';
import { ClusterError } from '../../pkg/cluster/model/contracts/cluster-error.ts';
import type { CommandLine } from './command-line.ts';
import { openBrowser } from './open-browser.ts';
import { selectCluster, givenCluster, namesCluster } from './select-cluster.ts';
import { type Action, type Session, shortPath } from './session.ts';
import { kindNameOf } from '../../pkg/cluster/model/contracts/topology.ts';
import type { LocalCluster } from '../../pkg/cluster/cluster.ts';
import { contextNames } from '../../pkg/cluster/contexts/cluster-context.ts';
import { isPath } from '../../pkg/cluster/directories.ts';
import { paddedColumns } from '../../pkg/base/padded-columns.ts';

/** A directory is written so that commands do not take it for a name. */
function listedName(name: string): string {
  if (!isPath(name)) return name;
  const directory = shortPath(name);
  return path.isAbsolute(directory) ? directory : `.${path.sep}${directory}`;
}

export async function list(line: CommandLine, session: Session): Promise<void> {
  const format = line.choice('output', ['json', 'name']);
  const clusters = session.clusters();
  if (format === 'name') return clusters.names().forEach((name) => session.write(`${name}\n`));
  const summaries = await clusters.list();
  const withText = summaries.map(({ error, ...summary }) => ({ ...summary, error: error && session.format(error) }));
  if (format === 'json') return session.write(`${JSON.stringify(withText, undefined, 2)}\n`);
  if (summaries.length === 0) {
    process.stderr.write(session.format(advice`No clusters found. Run ${coxswain('create')} to create one.\n`));
    return;
  }
  const rows = summaries.map(
    ({ name, status, nodes, nodesUp, kubernetesVersion = '-', upgradingTo, driver = '-', server = '-' }) => [
      ...[listedName(name), status, nodes === undefined ? '-' : `${nodesUp}/${nodes}`, driver, server],
      upgradingTo === undefined ? kubernetesVersion : `${kubernetesVersion} -> ${upgradingTo}`,
    ],
  );
  session.write(
    paddedColumns([['NAME', 'STATUS', 'NODES', 'DRIVER', 'API SERVER', 'VERSION'], ...rows], { widthMin: 0 }),
  );
  for (const { name, error } of summaries) if (error !== undefined) session.warn(advice`${name}: ${error}`);
}

export async function kubeconfig(line: CommandLine, session: Session): Promise<void> {
  const selected = selectCluster(line, session, line.args[0], { isQuiet: true });
  const { stateDirectory, clusters } = selected;
  const file = line.text('kubeconfig');
  const server = line.boolean('internal') === true ? selected.cluster.internalServer : undefined;
  if (line.boolean('merge') !== true && file === undefined)
    return session.write(clusters.kubeconfig(stateDirectory, server));
  const files = await clusters.mergeKubeconfig(stateDirectory, file && hostPathOf(file, process.cwd()), server);
  session.print(`The current context of ${files.join(' and ')} is ${contextNames(selected).context}.`);
}

/** As for "docker exec", the name of a node of a kind cluster selects that cluster. */
function clusterOfNode(line: CommandLine, session: Session, node: string): LocalCluster {
  const name = (line.text('name') ?? line.text('state-dir')) === undefined ? kindNameOf(node) : undefined;
  // The output of a command on a node passes through unchanged.
  return selectCluster(line, session, name, { isQuiet: line.passed.length > 0 }).cluster;
}

export async function shell(line: CommandLine, session: Session): Promise<void> {
  const [name = 'm-k8s'] = line.args;
  if (!isNodeName(name))
    throw new OptionError(
      `"${name}" is not a node name such as w1-k8s or kind-worker; use --name to select a cluster, and -- before a command`,
    );
  const node = runningNode(await clusterOfNode(line, session, name).status(), name);
  process.exitCode = await node.shell(line.passed);
}

export async function logs(line: CommandLine, session: Session): Promise<void> {
  const [first, second] = line.args;
  const isName = second !== undefined || (first !== undefined && namesCluster(session.clusters(), first));
  const [name, target] = isName ? [first, second] : [undefined, first];
  const { cluster, host } = selectCluster(line, session, name);
  const { nodes } = await cluster.status();
  if (!nodes.some(({ isUp }) => isUp))
    throw new ClusterError('not-up', 'no node is running', advice`run ${coxswain('start')}`);
  const directory = path.resolve(target ?? mkdtempSync(path.join(tmpdir(), 'coxswain-logs-')));
  const sources = await logSources(cluster.stateDirectory, nodes, host.bundle);
  const problems = await host.progress.phase('logs exported', () => exportLogs(sources, directory));
  for (const problem of problems) session.warn(problem);
  session.print(`Exported logs to ${directory}`);
}

export function setLink(isUp: boolean): Action {
  return async (line, session) => {
    const [node] = line.args;
    if (node === undefined) throw new OptionError('specify a node, such as w1-k8s');
    session.print(await setNodeLink(clusterOfNode(line, session, node), node, isUp));
  };
}

export async function dashboard(line: CommandLine, session: Session): Promise<void> {
  const show = async (url: string): Promise<void> => {
    session.write(`${url}\n`);
    if (line.boolean('open') === true) await openBrowser(url, session);
  };
  const [argument] = line.args;
  const flags = ['kubeconfig', 'context', 'port'].flatMap(
    (name) => line.all(name)?.map((text) => `--${name}=${text}`) ?? [],
  );
  const host = session.host();
  const isRecording =
    argument !== undefined &&
    !namesCluster(session.clusters(), argument) &&
    (argument.includes(path.sep) || (existsSync(argument) && statSync(argument).isFile()));
  const hasConnection = (line.text('kubeconfig') ?? line.text('context')) !== undefined;
  if ((isRecording || hasConnection) && givenCluster(line, isRecording ? undefined : argument) !== undefined) {
    throw new OptionError('select either one of your clusters, or a kubeconfig or a recording');
  }
  if (isRecording) flags.push(argument);
  else if (!hasConnection) {
    const { cluster } = selectCluster(line, session, argument);
    const found = await cluster.status();
    runningNode(found);
    if (found.dashboardUrl !== undefined && flags.length === 0) return show(found.dashboardUrl);
    flags.push(`--kubeconfig=${provideConnectionFile(cluster.stateDirectory)}`);
  }
  const [program, ...args] = builtInCommand(host.bundle, ['dashboard-server', ...flags]);
  const server = spawn(program, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  createInterface({ input: server.stdout }).once('line', (url) => void show(url));
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => server.kill(signal));
  const [code] = (await once(server, 'close')) as [number | null];
  process.exitCode = code ?? 1;
}
