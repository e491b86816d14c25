import { onDemandAnnotation } from '../../api/on-demand.ts';
import type { JsonObject } from '../../base/json.ts';
import { deployments } from '../../client/resources.ts';
import type { ClusterSession } from './session.ts';

/** Returns the Deployment without replicas, and with the value as its `onDemandAnnotation`. */
export function waitingForFirstUse(deployment: JsonObject, value: string): JsonObject {
  const metadata = { ...(deployment['metadata'] as JsonObject), annotations: { [onDemandAnnotation]: value } };
  return { ...deployment, metadata, spec: { ...(deployment['spec'] as JsonObject), replicas: 0 } };
}

/** Makes the Deployment of an add-on wait for its first use. One that exists already is left as it is. */
export function startingOnDemand(
  session: Pick<ClusterSession, 'find'>,
  objects: readonly JsonObject[],
  value: string,
): Promise<readonly JsonObject[]> {
  const change = async (object: JsonObject): Promise<JsonObject> => {
    const { name, namespace } = object['metadata'] as { readonly name: string; readonly namespace: string };
    const isNew =
      object['kind'] === 'Deployment' && (await session.find(deployments, { name, namespace })) === undefined;
    return isNew ? waitingForFirstUse(object, value) : object;
  };
  return Promise.all(objects.map(change));
}
