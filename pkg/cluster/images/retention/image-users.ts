/** Finds the pods that need an image, and the workloads that will create such pods. */
import { attempt } from '../../../base/errors.ts';
import type { ApiClient } from '../../../client/api-client.ts';
import type { ApiObject, Resource } from '../../../client/resource.ts';
import {
  controllerRevisions,
  cronJobs,
  daemonSets,
  deployments,
  jobs,
  pods,
  replicaSets,
  replicationControllers,
  statefulSets,
} from '../../../client/resources.ts';
import type { ControllerRevision, StatefulSet } from '../../../generated/types/apps-v1.ts';
import type { PodSpec } from '../../../generated/types/core-v1.ts';

export interface ImageUser {
  /** The image as the object names it. */
  readonly image: string;
  /** Such as "Pod default/web". */
  readonly object: string;
  /** Whether the object is a pod that has neither ended nor been deleted. */
  readonly isActivePod: boolean;
}

const pageSize = 200;
const deadlineMs = 10_000;

function imagesOfSpec(spec: PodSpec | undefined): readonly string[] {
  const { initContainers = [], containers = [], ephemeralContainers = [], volumes = [] } = spec ?? {};
  return [
    ...[...initContainers, ...containers, ...ephemeralContainers].flatMap(({ image }) => image ?? []),
    ...volumes.flatMap(({ image }) => image?.reference ?? []),
  ];
}

/** A resource whose objects name images. */
export interface UserKind {
  readonly resource: Resource<ApiObject>;
  users(object: ApiObject): readonly ImageUser[];
}

/** `podSpec` returns undefined for an object that needs no images any more. */
function userKind<T extends ApiObject>(resource: Resource<T>, podSpec: (object: T) => PodSpec | undefined): UserKind {
  return {
    resource,
    users(item: T) {
      const { namespace, name, deletionTimestamp } = item.metadata;
      const object = `${resource.kind} ${namespace}/${name}`;
      const isActivePod = resource.kind === 'Pod' && deletionTimestamp === undefined;
      return imagesOfSpec(podSpec(item)).map((image) => ({ image, object, isActivePod }));
    },
  };
}

/** A StatefulSet or a DaemonSet stores a patch with its template. Other controllers can store any value. */
function revisionPodSpec({ data }: ControllerRevision): PodSpec | undefined {
  const spec = (data as Partial<StatefulSet> | undefined)?.spec?.template?.spec;
  const isValid = attempt(() => imagesOfSpec(spec).every((image) => typeof image === 'string'));
  return isValid === true ? spec : undefined;
}

/** Workloads count because they can be without a pod for a while, as a CronJob is between its runs. */
export const userKinds: readonly UserKind[] = [
  userKind(pods, ({ spec, status }) =>
    status?.phase === 'Succeeded' || status?.phase === 'Failed' ? undefined : spec,
  ),
  userKind(deployments, ({ spec }) => spec?.template?.spec),
  userKind(statefulSets, ({ spec }) => spec?.template?.spec),
  userKind(daemonSets, ({ spec }) => spec?.template?.spec),
  userKind(replicationControllers, ({ spec }) => spec?.template?.spec),
  // These two have the former revisions, to which `kubectl rollout undo` returns.
  userKind(replicaSets, ({ spec }) => spec?.template?.spec),
  userKind(controllerRevisions, revisionPodSpec),
  userKind(cronJobs, ({ spec }) => spec?.jobTemplate?.spec?.template?.spec),
  userKind(jobs, ({ spec, status }) => {
    const hasEnded = status?.conditions?.some(({ type }) => type === 'Complete' || type === 'Failed');
    return hasEnded === true ? undefined : spec?.template?.spec;
  }),
];

async function listUsersOfKind(client: ApiClient, kind: UserKind): Promise<readonly ImageUser[]> {
  const users: ImageUser[] = [];
  let next: string | undefined;
  do {
    const page = await client.list(kind.resource, { limit: pageSize, continue: next }, { deadlineMs });
    users.push(...page.items.flatMap((item) => kind.users(item)));
    next = page.continue;
  } while (next !== undefined && next !== '');
  return users;
}

export async function listImageUsers(client: ApiClient): Promise<readonly ImageUser[]> {
  return (await Promise.all(userKinds.map((kind) => listUsersOfKind(client, kind)))).flat();
}
