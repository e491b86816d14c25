/** Drops the fields of switchable feature gates that are off, unless the stored object already uses the feature. */
import { isJsonObject, jsonObjects, type JsonObject } from '../../base/json.ts';
import { at, type KindBehavior } from '../behavior.ts';
import { withoutPaths } from '../disabled-fields.ts';
import type { Features, GateName } from '../features/features.ts';
import { mapItems, mapMember, withMembers } from '../strategy.ts';

/** Returns the same object if it has nothing to drop. */
type Drop = (object: JsonObject) => JsonObject;

interface Row {
  readonly gate: GateName;
  readonly drop: Drop;
}

/** `*` is every item of a list and every value of a map. */
function fields(...paths: readonly string[]): Drop {
  const steps = paths.map((path) => path.split('.'));
  return (object) => withoutPaths(object, steps);
}

const under = (prefix: string, ...names: readonly string[]): readonly string[] =>
  names.map((name) => `${prefix}.${name}`);

const containerLists = ['containers', 'initContainers', 'ephemeralContainers'];
const inContainers = (path: string): readonly string[] => containerLists.map((list) => `${list}.*.${path}`);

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

/** The entry of a dropped projected source stays, empty. */
const podSpecRows: readonly Row[] = [
  { gate: 'ClusterTrustBundleProjection', drop: fields('volumes.*.projected.sources.*.clusterTrustBundle') },
  { gate: 'PodCertificateRequest', drop: fields('volumes.*.projected.sources.*.podCertificate') },
  { gate: 'ContainerRestartRules', drop: withoutRestartRules },
  { gate: 'EnvFiles', drop: fields(...inContainers('env.*.valueFrom.fileKeyRef')) },
  { gate: 'HostnameOverride', drop: fields('hostnameOverride') },
  { gate: 'ImageVolume', drop: withoutImageVolumes },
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
  podSpecRows.map(({ gate, drop }) => ({ gate, drop: inMember(path.split('.'), drop) }));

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
    { gate: 'DRADeviceTaints', drop: fields(...inRequests(spec, 'tolerations')) },
    {
      gate: 'DRAConsumableCapacity',
      drop: fields(
        ...inRequests(spec, 'capacity'),
        `${spec}.devices.constraints.*.distinctAttribute`,
        ...under(results, 'shareID', 'consumedCapacity'),
        'status.devices.*.shareID',
      ),
    },
    {
      gate: 'DRADeviceBindingConditions',
      drop: fields(...under(results, 'bindingConditions', 'bindingFailureConditions')),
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
  Node: [{ gate: 'NodeDeclaredFeatures', drop: fields('status.declaredFeatures') }],
  Pod: [
    ...podSpecAt('spec'),
    { gate: 'DRAExtendedResource', drop: fields('status.extendedResourceClaimStatus') },
    { gate: 'InPlacePodLevelResourcesVerticalScaling', drop: fields('status.resources', 'status.allocatedResources') },
    {
      gate: 'ResourceHealthStatus',
      drop: fields(
        ...['containerStatuses', 'initContainerStatuses', 'ephemeralContainerStatuses'].map(
          (list) => `status.${list}.*.allocatedResourcesStatus`,
        ),
      ),
    },
  ],
  PodTemplate: podSpecAt('template.spec'),
  ReplicaSet: [...workload, terminating],
  ReplicationController: workload,
  ResourceClaim: claimRows('spec'),
  ResourceClaimTemplate: claimRows('spec.spec'),
  ResourceSlice: [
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

/** Returns the behavior itself if the kind has no field whose gate is off. */
export function droppingGatedFields(kind: string, behavior: KindBehavior, features: Features): KindBehavior {
  const drops = (rowsByKind[kind] ?? []).filter(({ gate }) => !features.enabled(gate)).map(({ drop }) => drop);
  if (drops.length === 0) return behavior;
  const dropAll = (object: JsonObject, old?: JsonObject): JsonObject =>
    drops.reduce((result, drop) => {
      const dropped = drop(result);
      return dropped === result || (old !== undefined && drop(old) !== old) ? result : dropped;
    }, object);
  const { prepareForCreate = (object) => object, prepareForUpdate = (object) => object } = behavior;
  const { prepareForStatusUpdate } = behavior;
  return {
    ...behavior,
    prepareForCreate: (object) => prepareForCreate(dropAll(object)),
    prepareForUpdate: (object, old) => prepareForUpdate(dropAll(object, old), old),
    ...(prepareForStatusUpdate && {
      prepareForStatusUpdate: (object, old) => prepareForStatusUpdate(dropAll(object, old), old),
    }),
  };
}
