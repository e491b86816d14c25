import { hasCode } from '../client/client-error.ts';
import type { ApiObject, Resource } from '../client/resource.ts';
import type { ControllerContext } from './contracts.ts';
import { equalStatus, withoutEmptyFields } from './equal-status.ts';

/** After this time, an update is sent anyway: a server that was restored from a backup never reports the earlier one. */
const staleMaxMs = 30_000;

/**
 * Updates the status of a controller's objects. It skips an update of a version that it has already replaced, because
 * that would conflict. The controller must therefore sync an object whenever its informer reports a change.
 */
export class StatusWriter<T extends ApiObject & { readonly status?: unknown }> {
  readonly #context: Pick<ControllerContext, 'client' | 'clock'>;
  readonly #resource: Resource<T>;
  readonly #required: readonly string[];
  /** By the UID and resourceVersion of the version that was replaced, oldest first. */
  readonly #replacedAtMs = new Map<string, number>();

  /** `required` names the fields that are written even when they are zero. */
  constructor(
    context: Pick<ControllerContext, 'client' | 'clock'>,
    resource: Resource<T>,
    required: readonly string[],
  ) {
    this.#context = context;
    this.#resource = resource;
    this.#required = required;
  }

  /** Whether the cache has yet to show this writer's last update of the object. */
  isStale(object: T): boolean {
    const atMs = this.#replacedAtMs.get(versionKey(object));
    return atMs !== undefined && this.#context.clock.monotonicMs() - atMs < staleMaxMs;
  }

  /** Does nothing if the status is unchanged or the object is gone. */
  async write(object: T, status: object, signal: AbortSignal): Promise<void> {
    const { client, clock } = this.#context;
    const { metadata } = object;
    for (const [old, atMs] of this.#replacedAtMs) {
      if (clock.monotonicMs() - atMs < staleMaxMs) break;
      this.#replacedAtMs.delete(old);
    }
    if (this.isStale(object) || equalStatus(status, object.status)) return;
    const body = { ...object, status: withoutEmptyFields(status, this.#required) };
    try {
      const written = await client.update(this.#resource, body, { subresource: 'status', signal });
      if (written.metadata.resourceVersion !== metadata.resourceVersion)
        this.#replacedAtMs.set(versionKey(object), clock.monotonicMs());
    } catch (err) {
      if (!hasCode(err, 'notFound')) throw err;
    }
  }
}

function versionKey({ metadata }: ApiObject): string {
  return `${metadata.uid} ${metadata.resourceVersion}`;
}
