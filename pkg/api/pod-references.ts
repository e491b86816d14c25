import { jsonObjects, type JsonObject, type JsonValue } from '../base/json.ts';
import { at } from './behavior.ts';

/** The kinds that a pod references by name in its own namespace. */
export type PodReferenceKind = 'secret' | 'configmap' | 'pvc' | 'serviceaccount' | 'resourceclaim';
type Reference = readonly [kind: PodReferenceKind, name: string];

/** Returns the objects in its namespace that a pod refers to. */
export function podReferences(pod: JsonObject): readonly Reference[] {
  const found: Reference[] = [];
  const add = (kind: PodReferenceKind, name: JsonValue | undefined): void => {
    if (typeof name === 'string' && name !== '') found.push([kind, name]);
  };
  add('serviceaccount', at(pod, 'spec', 'serviceAccountName'));
  for (const item of jsonObjects(at(pod, 'spec', 'imagePullSecrets'))) add('secret', item['name']);
  for (const field of ['initContainers', 'containers', 'ephemeralContainers']) {
    for (const container of jsonObjects(at(pod, 'spec', field))) addEnvironment(container, add);
  }
  const podName = at(pod, 'metadata', 'name');
  for (const volume of jsonObjects(at(pod, 'spec', 'volumes'))) {
    addVolume(volume, add);
    if (volume['ephemeral'] !== undefined) add('pvc', `${String(podName)}-${String(volume['name'])}`);
  }
  for (const claim of jsonObjects(at(pod, 'spec', 'resourceClaims'))) add('resourceclaim', claim['resourceClaimName']);
  for (const claim of jsonObjects(at(pod, 'status', 'resourceClaimStatuses')))
    add('resourceclaim', claim['resourceClaimName']);
  add('resourceclaim', at(pod, 'status', 'extendedResourceClaimStatus', 'resourceClaimName'));
  return found;
}

type Add = (kind: PodReferenceKind, name: JsonValue | undefined) => void;

function addEnvironment(container: JsonObject, add: Add): void {
  for (const source of jsonObjects(container['envFrom'])) {
    add('configmap', at(source, 'configMapRef', 'name'));
    add('secret', at(source, 'secretRef', 'name'));
  }
  for (const variable of jsonObjects(container['env'])) {
    add('configmap', at(variable, 'valueFrom', 'configMapKeyRef', 'name'));
    add('secret', at(variable, 'valueFrom', 'secretKeyRef', 'name'));
  }
}

/** Kinds of volumes that may name a secret for their driver. */
export const secretSources = [
  'azureFile',
  'flexVolume',
  'cephfs',
  'cinder',
  'iscsi',
  'rbd',
  'scaleIO',
  'storageos',
  'csi',
] as const;

function addVolume(volume: JsonObject, add: Add): void {
  add('secret', at(volume, 'secret', 'secretName'));
  add('configmap', at(volume, 'configMap', 'name'));
  add('pvc', at(volume, 'persistentVolumeClaim', 'claimName'));
  for (const source of jsonObjects(at(volume, 'projected', 'sources'))) {
    add('secret', at(source, 'secret', 'name'));
    add('configmap', at(source, 'configMap', 'name'));
  }
  add('secret', at(volume, 'azureFile', 'secretName'));
  for (const source of secretSources) add('secret', at(volume, source, 'secretRef', 'name'));
  add('secret', at(volume, 'csi', 'nodePublishSecretRef', 'name'));
}
