import { mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import type { Container } from 'dockerode';
import { errorMessage } from '../../base/errors.ts';
import { defaultNodeName, logFile } from '../../cluster-model/config/quick-node.ts';
import type { CommandResult } from '../../cluster-model/contracts/node.ts';
import { execCommand } from '../drivers/docker/container-exec.ts';
import { exportLogs } from '../operations/export-logs.ts';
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

/** Exports the logs of a node that is a container, and returns the failures. The container may have exited. */
export async function exportContainerLogs(container: Container, directory: string): Promise<readonly string[]> {
  const { Args: args, State: state } = await container.inspect();
  const name = lastFlagValue(args, 'node-name') ?? defaultNodeName;
  const exec = (command: readonly string[]): Promise<CommandResult> =>
    execCommand(container, command).catch((err: unknown) => ({ code: 1, stdout: '', stderr: errorMessage(err) }));
  const problems = await exportLogs(
    { nodes: [{ name, isUp: state.Running, exec }], kubectl: (words) => exec(['kubectl', ...words]) },
    directory,
  );
  try {
    // The cluster's process writes to the container's output, and not to the file that other nodes have.
    const output = await container.logs({ stdout: true, stderr: true, tail: outputLinesMax });
    await mkdir(path.join(directory, name), { recursive: true });
    await writeFile(path.join(directory, name, path.basename(logFile)), Buffer.concat([...outputFrames(output)]));
    return problems;
  } catch (err) {
    return [...problems, `${name}: cannot read the container's output: ${errorMessage(err)}`];
  }
}
