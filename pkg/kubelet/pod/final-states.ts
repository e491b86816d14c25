import { isSidecar } from '../../api/pod.ts';
import { afterExit, mayRestartAll } from '../../api/restart-rules.ts';
import type { ContainerStatus, Pod, PodStatus } from '../../generated/types/core-v1.ts';

/**
 * Returns the status that can be written over that of `stored`. Init containers run again in a new sandbox. Unless the
 * restart policy is Always, the API server rejects any status in which they are no longer terminated, so they keep
 * their stored status until they have exited again.
 */
export function withFinalInitStates(stored: Pod, status: PodStatus): PodStatus {
  if (status.initContainerStatuses === undefined || mayRestartAll(stored)) return status;
  const writable = (next: ContainerStatus): ContainerStatus => {
    const container = stored.spec.initContainers?.find(({ name }) => name === next.name);
    const old = stored.status?.initContainerStatuses?.find(({ name }) => name === next.name);
    if (container === undefined || isSidecar(container) || old?.state?.terminated === undefined) return next;
    const isFinal = afterExit(stored, container, old.state.terminated.exitCode ?? 0) === 'stay';
    return isFinal && next.state?.terminated === undefined ? old : next;
  };
  return { ...status, initContainerStatuses: status.initContainerStatuses.map(writable) };
}
