import { linkSignal } from '../base/signals.ts';
import type { ApiClient, ClientDependencies } from './api-client.ts';
import { Informer } from './informer.ts';
import type { ApiObject, ObjectKey, Persisted, Resource } from './resource.ts';

/** Resolves as soon as the object exists and meets the condition. Rejects only if the signal aborts. */
export async function watchUntil<T extends ApiObject>(
  client: ApiClient,
  resource: Resource<T>,
  { namespace, name }: ObjectKey,
  condition: (object: Persisted<T>) => boolean,
  deps: ClientDependencies & { readonly signal: AbortSignal },
): Promise<void> {
  const informer = new Informer(client, resource, { namespace, fieldSelector: `metadata.name=${name}` }, deps);
  const link = linkSignal(deps.signal);
  informer.onChange(({ kind, object }) => {
    if (kind !== 'deleted' && condition(object)) link.abort(new Error('the condition is met'));
  });
  await informer.run(link.signal).finally(() => link.unlink());
  deps.signal.throwIfAborted();
}
