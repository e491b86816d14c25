import type { JsonObject } from '../../base/json.ts';
import { clusterRoles } from '../../client/resources.ts';
import type { ControlPlaneNode } from '../plan/control-plane-node.ts';
import type { ClusterSession } from './session.ts';
import { metricsServerObjects } from './metrics-addon.ts';
import { localStorageRbac, standardClass } from './local-storage.ts';
import { ingressObjects } from './ingress-addon.ts';
import { nodeNetworkObjects } from './node-daemons.ts';
import { standardSnapshotClass, volumeSnapshotRbac } from './volume-snapshots.ts';
import { groupSnapshotDefinitions } from './group-snapshot-crds.ts';
import { snapshotDefinitions } from './snapshot-crds.ts';

export interface AddOn {
  /** `kubeadm init --skip-phases=addon/NAME` leaves it out. */
  readonly name: string;
  readonly prose: string;
  /**
   * With one Deployment or DaemonSet of the add-on's name in kube-system, by which an upgrade sees that it is
   * installed.
   */
  readonly objects: (node: ControlPlaneNode) => readonly JsonObject[];
  /** For an add-on without such an object: whether it is installed, and which objects an upgrade renews. */
  readonly upgrade?: {
    readonly isInstalled: (session: ClusterSession) => Promise<boolean>;
    readonly objects: readonly JsonObject[];
  };
}

async function hasRole(session: ClusterSession, name: string): Promise<boolean> {
  return (await session.find(clusterRoles, { name })) !== undefined;
}

/**
 * What a cluster gets beside cluster DNS and kube-proxy, in this order. Anyone may leave one out and install another
 * program for the same purpose: `kubeadm upgrade` renews only those that it finds.
 */
export const addOns: readonly AddOn[] = [
  {
    name: 'node-network',
    prose: 'The pod network; skip it to apply another one by hand',
    objects: nodeNetworkObjects,
  },
  {
    name: 'metrics-server',
    prose: 'What nodes and pods use, for kubectl top and autoscalers',
    objects: metricsServerObjects,
  },
  {
    name: 'local-storage',
    prose: 'The default StorageClass; skip it to install another provisioner',
    objects: () => [...localStorageRbac, standardClass],
    // The class is the user's once it is made: whether it is the default, for instance.
    upgrade: {
      isInstalled: async (session) => hasRole(session, 'coxswain:local-storage'),
      objects: localStorageRbac,
    },
  },
  {
    name: 'volume-snapshots',
    prose: 'VolumeSnapshots, with a default class for local-storage; skip it to install another snapshot controller',
    objects: () => [...volumeSnapshotRbac, ...groupSnapshotDefinitions, ...snapshotDefinitions, standardSnapshotClass],
    upgrade: {
      isInstalled: async (session) => hasRole(session, 'coxswain:volume-snapshots'),
      objects: [...volumeSnapshotRbac, ...groupSnapshotDefinitions, ...snapshotDefinitions],
    },
  },
  {
    name: 'ingress',
    prose: 'A controller for Ingresses and the Gateway API; skip it to install another one',
    objects: ingressObjects,
  },
];
