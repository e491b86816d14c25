import type { JsonObject } from '../../base/json.ts';
import type { RequestAttributes } from '../contracts/request-attributes.ts';
import type { User } from '../contracts/user.ts';

/** Addresses and ports allocated for one write; the caller calls either `commit` or `rollback`, exactly once. */
export interface Reservation {
  /** The object with the allocated values filled in. */
  readonly object: JsonObject;
  commit(): void | Promise<void>;
  rollback(): void | Promise<void>;
}

/**
 * Side effects of a kind on other objects. Called after preparation and before validation, so objects may be invalid in
 * every way that decoding allows.
 */
export interface KindHooks {
  /** Sets fields that depend on the writer. */
  prepareCreate?(object: JsonObject, user: User): JsonObject;
  beforeCreate?(object: JsonObject, options: { readonly dryRun: boolean }): Promise<Reservation>;
  beforeUpdate?(object: JsonObject, old: JsonObject, options: { readonly dryRun: boolean }): Promise<Reservation>;
  /** Throws if the client is not allowed to make this status change. */
  checkStatus?(object: JsonObject, old: JsonObject, request: RequestAttributes): Promise<void>;
  /** Whether the creation of an object with the same name replaces this one. */
  isPlaceholder?(object: JsonObject): boolean;
  /** Whether the objects that depend on the placeholder `old` stay whole if `wanted` replaces it. */
  keepsData?(wanted: JsonObject, old: JsonObject): Promise<boolean>;
  afterDelete?(object: JsonObject): void | Promise<void>;
}
