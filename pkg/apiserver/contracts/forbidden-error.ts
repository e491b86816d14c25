import { ApiError } from './api-error.ts';
import { type RequestAttributes } from './request-attributes.ts';
import { qualifiedResource } from './stored-resources.ts';

/** Returns the 403 that names user, verb and resource, with the authorizers' reason if there is one. */
export function forbiddenError(attributes: RequestAttributes, reason: string): ApiError {
  const tail = reason === '' ? '' : `: ${reason}`;
  const { user, verb, group, resource, subresource, namespace, name } = attributes;
  const headers = { 'x-content-type-options': 'nosniff' };
  if (!attributes.resourceRequest)
    return new ApiError(
      403,
      'Forbidden',
      `forbidden: User "${user.name}" cannot ${verb} path "${attributes.path}"${tail}`,
      {},
      headers,
    );
  const what = subresource === '' ? resource : `${resource}/${subresource}`;
  const where = namespace === '' ? 'at the cluster scope' : `in the namespace "${namespace}"`;
  const subject = name === '' ? qualifiedResource(group, resource) : `${qualifiedResource(group, resource)} "${name}"`;
  const verdict = group === '' && resource === '' ? 'forbidden' : `${subject} is forbidden`;
  const message = `${verdict}: User "${user.name}" cannot ${verb} resource "${what}" in API group "${group}" ${where}${tail}`;
  return new ApiError(
    403,
    'Forbidden',
    message,
    { ...(name === '' ? {} : { name }), ...(group === '' ? {} : { group }), kind: resource },
    headers,
  );
}
