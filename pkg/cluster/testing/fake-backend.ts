import type { BackendContext, ClusterBackend, ClusterHost, StartedCluster } from '../drivers/backend.ts';
import { forwardingService } from '../service/cluster-service.ts';
import { Progress } from '../model/contracts/progress.ts';
import { FakeNode } from './fake-node.ts';
import type { ClusterSpec } from '../model/settings/cluster-spec.ts';
import { completeSpec } from '../model/settings/resolve.ts';
import { recordVersion, type ClusterRecord } from '../model/state/formats.ts';
import { ownRelease } from '../migrations/release.ts';

/** Returns a host that prints nothing, and whose clusters have these back ends. */
export function quietHost(
  backendOf: (context: BackendContext) => ClusterBackend | Promise<ClusterBackend>,
  changes: Partial<ClusterHost> = {},
): ClusterHost {
  const quiet = (): void => undefined;
  const progress = new Progress(quiet, () => 0, false);
  const paths = { deployDirectory: '', bundle: '' };
  return { ...paths, backendOf: async (context) => backendOf(context), env: {}, progress, print: quiet, ...changes };
}

/** Returns the record of a cluster that this release has created. */
export function ownRecord(spec: ClusterSpec, isComplete = true): ClusterRecord {
  return { version: recordVersion, ...ownRelease, spec: completeSpec(spec), isComplete };
}

/** Returns what a back end reports after it has started a cluster with the wanted settings. */
export function startedCluster({ spec }: BackendContext): StartedCluster {
  return { nodes: [new FakeNode('m-k8s')], actual: {}, versions: { kubernetesVersion: spec.kubernetesVersion } };
}

/** Returns a back end that only notes in `states` whether the cluster of each state directory is running. */
export function fakeBackend(context: BackendContext, states: Map<string, 'running' | 'stopped'>): ClusterBackend {
  const { stateDirectory } = context;
  return {
    status: async () => {
      const state = states.get(stateDirectory) ?? 'none';
      return { state, nodes: state === 'running' ? [new FakeNode('m-k8s')] : [] };
    },
    publishedPorts: () => [],
    check: async () => [],
    start: async () => {
      states.set(stateDirectory, 'running');
      return startedCluster(context);
    },
    stop: async (force) => {
      states.set(stateDirectory, 'stopped');
      return { isInterrupted: false, isForced: force };
    },
    delete: async () => void states.delete(stateDirectory),
    upgrade: (kubernetesVersion) => context.versions.write({ kubernetesVersion }),
    connect: async () => forwardingService(async () => []),
  };
}
