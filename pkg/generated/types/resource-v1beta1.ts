// Generated from proto/. Do not edit.
import type { NodeSelector } from './core-v1.ts';
import type { Condition, ListMeta, ObjectMeta, Time } from './meta-v1.ts';
import type { Quantity } from './resource.ts';
import type { RawExtension } from './runtime.ts';

export type AllocatedDeviceStatus = {
  readonly driver: string;
  readonly pool: string;
  readonly device: string;
  readonly shareID?: string | undefined;
  /** Latest conditions, one entry for each type. */
  readonly conditions?: readonly Condition[] | undefined;
  readonly data?: RawExtension | undefined;
  readonly networkData?: NetworkDeviceData | undefined;
};

export type AllocationResult = {
  readonly devices?: DeviceAllocationResult | undefined;
  readonly nodeSelector?: NodeSelector | undefined;
  readonly allocationTimestamp?: Time | undefined;
};

export type BasicDevice = {
  readonly attributes?: Readonly<Record<string, DeviceAttribute>> | undefined;
  readonly capacity?: Readonly<Record<string, DeviceCapacity>> | undefined;
  readonly consumesCounters?: readonly DeviceCounterConsumption[] | undefined;
  readonly nodeName?: string | undefined;
  readonly nodeSelector?: NodeSelector | undefined;
  readonly allNodes?: boolean | undefined;
  readonly taints?: readonly DeviceTaint[] | undefined;
  readonly bindsToNode?: boolean | undefined;
  readonly bindingConditions?: readonly string[] | undefined;
  readonly bindingFailureConditions?: readonly string[] | undefined;
  readonly allowMultipleAllocations?: boolean | undefined;
  /** Node resources that the device uses, by resource name. */
  readonly nodeAllocatableResources?: Readonly<Record<string, NodeAllocatableResource>> | undefined;
  readonly nodeAllocatableResourceMappings?: Readonly<Record<string, NodeAllocatableResourceMapping>> | undefined;
};

export type CELDeviceSelector = {
  readonly expression: string;
};

export type CapacityRequestPolicy = {
  readonly default?: Quantity | undefined;
  readonly validValues?: readonly Quantity[] | undefined;
  readonly validRange?: CapacityRequestPolicyRange | undefined;
};

export type CapacityRequestPolicyRange = {
  readonly min: Quantity;
  readonly max?: Quantity | undefined;
  readonly step?: Quantity | undefined;
};

export type CapacityRequirements = {
  readonly requests?: Readonly<Record<string, Quantity>> | undefined;
};

export type Counter = {
  readonly value: Quantity;
  /** Amounts that an allocation may consume. */
  readonly consumptionPolicy?: CapacityRequestPolicy | undefined;
};

export type CounterRequirement = {
  readonly value?: Quantity | undefined;
  readonly valueFrom?: CounterValueFrom | undefined;
};

export type CounterSet = {
  readonly name: string;
  readonly counters: Readonly<Record<string, Counter>>;
};

export type CounterSetConsumption = {
  readonly counterSet: string;
  readonly counters: Readonly<Record<string, Quantity>>;
};

export type CounterValueFrom = {
  readonly capacityName: string;
};

export type Device = {
  readonly name: string;
  readonly basic?: BasicDevice | undefined;
};

export type DeviceAllocationConfiguration = DeviceConfiguration & {
  readonly source: 'FromClaim' | 'FromClass';
  readonly requests?: readonly string[] | undefined;
};

export type DeviceAllocationResult = {
  readonly results?: readonly DeviceRequestAllocationResult[] | undefined;
  readonly config?: readonly DeviceAllocationConfiguration[] | undefined;
};

export type DeviceAttribute = {
  readonly int?: number | undefined;
  readonly bool?: boolean | undefined;
  readonly string?: string | undefined;
  readonly version?: string | undefined;
  readonly ints?: readonly number[] | undefined;
  readonly bools?: readonly boolean[] | undefined;
  readonly strings?: readonly string[] | undefined;
  readonly versions?: readonly string[] | undefined;
};

export type DeviceCapacity = {
  readonly value: Quantity;
  readonly requestPolicy?: CapacityRequestPolicy | undefined;
};

export type DeviceClaim = {
  readonly requests?: readonly DeviceRequest[] | undefined;
  readonly constraints?: readonly DeviceConstraint[] | undefined;
  readonly config?: readonly DeviceClaimConfiguration[] | undefined;
};

export type DeviceClaimConfiguration = DeviceConfiguration & {
  readonly requests?: readonly string[] | undefined;
};

/** Class of devices, with selectors and settings of an administrator. */
export type DeviceClass = {
  readonly apiVersion: 'resource.k8s.io/v1beta1';
  readonly kind: 'DeviceClass';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: DeviceClassSpec;
};

export type DeviceClassConfiguration = DeviceConfiguration & {
};

/** A list of DeviceClass objects. */
export type DeviceClassList = {
  readonly apiVersion: 'resource.k8s.io/v1beta1';
  readonly kind: 'DeviceClassList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly DeviceClass[];
};

export type DeviceClassSpec = {
  readonly selectors?: readonly DeviceSelector[] | undefined;
  readonly config?: readonly DeviceClassConfiguration[] | undefined;
  readonly extendedResourceName?: string | undefined;
  /** Capacity that one unit of the extended resource requests. */
  readonly extendedResourceRequest?: ExtendedResourceRequest | undefined;
};

export type DeviceConfiguration = {
  readonly opaque?: OpaqueDeviceConfiguration | undefined;
};

export type DeviceConstraint = {
  readonly requests?: readonly string[] | undefined;
  readonly matchAttribute?: string | undefined;
  readonly distinctAttribute?: string | undefined;
};

export type DeviceCounterConsumption = {
  readonly counterSet: string;
  readonly counters: Readonly<Record<string, Counter>>;
  /** Devices can share the counter set only if they have a group in common. */
  readonly compatibilityGroups?: readonly string[] | undefined;
};

export type DeviceDerivedAttribute = {
  readonly name: string;
  readonly expression: string;
};

export type DeviceRequest = {
  readonly name: string;
  readonly deviceClassName?: string | undefined;
  readonly selectors?: readonly DeviceSelector[] | undefined;
  readonly allocationMode?: 'All' | 'ExactCount' | undefined;
  readonly count?: number | undefined;
  readonly adminAccess?: boolean | undefined;
  readonly firstAvailable?: readonly DeviceSubRequest[] | undefined;
  readonly tolerations?: readonly DeviceToleration[] | undefined;
  readonly capacity?: CapacityRequirements | undefined;
  /** Attributes that CEL expressions compute for use in constraints. */
  readonly derivedAttributes?: readonly DeviceDerivedAttribute[] | undefined;
};

export type DeviceRequestAllocationResult = {
  readonly request: string;
  readonly driver: string;
  readonly pool: string;
  readonly device: string;
  readonly adminAccess?: boolean | undefined;
  readonly tolerations?: readonly DeviceToleration[] | undefined;
  readonly bindingConditions?: readonly string[] | undefined;
  readonly bindingFailureConditions?: readonly string[] | undefined;
  readonly shareID?: string | undefined;
  readonly consumedCapacity?: Readonly<Record<string, Quantity>> | undefined;
  /** Calls to the driver that the kubelet skips for these devices. */
  readonly skipNodeOperations?: readonly ('*' | 'NodePrepareResources' | 'NodeUnprepareResources')[] | undefined;
  /** Shared counters that the allocation uses up. */
  readonly consumedCounters?: readonly CounterSetConsumption[] | undefined;
};

export type DeviceSelector = {
  readonly cel?: CELDeviceSelector | undefined;
};

export type DeviceSubRequest = {
  readonly name: string;
  readonly deviceClassName: string;
  readonly selectors?: readonly DeviceSelector[] | undefined;
  readonly allocationMode?: 'All' | 'ExactCount' | undefined;
  readonly count?: number | undefined;
  readonly tolerations?: readonly DeviceToleration[] | undefined;
  readonly capacity?: CapacityRequirements | undefined;
  /** Attributes that CEL expressions compute for use in constraints. */
  readonly derivedAttributes?: readonly DeviceDerivedAttribute[] | undefined;
};

export type DeviceTaint = {
  readonly key: string;
  readonly value?: string | undefined;
  readonly effect: 'NoExecute' | 'NoSchedule' | 'None';
  readonly timeAdded?: Time | undefined;
};

export type DeviceToleration = {
  readonly key?: string | undefined;
  readonly operator?: 'Equal' | 'Exists' | undefined;
  readonly value?: string | undefined;
  readonly effect?: 'NoExecute' | 'NoSchedule' | 'None' | undefined;
  readonly tolerationSeconds?: number | undefined;
};

export type ExtendedResourceRequest = {
  readonly capacity?: CapacityRequirements | undefined;
};

export type NetworkDeviceData = {
  readonly interfaceName?: string | undefined;
  readonly ips?: readonly string[] | undefined;
  readonly hardwareAddress?: string | undefined;
};

export type NodeAllocatableMapping = {
  readonly capacityKey?: string | undefined;
  readonly capacityMultiplier?: Quantity | undefined;
  readonly deviceMultiplier?: Quantity | undefined;
};

export type NodeAllocatableOverhead = {
  readonly perPod?: Quantity | undefined;
  readonly perContainer?: Quantity | undefined;
};

export type NodeAllocatableResource = {
  readonly mapping?: NodeAllocatableMapping | undefined;
  readonly overhead?: NodeAllocatableOverhead | undefined;
};

export type NodeAllocatableResourceMapping = {
  readonly capacityKey?: string | undefined;
  readonly allocationMultiplier?: Quantity | undefined;
};

export type OpaqueDeviceConfiguration = {
  readonly driver: string;
  readonly parameters: RawExtension;
};

/** Asks for devices. */
export type ResourceClaim = {
  readonly apiVersion: 'resource.k8s.io/v1beta1';
  readonly kind: 'ResourceClaim';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: ResourceClaimSpec;
  /** Observed state, written by controllers; users only read it. */
  readonly status: ResourceClaimStatus;
};

export type ResourceClaimConsumerReference = {
  readonly apiGroup?: string | undefined;
  readonly resource: string;
  readonly name: string;
  readonly uid: string;
};

/** A list of ResourceClaim objects. */
export type ResourceClaimList = {
  readonly apiVersion: 'resource.k8s.io/v1beta1';
  readonly kind: 'ResourceClaimList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly ResourceClaim[];
};

export type ResourceClaimSpec = {
  readonly devices?: DeviceClaim | undefined;
};

export type ResourceClaimStatus = {
  readonly allocation?: AllocationResult | undefined;
  readonly reservedFor?: readonly ResourceClaimConsumerReference[] | undefined;
  readonly devices?: readonly AllocatedDeviceStatus[] | undefined;
};

/** Template of a claim that is created for each pod. */
export type ResourceClaimTemplate = {
  readonly apiVersion: 'resource.k8s.io/v1beta1';
  readonly kind: 'ResourceClaimTemplate';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: ResourceClaimTemplateSpec;
};

/** A list of ResourceClaimTemplate objects. */
export type ResourceClaimTemplateList = {
  readonly apiVersion: 'resource.k8s.io/v1beta1';
  readonly kind: 'ResourceClaimTemplateList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly ResourceClaimTemplate[];
};

export type ResourceClaimTemplateSpec = {
  readonly metadata?: ObjectMeta | undefined;
  readonly spec: ResourceClaimSpec;
};

export type ResourcePool = {
  readonly name: string;
  readonly generation: number;
  readonly resourceSliceCount: number;
};

/** Devices that a driver offers in one pool. */
export type ResourceSlice = {
  readonly apiVersion: 'resource.k8s.io/v1beta1';
  readonly kind: 'ResourceSlice';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: ResourceSliceSpec;
};

/** A list of ResourceSlice objects. */
export type ResourceSliceList = {
  readonly apiVersion: 'resource.k8s.io/v1beta1';
  readonly kind: 'ResourceSliceList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly ResourceSlice[];
};

export type ResourceSliceSpec = {
  readonly driver: string;
  readonly pool: ResourcePool;
  readonly nodeName?: string | undefined;
  readonly nodeSelector?: NodeSelector | undefined;
  readonly allNodes?: boolean | undefined;
  readonly devices?: readonly Device[] | undefined;
  readonly perDeviceNodeSelection?: boolean | undefined;
  readonly sharedCounters?: readonly CounterSet[] | undefined;
  /** Attribute that holds the partition type of a device. */
  readonly partitionTypeAttribute?: string | undefined;
  /** Calls to the driver that the kubelet skips for these devices. */
  readonly skipNodeOperations?: readonly ('*' | 'NodePrepareResources' | 'NodeUnprepareResources')[] | undefined;
};
