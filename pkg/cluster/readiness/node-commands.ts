import { advice, type Advice, coxswain } from '../../base/advice.ts';
import { errorMessage, isNotFound } from '../../base/errors.ts';
import { ClusterError, type ClusterErrorCode } from '../model/contracts/cluster-error.ts';
import { hostnameOfNode } from '../model/contracts/topology.ts';
import type { ClusterNode } from '../model/contracts/node.ts';
import { untilAborted } from '../../base/signals.ts';

export interface NodeCommandOptions {
  /** The fix to suggest if the command fails. */
  readonly fix: Advice;
  readonly code?: ClusterErrorCode;
  readonly onLine?: ((line: string) => void) | undefined;
  /** Stops waiting for the command, which keeps running on the node. */
  readonly signal?: AbortSignal | undefined;
}

const errorLinesMax = 8;

/** Runs a command on a node and returns its stdout. Throws a ClusterError with its last lines if it fails. */
export async function mustExec(
  node: ClusterNode,
  command: readonly string[],
  { fix, code = 'command-failed', onLine, signal }: NodeCommandOptions,
): Promise<string> {
  const result = await untilAborted(node.exec(command, onLine === undefined ? {} : { onLine }), signal);
  if (result.code === 0) return result.stdout;
  const output = (result.stderr.trim() || result.stdout.trim()).split('\n').slice(-errorLinesMax).join('\n');
  const name = command.slice(0, 2).join(' ');
  throw new ClusterError(code, `${name} on ${hostnameOfNode(node)} exited with code ${result.code}: ${output}`, fix);
}

/** Returns undefined only if the file does not exist. Throws if the file or the node cannot be read. */
export async function readFileIfExists(node: ClusterNode, file: string): Promise<string | undefined> {
  try {
    return await node.readFile(file);
  } catch (cause) {
    if (isNotFound(cause)) return undefined;
    // Drivers that read with cat report no error code. Unlike a failed exec, test exits with 1 and prints nothing.
    const probe = await node.exec(['test', '-e', file]);
    if (probe.code === 1 && probe.stderr.trim() === '') return undefined;
    throw new ClusterError(
      'command-failed',
      `cannot read ${file} on ${hostnameOfNode(node)}: ${errorMessage(cause)}`,
      advice`check the node with ${coxswain('status')}, then run ${coxswain('start')} again`,
      { cause },
    );
  }
}

export async function hasFile(node: ClusterNode, file: string): Promise<boolean> {
  return (await readFileIfExists(node, file)) !== undefined;
}
