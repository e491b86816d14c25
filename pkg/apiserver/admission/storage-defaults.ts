import type { PersistentVolumeClaim } from '../../generated/types/core-v1.ts';
import { storageClassOf } from '../../api/kinds/core/persistent-volume-claim.ts';
import { at } from '../../api/behavior.ts';
import { defaultClass, ingressClassMarkers, storageClassMarkers } from '../../api/default-class.ts';
import { compareQuantities } from '../../api/quantity.ts';
import { type JsonObject, textsOf } from '../../base/json.ts';
import type { AdmissionAttributes, AdmissionPlugin } from '../contracts/admission-plugin.ts';
import { type ServerDeps } from '../contracts/server-deps.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import { forResource, forbid } from './plugin.ts';
import { withMetadata, withSpec } from '../../api/strategy.ts';

type Deps = Pick<ServerDeps, 'storage'>;

const claimFinalizers: Readonly<Record<string, string>> = {
  persistentvolumeclaims: 'kubernetes.io/pvc-protection',
  persistentvolumes: 'kubernetes.io/pv-protection',
  volumeattributesclasses: 'kubernetes.io/vac-protection',
};

/**
 * Adds a finalizer to volumes, claims and attribute classes. The protection controllers remove it when the object is no
 * longer in use.
 */
export const storageObjectInUseProtection: AdmissionPlugin = {
  name: 'StorageObjectInUseProtection',
  handles: (operation, { group, resource, subresource }) =>
    operation === 'CREATE' &&
    subresource === '' &&
    ((group === '' && (resource === 'persistentvolumeclaims' || resource === 'persistentvolumes')) ||
      (group === 'storage.k8s.io' && resource === 'volumeattributesclasses')),
  mutate: ({ object, resource }) => {
    const finalizer = claimFinalizers[resource];
    const own = textsOf(at(object, 'metadata', 'finalizers'));
    if (finalizer === undefined || own.includes(finalizer)) return Promise.resolve(object);
    return Promise.resolve(withMetadata(object, { finalizers: [...own, finalizer] }));
  },
};

/** Sets the default storage class of a claim without one. The class "" means none. */
export function defaultStorageClass({ storage }: Deps): AdmissionPlugin {
  return {
    name: 'DefaultStorageClass',
    handles: forResource(['CREATE'], '', 'persistentvolumeclaims'),
    mutate: async ({ object }) => {
      const named =
        at(object, 'spec', 'storageClassName') ??
        at(object, 'metadata', 'annotations', 'volume.beta.kubernetes.io/storage-class');
      if (named !== undefined) return object;
      const { items } = await storage.list(storedAt('storage.k8s.io', 'storageclasses'), { match: 'any' });
      const name = defaultClass(
        items.map(({ object: made }) => made as object),
        storageClassMarkers,
      );
      return name === undefined ? object : withSpec(object, { storageClassName: name });
    },
  };
}

/** Sets the default class of an Ingress that has neither a class nor the old annotation. */
export function defaultIngressClass({ storage }: Deps): AdmissionPlugin {
  return {
    name: 'DefaultIngressClass',
    handles: forResource(['CREATE'], 'networking.k8s.io', 'ingresses'),
    mutate: async ({ object }) => {
      const named =
        at(object, 'spec', 'ingressClassName') ?? at(object, 'metadata', 'annotations', 'kubernetes.io/ingress.class');
      if (named !== undefined) return object;
      const { items } = await storage.list(storedAt('networking.k8s.io', 'ingressclasses'), { match: 'any' });
      const name = defaultClass(
        items.map(({ object: made }) => made as object),
        ingressClassMarkers,
      );
      return name === undefined ? object : withSpec(object, { ingressClassName: name });
    },
  };
}

/** Rejects growing a claim that is not bound, or whose class does not allow expansion. */
export function persistentVolumeClaimResize({ storage }: Deps): AdmissionPlugin {
  const size = (object: JsonObject | undefined): string =>
    String(at(object, 'spec', 'resources', 'requests', 'storage') ?? '0');
  return {
    name: 'PersistentVolumeClaimResize',
    handles: forResource(['UPDATE'], '', 'persistentvolumeclaims'),
    validate: async (attributes: AdmissionAttributes) => {
      const { object, oldObject } = attributes;
      if (compareQuantities(size(object), size(oldObject)) <= 0) return;
      if (at(oldObject, 'status', 'phase') !== 'Bound')
        throw forbid(attributes, 'Only bound persistent volume claims can be expanded');
      const name = storageClassOf(object as PersistentVolumeClaim);
      const stored =
        name !== ''
          ? await storage.get(storedAt('storage.k8s.io', 'storageclasses'), { namespace: '', name }, { match: 'any' })
          : undefined;
      if (stored?.object['allowVolumeExpansion'] === true) return;
      throw forbid(
        attributes,
        'only dynamically provisioned pvc can be resized and the storageclass that provisions the pvc must support resize',
      );
    },
  };
}
