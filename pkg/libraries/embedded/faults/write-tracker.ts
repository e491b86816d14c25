import { metadataOf } from '../../../api/meta/accessors.ts';
import { finalizersOf } from '../../../apiserver/contracts/object-meta.ts';
import { sameContent } from '../../../apiserver/storage/keys.ts';
import type { ObjectKey, Storage } from '../../../apiserver/storage/storage.ts';
import type { JsonObject } from '../../../base/json.ts';
import type { ApiRequest, StoredWrite, WriteAction, WriteHook } from './fault-types.ts';
import { injectedError } from './injected-error.ts';
import { overrideStorage } from './override-storage.ts';

/** A pod is stored with a grace period of zero just before it is removed. Hooks see the two writes as one deletion. */
function precedesRemoval(before: JsonObject, after: JsonObject): boolean {
  const isDue = (object: JsonObject): boolean => metadataOf(object)['deletionGracePeriodSeconds'] === 0;
  return !isDue(before) && isDue(after) && finalizersOf(after).length === 0;
}

/** Records the writes of one request, and consults a hook before the first one is committed. */
export class WriteTracker {
  readonly writes: StoredWrite[] = [];
  /** Whether an update left its object as it was. */
  sawNoOp = false;
  /** The hook's decision. */
  action: WriteAction | undefined;
  readonly #request: ApiRequest;
  #hook: WriteHook | undefined;
  constructor(request: ApiRequest, hook: WriteHook) {
    this.#request = request;
    this.#hook = hook;
  }

  wrap(storage: Storage): Storage {
    return overrideStorage(storage, {
      create: async (resource, key, object, options) => {
        if ((await storage.get(resource, key)) === undefined) this.#beforeCommit(this.#write('CREATE', key, object));
        const stored = await storage.create(resource, key, object, options);
        this.writes.push(this.#write('CREATE', key, stored.object));
        return stored;
      },
      update: async (resource, key, change, options) => {
        let write: StoredWrite | undefined;
        const tracked: typeof change = async (current) => {
          const next = await change(current);
          const isNoOp = current !== undefined && sameContent(next, current.object);
          if (isNoOp) write = undefined;
          else if (current !== undefined && precedesRemoval(current.object, next))
            write = this.#write('DELETE', key, next);
          else write = this.#write(current ? 'UPDATE' : 'CREATE', key, next, current?.object);
          if (write !== undefined) this.#beforeCommit(write);
          return next;
        };
        const stored = await storage.update(resource, key, tracked, options);
        if (write === undefined) this.sawNoOp = true;
        else if (write.operation !== 'DELETE') this.writes.push({ ...write, object: stored.object });
        return stored;
      },
      delete: async (resource, key, check) => {
        const stored = await storage.delete(resource, key, async (current) => {
          await check?.(current);
          this.#beforeCommit(this.#write('DELETE', key, current.object));
        });
        this.writes.push(this.#write('DELETE', key, stored.object));
        return stored;
      },
    });
  }

  #write(operation: StoredWrite['operation'], key: ObjectKey, object: JsonObject, previous?: JsonObject): StoredWrite {
    return { request: this.#request, operation, ...key, object, ...(previous !== undefined && { previous }) };
  }

  /** Storage may retry its callbacks, so the hook is removed after its first call. */
  #beforeCommit(write: StoredWrite): void {
    this.action ??= this.#hook?.(write);
    this.#hook = undefined;
    if (this.action !== undefined && this.action.onCommit === undefined) throw injectedError(this.action.status);
  }
}
