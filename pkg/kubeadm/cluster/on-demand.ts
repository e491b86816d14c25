import { onDemandAnnotation } from '../../api/on-demand.ts';
import type { JsonObject } from '../../base/json.ts';
import { deployments } from '../../client/resources.ts';
import type { ClusterSession } from './session.ts';

/** Makes the Deployment of an add-on wait for its first use. One that exists already is left as it is. */
export function startingOnDemand(
  session: Pick<ClusterSession, 'find'>,
  objects: readonly JsonObject[],
  value: string,
): Promise<readonly JsonObject[]> {
  const change = async (object: JsonObject): Promise<JsonObject> => {
    const { metadata, spec } = object as { readonly metadata: { name: string; namespace: string }; spec: JsonObject };
    const { name, namespace } = metadata;
    if (object['kind'] !== 'Deployment' || (await session.find(deployments, { name, namespace })) !== undefined)
      return object;
    const annotations = { [onDemandAnnotation]: value };
    return { ...object, metadata: { ...metadata, annotations }, spec: { ...spec, replicas: 0 } };
  };
  return Promise.all(objects.map(change));
}
