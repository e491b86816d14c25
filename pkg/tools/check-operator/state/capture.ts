import { isJsonObject } from '../../../base/json.ts';
import type { Snapshot } from '../../../libraries/embedded/core-types.ts';
import type { Manifest } from '../setup/manifests.ts';
import { type Fields, flatten, type IgnoreRules, isBookkeeping, objectId } from './fields.ts';

export interface CapturedObject {
  readonly id: string;
  readonly object: Manifest;
  readonly fields: Fields;
}

/** The objects that matter for a comparison, and the commands that the operator ran in pods, after one step. */
export interface State {
  readonly objects: readonly CapturedObject[];
  readonly commands: readonly string[];
}

/** Heartbeats and reports. Their writes are neither activity nor targets of faults. */
export const isHeartbeat = (resource: string): boolean =>
  /^(?:events|leases|(?:cluster)?kopfpeerings)(?:\.|$)/.test(resource);

const internalKinds = /^(?:IPAddress|ServiceCIDR|RangeAllocation|FlowSchema|PriorityLevelConfiguration|APIService)$/;
const hasOwner = ({ metadata }: Manifest, kinds: RegExp): boolean =>
  metadata.ownerReferences?.some(({ apiVersion, kind }) => /^(?:apps|batch)\//.test(apiVersion) && kinds.test(kind)) ===
  true;

/** Returns true for objects that Kubernetes derives from others, or whose existence depends on timing. */
function isDerived(object: Manifest): boolean {
  const { kind, metadata: { name, namespace, labels = {}, annotations = {} } = {} } = object;
  return (
    internalKinds.test(kind) ||
    name === undefined ||
    name === 'kube-root-ca.crt' ||
    (namespace === 'default' && name === 'kubernetes') ||
    'kubernetes.io/bootstrapping' in labels ||
    'pv.kubernetes.io/provisioned-by' in annotations ||
    labels['endpoints.kubernetes.io/managed-by'] === 'endpoint-controller' ||
    labels['endpointslice.kubernetes.io/managed-by']?.endsWith('.k8s.io') === true ||
    (/^(?:ReplicaSet|ControllerRevision)$/.test(kind) && hasOwner(object, /./)) ||
    (/^(?:Job|Pod)$/.test(kind) && hasOwner(object, /Job$/))
  );
}

const generatedFields = new RegExp(
  [
    /^metadata\.(?:name|namespace|generateName|deletionGracePeriodSeconds)$/,
    /^metadata\.annotations\.(?:(?:kubectl|deployment|pv|volume|volume\.beta)\.kubernetes\.io|remove\.coxswain\.local)\//,
    /^metadata\.annotations\.deprecated\.daemonset/,
    /^metadata\.labels\.(?:controller-revision-hash|pod-template-hash|pod-template-generation)$/,
    /\]\.observedGeneration$/,
  ]
    .map(({ source }) => source)
    .join('|'),
);

const generatedByKind: Readonly<Record<string, RegExp>> = {
  'v1 Service': /^spec\.(?:clusterIP|healthCheckNodePort)|\.nodePort$/,
  'v1 Pod': /^spec\.nodeName$|\[kube-api-access-|^status\.(?!phase$)/,
  'v1 PersistentVolumeClaim': /^spec\.volumeName$/,
};
/** The spec of a workload's pod repeats the template, so only its identity is compared. */
const templateFields = /^spec\.|^metadata\.ownerReferences.*(?<!\.kind)$/;
const hasBuiltInStatus = ({ apiVersion, kind }: Manifest): boolean =>
  /^(?:apps|batch|policy|autoscaling|apiextensions\.k8s\.io)\//.test(apiVersion) ||
  (apiVersion === 'v1' && /^(?:Node|Namespace|ResourceQuota|ReplicationController)$/.test(kind));

const timestamps = /\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:\.\d+)?(?:Z| ?[+-]\d\d:?\d\d)?/g;
const fakeAddresses = /\b198\.1[89]\.\d+\.\d+/g;

function comparableFields(object: Manifest, ignored: IgnoreRules): Fields {
  const { apiVersion, kind, metadata, status } = object;
  const relevant =
    kind === 'CustomResourceDefinition'
      ? { metadata }
      : { ...object, ...(hasBuiltInStatus(object) && { status: null }) };
  const isFromTemplate = kind === 'Pod' && hasOwner(object, /Set$/);
  const fields = new Map<string, readonly string[]>();
  for (const [path, values] of flatten(relevant)) {
    if (generatedFields.test(path) || generatedByKind[`${apiVersion} ${kind}`]?.test(path) || ignored(object, path))
      continue;
    if (isBookkeeping(object, path) || (isFromTemplate && templateFields.test(path))) continue;
    fields.set(
      path,
      values.map((value) => value.replaceAll(timestamps, '<time>').replaceAll(fakeAddresses, '<IP>')).sort(),
    );
  }
  // The number of spec changes may differ between runs. It only matters whether the status is up to date.
  if (fields.has('status.observedGeneration') && isJsonObject(status))
    fields.set('status.observedGeneration', [
      status['observedGeneration'] === metadata['generation'] ? 'current' : 'outdated',
    ]);
  return fields;
}

/** Returns the objects of a snapshot without whatever Kubernetes itself generates. */
export function captureObjects(snapshot: Snapshot, ignored: IgnoreRules): readonly CapturedObject[] {
  return [...snapshot.values()]
    .filter(({ resource }) => !isHeartbeat(resource.name))
    .flatMap(({ items }) => [...items.values()].map(({ object }) => object as Manifest))
    .filter((object) => !isDerived(object) && !ignored(object, ''))
    .map((object) => ({ id: objectId(object), object, fields: comparableFields(object, ignored) }));
}

/** Returns the objects that have been deleted since `before`, whether or not others have taken their names. */
export function deletedSince(before: State, after: State): readonly CapturedObject[] {
  const live = ({ objects }: State): readonly CapturedObject[] =>
    objects.filter(({ object }) => object.metadata.deletionTimestamp === undefined);
  const uids = new Set(live(after).map(({ object }) => object.metadata.uid));
  return live(before).filter(({ object }) => !uids.has(object.metadata.uid));
}
