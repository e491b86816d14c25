/** `coxswain docker-env`. */
import path from 'node:path';
import { errorMessage } from '../../pkg/base/errors.ts';
import { shellArgument } from '../../pkg/base/shell/quote.ts';
import { buildCacheLimit } from '../../pkg/cluster/builder/build-options.ts';
import { rememberDockerEnv } from '../../pkg/cluster/docker-env-records.ts';
import { LocalCluster } from '../../pkg/cluster/cluster.ts';
import type { ClusterHost } from '../../pkg/cluster/drivers/backend.ts';
import { Progress } from '../../pkg/cluster/model/contracts/progress.ts';
import { activatingVariables } from '../../pkg/cluster/host/docker-env-variables.ts';
import { findExecutables } from '../../pkg/cluster/host/find-executable.ts';
import { runCommand } from '../../pkg/cluster/host/run-command.ts';
import type { CommandLine } from './command-line.ts';
import { assignment, envShells, restoringVariables } from './docker-variables.ts';
import { isOwnScript } from './kind/install.ts';
import { selectCluster } from './select-cluster.ts';
import type { Action, Session } from './session.ts';
import type { Environment } from '../../pkg/cluster/host/host-user.ts';

/** Returns a PATH in which `docker build` uses BuildKit. The script of `kind --install --docker` keeps its place. */
async function pathWithClient(searchPath: string, clientDirectory: string, socket: string): Promise<string> {
  const directories = searchPath.split(path.delimiter);
  for (const docker of findExecutables('docker', searchPath)) {
    if (await isOwnScript(docker).catch(() => true)) {
      continue;
    }
    const env = { DOCKER_HOST: `unix://${socket}` };
    const version = await runCommand(docker, ['buildx', 'version'], { env }).catch(() => undefined);
    // Podman's docker command has this subcommand too, but does not use DOCKER_HOST.
    if (version?.code === 0 && version.stdout.includes('buildx')) {
      return searchPath;
    }
    const position = directories.findIndex((directory) => path.join(directory, 'docker') === docker);
    return directories.toSpliced(position, 0, clientDirectory).join(path.delimiter);
  }
  return [...directories, clientDirectory].join(path.delimiter);
}

/** Opens a cluster's builder, and returns the changes of the variables that point Docker's clients at it. */
export async function builderVariables(
  cluster: LocalCluster,
  host: ClusterHost,
  session: Session,
): Promise<Environment> {
  const cacheBytesMax = buildCacheLimit(host.env);
  const progress = new Progress((text) => process.stderr.write(session.format(text)), undefined, process.stderr.isTTY);
  const { service } = new LocalCluster(cluster.stateDirectory, { ...host, progress }, { driver: cluster.spec.driver });
  const { socket, clientDirectory } = await session.interruptibly(() => service.openBuilder({ cacheBytesMax }));
  // The shell may have the variables of another cluster.
  const original = { ...host.env, ...restoringVariables(host.env) };
  const searchPath = original['PATH'] ?? '';
  const PATH = clientDirectory === undefined ? searchPath : await pathWithClient(searchPath, clientDirectory, socket);
  return { ...activatingVariables(original, socket), ...(PATH !== host.env['PATH'] && { PATH }) };
}

/** A cluster in a directory of the user's choice also works with a read-only home directory. */
async function remember({ stateDirectory, spec }: LocalCluster, { env }: ClusterHost, session: Session): Promise<void> {
  try {
    await rememberDockerEnv({ stateDirectory, driver: spec.driver }, { cacheBytesMax: buildCacheLimit(env) }, env);
  } catch (err) {
    session.warn(`the variables will not outlast this cluster: ${errorMessage(err)}`);
  }
}

async function changedVariables(line: CommandLine, session: Session): Promise<Environment> {
  if (line.boolean('unset') === true) return restoringVariables(process.env);
  const { cluster, host } = selectCluster(line, session, line.args[0]);
  const variables = await builderVariables(cluster, host, session);
  // No later cluster gets the directory of a temporary one.
  if (cluster.record?.owner === undefined) await remember(cluster, host, session);
  return variables;
}

export const dockerEnv: Action = async (line, session) => {
  const userShell = path.basename(process.env['SHELL'] ?? '') === 'fish' ? 'fish' : 'bash';
  const shell = line.choice('shell', envShells) ?? userShell;
  // A shell runs the output.
  session.printsToStandardError = true;
  const variables = await changedVariables(line, session);
  for (const [name, value] of Object.entries(variables)) {
    session.write(`${assignment(shell, name, value)}\n`);
  }
  if (process.stdout.isTTY && shell !== 'none') {
    const command = ['coxswain', ...process.argv.slice(process.argv.indexOf('docker-env'))]
      .map(shellArgument)
      .join(' ');
    session.write(
      `# To apply this to your shell, run: ${shell === 'fish' ? `${command} | source` : `eval "$(${command})"`}\n`,
    );
  }
};
