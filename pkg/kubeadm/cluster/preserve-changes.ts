import { isDeepStrictEqual } from 'node:util';
import { onDemandAnnotation } from '../../api/on-demand.ts';
import { isReplaced } from '../../api/placeholders.ts';
import type { JsonObject } from '../../base/json.ts';
import { isAtLeast } from '../../base/kubernetes-version.ts';
import type { Resource } from '../../client/resource.ts';
import {
  apiServices,
  configMaps,
  customResourceDefinitions,
  deployments,
  ingressClasses,
  services,
  storageClasses,
} from '../../client/resources.ts';
import { versionOf } from '../config/cluster-version.ts';
import type { ClusterConfiguration } from '../config/kinds.ts';
import { KubeadmError } from '../config/kubeadm-error.ts';
import type { Patches } from '../node/patches.ts';
import type { ControlPlaneNode } from '../plan/control-plane-node.ts';
import { dnsAddonObjects, dnsLabels } from './dns-addon.ts';
import { kubeProxyObjects } from './node-daemons.ts';
import type { ClusterSession } from './session.ts';

export const snapshotClassResource: Resource = {
  group: 'snapshot.storage.k8s.io',
  version: 'v1',
  plural: 'volumesnapshotclasses',
  kind: 'VolumeSnapshotClass',
  namespaced: false,
};

/** Kinds of class objects. Users choose among them and decide which is the default. */
const classes: Readonly<Record<string, Resource>> = {
  IngressClass: ingressClasses,
  StorageClass: storageClasses,
  VolumeSnapshotClass: snapshotClassResource,
};

export function isClass(object: JsonObject): boolean {
  return String(object['kind']) in classes;
}

/**
 * Merges an add-on's objects with those already in the cluster. User changes to the Corefile, replica counts, Service
 * exposure, APIServices, CRDs and class objects are preserved.
 */
export async function keepChanges(
  session: Pick<ClusterSession, 'find'>,
  objects: readonly JsonObject[],
): Promise<readonly JsonObject[]> {
  const kept = await Promise.all(objects.map((object) => keepChange(session, object)));
  return kept.filter((object) => object !== undefined);
}

/**
 * Whether the Deployment `coredns` belongs to another installer. The CoreDNS Helm chart uses the add-on's names with a
 * different selector, which no update can change.
 */
export async function isDnsReplaced(session: Pick<ClusterSession, 'find'>): Promise<boolean> {
  const found = await session.find(deployments, { namespace: 'kube-system', name: 'coredns' });
  return found !== undefined && !isDeepStrictEqual({ ...found.spec?.selector.matchLabels }, dnsLabels);
}

/** Returns the cluster DNS objects with the user's patches applied. `hostsFile` is the content of /etc/hosts. */
export async function dnsAddon(
  session: Pick<ClusterSession, 'find'>,
  cluster: ClusterConfiguration,
  patches: Patches,
  printLine: (line: string) => void,
  hostsFile?: string,
): Promise<readonly JsonObject[]> {
  const objects = await keepChanges(session, dnsAddonObjects(cluster, hostsFile));
  return objects.map((object) =>
    object['kind'] === 'Deployment' ? patches.apply('corednsdeployment', object, printLine) : object,
  );
}

/** Returns the objects of kube-proxy with the user's patches applied. `given` overrides its configuration. */
export function kubeProxyAddon(
  node: ControlPlaneNode,
  given: JsonObject,
  patches: Patches,
  printLine: (line: string) => void,
  flags: readonly string[] = [],
): readonly JsonObject[] {
  if (patches.has('kubeproxydaemonset') && !isAtLeast(versionOf(node.cluster), '1.37'))
    throw new KubeadmError('bad-input', 'the patch target kubeproxydaemonset needs Kubernetes 1.37 or later');
  return kubeProxyObjects(node, given, flags).map((object) =>
    object['kind'] === 'DaemonSet' ? patches.apply('kubeproxydaemonset', object, printLine) : object,
  );
}

/** Returns undefined if the object must not be updated. */
async function keepChange(session: Pick<ClusterSession, 'find'>, object: JsonObject): Promise<JsonObject | undefined> {
  const { name, namespace } = object['metadata'] as { readonly name: string; readonly namespace?: string };
  const key = { name, ...(namespace !== undefined && { namespace }) };
  const withSpec = (changes: JsonObject): JsonObject => ({
    ...object,
    spec: { ...(object['spec'] as JsonObject), ...changes },
  });
  const ownClass = classes[String(object['kind'])];
  if (ownClass !== undefined) return (await session.find(ownClass, key)) === undefined ? object : undefined;
  switch (object['kind']) {
    case 'APIService':
      // Another server may have taken over the API.
      return (await session.find(apiServices, key)) === undefined ? object : undefined;
    case 'ConfigMap':
      // The other ConfigMaps hold kubeadm's own settings.
      return !['coredns', 'local-path-config'].includes(name) || (await session.find(configMaps, key)) === undefined
        ? object
        : undefined;
    case 'CustomResourceDefinition': {
      const found = await session.find(customResourceDefinitions, key);
      return found !== undefined && isReplaced(found as unknown as JsonObject) ? undefined : object;
    }
    case 'Deployment': {
      const found = await session.find(deployments, key);
      // The add-on may start at any moment, which the update must not undo.
      if (found?.metadata.annotations?.[onDemandAnnotation] !== undefined) return withSpec({ replicas: undefined });
      const replicas = found?.spec?.replicas;
      return replicas === undefined ? object : withSpec({ replicas });
    }
    case 'Service': {
      const type = (await session.find(services, key))?.spec?.type;
      return type === undefined ? object : withSpec({ type });
    }
    default:
      return object;
  }
}
