import { checkPathSegment } from '../../api/names.ts';
import { badRequest } from '../contracts/api-error.ts';
import type { RequestInfo } from '../contracts/request-info.ts';
import type { ServedResource } from '../resources/served-resource.ts';

/**
 * Throws 400 for a namespace or a name in the path that no object can have. An empty namespace means all namespaces only
 * in a list or a watch.
 */
export function checkObjectKey({ verb, namespace, subresource, parts }: RequestInfo, served: ServedResource): void {
  const name = parts[1];
  if (name === '') throw badRequest('name must be provided');
  if (verb === 'list' || verb === 'watch') return;
  // The validation of the object reports these.
  if (verb === 'create' && subresource === '' && served.storage !== undefined) return;
  if (served.namespaced && namespace === '') throw badRequest('Namespace parameter required.');
  if (name === undefined || verb === 'update' || served.storage === undefined) return;
  const errors = checkPathSegment(name);
  if (errors.length > 0) throw badRequest(`Name parameter invalid: ${JSON.stringify(name)}: ${errors.join(';')}`);
}
