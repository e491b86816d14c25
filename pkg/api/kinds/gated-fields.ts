/** Drops the fields of feature gates that are off, unless the stored object already uses the feature. */
import { isJsonObject, jsonObjects, type JsonObject } from '../../base/json.ts';
import { at, type KindBehavior } from '../behavior.ts';
import { withoutPaths } from '../without-paths.ts';
import type { Features, GateName } from '../features/features.ts';
import { mapItems, mapMember, withMembers } from '../strategy.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';

/** Returns the same object if it has nothing to drop. */
type Drop = (object: JsonObject) => JsonObject;

interface Row {
  /** Absent for a feature that cannot be enabled. */
  readonly gate?: GateName;
  /** Upstream did not drop the fields before this version. */
  readonly since?: KubernetesVersion;
  readonly drop: Drop;
  /** Other fields that keep these if the stored object has them. */
  readonly keptBy?: Drop;
}

function fields(...paths: readonly string[]): Drop {
  const steps = paths.map((path) => path.split('.'));
  return (object) => withoutPaths(object, steps);
}

const under = (prefix: string, ...names: readonly string[]): readonly string[] =>
  names.map((name) => `${prefix}.${name}`);

const containerLists = ['containers', 'initContainers', 'ephemeralContainers'];
const inContainers = (path: string): readonly string[] => containerLists.map((list) => `${list}.*.${path}`);

const inStatuses = (path: string): readonly string[] =>
  containerLists.map((list) => `status.${list.slice(0, -1)}Statuses.*.${path}`);

const withoutRestartFields = fields(
  ...inContainers('restartPolicyRules'),
  'containers.*.restartPolicy',
  'ephemeralContainers.*.restartPolicy',
);

/** A sidecar keeps its restart policy. */
function withoutRestartRules(spec: JsonObject): JsonObject {
  const rest = withoutRestartFields(spec);
  const hasOwnPolicy = ({ restartPolicy = 'Always' }: JsonObject): boolean => restartPolicy !== 'Always';
  if (!jsonObjects(rest['initContainers']).some(hasOwnPolicy)) return rest;
  return mapItems(rest, 'initContainers', (container) =>
    hasOwnPolicy(container) ? withMembers(container, { restartPolicy: undefined }) : container,
  );
}

/** Removes the volumes together with their mounts. */
function withoutImageVolumes(spec: JsonObject): JsonObject {
  const images = jsonObjects(spec['volumes']).filter(({ image }) => isJsonObject(image));
  if (images.length === 0) return spec;
  const names = new Set(images.map(({ name }) => name));
  const without = (holder: JsonObject, list: string, isDropped: (item: JsonObject) => boolean): JsonObject => {
    const kept = jsonObjects(holder[list]).filter((item) => !isDropped(item));
    return withMembers(holder, { [list]: kept.length === 0 ? undefined : kept });
  };
  return containerLists.reduce(
    (result, list) => mapItems(result, list, (each) => without(each, 'volumeMounts', ({ name }) => names.has(name))),
    without(spec, 'volumes', ({ image }) => isJsonObject(image)),
  );
}

const withoutSignalFields = fields(...inContainers('lifecycle.stopSignal'));

/** Also removes a lifecycle that had nothing else. */
function withoutStopSignals(spec: JsonObject): JsonObject {
  if (withoutSignalFields(spec) === spec) return spec;
  const without = (container: JsonObject): JsonObject => {
    const { stopSignal, ...rest } = (container['lifecycle'] ?? {}) as JsonObject;
    if (stopSignal === undefined) return container;
    return withMembers(container, { lifecycle: Object.keys(rest).length === 0 ? undefined : rest });
  };
  return containerLists.reduce((result, list) => mapItems(result, list, without), spec);
}

/** The entry of a dropped projected source stays, empty. */
const podSpecRows: readonly Row[] = [
  { gate: 'ClusterTrustBundleProjection', drop: fields('volumes.*.projected.sources.*.clusterTrustBundle') },
  { gate: 'PodCertificateRequest', drop: fields('volumes.*.projected.sources.*.podCertificate') },
  { gate: 'ContainerRestartRules', drop: withoutRestartRules },
  { gate: 'EnvFiles', drop: fields(...inContainers('env.*.valueFrom.fileKeyRef')) },
  { gate: 'HostnameOverride', drop: fields('hostnameOverride') },
  { gate: 'ImageVolume', drop: withoutImageVolumes },
  { gate: 'ContainerStopSignals', drop: withoutStopSignals },
  { drop: fields('schedulingGroup') },
];

function inMember([step, ...rest]: readonly string[], drop: Drop): Drop {
  if (step === undefined) return drop;
  const inner = inMember(rest, drop);
  return (object) => {
    const before = at(object, step);
    const after = isJsonObject(before) ? inner(before) : before;
    return after === before ? object : mapMember(object, step, () => after as JsonObject);
  };
}

const podSpecAt = (path: string): readonly Row[] =>
  podSpecRows.map((row) => ({ ...row, drop: inMember(path.split('.'), row.drop) }));

const workload = podSpecAt('spec.template.spec');
const terminating: Row = {
  gate: 'DeploymentReplicaSetTerminatingReplicas',
  drop: fields('status.terminatingReplicas'),
};

const devices = 'spec.devices.*';
const results = 'status.allocation.devices.results.*';
const inRequests = (spec: string, name: string): readonly string[] =>
  under(`${spec}.devices.requests.*`, `exactly.${name}`, `firstAvailable.*.${name}`);

function claimRows(spec: string): readonly Row[] {
  return [
    { gate: 'DRADeviceTaints', since: '1.35', drop: fields(...inRequests(spec, 'tolerations')) },
    { gate: 'DRAConsumableCapacity', since: '1.35', drop: fields(`${spec}.devices.constraints.*.distinctAttribute`) },
    {
      gate: 'DRAConsumableCapacity',
      keptBy: fields(`${spec}.devices.constraints.*.distinctAttribute`),
      drop: fields(
        ...inRequests(spec, 'capacity'),
        ...under(results, 'shareID', 'consumedCapacity'),
        'status.devices.*.shareID',
      ),
    },
    {
      gate: 'DRADeviceBindingConditions',
      drop: fields(
        ...under(results, 'bindingConditions', 'bindingFailureConditions'),
        'status.allocation.allocationTimestamp',
      ),
    },
  ];
}

const rowsByKind: Readonly<Record<string, readonly Row[]>> = {
  CSIDriver: [
    { gate: 'CSIServiceAccountTokenSecrets', drop: fields('spec.serviceAccountTokenInSecrets') },
    { gate: 'MutableCSINodeAllocatableCount', drop: fields('spec.nodeAllocatableUpdatePeriodSeconds') },
    { gate: 'VolumeLimitScaling', drop: fields('spec.preventPodSchedulingIfMissing') },
  ],
  CronJob: podSpecAt('spec.jobTemplate.spec.template.spec'),
  CustomResourceDefinition: [
    {
      gate: 'CRDObservedGenerationTracking',
      drop: fields('status.observedGeneration', 'status.conditions.*.observedGeneration'),
    },
  ],
  DaemonSet: workload,
  Deployment: [...workload, terminating],
  DeviceClass: [{ gate: 'DRAExtendedResource', drop: fields('spec.extendedResourceName') }],
  HorizontalPodAutoscaler: [{ gate: 'HPAConfigurableTolerance', drop: fields('spec.behavior.*.tolerance') }],
  Job: workload,
  Lease: [{ drop: fields('spec.strategy') }, { drop: fields('spec.preferredHolder') }],
  Node: [{ gate: 'NodeDeclaredFeatures', drop: fields('status.declaredFeatures') }],
  Pod: [
    ...podSpecAt('spec'),
    { gate: 'DRAExtendedResource', drop: fields('status.extendedResourceClaimStatus') },
    { gate: 'InPlacePodLevelResourcesVerticalScaling', drop: fields('status.resources', 'status.allocatedResources') },
    { gate: 'ResourceHealthStatus', drop: fields(...inStatuses('allocatedResourcesStatus')) },
    { drop: fields(...inStatuses('volumeMounts.*.volumeStatus')) },
    { drop: fields('status.nodeAllocatableResourceClaimStatuses') },
  ],
  PodTemplate: podSpecAt('template.spec'),
  ReplicaSet: [...workload, terminating],
  ReplicationController: workload,
  ResourceClaim: claimRows('spec'),
  ResourceClaimTemplate: claimRows('spec.spec'),
  ResourceSlice: [
    { drop: fields(`${devices}.nodeAllocatableResourceMappings`) },
    {
      gate: 'DRAListTypeAttributes',
      drop: fields(...under(`${devices}.attributes.*`, 'bools', 'ints', 'strings', 'versions')),
    },
    { gate: 'DRADeviceTaints', drop: fields(`${devices}.taints`) },
    {
      gate: 'DRAPartitionableDevices',
      drop: fields(
        ...under('spec', 'sharedCounters', 'perDeviceNodeSelection'),
        ...under(devices, 'consumesCounters', 'nodeName', 'nodeSelector', 'allNodes'),
      ),
    },
    {
      gate: 'DRADeviceBindingConditions',
      drop: fields(...under(devices, 'bindsToNode', 'bindingConditions', 'bindingFailureConditions')),
    },
    {
      gate: 'DRAConsumableCapacity',
      drop: fields(...under(devices, 'allowMultipleAllocations', 'capacity.*.requestPolicy')),
    },
  ],
  StatefulSet: [
    ...workload,
    { gate: 'MaxUnavailableStatefulSet', drop: fields('spec.updateStrategy.rollingUpdate.maxUnavailable') },
  ],
  VolumeAttachment: [
    {
      gate: 'MutableCSINodeAllocatableCount',
      drop: fields('status.attachError.errorCode', 'status.detachError.errorCode'),
    },
  ],
};

/** Returns the function that drops the fields from a new or an updated object. */
export function gatedFieldDropper(
  kind: string,
  features: Features,
): (object: JsonObject, old?: JsonObject) => JsonObject {
  const rows = (rowsByKind[kind] ?? []).filter(
    ({ gate, since }) =>
      (gate === undefined || !features.enabled(gate)) && (since === undefined || features.atLeast(since)),
  );
  return (object, old) =>
    rows.reduce((result, { drop, keptBy = drop }) => {
      const dropped = drop(result);
      return dropped === result || (old !== undefined && keptBy(drop(old)) !== old) ? result : dropped;
    }, object);
}

/** Returns the behavior itself if the kind has no gated field. */
export function droppingGatedFields(kind: string, behavior: KindBehavior, features: Features): KindBehavior {
  if (rowsByKind[kind] === undefined) return behavior;
  const dropAll = gatedFieldDropper(kind, features);
  const { prepareForCreate = (object) => object, prepareForUpdate = (object) => object } = behavior;
  const { prepareForStatusUpdate } = behavior;
  return {
    ...behavior,
    prepareForCreate: (object) => prepareForCreate(dropAll(object)),
    // A ResourceSlice's generation also counts the changes of fields that are then dropped.
    prepareForUpdate: (object, old) =>
      kind === 'ResourceSlice'
        ? dropAll(prepareForUpdate(object, old), old)
        : prepareForUpdate(dropAll(object, old), old),
    ...(prepareForStatusUpdate && {
      prepareForStatusUpdate: (object, old) => prepareForStatusUpdate(dropAll(object, old), old),
    }),
  };
}
