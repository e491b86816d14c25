import { metricsResources } from '../../api/metrics-resources.ts';
import type { JsonObject } from '../../base/json.ts';
import { clusterRoles, daemonSets, deployments } from '../../client/resources.ts';
import type { ControlPlaneNode } from '../plan/control-plane-node.ts';
import type { ClusterSession } from './session.ts';
import { metricsServerObjects, metricsWorkload } from './metrics-addon.ts';
import { localStorageRbac, standardClass } from './local-storage.ts';
import { localPathKey, localPathObjects } from './local-path-addon.ts';
import { ingressObjects } from './ingress-addon.ts';
import { addressAnnouncerObjects, hasKindAddOns, networkName, nodeNetworkObjects } from './node-daemons.ts';
import { isClass, keepChanges } from './preserve-changes.ts';
import { standardSnapshotClass, volumeSnapshotRbac } from './volume-snapshots.ts';
import { groupSnapshotDefinitions } from './group-snapshot-crds.ts';
import { snapshotDefinitions } from './snapshot-crds.ts';

export interface AddOn {
  /** `kubeadm init --skip-phases=addon/NAME` skips the add-on. */
  readonly name: string;
  readonly description: string;
  /** Includes one Deployment or DaemonSet in kube-system, so that an upgrade can detect it. */
  readonly objects: (node: ControlPlaneNode) => readonly JsonObject[];
  /** The name of that workload. Default: the add-on's name. */
  readonly workload?: (node: ControlPlaneNode) => string;
  /** If set, a new cluster starts the Deployment on its first use. This is the value of `onDemandAnnotation`. */
  readonly onDemand?: string;
  /** Whether `kubeadm init` installs it. Default: always. */
  readonly isNeeded?: (session: ClusterSession, node: ControlPlaneNode) => Promise<boolean>;
  /** For an add-on without such a workload: returns the objects that an upgrade updates, or none if it is missing. */
  readonly upgrade?: (session: ClusterSession, node: ControlPlaneNode) => Promise<readonly JsonObject[]>;
}

async function hasRole(session: ClusterSession, name: string): Promise<boolean> {
  return (await session.find(clusterRoles, { name })) !== undefined;
}

/** The user owns the class after its creation, including whether it is the default. */
async function localStorageUpgrade(session: ClusterSession, node: ControlPlaneNode): Promise<readonly JsonObject[]> {
  if (!hasKindAddOns(node)) return (await hasRole(session, 'coxswain:local-storage')) ? localStorageRbac : [];
  // Rancher's provisioner has the same names.
  const [running] = (await session.find(deployments, localPathKey))?.spec.template.spec?.containers ?? [];
  if (running?.command?.[0] !== 'coxswain') return [];
  return [...localStorageRbac, ...localPathObjects(node).filter((object) => !isClass(object))];
}

const snapshotSupport = [...volumeSnapshotRbac, ...groupSnapshotDefinitions, ...snapshotDefinitions];

/**
 * The add-ons besides cluster DNS and kube-proxy, in installation order. A user can skip one and install a replacement,
 * because `kubeadm upgrade` updates only those that are installed.
 */
export const addOns: readonly AddOn[] = [
  {
    name: 'node-network',
    description: 'Install the pod network; skip it to use another CNI plugin',
    objects: nodeNetworkObjects,
    workload: networkName,
  },
  {
    name: 'address-announcer',
    description: 'Announce load balancer addresses, unless node-network is installed',
    objects: addressAnnouncerObjects,
    // A dry run has no cluster to query, and assumes the default.
    isNeeded: async (session, node) =>
      !session.isDryRun &&
      (await session.find(daemonSets, { namespace: 'kube-system', name: networkName(node) })) === undefined,
  },
  {
    name: 'metrics-server',
    description: 'Install the metrics server for kubectl top and autoscalers',
    objects: metricsServerObjects,
    workload: () => metricsWorkload,
    onDemand: JSON.stringify(metricsResources),
  },
  {
    name: 'local-storage',
    description: 'Install the default StorageClass; skip it to use another provisioner',
    objects: (node) => [...localStorageRbac, ...(hasKindAddOns(node) ? localPathObjects(node) : [standardClass])],
    upgrade: localStorageUpgrade,
  },
  {
    name: 'volume-snapshots',
    description:
      'Install VolumeSnapshot support and a default class for local-storage; skip it to use another snapshot controller',
    objects: () => [...snapshotSupport, standardSnapshotClass],
    upgrade: async (session) => ((await hasRole(session, 'coxswain:volume-snapshots')) ? snapshotSupport : []),
  },
  {
    name: 'ingress',
    description: 'Install the Ingress and Gateway API controller; skip it to use another one',
    objects: ingressObjects,
    onDemand: 'true',
  },
];

/** Returns the objects that an upgrade writes, or none if the add-on is not installed. */
export async function upgradedObjects(
  { name, workload, objects, upgrade }: AddOn,
  session: ClusterSession,
  node: ControlPlaneNode,
): Promise<readonly JsonObject[]> {
  if (upgrade !== undefined) return keepChanges(session, await upgrade(session, node));
  const key = { namespace: 'kube-system', name: workload?.(node) ?? name };
  const installed = (await session.find(deployments, key)) ?? (await session.find(daemonSets, key));
  // The user's own workload can have the same name.
  if (installed?.spec.template.spec?.containers[0]?.image?.includes('coxswain') !== true) return [];
  // Do not recreate a class that the user has deleted.
  const withoutClasses = objects(node).filter((object) => !isClass(object));
  return keepChanges(session, withoutClasses);
}
