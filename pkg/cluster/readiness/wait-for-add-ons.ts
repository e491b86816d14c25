/** An upgrade changes the templates of the add-ons, whose controllers then replace the pods one by one. */
import { isPodReady } from '../../api/pod.ts';
import type { Clock } from '../../base/clock.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { daemonSets, pods } from '../../client/resources.ts';
import type { DaemonSet } from '../../generated/types/apps-v1.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { poll } from '../host/poll.ts';
import { isOfOtherBuild, isOfThisBuild } from '../../kubeadm/plan/image-builds.ts';

type Lister = Pick<ApiClient, 'list'>;

const namespaces = ['kube-system', 'local-path-storage'];
const rolloutMsMax = 120_000;
const pollMs = 200;

/** A pod that is not running may be waiting for the user's pod network. */
function isInRollout(pod: Pod): boolean {
  const ownerKind = pod.metadata.ownerReferences?.[0]?.kind;
  if (ownerKind !== 'ReplicaSet' && ownerKind !== 'DaemonSet') return false;
  if (pod.status?.phase !== 'Running') return false;
  const image = pod.spec.containers[0]?.image ?? '';
  return isOfOtherBuild(image) || (isOfThisBuild(image) && !isPodReady(pod));
}

/** A DaemonSet deletes a pod before it creates the next one. */
function lacksPods({ spec, status }: DaemonSet): boolean {
  if (!isOfThisBuild(spec.template.spec?.containers[0]?.image ?? '')) return false;
  return (status?.numberReady ?? 0) < (status?.desiredNumberScheduled ?? 0);
}

async function listRollouts(client: Lister, namespace: string): Promise<readonly string[]> {
  const podList = await client.list(pods, { namespace });
  const daemonSetList = await client.list(daemonSets, { namespace });
  return [
    ...podList.items.filter(isInRollout).map(({ metadata }) => `pod ${namespace}/${metadata.name}`),
    ...daemonSetList.items.filter(lacksPods).map(({ metadata }) => `daemonset ${namespace}/${metadata.name}`),
  ];
}

/** Waits until the add-ons run only this build. Returns those that did not get there. */
export async function waitForAddOnRollouts(client: Lister, clock: Clock): Promise<readonly string[]> {
  let rollouts: readonly string[] = [];
  const areFinished = async (): Promise<boolean> => {
    const lists = namespaces.map((namespace) => listRollouts(client, namespace).catch(() => [`pods in ${namespace}`]));
    rollouts = (await Promise.all(lists)).flat();
    return rollouts.length === 0;
  };
  await poll(areFinished, rolloutMsMax, pollMs, clock);
  return rollouts;
}
