import { placeholderFields } from '../api/placeholders.ts';
import { sameJson } from '../base/same-json.ts';
import type { ApiClient } from './api-client.ts';
import { hasCode } from './client-error.ts';
import type { ApiObject } from './resource.ts';

const attemptsMax = 10;

/**
 * Reduces this client's ownership of a CRD or an APIService to `placeholderFields`. `known` is the object, if the caller
 * has it.
 */
export async function releaseFields(
  client: ApiClient,
  path: string,
  signal?: AbortSignal,
  known?: ApiObject,
): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    const current = (attempt === 1 && known) || (await client.raw<ApiObject>('GET', path, undefined, { signal }));
    const entries = current.metadata.managedFields ?? [];
    const index = entries.findIndex(({ manager }) => manager === client.config.userAgent);
    if (index === -1 || sameJson(entries[index]?.fieldsV1, placeholderFields)) return;
    // The API server writes the status of a new object at about the same time, so a resourceVersion would conflict.
    const patch = [
      { op: 'test', path: `/metadata/managedFields/${index}/manager`, value: client.config.userAgent },
      { op: 'replace', path: `/metadata/managedFields/${index}/fieldsV1`, value: placeholderFields },
    ];
    try {
      await client.raw('PATCH', path, patch, { signal, contentType: 'application/json-patch+json' });
      return;
    } catch (err) {
      // The entry has moved.
      if (!hasCode(err, 'invalid') || attempt === attemptsMax) throw err;
    }
  }
}
