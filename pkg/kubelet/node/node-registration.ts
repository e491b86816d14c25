import { pollDelayMs } from '../../base/backoff.ts';
import { type Clock, sleep } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { JsonObject } from '../../base/json.ts';
import { strategicMergePatchBetween } from '../../api/patch/strategic-diff.ts';
import type { Logger } from '../../base/log.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { hasCode } from '../../client/client-error.ts';
import { csiNodes, nodes } from '../../client/resources.ts';
import type { Node, NodeCondition, NodeStatus, Taint } from '../../generated/types/core-v1.ts';
import { sameJson } from '../../base/same-json.ts';
import { type ExternalCloud, providedIpAnnotation, providedIps, uninitializedTaint } from './external-cloud.ts';

export interface NodeIdentity {
  readonly name: string;
  readonly hostname: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly taints: readonly Taint[];
  readonly providerId: string;
  readonly register: boolean;
  /** Present if a cloud controller manager initializes the node and owns its addresses. */
  readonly externalCloud?: ExternalCloud | undefined;
}

const retryMsFirst = 100;
/** Kept short, because the first node starts the API server itself and should register as soon as it is up. */
const retryMsMax = 500;

/** Registers the node, retrying until it succeeds. Returns the Node object. Rejects only with the signal's reason. */
export async function registerNode(
  client: ApiClient,
  identity: NodeIdentity,
  status: () => NodeStatus,
  deps: { readonly clock: Clock; readonly logger: Logger; readonly signal: AbortSignal },
): Promise<Node> {
  for (let delayMs = retryMsFirst; ; delayMs = Math.min(retryMsMax, delayMs * 2)) {
    const startMs = deps.clock.monotonicMs();
    try {
      return await tryRegister(client, identity, status());
    } catch (err) {
      if (deps.signal.aborted) throw deps.signal.reason;
      deps.logger.debug({ node: identity.name, cause: errorMessage(err) }, 'failed to register node; retrying');
    }
    const tookMs = deps.clock.monotonicMs() - startMs;
    await sleep(deps.clock, Math.max(delayMs, pollDelayMs(tookMs)), { signal: deps.signal });
  }
}

async function tryRegister(client: ApiClient, identity: NodeIdentity, status: NodeStatus): Promise<Node> {
  if (!identity.register) return client.get(nodes, { name: identity.name });
  try {
    const made = await client.create(nodes, newNode(identity, status));
    await client
      .create(csiNodes, {
        apiVersion: 'storage.k8s.io/v1',
        kind: 'CSINode',
        spec: { drivers: [] },
        metadata: {
          name: identity.name,
          ownerReferences: [{ apiVersion: 'v1', kind: 'Node', name: identity.name, uid: made.metadata.uid }],
        },
      } as never)
      .catch(() => undefined);
    return made;
  } catch (err) {
    if (!hasCode(err, 'alreadyExists')) throw err;
    return reconcileMetadata(client, identity, await client.get(nodes, { name: identity.name }));
  }
}

function newNode(identity: NodeIdentity, status: NodeStatus): Node {
  const taints = [...identity.taints, ...(identity.externalCloud === undefined ? [] : [uninitializedTaint])];
  const provided = providedIps(identity.externalCloud);
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: {
      name: identity.name,
      labels: identity.labels,
      annotations: {
        'volumes.kubernetes.io/controller-managed-attach-detach': 'true',
        ...(provided !== undefined && { [providedIpAnnotation]: provided }),
      },
    },
    spec: {
      ...(taints.length === 0 ? {} : { taints }),
      ...(identity.providerId === '' ? {} : { providerID: identity.providerId }),
    },
    status,
  };
}

/** Scheduling labels whose values come from the host. */
const hostLabels = ['kubernetes.io/arch', 'kubernetes.io/os'];

/** Restores the OS and architecture labels of a registered node, and the annotation with its node IPs. */
export async function reconcileHostLabels(client: ApiClient, identity: NodeIdentity, node: Node): Promise<Node> {
  const labels = Object.entries(identity.labels).filter(([key]) => hostLabels.includes(key));
  return reconcileMetadata(client, { ...identity, labels: Object.fromEntries(labels) }, node);
}

/** Updates only our own labels and annotation of an existing node; its taints and all other fields are kept. */
async function reconcileMetadata(client: ApiClient, identity: NodeIdentity, node: Node): Promise<Node> {
  const stale = Object.entries(identity.labels).filter(([key, value]) => node.metadata.labels?.[key] !== value);
  const provided = providedIps(identity.externalCloud);
  const isProvided = node.metadata.annotations?.[providedIpAnnotation] === provided;
  if (stale.length === 0 && isProvided) return node;
  const metadata = {
    labels: Object.fromEntries(stale),
    ...(!isProvided && { annotations: { [providedIpAnnotation]: provided ?? null } }),
  };
  return client.patch(nodes, { name: identity.name }, { type: 'merge', body: { metadata } });
}

/**
 * Returns the strategic merge patch for the node's status, or undefined if only heartbeats differ and none is due.
 * Fields that are undefined in `to` are removed, and fields that it omits are left alone. Conditions and extended
 * resources set by other components are kept, and extended resources count as allocatable.
 */
export function nodeStatusPatch(
  from: NodeStatus | undefined,
  to: NodeStatus,
  heartbeatDue: boolean,
): JsonObject | undefined {
  const wanted: NodeStatus = {
    ...from,
    ...Object.fromEntries(Object.entries(to).map(([field, value]) => [field, stored(value)])),
    capacity: { ...extendedResources(from?.capacity), ...to.capacity },
    allocatable: { ...extendedResources(from?.capacity), ...to.allocatable },
    conditions: withForeign(from?.conditions ?? [], to.conditions ?? []),
  };
  if (!heartbeatDue && sameJson(withoutHeartbeats(from), withoutHeartbeats(wanted))) return undefined;
  return strategicMergePatchBetween((from ?? {}) as JsonObject, wanted, 'io.k8s.api.core.v1.NodeStatus');
}

/** The API server drops empty lists, so sending one would look like a change every time. */
function stored(value: unknown): unknown {
  return Array.isArray(value) && value.length === 0 ? undefined : value;
}

/** Returns the extended resources: their names have a domain other than kubernetes.io. */
export function extendedResources(list: NodeStatus['capacity']): Record<string, string> {
  return Object.fromEntries(
    Object.entries(list ?? {}).filter(
      ([name]) => name.includes('/') && !(name.split('/')[0] as string).endsWith('kubernetes.io'),
    ),
  );
}

/** Keeps the API's order, so that order alone does not cause a patch. */
function withForeign(from: readonly NodeCondition[], to: readonly NodeCondition[]): readonly NodeCondition[] {
  const known = from.map((condition) => to.find(({ type }) => type === condition.type) ?? condition);
  return [...known, ...to.filter(({ type }) => !from.some((condition) => condition.type === type))];
}

function withoutHeartbeats(status: NodeStatus | undefined): unknown {
  return { ...status, conditions: (status?.conditions ?? []).map(({ lastHeartbeatTime: _, ...rest }) => rest) };
}
