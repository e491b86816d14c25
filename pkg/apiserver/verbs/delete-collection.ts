import type { ApiResponse } from '../responses/exchange.ts';
import type { Target } from '../objects/target.ts';
import { ApiError, invalidOptions } from '../contracts/api-error.ts';
import { metaText } from '../contracts/object-meta.ts';
import { deleteObject, warnOfOrphans } from '../objects/deletion.ts';
import { ignoreReadErrorField, readDeleteOptions } from '../objects/delete-options.ts';
import { readListQuery } from '../objects/list-options.ts';
import { readSelection } from '../objects/selection.ts';
import { readPage } from './list.ts';
import { invalid } from '../../api/field-errors.ts';
import { allowsUnsafeDeletion } from '../objects/unreadable-objects.ts';

const parallelDeletions = 4;

/**
 * Handles DELETE of a collection: deletes the objects that the list options select, each on its own. Objects that
 * others delete meanwhile are skipped, also when there is a new one of the same name. Returns the listed objects, and
 * with a limit also the token for the next page.
 */
export async function deleteCollection(target: Target): Promise<ApiResponse> {
  const { exchange } = target;
  const options = await readDeleteOptions(exchange, allowsUnsafeDeletion(target));
  if (options.ignoresReadError === true)
    throw invalidOptions('DeleteOptions', [
      invalid(ignoreReadErrorField, true, 'is not allowed with DELETECOLLECTION, try again after removing the option'),
    ]);
  const query = readListQuery(exchange.info.query, false);
  const selection = readSelection(target.served, exchange.info.query, target.server.table.features);
  warnOfOrphans(target, options);
  const page = await readPage(target, query, selection);
  const { items } = page.list;
  let next = 0;
  const work = async (): Promise<void> => {
    for (let stored = items[next++]; stored !== undefined; stored = items[next++]) {
      const { key, object } = stored;
      try {
        await deleteObject({ ...target, namespace: key.namespace }, key.name, options, {
          uid: metaText(object, 'uid'),
        });
      } catch (err) {
        if (!(err instanceof ApiError && err.status === 404)) throw err;
      }
    }
  };
  await Promise.all(Array.from({ length: parallelDeletions }, work));
  return page;
}
