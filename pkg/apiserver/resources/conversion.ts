import { coreEvent, newEvent } from '../../api/kinds/core/event.ts';
import type { JsonObject } from '../../base/json.ts';
import type { Stored } from '../storage/storage.ts';
import type { ServedResource } from './served-resource.ts';
import { podCertificateRequestFromV1, podCertificateRequestToV1 } from './convert-pod-certificate-request.ts';
import { scalerFromV2, scalerToV2 } from './convert-scaler.ts';

/** Converts between versions of different shape; all other versions differ in apiVersion only. */
function reshape(served: ServedResource, object: JsonObject, direction: 'stored' | 'served'): JsonObject {
  if (served.group === 'events.k8s.io') return direction === 'stored' ? coreEvent(object) : newEvent(object);
  if (served.group === 'certificates.k8s.io')
    return direction === 'stored' ? podCertificateRequestFromV1(object) : podCertificateRequestToV1(object);
  return direction === 'stored' ? scalerToV2(object) : scalerFromV2(object);
}

/** Converts an object from the served version to the stored one. */
export function toStored(served: ServedResource, object: JsonObject): JsonObject {
  const shaped = served.convertible ? reshape(served, object, 'stored') : object;
  return setVersion(shaped, served.kind, served.storage?.storageVersion ?? served.apiVersion);
}

/** Converts an object from the stored version to the served one. */
export function toServed(served: ServedResource, object: JsonObject): JsonObject {
  const shaped = served.convertible ? reshape(served, object, 'served') : object;
  return setVersion(shaped, served.kind, served.apiVersion);
}

/** Converts a stored object for a response. */
export function toResponse(served: ServedResource, object: JsonObject): JsonObject {
  return toServed(served, served.behavior.whenRead?.(object) ?? object);
}

/** Reports whether `toResponse` changes more than the version. */
export function isReshaped({ convertible, behavior: { whenRead } }: ServedResource, stored: Stored): boolean {
  return convertible || (whenRead !== undefined && whenRead(stored.object) !== stored.object);
}

function setVersion(object: JsonObject, kind: string, apiVersion: string): JsonObject {
  if (object['apiVersion'] === apiVersion && object['kind'] === kind) return object;
  const { kind: _, apiVersion: __, ...rest } = object;
  return { kind, apiVersion, ...rest };
}

/** Reports whether the stored bytes can be served unchanged. */
export function isServedAsStored(served: ServedResource, stored: Stored): boolean {
  return !isReshaped(served, stored) && stored.object['apiVersion'] === served.apiVersion;
}
