/** A row of `coxswain list`. */
import { aboutCluster, advice, type Advice, coxswain } from '../../base/advice.ts';
import { errorMessage } from '../../base/errors.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import { lockHolder } from '../model/state/cluster-lock.ts';
import { LocalCluster } from '../cluster.ts';
import { recordedServer } from '../contexts/cluster-context.ts';
import { selectorOf, type ClusterLocation } from '../directories.ts';
import type { ClusterHost } from '../drivers/backend.ts';
import { isOwnRelease } from '../migrations/release.ts';

export interface ClusterSummary {
  /** For a cluster without a name, this is its directory. Commands accept either. */
  readonly name: string;
  readonly stateDirectory: string;
  readonly status: 'Running' | 'Degraded' | 'Stopped' | 'Creating' | 'Incomplete' | 'Unknown';
  readonly driver?: string;
  readonly kubernetesVersion?: KubernetesVersion;
  /** The target of an unfinished upgrade or downgrade. */
  readonly upgradingTo?: KubernetesVersion;
  readonly nodesUp?: number;
  readonly nodes?: number;
  readonly server?: string;
  /** Why the status is unknown, or what is wrong although the nodes run. */
  readonly error?: Advice;
}

type ClusterFacts = Omit<ClusterSummary, 'name' | 'stateDirectory'>;

async function readFacts(location: ClusterLocation, host: ClusterHost): Promise<ClusterFacts> {
  const cluster = new LocalCluster(location.stateDirectory, host);
  const { record, spec } = cluster;
  const { nodes, exited = [] } = await cluster.statusOfAnyRelease();
  const nodesUp = nodes.filter(({ isUp }) => isUp).length;
  const unfinished = lockHolder(cluster.stateDirectory) === undefined ? 'Incomplete' : 'Creating';
  const finished = nodesUp === 0 ? 'Stopped' : nodesUp < nodes.length || exited.length > 0 ? 'Degraded' : 'Running';
  const server = recordedServer(record);
  const start = aboutCluster(selectorOf(location), coxswain('start'));
  const upgrade = aboutCluster(selectorOf(location), coxswain('upgrade'));
  const needsUpgrade = nodesUp > 0 && record !== undefined && !isOwnRelease(record);
  return {
    status: record?.isComplete === true ? finished : unfinished,
    driver: spec.driver,
    kubernetesVersion: spec.kubernetesVersion,
    ...(record?.upgradingTo !== undefined && { upgradingTo: record.upgradingTo }),
    ...(nodes.length > 0 && { nodesUp, nodes: nodes.length }),
    ...(server !== undefined && { server }),
    ...(exited.length > 0 && { error: advice`${exited.join(' and ')} exited; run ${start}` }),
    ...(needsUpgrade && { error: advice`it runs another release of Coxswain; run ${upgrade}` }),
  };
}

/** Never rejects, so that one damaged cluster does not hide the others. */
export async function summarize(location: ClusterLocation, host: ClusterHost): Promise<ClusterSummary> {
  const { stateDirectory, name = stateDirectory } = location;
  const facts = await readFacts(location, host).catch(
    (err: unknown): ClusterFacts => ({ status: 'Unknown', error: errorMessage(err) }),
  );
  return { name, stateDirectory, ...facts };
}
