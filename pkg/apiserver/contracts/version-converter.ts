import type { JsonObject } from '../../base/json.ts';

/** Converts between the versions of one custom kind. */
export interface VersionConverter {
  /** A synchronous conversion; present when only the apiVersion differs. */
  readonly immediate?: (object: JsonObject, apiVersion: string) => JsonObject;
  /**
   * Converts all objects in one call. Objects that already have the version are returned unchanged. Throws ApiError.
   */
  convert(objects: readonly JsonObject[], apiVersion: string): Promise<readonly JsonObject[]>;
}
