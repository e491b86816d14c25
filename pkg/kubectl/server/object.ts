import type { JsonObject } from '../../base/json.ts';
import type { ObjectMeta } from '../../generated/types/meta-v1.ts';
import { readJson } from '../../api/decode/json-text.ts';

/** An object of any kind, from the server or from a file. */
export interface KubeObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: ObjectMeta;
  readonly [field: string]: unknown;
}

export interface KubeList {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata?: { readonly resourceVersion?: string; readonly continue?: string };
  readonly items?: readonly KubeObject[] | null;
}

/** Views an API object, or a part of one, as plain JSON. */
export function asJson(object: object): JsonObject {
  return object as JsonObject;
}

/** Views a decoded object as the API type of its kind. The API server has validated the object. */
export function asTyped<T extends object>(object: object): T {
  return object as T;
}

/** Returns the items of a list as the API type of their kind. */
export function itemsOf<T extends object>(list: Pick<KubeList, 'items'> | undefined): readonly T[] {
  return (list?.items ?? []).map(asTyped<T>);
}

interface WatchEvent {
  readonly type: string;
  /** A Status if the type is ERROR. */
  readonly object: KubeObject;
}

/** Decodes one line of a watch response. */
export function readWatchEvent(line: string): WatchEvent {
  return readJson(line) as unknown as WatchEvent;
}

export function fromJson(value: JsonObject): KubeObject {
  return asTyped(value);
}

export function objectName({ metadata }: KubeObject): string {
  return metadata.name ?? '';
}
