/** Performs the steps that a user would do with kubectl. Each returns when its effect is complete. */
import { configMaps } from '../../../../pkg/client/resources.ts';
import { finishAll } from '../../../../pkg/cluster/host/in-parallel.ts';
import { type Place, placesWrittenBy, type Workload, workloads } from '../model/places.ts';
import type { ApiStep, Change } from '../model/sequence.ts';
import { visitorName } from './checks.ts';
import { type ClusterApi, eventually } from './cluster-api.ts';
import { configMap, visitorPod } from './manifests.ts';

function changeWords(change: Change): readonly string[] {
  switch (change.action) {
    case 'write':
      return [change.action, change.file, change.text, change.owner, change.mode];
    case 'remove':
      return [change.action, change.file];
    case 'chmod':
      return [change.action, change.owner, change.mode];
  }
}

async function changeFiles(
  api: ClusterApi,
  writer: Place['writer'],
  places: readonly Place[],
  changes: readonly Change[],
): Promise<void> {
  if (places.length === 0) return;
  const mountPaths = places.map(({ mountPath }) => mountPath).join(' ');
  const command = ['/change.sh', mountPaths, ...changes.map((change) => changeWords(change).join(' '))];
  await api.exec(await api.onlyPod(writer), command);
}

/** Returns the ID of the container, if it runs. */
async function runningContainer(api: ClusterApi, app: Place['writer']): Promise<string | undefined> {
  const [container] = (await api.onlyPod(app)).status?.containerStatuses ?? [];
  return container?.state?.running && container.containerID;
}

/** The visitor replaces the previous one, and stays. */
async function startVisitor(api: ClusterApi, name: string, node: string, places: readonly Place[]): Promise<void> {
  await api.deletePods('visitor');
  await api.apply(visitorPod(name, node, places));
  await eventually(`${name} runs`, () => runningContainer(api, 'visitor'));
}

async function replaceContainer(api: ClusterApi, workload: Workload, end: () => Promise<unknown>): Promise<void> {
  const former = await runningContainer(api, workload);
  await end();
  await eventually(`${workload} has a new container`, async () => {
    const container = await runningContainer(api, workload);
    return container !== former && container;
  });
}

export async function performApiStep(
  api: ClusterApi,
  step: ApiStep,
  stepNumber: number,
  dataNode: string,
): Promise<void> {
  switch (step.kind) {
    case 'change-files': {
      const selected = (writer: Place['writer']) =>
        placesWrittenBy(writer).filter(({ name }) => step.places.includes(name));
      if (selected('visitor').length > 0)
        await startVisitor(api, visitorName(stepNumber), dataNode, selected('visitor'));
      const writers = [...workloads, 'visitor'] as const;
      return finishAll(writers.map((writer) => changeFiles(api, writer, selected(writer), step.changes)));
    }
    case 'set-object':
      if (step.value !== null) return api.apply(configMap(step.name, step.value));
      await api.client.deleteCollection(configMaps, {
        namespace: 'default',
        fieldSelector: `metadata.name=${step.name}`,
      });
      return;
    case 'restart-container': {
      const pod = await api.onlyPod(step.workload);
      // The command can end with its container, before it reports success.
      return replaceContainer(api, step.workload, () => Promise.allSettled([api.exec(pod, ['kill', '1'])]));
    }
    case 'replace-pod':
      return replaceContainer(api, step.workload, () => api.deletePods(step.workload));
  }
}
