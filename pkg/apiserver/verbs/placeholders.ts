/** Lets installers treat the placeholders of built-in add-ons as absent. See pkg/api/placeholders.ts. */
import { isAddOnManager } from '../../api/placeholders.ts';
import type { JsonObject } from '../../base/json.ts';
import { ApiError, notFound } from '../contracts/api-error.ts';
import { clientName } from '../contracts/header-lines.ts';
import { metaText, setMeta } from '../contracts/object-meta.ts';
import { attributesOf } from '../contracts/request-attributes.ts';
import { changeObject } from '../objects/change.ts';
import type { Written } from '../objects/creation.ts';
import type { KindHooks } from '../objects/kind-hooks.ts';
import { managerOf } from '../objects/managed-fields.ts';
import type { WriteOptions } from '../objects/request-options.ts';
import { keyFor, storageOf, type Target } from '../objects/target.ts';
import type { Stored } from '../storage/storage.ts';

const hooksOf = ({ server, served }: Target): KindHooks | undefined => server.hooks(served.group, served.resource);

/**
 * Throws 404 if Helm asks for a placeholder. Helm refuses to install a chart if one of its objects exists outside the
 * release, and deletes all of them after a failed installation.
 */
export async function hidePlaceholder(target: Target): Promise<void> {
  if (clientName(target.exchange.headers['user-agent']) !== 'Helm') return;
  const hooks = hooksOf(target);
  if (hooks?.isPlaceholder === undefined) return;
  const stored = await target.server.storage.get(storageOf(target), keyFor(target, target.name));
  if (stored !== undefined && hooks.isPlaceholder(stored.object)) throw notFound(target.served, target.name);
}

/**
 * Turns a creation that has failed because of a placeholder into an update, if the client may update it. Otherwise it
 * throws `failure`.
 */
export async function replacePlaceholder(
  collection: Target,
  object: JsonObject,
  options: WriteOptions,
  failure: unknown,
): Promise<Written> {
  const { server, exchange } = collection;
  const hooks = hooksOf(collection);
  const exists = failure instanceof ApiError && failure.reason === 'AlreadyExists';
  if (!exists || hooks?.isPlaceholder === undefined || isAddOnManager(managerOf(collection, options))) throw failure;
  const name = metaText(object, 'name');
  const request = { ...attributesOf(exchange.info, exchange.user), verb: 'update', name };
  if ((await server.authorizer.authorize(request)).allowed !== true) throw failure;
  const compute = async ({ object: old, revision }: Stored): Promise<JsonObject> => {
    if (hooks.isPlaceholder?.(old) !== true || (await hooks.keepsData?.(object, old)) === false) throw failure;
    return setMeta(object, { resourceVersion: String(revision), uid: undefined, managedFields: undefined });
  };
  return (await changeObject({ ...collection, name }, { options, compute })).written;
}
