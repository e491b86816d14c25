import path from 'node:path';
import type { Container } from 'dockerode';
import { errorMessage } from '../../base/errors.ts';
import { defaultNodeName, logFile } from '../../cluster/model/config/quick-node.ts';
import type { CommandResult } from '../../cluster/model/contracts/node.ts';
import type { SecretValues } from '../../tools/history/secret-values.ts';
import { execCommand } from '../../cluster/drivers/docker/container-exec.ts';
import { exportLogs } from '../../cluster/operations/export-logs.ts';
import { lastFlagValue } from './container-flags.ts';

const outputLinesMax = 100_000;
const frameHeaderBytes = 8;

/** The engine sends each piece of output after a header, which ends with the length of the piece. */
function* outputFrames(log: Buffer): Generator<Buffer> {
  for (let start = frameHeaderBytes; start <= log.length;) {
    const end = start + log.readUInt32BE(start - 4);
    yield log.subarray(start, end);
    start = end + frameHeaderBytes;
  }
}

async function readOutput(container: Container): Promise<string> {
  try {
    const output = await container.logs({ stdout: true, stderr: true, tail: outputLinesMax });
    return Buffer.concat([...outputFrames(output)]).toString();
  } catch (cause) {
    throw new Error(`cannot read the container's output: ${errorMessage(cause)}`, { cause });
  }
}

/** Exports the logs of a node that is a container, and returns the failures. The container may have exited. */
export async function exportContainerLogs(
  container: Container,
  secrets: SecretValues | undefined,
  directory: string,
): Promise<readonly string[]> {
  const { Args: args, State: state } = await container.inspect();
  const name = lastFlagValue(args, 'node-name') ?? defaultNodeName;
  const exec = (command: readonly string[]): Promise<CommandResult> =>
    execCommand(container, command).catch((err: unknown) => ({ code: 1, stdout: '', stderr: errorMessage(err) }));
  // The cluster's process writes to the container's output, and not to the file that other nodes have.
  const node = {
    name,
    isUp: state.Running,
    exec,
    output: { name: path.basename(logFile), read: () => readOutput(container) },
  };
  return exportLogs({ nodes: [node], kubectl: (words) => exec(['kubectl', ...words]), secrets }, directory);
}
