import type { ApiClient } from '../../../client/api-client.ts';
import { hasCode } from '../../../client/client-error.ts';
import type { CustomResourceDefinition } from '../../../generated/types/apiextensions-v1.ts';
import { type StoreChange, typedObject } from '../../../cluster/checkpoint/stored/object-store.ts';

/** Whether the API server's discovery already shows that a CRD was written or deleted. */
export async function isInDiscovery(client: Pick<ApiClient, 'raw'>, { type, entry }: StoreChange): Promise<boolean> {
  const definition = typedObject<CustomResourceDefinition>(entry);
  const version = definition?.spec.versions.find(({ served }) => served);
  const established = definition?.status?.conditions?.find((condition) => condition.type === 'Established');
  if (definition === undefined || version === undefined || established?.status !== 'True') return true;
  if (definition.metadata.deletionTimestamp !== undefined && type === 'put') return true;
  const { group, names } = definition.spec;
  try {
    const { resources } = await client.raw<{ readonly resources: readonly { readonly name: string }[] }>(
      'GET',
      `/apis/${group}/${version.name}`,
    );
    return resources.some(({ name }) => name === names.plural) === (type === 'put');
  } catch (err) {
    return type === 'delete' && hasCode(err, 'notFound');
  }
}
