import { deletionReturnsObject } from '../../api/deletion-response.ts';
import { forbiddenRequest, resourceName } from '../contracts/api-error.ts';
import type { ApiResponse } from '../responses/exchange.ts';
import type { Target } from '../objects/target.ts';
import { toResponse } from '../resources/conversion.ts';
import { readDeleteOptions } from '../objects/delete-options.ts';
import { deleteObject, warnOfOrphans } from '../objects/deletion.ts';
import { metaText } from '../contracts/object-meta.ts';
import { statusMetadata, successStatus } from '../contracts/status.ts';
import { allowsUnsafeDeletion, deleteUnreadable, objectReadError } from '../objects/unreadable-objects.ts';
import { hidePlaceholder } from './placeholders.ts';

const systemPriorities: ReadonlySet<string> = new Set(['system-cluster-critical', 'system-node-critical']);

/**
 * Handles DELETE of an object. Returns 202 when the client set orphanDependents to false and the object remains for
 * now; 200 otherwise.
 */
export async function remove(target: Target): Promise<ApiResponse> {
  const { served, name, exchange, representation } = target;
  if (served.qualified === 'priorityclasses.scheduling.k8s.io' && systemPriorities.has(name))
    throw forbiddenRequest(
      resourceName(served.group, served.resource),
      name,
      'this is a system priority class and cannot be deleted',
    );
  const options = await readDeleteOptions(exchange, allowsUnsafeDeletion(target));
  await hidePlaceholder(target);
  if (options.ignoresReadError === true) {
    await deleteUnreadable(target, options.dryRun);
    return deletedStatus(target, {});
  }
  warnOfOrphans(target, options);
  const { object, gone } = await deleteObject(target, name, options).catch((err: unknown) => {
    throw objectReadError(target, err);
  });
  const status = !gone && options.orphanDependents === false ? 202 : 200;
  // The OpenAPI document promises a Status for a Namespace, as upstream's does.
  const returnsObject = deletionReturnsObject.has(served.qualified) || served.qualified === 'namespaces';
  if (gone && !returnsObject)
    return deletedStatus(target, { uid: metaText(object, 'uid') }, metaText(object, 'resourceVersion'));
  return { kind: 'object', status, object: toResponse(served, object), served, representation };
}

function deletedStatus(
  { served, server, name, representation }: Target,
  more: { readonly uid?: string },
  resourceVersion = '',
): ApiResponse {
  const details = { name, ...(served.group === '' ? {} : { group: served.group }), kind: served.resource, ...more };
  return {
    kind: 'object',
    status: 200,
    object: { ...successStatus(details), metadata: statusMetadata(resourceVersion, server.table.features) },
    representation: { format: representation.format, pretty: representation.pretty },
  };
}
