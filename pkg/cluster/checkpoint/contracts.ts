/** The calls from the command that takes a checkpoint or rolls back, to the agents on the nodes. All values are JSON. */
import { advice, type Advice, coxswain } from '../../base/advice.ts';
import { OptionError } from '../../base/option-error.ts';
import { type FileSetId, keepRunningLabel, type KubeletCalls } from '../../kubelet/contracts/rollback-calls.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import type { CheckpointImages, ImagesByNode } from '../images/retention/checkpoint-images.ts';

/** The checkpoint that the commands use unless the user names another. */
export const defaultCheckpoint = 'default';

/** TCP ports by the UID of their pod. */
export type PodPorts = Readonly<Record<string, readonly number[]>>;

export interface CheckpointSummary {
  /** False treats every pod as if it had the label. */
  readonly restartPods: boolean;
  /** Formats 1 and 2 have no record of emptyDir volumes or sandboxes, so a rollback leaves both as they are. */
  readonly hasEmptyDirs: boolean;
  readonly takenAtMs: number;
  /** Names the copies of the volumes on each node, and the images. */
  readonly volumesId: string;
  /** The names of the cluster's nodes, sorted. */
  readonly nodes: readonly string[];
  /** The ports that pods were listening on, and that a Service leads to. */
  readonly servedPorts: PodPorts;
}

/** A path that a PersistentVolume names, or that a pod can write to as a hostPath volume. */
export interface VolumeDirectory {
  /** Undefined if it can be on any node. */
  readonly nodes?: readonly string[] | undefined;
  readonly path: string;
  /** Set if a provisioner has created the directory for a claim of this cluster. */
  readonly provisionedAtMs?: number | undefined;
  /** The UIDs of the pods that mount it. */
  readonly pods: readonly string[];
  /** Whether it has the label, or only pods that keep running write to it, so that nothing may change it. */
  readonly isExcluded?: boolean;
  /** Set if a checkpoint without this path must fail. */
  readonly requiredBy?: VolumeOwner | undefined;
}

export type VolumeOwner =
  | { readonly kind: 'PersistentVolume'; readonly name: string }
  | { readonly kind: 'Pod'; readonly namespace: string; readonly name: string };

export interface VolumeUse {
  /** Those of the cluster and those of the checkpoint. */
  readonly volumes: readonly VolumeDirectory[];
  /** The paths that pods which keep running have mounted. */
  readonly keptMounts: readonly string[];
  /** The URLs of the remote storage that the checkpoint has exempted. */
  readonly exemptStorage: readonly string[];
}

/** What a checkpoint has to do. Pods are named by their UIDs. */
export interface CheckpointPlan {
  readonly volumes: readonly VolumeDirectory[];
  /** In the order of their shutdown. No group is empty. */
  readonly podsToShutDown: readonly (readonly string[])[];
  /** The pods that keep running, and that can write to a volume. */
  readonly podsToPause: readonly string[];
  /** The user's pods that have not ended. */
  readonly activePods: readonly string[];
  readonly finishedPods: readonly string[];
}

export interface NodeInspection {
  readonly node: string;
  /** The UIDs of the pods that the kubelet has begun to start and has not removed yet, without static pods. */
  readonly presentPods: readonly string[];
  /** Those of them whose sandboxes are known to be unchanged. */
  readonly unchangedSandboxes: readonly string[];
  /** Whether the kubelet holds the starts. Upstream's cannot. */
  readonly isHeld: boolean;
  /** The volumes of pods that keep running which differ from the checkpoint, including new and missing ones. */
  readonly changedVolumes: readonly string[];
}

export interface PlanSummary {
  /** Whether an object other than an Event has to change, apart from the pods that will start again. */
  readonly hasChanges: boolean;
  /** The UIDs of the pods that must end, including those that will be created again. */
  readonly podsToKill: readonly string[];
  /** The UIDs of the pods that will start again without being deleted, and that no earlier plan has named. */
  readonly podsToClear: readonly string[];
  /** Those that get new sandboxes. */
  readonly losingSandbox: readonly string[];
}

export interface StartSummary {
  /** The UIDs of the pods that start again. */
  readonly startingPods: readonly string[];
  /** Those of them that were ready in the checkpoint. */
  readonly awaitedPods: readonly string[];
  /** Those of them whose sandboxes the next rollback may keep. */
  readonly reusablePods: readonly string[];
  /** The user's pods that keep running, as NAMESPACE/NAME. */
  readonly keptPods: readonly string[];
}

/** What each node must show before a rollback returns. */
export interface NodeExpectations {
  readonly servedPorts: PodPorts;
  /** See `rulesVersion` in the proxy. */
  readonly rulesVersion: string;
  /** The kubelet's directories of the mounted ConfigMaps and Secrets that have changed. */
  readonly refreshedVolumes: readonly string[];
  readonly refreshedAfterMs: number;
}

export interface NodeDelays {
  /** The UIDs of the pods that do not listen on their ports yet. */
  readonly silentPods: readonly string[];
  /** Whether kube-proxy, the ingress controller or the kubelet has yet to apply a change. */
  readonly isBehind: boolean;
}

/** The work on one node. The calls to a kubelet that takes no part in rollbacks do nothing. */
export interface NodeCalls extends Pick<KubeletCalls, 'clearPods' | 'listPendingBoots' | 'finishBoots'> {
  /** Resolves with false if the kubelet takes no part. */
  holdStarts(): Promise<boolean>;
  /** Saves the containers' own files and the memory volumes. */
  shutDownPods(volumesId: string, uids: readonly string[]): Promise<void>;
  releaseStarts(volumesId: string, start: StartSummary, lateFiles: readonly FileSetId[]): Promise<void>;
  /** Returns undefined if no rollback has found out yet which files the node's pods get only after their start. */
  readLateFiles(volumesId: string): Promise<readonly FileSetId[] | undefined>;
  writeLateFiles(volumesId: string, lateFiles: readonly FileSetId[]): Promise<void>;
  /** Ends the session, and resumes whatever it has paused or held. An agent calls it when its connection closes. */
  end(): Promise<void>;
  /** Resolves with false if the node runs no kube-controller-manager. */
  stopControllers(): Promise<boolean>;
  startControllers(): Promise<void>;
  pausePods(uids: readonly string[]): Promise<void>;
  resumePods(): Promise<void>;
  listeningPorts(): Promise<PodPorts>;
  listImages(): Promise<ImagesByNode[string]>;
  /** Notes the state of those of these pods' sandboxes that it sees for the first time. */
  recordSandboxes(uids: readonly string[]): Promise<void>;
  /** Begins to compare the sandboxes with those notes, and returns at once. `inspect` has the result. */
  checkSandboxes(): Promise<void>;
  /** Returns those of the node's volumes that pods can change, and that a rollback must not. */
  findForeignVolumes(volumes: readonly VolumeDirectory[]): Promise<readonly VolumeDirectory[]>;
  /** From now on, the node notes the paths that pods write to. */
  prepareCopy(volumes: readonly VolumeDirectory[]): Promise<void>;
  /** Copies the volumes, the node's other data and the logs of finished pods, and protects the images from the kubelet. */
  copyVolumes(volumesId: string, plan: CheckpointPlan, imageIds: readonly string[]): Promise<void>;
  syncVolumes(volumesId: string): Promise<void>;
  /** Keeps the files with which the pods of a failed checkpoint start again. */
  discardCopies(volumesId: string): Promise<void>;
  removeCopiesExcept(volumesIds: readonly string[]): Promise<void>;
  /** Changes nothing. Rejects if the node cannot return to the checkpoint. */
  inspect(summary: CheckpointSummary, use: VolumeUse): Promise<NodeInspection>;
  killPods(uids: readonly string[]): Promise<void>;
  /** Resolves when the kubelet has removed these pods. It kills any container that they start meanwhile. */
  waitForRemoval(uids: readonly string[]): Promise<void>;
  /** No process may be using these directories. */
  restoreVolumes(volumesId: string, directories: readonly string[]): Promise<void>;
  /** Restores the volumes that `inspect` has found, and that no pod which keeps running uses. */
  restoreIdleVolumes(volumesId: string): Promise<void>;
  /** Restores the emptyDir volumes and the logs of pods that exist, and that the kubelet is about to start. */
  restorePodFiles(summary: CheckpointSummary, uids: readonly string[]): Promise<void>;
  findDelays(expected: NodeExpectations): Promise<NodeDelays>;
}

/** The work on the API objects, which the first node does. */
export interface ObjectCalls {
  /** Rejects if the data of a volume is not on a node. */
  planCheckpoint(restartPods: boolean): Promise<CheckpointPlan>;
  /** Reads the objects that `commit` will store. */
  capture(): Promise<void>;
  /** Replaces the checkpoint with this name atomically. It keeps only those ports that a Service leads to. */
  commit(name: string, summary: Omit<CheckpointSummary, 'takenAtMs'>): Promise<void>;
  has(name: string): Promise<boolean>;
  remove(name: string): Promise<void>;
  listVolumesIds(): Promise<readonly string[]>;
  /** Selects the checkpoint for the remaining calls. Rejects if the cluster cannot return to it. */
  select(name: string, nodes: readonly string[]): Promise<CheckpointSummary>;
  listVolumes(): Promise<VolumeUse>;
  plan(inspections: readonly NodeInspection[]): Promise<PlanSummary>;
  /** Writes the changes of the last plan, but leaves out the pods that have to start. */
  applyPlan(): Promise<void>;
  /** Creates the pods that `applyPlan` has left out. */
  startPods(): Promise<StartSummary>;
  /** Names what was ready in the checkpoint and is not ready now, such as "pod default/web". */
  listNotReady(): Promise<readonly string[]>;
  nodeExpectations(): Promise<NodeExpectations>;
  /** Names pods of the checkpoint, in the same order. */
  describePods(uids: readonly string[]): Promise<readonly string[]>;
}

/** The agents of one cluster. */
export interface ClusterAgents {
  readonly objects: ObjectCalls;
  readonly images: Pick<CheckpointImages, 'save' | 'restore' | 'removeExcept'>;
  /** By the name of the Node object. */
  readonly nodes: ReadonlyMap<string, NodeCalls>;
}

/** The name becomes a file name. */
export function requireCheckpointName(name: string): void {
  if (/^[a-zA-Z0-9][\w.-]{0,62}$/.test(name)) return;
  throw new OptionError(
    `"${name}" is not a valid checkpoint name: use up to 63 letters, digits, "-", "_" and ".", and start with a letter or digit`,
  );
}

/** Returns the error for a rollback that has not begun. */
export function cannotRollBack(
  reason: string,
  fix: Advice = advice`take a new checkpoint, or run ${coxswain('reset')}`,
): ClusterError {
  return new ClusterError('not-up', `cannot roll back, because ${reason}`, fix);
}

export function cannotRestartPods(node: string): ClusterError {
  return new ClusterError(
    'not-up',
    `cannot restart the pods of ${node}: its kubelet is stopped, or is upstream's`,
    advice`run ${coxswain('start')}, or take a checkpoint with --restart-pods=false`,
  );
}

/** `reason` completes the sentence "..., because". */
export function cannotSaveVolume(owner: VolumeOwner, reason: string): ClusterError {
  const label = `${keepRunningLabel}=true`;
  if (owner.kind === 'PersistentVolume') {
    return new ClusterError(
      'command-failed',
      `cannot take a checkpoint of the PersistentVolume ${owner.name}, because ${reason}`,
      advice`to let its data carry over from test to test, run ${coxswain('kubectl', 'label', 'pv', owner.name, label)}`,
    );
  }
  const command = coxswain('kubectl', 'label', 'pod', `--namespace=${owner.namespace}`, owner.name, label);
  return new ClusterError(
    'command-failed',
    `cannot take a checkpoint of the pod ${owner.namespace}/${owner.name}, because ${reason}`,
    advice`mount the volume read-only; or, to let the pod and its files carry over from test to test, run ${command}`,
  );
}
