import { describe, expect, test } from '@jest/globals';
import { hostPorts } from '../api/host-ports.ts';
import { podRequests } from '../api/resources.ts';
import { claimNames } from '../api/volumes.ts';
import { defaultKubernetesVersion } from '../base/kubernetes-version.ts';
import type { Node, Pod } from '../generated/types/core-v1.ts';
import { TrimmedObjects } from './trimmed-objects.ts';

/** Includes every field that scheduling depends on, and some that it does not. */
const pod = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: {
    name: 'web-1',
    namespace: 'x',
    uid: '1',
    resourceVersion: '7',
    labels: { app: 'web' },
    annotations: { note: 'long' },
  },
  spec: {
    nodeName: 'n',
    priority: 5,
    serviceAccountName: 'default',
    containers: [
      {
        name: 'c',
        image: 'nginx',
        env: [{ name: 'A', value: 'b' }],
        ports: [{ containerPort: 80 }, { containerPort: 81, hostPort: 81 }],
        resources: { requests: { cpu: '1', memory: '1Gi' } },
      },
    ],
    initContainers: [
      { name: 's', image: 'i', restartPolicy: 'Always', resources: { requests: { cpu: '500m' } } },
      { name: 'i', image: 'i', resources: { requests: { cpu: '4' } } },
    ],
    overhead: { cpu: '100m' },
    tolerations: [{ key: 'a', operator: 'Exists' }],
    volumes: [
      { name: 'token', projected: { sources: [] } },
      { name: 'disk', persistentVolumeClaim: { claimName: 'disk' } },
      { name: 'own', ephemeral: { volumeClaimTemplate: { spec: {} } } },
    ],
  },
  status: {
    phase: 'Running',
    conditions: [
      { type: 'Ready', status: 'True' },
      { type: 'PodScheduled', status: 'True' },
    ],
    containerStatuses: [{ name: 'c', image: 'nginx', resources: { requests: { cpu: '3', memory: '1Gi' } } }],
  },
} as unknown as Pod;

describe('trimmed objects', () => {
  test('a trimmed pod has the same requests, usage and claims', () => {
    const trimmed = new TrimmedObjects().pod(pod);
    expect(podRequests(trimmed, { withStatusAs: defaultKubernetesVersion })).toEqual(
      podRequests(pod, { withStatusAs: defaultKubernetesVersion }),
    );
    expect(hostPorts(trimmed)).toEqual(hostPorts(pod));
    expect(claimNames(trimmed)).toEqual(claimNames(pod));
    expect(trimmed.metadata).toEqual({
      name: 'web-1',
      namespace: 'x',
      uid: '1',
      resourceVersion: '7',
      labels: { app: 'web' },
    });
    expect(trimmed.spec).toMatchObject({ nodeName: 'n', priority: 5, tolerations: pod.spec.tolerations });
    expect(trimmed.status.conditions).toEqual([{ type: 'PodScheduled', status: 'True' }]);
    expect(JSON.stringify(trimmed)).not.toMatch(/note|env|projected|serviceAccountName|Ready/);
  });

  test('pods of one workload share their common fields', () => {
    const trimmed = new TrimmedObjects();
    const [first, second] = [trimmed.pod(pod), trimmed.pod(structuredClone(pod))];
    expect(second.spec.containers).toBe(first.spec.containers);
    expect(second.metadata.labels).toBe(first.metadata.labels);
    const other = trimmed.pod({ ...pod, metadata: { ...pod.metadata, labels: { app: 'db' } } });
    expect(other.metadata.labels).toEqual({ app: 'db' });
  });

  test('a node keeps its labels, taints, amounts and images', () => {
    const kept = {
      apiVersion: 'v1',
      kind: 'Node',
      metadata: { name: 'n', labels: { a: 'b' } },
      spec: { unschedulable: true, taints: [{ key: 'a', effect: 'NoSchedule' }] },
      status: { allocatable: { cpu: '1' }, images: [{ names: ['a'], sizeBytes: 1 }] },
    };
    const node = {
      ...kept,
      metadata: { ...kept.metadata, annotations: { a: 'b' } },
      spec: { ...kept.spec, podCIDR: '10.0.0.0/24' },
      status: { ...kept.status, conditions: [{ type: 'Ready', status: 'True' }], nodeInfo: {} },
    };
    expect(new TrimmedObjects().node(node as unknown as Node)).toEqual(kept);
  });
});
