import type { ContainerEventResponse, ContainerEventType } from '../../generated/grpc/cri.ts';
import type { EngineEvent } from './listing.ts';
import type { Runtime } from './runtime.ts';
import { ifFound } from './runtime-error.ts';

const types: Readonly<Record<string, ContainerEventType>> = {
  create: 'CONTAINER_CREATED_EVENT',
  start: 'CONTAINER_STARTED_EVENT',
  die: 'CONTAINER_STOPPED_EVENT',
  destroy: 'CONTAINER_DELETED_EVENT',
};

/** Returns the event with its pod's status, or undefined if CRI has no equivalent event. */
export async function containerEvent(
  { listing, sandboxes, containers }: Runtime,
  event: EngineEvent,
  podOf: Map<string, string>,
): Promise<ContainerEventResponse | undefined> {
  const type = types[event.action];
  if (type === undefined) return undefined;
  for (const { id, record } of await listing.all()) podOf.set(id, record.kind === 'sandbox' ? id : record.sandboxId);
  const pod = podOf.get(event.id) ?? '';
  if (event.action === 'destroy') podOf.delete(event.id);
  const sandbox = (await listing.sandboxes()).find(({ id }) => id === pod);
  const own = (await listing.containers()).filter(({ record }) => record.sandboxId === pod);
  const statuses = await Promise.all(own.map(({ id }) => ifFound(containers.status(id))));
  return {
    container_id: event.id,
    container_event_type: type,
    created_at: event.timeNs,
    ...(sandbox === undefined ? {} : { pod_sandbox_status: sandboxes.statusOf(sandbox) }),
    containers_statuses: statuses.filter((found) => found !== undefined).map(({ status }) => status),
  };
}
