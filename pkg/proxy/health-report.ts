import type { IpFamily } from '../base/ip-address.ts';
import type { Node } from '../generated/types/core-v1.ts';

/** Whether the rules of one address family are in the kernel. */
export interface ProxyHealth {
  readonly family: IpFamily;
  /** Undefined until the first rules are written. */
  readonly lastUpdatedMs: number | undefined;
  readonly isHealthy: boolean;
}

/** The taint that the cluster autoscaler puts on a node before removing it. */
const leavingTaint = 'ToBeDeletedByClusterAutoscaler';

/** Whether load balancers should send new connections to the node. */
function isEligible(node: Node | undefined): boolean {
  if (node === undefined || node.metadata.deletionTimestamp !== undefined) return false;
  return !(node.spec.taints ?? []).some(({ key }) => key === leavingTaint);
}

/** Builds the response of /healthz and /livez. /healthz is for load balancers and includes the node's state. */
export function healthReport(
  page: string,
  proxies: readonly ProxyHealth[],
  node: Node | undefined,
  nowMs: number,
): { readonly isHealthy: boolean; readonly body: object } {
  const healthy = proxies.every(({ isHealthy }) => isHealthy);
  const nodeEligible = page === 'livez' ? undefined : isEligible(node);
  const isHealthy = healthy && nodeEligible !== false;
  const time = (ms: number): string => new Date(ms).toISOString();
  const updated = proxies.flatMap(({ family, lastUpdatedMs, isHealthy: its }) =>
    lastUpdatedMs === undefined ? [] : [{ family, lastUpdatedMs, its }],
  );
  return {
    isHealthy,
    body: {
      // Up-to-date rules are reported as just updated.
      lastUpdated: isHealthy
        ? time(nowMs)
        : updated.length === 0
          ? '0001-01-01T00:00:00Z'
          : time(Math.max(...updated.map(({ lastUpdatedMs }) => lastUpdatedMs))),
      currentTime: time(nowMs),
      ...(nodeEligible === undefined ? {} : { nodeEligible }),
      healthy,
      status: Object.fromEntries(
        updated.map(({ family, lastUpdatedMs, its }) => [family, { lastUpdated: time(lastUpdatedMs), healthy: its }]),
      ),
    },
  };
}
