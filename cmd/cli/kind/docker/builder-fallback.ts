/** Sends Docker's image commands to the builder of the current cluster. The script has found no engine. */
import { clusterTitle } from '../../../../pkg/cluster/directories.ts';
import { hasCluster } from '../../../../pkg/cluster/model/state/cluster-record.ts';
import { selectCluster } from '../../../../pkg/cluster/select.ts';
import { builderVariables } from '../../docker-env.ts';
import type { Session } from '../../session.ts';
import { realDocker } from '../install.ts';
import { EngineCommand } from './engine-command.ts';

/** Returns the exit code. Without a cluster, the host's client `file` gets the command, because a few need no engine. */
export async function runOnBuilder(file: string, argv: readonly string[], session: Session): Promise<number> {
  const clusters = session.clusters();
  const location = selectCluster(clusters);
  if (!hasCluster(location.stateDirectory)) {
    const exitCode = await new EngineCommand(file).attach(argv);
    if (exitCode !== 0) session.print('No container engine responds. Create a cluster first, to use its builder.');
    return exitCode;
  }
  session.print(`No container engine responds. Using the builder of ${clusterTitle(location)}.`);
  session.select(location);
  const variables = await builderVariables(clusters.open(location.stateDirectory), clusters.host, session);
  const env = { ...process.env, ...variables };
  return new EngineCommand(await realDocker(env['PATH'])).attach(argv, env);
}
