import type { AdmissionAttributes, AdmissionOperation } from '../contracts/admission-plugin.ts';
import type { Representation } from '../responses/negotiate.ts';
import type { ServedResource } from '../resources/served-resource.ts';
import type { ObjectContext } from './object-context.ts';
import type { ObjectKey, StorageResource } from '../storage/storage.ts';
import { must } from '../../base/assert.ts';
import type { JsonObject } from '../../base/json.ts';
import { warn, type Exchange } from '../responses/exchange.ts';

/** A routed request for a resource: its kind, path, and response format. */
export interface Target {
  readonly exchange: Exchange;
  readonly server: ObjectContext;
  readonly served: ServedResource;
  readonly subresource: string;
  readonly namespace: string;
  readonly name: string;
  readonly representation: Representation;
}

export function storageOf(target: Pick<Target, 'served'>): StorageResource {
  return must(target.served.storage, 'the resource is stored');
}

export function keyFor({ served, namespace }: Pick<Target, 'served' | 'namespace'>, name: string): ObjectKey {
  return { namespace: served.namespaced ? namespace : '', name };
}

/** Returns the attributes for admission; `object` and `oldObject` are in the stored version. */
export function admissionAttributes(
  target: Target,
  operation: AdmissionOperation,
  details: {
    readonly name: string;
    readonly dryRun: boolean;
    readonly object?: JsonObject;
    readonly oldObject?: JsonObject;
    readonly options?: JsonObject;
  },
): AdmissionAttributes {
  const { exchange, served, subresource, namespace } = target;
  return {
    operation,
    user: exchange.user,
    group: served.group,
    version: served.version,
    kind: served.kind,
    resource: served.resource,
    subresource,
    namespace: served.resource === 'namespaces' && served.group === '' ? details.name : namespace,
    pathName: target.name,
    ...details,
    decoding: exchange,
    warn: (text) => warn(exchange, text),
    cancellation: exchange.cancellation,
    ...(exchange.audit === undefined
      ? {}
      : {
          annotate: (key, value, content) => {
            if (content === undefined || exchange.audit?.wantsRequest === true) exchange.audit?.annotate(key, value);
          },
        }),
  };
}
