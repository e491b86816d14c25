import { claimFinalizer } from '../../api/devices/resource-claims.ts';
import { Features } from '../../api/features/features.ts';
import { defaultKubernetesVersion, type KubernetesVersion } from '../../base/kubernetes-version.ts';
import { runServices } from '../../base/lifecycle.ts';
import {
  deviceClasses,
  namespaces,
  nodes,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  resourceClaims,
  resourceSlices,
  storageClasses,
} from '../../client/resources.ts';
import type { Trial } from '../../client/testing/idempotence/component-idempotence.ts';
import type { Component } from '../../client/testing/idempotence/memory-cluster.ts';
import { change, create, inOrder, remove, type Step } from '../../client/testing/idempotence/steps.ts';
import { buildScheduler } from '../scheduler-parts.ts';

export function schedulerOfVersion(version: KubernetesVersion): Component {
  return (client, deps, signal) => {
    const parts = buildScheduler(client, 'host', deps, { features: new Features(version, {}, version) });
    return runServices([...parts.informers, parts.scheduler], signal);
  };
}

export const scheduler: Component = schedulerOfVersion(defaultKubernetesVersion);

export const node = inOrder(
  create(namespaces, 'default'),
  create(nodes, 'one', { spec: {}, status: { allocatable: { cpu: '2', memory: '4Gi', pods: '10' } } }),
);
export const pod = (name: string, requests: object, spec: object = {}): Step =>
  create(pods, name, {
    spec: { schedulerName: 'default-scheduler', containers: [{ name: 'c', resources: { requests } }], ...spec },
    status: { phase: 'Pending' },
  });
export const gpu = inOrder(
  create(deviceClasses, 'gpu', { spec: { extendedResourceName: 'example.com/gpu' } }),
  create(resourceSlices, 'one', {
    spec: {
      driver: 'gpu.com',
      nodeName: 'one',
      pool: { name: 'one', generation: 1, resourceSliceCount: 1 },
      devices: [{ name: 'a' }],
    },
  }),
);
export const claimSpec = { devices: { requests: [{ name: 'r', exactly: { deviceClassName: 'gpu' } }] } };
export const claimUser = pod('user', {}, { resourceClaims: [{ name: 'gpu', resourceClaimName: 'gpu' }] });
const elsewhere = {
  devices: { results: [{ request: 'r', driver: 'gpu.com', pool: 'gone', device: 'a' }] },
  nodeSelector: { nodeSelectorTerms: [{ matchFields: [{ key: 'metadata.name', operator: 'In', values: ['gone'] }] }] },
};
const storage = { accessModes: ['ReadWriteOnce'], storageClassName: 'late' };

/** Terminates deleted pods, and completes the binding of a reserved volume. */
export const others: Step = (cluster) => {
  const { server } = cluster;
  for (const { metadata } of server.all(pods))
    if (metadata.deletionTimestamp !== undefined) remove(pods, metadata.name ?? '')(cluster);
  if (server.get(persistentVolumes, 'disk')?.spec.claimRef !== undefined)
    change(persistentVolumeClaims, 'data', {
      metadata: { annotations: { 'pv.kubernetes.io/bind-completed': 'yes' } },
      spec: { volumeName: 'disk' },
      status: { phase: 'Bound' },
    })(cluster);
};

export const starts: Readonly<Record<string, Step>> = {
  preemption: inOrder(
    pod('cheap', { cpu: '2' }, { nodeName: 'one' }),
    pod('important', { cpu: '1' }, { priority: 1000 }),
  ),
  'a pod that does not fit': pod('large', { cpu: '3' }),
  'a volume': inOrder(
    create(storageClasses, 'late', { provisioner: 'disk.com', volumeBindingMode: 'WaitForFirstConsumer' }),
    create(persistentVolumes, 'disk', {
      spec: { ...storage, capacity: { storage: '1Gi' } },
      status: { phase: 'Available' },
    }),
    create(persistentVolumeClaims, 'data', {
      spec: { ...storage, resources: { requests: { storage: '1Gi' } } },
      status: { phase: 'Pending' },
    }),
    pod('user', {}, { volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'data' } }] }),
  ),
  'a device': inOrder(gpu, create(resourceClaims, 'gpu', { spec: claimSpec, status: {} }), claimUser),
  'a device of another node': inOrder(
    gpu,
    create(resourceClaims, 'gpu', {
      metadata: { finalizers: [claimFinalizer] },
      spec: claimSpec,
      status: { allocation: elsewhere },
    }),
    claimUser,
  ),
};

const startsOf138: Readonly<Record<string, Step>> = {
  'a deferred resize that fits': inOrder(
    pod('growing', { cpu: '1' }, { nodeName: 'one' }),
    change(pods, 'growing', {
      status: { phase: 'Running', conditions: [{ type: 'PodResizePending', status: 'True', reason: 'Deferred' }] },
    }),
  ),
  'a device that adds memory': inOrder(
    change(nodes, 'one', { status: { declaredFeatures: ['DRAExtraNodeAllocatableResources'] } }),
    gpu,
    change(resourceSlices, 'one', {
      spec: { devices: [{ name: 'a', nodeAllocatableResources: { memory: { overhead: { perPod: '1Mi' } } } }] },
    }),
    create(resourceClaims, 'gpu', { spec: claimSpec, status: {} }),
    claimUser,
  ),
};

/** Scenarios that reach the writes that 1.38 has added. */
export const trialsOf138 = Object.entries(startsOf138).map(([name, step]): readonly [string, Trial] => [
  name,
  { start: inOrder(node, step), others },
]);

/** Scenarios that together reach every write of the scheduler of 1.36. */
export const trials = Object.entries(starts).map(([name, step]): readonly [string, Trial] => [
  name,
  { start: inOrder(node, step), others },
]);
