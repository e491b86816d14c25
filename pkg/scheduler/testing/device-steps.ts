import { deviceClasses, resourceClaims, resourceSlices } from '../../client/resources.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type {
  Device,
  DeviceClaim,
  DeviceClass,
  DeviceRequestAllocationResult,
  ExactDeviceRequest,
  ResourceClaim,
  ResourceSlice,
} from '../../generated/types/resource-v1.ts';
import type { SchedulerRig } from './scheduler-rig.ts';

export const driver = 'gpu.com';

/** Two nodes and a class of devices. */
export function seedNodes(rig: SchedulerRig): void {
  for (const name of ['n1', 'n2']) rig.node(name, { cpu: '4', pods: '110' });
  rig.server.seed(deviceClasses, {
    apiVersion: 'resource.k8s.io/v1',
    kind: 'DeviceClass',
    metadata: { name: 'gpu' },
    spec: {
      selectors: [{ cel: { expression: `device.driver == "${driver}"` } }],
      config: [{ opaque: { driver, parameters: { mode: 'fast' } } }],
    },
  } as DeviceClass);
}

export const gpu = (name: string, model: string, more: Partial<Device> = {}): Device => ({
  name,
  attributes: { model: { string: model } },
  ...more,
});

/** A claim with one request. */
export const one = (request: Partial<ExactDeviceRequest> = {}): DeviceClaim => ({
  requests: [{ name: 'r', exactly: { deviceClassName: 'gpu', ...request } }],
});

export const model = (name: string): Partial<ExactDeviceRequest> => ({
  selectors: [{ cel: { expression: `device.attributes["${driver}"].model == "${name}"` } }],
});

/** Actions and assertions for device tests. */
export interface DeviceSteps {
  /** Offers devices of a node in a pool with the node's name. */
  readonly slice: (node: string, devices: readonly Device[], pool?: Partial<ResourceSlice['spec']['pool']>) => void;
  readonly claim: (name: string, devices: DeviceClaim) => void;
  /** Creates a pod with these claims. */
  readonly user: (name: string, claims: readonly string[]) => void;
  readonly results: (claim: string) => readonly DeviceRequestAllocationResult[];
  /** The devices of a claim as `request=pool/device`. */
  readonly allocated: (claim: string) => readonly string[];
  readonly free: (claim: string) => void;
  readonly isPlaced: (pod: string) => boolean;
  readonly message: (pod: string) => string;
  readonly rejected: (pod: string, text: string) => Promise<void>;
}

export function deviceSteps(rig: () => SchedulerRig): DeviceSteps {
  const results: DeviceSteps['results'] = (name) =>
    rig().server.get(resourceClaims, `x/${name}`)?.status.allocation?.devices?.results ?? [];
  const message: DeviceSteps['message'] = (name) =>
    rig()
      .get(name)
      ?.status?.conditions?.find(({ type }) => type === 'PodScheduled')?.message ?? '';
  return {
    slice: (node, devices, pool = {}) => {
      rig().server.seed(resourceSlices, {
        apiVersion: 'resource.k8s.io/v1',
        kind: 'ResourceSlice',
        metadata: { name: `${node}-${String(pool.generation ?? 1)}` },
        spec: { driver, nodeName: node, pool: { name: node, generation: 1, resourceSliceCount: 1, ...pool }, devices },
      } as ResourceSlice);
    },
    claim: (name, devices) => {
      rig().server.seed(resourceClaims, {
        apiVersion: 'resource.k8s.io/v1',
        kind: 'ResourceClaim',
        metadata: { namespace: 'x', name },
        spec: { devices },
        status: {},
      } as ResourceClaim);
    },
    user: (name, claims) => {
      rig().pod(name, 0, '1', undefined, {
        resourceClaims: claims.map((each) => ({ name: each, resourceClaimName: each })),
      } as Partial<Pod['spec']>);
    },
    results,
    allocated: (name) => results(name).map(({ request, pool, device }) => `${request}=${pool}/${device}`),
    free: (name) => {
      rig().server.change(resourceClaims, `x/${name}`, (held) => ({ ...held, status: {} }));
    },
    isPlaced: (name) => (rig().get(name)?.spec.nodeName ?? '') !== '',
    message,
    rejected: (name, text) => rig().until(`${name}: ${text}`, () => message(name).includes(text)),
  };
}
