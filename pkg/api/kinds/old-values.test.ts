import type { JsonObject } from '../../base/json.ts';
import { defaultFeatures } from '../testing/default-features.ts';
import { behaviorOf } from './behaviors.ts';

const except = (...blocks: readonly string[]): JsonObject => ({
  spec: { podSelector: {}, ingress: [{ from: [{ ipBlock: { cidr: '192.168.0.0/16', except: blocks } }] }] },
});
const target = (apiVersion: string): JsonObject => ({
  spec: { maxReplicas: 2, scaleTargetRef: { kind: 'Foo', name: 'a', apiVersion } },
});
const selector = (value: string): JsonObject => ({ matchExpressions: [{ key: 'a', operator: 'In', values: [value] }] });
const needs = (value: string): JsonObject => ({ nodeSelectorTerms: [selector(value)] });
const volume = (value: string): JsonObject => ({
  spec: {
    accessModes: ['ReadWriteOnce'],
    capacity: { storage: '1Gi' },
    hostPath: { path: '/a' },
    nodeAffinity: { required: needs(value) },
  },
});
const joined = (value: string): JsonObject => ({ aggregationRule: { clusterRoleSelectors: [selector(value)] } });
const claim = (value: string): JsonObject => ({
  spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } }, selector: selector(value) },
});
const capacity = (value: string): JsonObject => ({ storageClassName: 'a', nodeTopology: selector(value) });
const podSpec = (more: JsonObject): JsonObject => ({
  restartPolicy: 'Always',
  dnsPolicy: 'ClusterFirst',
  terminationGracePeriodSeconds: 30,
  containers: [
    {
      name: 'c',
      image: 'i',
      terminationMessagePolicy: 'File',
      imagePullPolicy: 'Always',
      ...(more['container'] as object),
    },
  ],
  ...(more['spec'] as object),
});
const onNodes = (value: string): JsonObject => ({
  spec: { affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: needs(value) } } },
});
const beside = (value: string): JsonObject => ({
  spec: {
    affinity: {
      podAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: 'a', labelSelector: selector(value) }],
      },
    },
  },
});
const spread = (value: string): JsonObject => ({
  spec: {
    topologySpreadConstraints: [
      { maxSkew: 1, topologyKey: 'a', whenUnsatisfiable: 'DoNotSchedule', labelSelector: selector(value) },
    ],
  },
});
const pages = (value: string): JsonObject => ({
  container: {
    resources: { requests: { cpu: '1', 'hugepages-2Mi': value }, limits: { cpu: '1', 'hugepages-2Mi': value } },
  },
});
const address = (ip: string): JsonObject => ({ status: { loadBalancer: { ingress: [{ ip }] } } });

test.each([
  ['networking.k8s.io', 'NetworkPolicy', 'validateUpdate', except('192.168.3.1/24'), except('192.168.4.1/24')],
  ['autoscaling', 'HorizontalPodAutoscaler', 'validateUpdate', target('a/v1/v2'), target('b/v1/v2')],
  ['', 'PersistentVolume', 'validateUpdate', volume('-1'), volume('-2')],
  [
    'policy',
    'PodDisruptionBudget',
    'validateUpdate',
    { spec: { selector: selector('-1') } },
    { spec: { selector: selector('-2') } },
  ],
  ['rbac.authorization.k8s.io', 'ClusterRole', 'validateUpdate', joined('-1'), joined('-2')],
  ['', 'PersistentVolumeClaim', 'validateUpdate', claim('-1'), claim('-2')],
  ['storage.k8s.io', 'CSIStorageCapacity', 'validateUpdate', capacity('-1'), capacity('-2')],
  ['networking.k8s.io', 'Ingress', 'validateStatusUpdate', address('01.2.3.4'), address('02.2.3.4')],
] as const)('%s %s: an update may keep a value that is no longer valid, but not introduce one', (...row) => {
  const [group, kind, check, old, other] = row;
  const metadata = { name: 'a', namespace: 'b', resourceVersion: '1' };
  const errors = (object: JsonObject): number =>
    behaviorOf(group, group === 'autoscaling' ? 'v2' : 'v1', kind, defaultFeatures)?.[check]?.(
      { metadata, ...object },
      { metadata, ...old },
    ).length ?? -1;
  expect(errors(old)).toBe(0);
  expect(errors(other)).toBeGreaterThan(0);
});

test.each([
  ['a node label', onNodes('-1'), onNodes('-2')],
  ['a label of other pods', beside('-1'), beside('-2')],
  ['a label to spread by', spread('-1'), spread('-2')],
  ['a part of a huge page', pages('3Mi'), pages('5Mi')],
] as const)('a pod and a template may keep %s that is no longer valid, but not introduce it', (_, old, other) => {
  const metadata = { name: 'a', namespace: 'b', resourceVersion: '1', labels: { a: 'b' } };
  const template = (more: JsonObject): JsonObject => ({
    metadata,
    template: { metadata: { labels: { a: 'b' } }, spec: podSpec(more) },
  });
  const errors = (kind: string, object: JsonObject, before: JsonObject): number =>
    behaviorOf('', 'v1', kind, defaultFeatures)?.validateUpdate?.(object, before).length ?? -1;
  const pod = { metadata, spec: podSpec(old) };
  expect(errors('Pod', pod, pod)).toBe(0);
  expect(errors('PodTemplate', template(old), template(old))).toBe(0);
  expect(errors('PodTemplate', template(other), template(old))).toBeGreaterThan(0);
});
