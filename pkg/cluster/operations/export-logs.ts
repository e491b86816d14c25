import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { errorMessage } from '../../base/errors.ts';
import type { CommandResult, ClusterNode } from '../model/contracts/node.ts';
import { hostnameOfNode } from '../model/contracts/topology.ts';
import { sandboxOf, sandboxLog, sandboxLogs } from '../model/state/layout.ts';
import type { SecretValues } from '../../tools/history/secret-values.ts';
import { openLogDirectory } from './log-directory.ts';
import { redactLog } from './redact-log.ts';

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

/** These list only names and states. A Secret often has such a name, as the user or the host of a database. */
const listings = /(^|[/\\])(pods|containers)\.txt$/;

const hostDirectory = 'host';

interface LoggingNode extends Pick<ClusterNode, 'name' | 'hostname' | 'isUp' | 'exec'> {
  /** Reads a log that is not on the node's disk, and that is there even if the node is stopped. */
  readonly output?: { readonly name: string; read(): Promise<string> };
}

export interface LogSources {
  /** Absent for a node that is a container. */
  readonly stateDirectory?: string;
  readonly nodes: readonly LoggingNode[];
  readonly kubectl: (args: readonly string[]) => Promise<CommandResult>;
  /** The values to hide. Undefined if the API server has not provided them. */
  readonly secrets: SecretValues | undefined;
}

/**
 * Writes NODE/SERVICE.log, NODE/pods/NAMESPACE_POD_UID/CONTAINER/N.log and some kubectl reports to a directory. The
 * cluster is often broken, so it collects what it can and returns the failures.
 */
export async function exportLogs(
  { stateDirectory, nodes, kubectl, secrets }: LogSources,
  directory: string,
): Promise<readonly string[]> {
  const write = await openLogDirectory(directory, [
    hostDirectory,
    ...nodes.map(hostnameOfNode),
    ...Object.keys(reports),
  ]);
  const problems = secrets === undefined ? ['cannot read the Secrets, so the logs may contain their values'] : [];
  const saveText = (name: string, text: string): Promise<void> =>
    write(name, secrets === undefined || listings.test(name) ? [text] : redactLog(text, secrets));
  const save = (name: string, { stdout, stderr }: CommandResult): Promise<void> => saveText(name, stdout + stderr);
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
  // The logs of the namespaces driver's own processes: the port forwarder, the registry and outbound networking.
  const hostLogs =
    stateDirectory === undefined ? [] : sandboxLogs.map((name) => sandboxLog(sandboxOf(stateDirectory), name));
  for (const file of hostLogs.flatMap((log) => [log, `${log}.1`])) {
    if (existsSync(file)) await saveText(path.join(hostDirectory, path.basename(file)), await readFile(file, 'utf8'));
  }
  for (const node of nodes) {
    const hostname = hostnameOfNode(node);
    const note = (err: unknown): void => void problems.push(`${hostname}: ${errorMessage(err)}`);
    await ofNode(node).catch(note);
    const { output } = node;
    await output
      ?.read()
      .then((text) => saveText(path.join(hostname, output.name), text))
      .catch(note);
  }
  for (const [name, args] of Object.entries(reports)) {
    const result = await kubectl([...args, '--request-timeout=10s']);
    await save(name, result);
    if (result.code !== 0) return [...problems, `kubectl ${args.join(' ')}: ${result.stderr.trim()}`];
  }
  return problems;
}
