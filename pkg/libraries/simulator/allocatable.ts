import { errorMessage } from '../../base/errors.ts';
import type { Logger } from '../../base/log.ts';
import type { ApiClient } from '../../client/api-client.ts';
import type { Informer } from '../../client/informer.ts';
import { nodes } from '../../client/resources.ts';
import type { Node } from '../../generated/types/core-v1.ts';

/**
 * Returns the merge patch that makes `status.allocatable` follow `status.capacity`, or undefined if it does. Amounts
 * that a test has written to `allocatable` itself stay until their capacity changes.
 */
function allocatablePatch(node: Node, previous: Node = node): Readonly<Record<string, string | null>> | undefined {
  const { capacity = {}, allocatable = {} } = node.status ?? {};
  const { capacity: oldCapacity = {}, allocatable: oldAllocatable = {} } = previous.status ?? {};
  const isOutdated = (name: string): boolean => {
    if (capacity[name] !== oldCapacity[name]) return allocatable[name] === oldAllocatable[name];
    return allocatable[name] === undefined;
  };
  const names = Object.keys({ ...oldCapacity, ...capacity }).filter(isOutdated);
  return names.length === 0 ? undefined : Object.fromEntries(names.map((name) => [name, capacity[name] ?? null]));
}

/** Derives the allocatable resources of nodes without a real kubelet from their capacity. */
export function followCapacity(
  informer: Informer<Node>,
  isServed: (name: string) => boolean,
  { client, logger }: { readonly client: ApiClient; readonly logger: Logger },
  signal: AbortSignal,
): void {
  // Each patch has only one change, so they must be written in order.
  let writes: Promise<unknown> = Promise.resolve();
  informer.onChange(({ kind, object, previous }) => {
    const { name = '' } = object.metadata;
    if (kind === 'deleted' || !isServed(name)) return;
    const allocatable = allocatablePatch(object, previous);
    if (allocatable === undefined) return;
    const patch = { type: 'merge', subresource: 'status', body: { status: { allocatable } } } as const;
    writes = writes
      .then(() => client.patch(nodes, { name }, patch, { signal }))
      .catch((err: unknown) => logger.debug({ node: name, cause: errorMessage(err) }, 'failed to update allocatable'));
  });
}
