import { existsSync } from 'node:fs';
import { cp, mkdir, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { errorMessage } from '../../base/errors.ts';
import type { CommandResult, ClusterNode } from '../../cluster-model/contracts/node.ts';
import { hostnameOfNode } from '../../cluster-model/contracts/topology.ts';
import { sandboxOf, sandboxLog, sandboxLogs } from '../../cluster-model/state/layout.ts';

/** Longer logs are truncated at the start. Only one file is in memory at a time. */
const logBytesMax = 32 * 2 ** 20;

/** Uses only options that the BusyBox of Docker nodes has too. */
const listLogs = ['find', '-L', '/var/log', '-maxdepth', '4', '-type', 'f'];
/** The logs of the node's services, and those of its containers. */
const logFile = /^\/var\/log\/([^/]*\.log(\.1)?|pods\/[^/]*\/[^/]*\/[^/]*)$/;

const reports: Readonly<Record<string, readonly string[]>> = {
  'nodes.txt': ['describe', 'nodes'],
  'pods.txt': ['get', 'pods', '--all-namespaces', '--output=wide'],
  'events.txt': ['get', 'events', '--all-namespaces'],
};

type LoggingNode = Pick<ClusterNode, 'name' | 'hostname' | 'isUp' | 'exec'>;

export interface LogSources {
  /** Absent for a node that is a container. */
  readonly stateDirectory?: string;
  readonly nodes: readonly LoggingNode[];
  readonly kubectl: (args: readonly string[]) => Promise<CommandResult>;
}

/**
 * Writes NODE/SERVICE.log, NODE/pods/NAMESPACE_POD_UID/CONTAINER/N.log and some kubectl reports to a directory. The
 * cluster is often broken, so it collects what it can and returns the failures.
 */
export async function exportLogs(
  { stateDirectory, nodes, kubectl }: LogSources,
  directory: string,
): Promise<readonly string[]> {
  const problems: string[] = [];
  const save = async (name: string, { stdout, stderr }: CommandResult): Promise<void> => {
    const file = path.join(directory, name);
    await mkdir(path.dirname(file), { recursive: true });
    // A link with this name is replaced, so that the file behind it stays.
    await rm(file, { force: true });
    await writeFile(file, stdout + stderr, { flag: 'wx' });
  };
  const ofNode = async (node: LoggingNode): Promise<void> => {
    if (!node.isUp) throw new Error('the node is stopped');
    const listed = await node.exec(listLogs);
    if (listed.code !== 0) problems.push(`${hostnameOfNode(node)}: cannot list all logs: ${listed.stderr.trim()}`);
    const files = listed.stdout.split('\n');
    for (const file of files.filter((name) => logFile.test(name) && path.posix.normalize(name) === name))
      await save(
        path.join(hostnameOfNode(node), file.slice('/var/log/'.length)),
        await node.exec(['tail', '-c', String(logBytesMax), file]),
      );
    await save(path.join(hostnameOfNode(node), 'containers.txt'), await node.exec(['crictl', 'ps', '--all']));
  };
  await mkdir(directory, { recursive: true, mode: 0o700 });
  // The logs of the namespaces driver's own processes: the port forwarder, the registry and outbound networking.
  const hostLogs =
    stateDirectory === undefined ? [] : sandboxLogs.map((name) => sandboxLog(sandboxOf(stateDirectory), name));
  for (const file of hostLogs.flatMap((log) => [log, `${log}.1`]))
    if (existsSync(file)) await cp(file, path.join(directory, 'host', path.basename(file)));
  for (const node of nodes)
    await ofNode(node).catch((err: unknown) => problems.push(`${hostnameOfNode(node)}: ${errorMessage(err)}`));
  for (const [name, args] of Object.entries(reports)) {
    const result = await kubectl([...args, '--request-timeout=10s']);
    await save(name, result);
    if (result.code !== 0) return [...problems, `kubectl ${args.join(' ')}: ${result.stderr.trim()}`];
  }
  return problems;
}
