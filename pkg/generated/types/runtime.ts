// Generated from proto/. Do not edit.
import type { JsonValue } from '../../base/json.ts';

/** Any object. */
export type RawExtension = JsonValue;

export type TypeMeta = {
  readonly apiVersion?: string | undefined;
  readonly kind?: string | undefined;
};

export type Unknown = {
  readonly apiVersion?: string | undefined;
  readonly kind?: string | undefined;
  readonly typeMeta?: TypeMeta | undefined;
  readonly raw?: string | undefined;
  readonly contentEncoding: string;
  readonly contentType: string;
};
