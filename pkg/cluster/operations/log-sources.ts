import { builtInKubectl } from '../host/built-in-kubectl.ts';
import { readConnection } from '../host/connection.ts';
import { readClusterSecrets } from '../../tools/recording/record-on-failure.ts';
import type { LogSources } from './export-logs.ts';

/** Returns what `exportLogs` needs for a cluster in a state directory. */
export async function logSources(
  stateDirectory: string,
  nodes: LogSources['nodes'],
  bundle: string,
): Promise<LogSources> {
  const secrets = await readClusterSecrets(() => readConnection(stateDirectory));
  return { stateDirectory, nodes, kubectl: builtInKubectl({ bundle, stateDirectory }), secrets };
}
