import type { Pod } from '../../generated/types/core-v1.ts';
import { admitPod, type AdmittingNode } from './admission.ts';
import { sysctlPatterns } from './sysctls.ts';

const node: AdmittingNode = {
  metadata: { name: 'w1', labels: { zone: 'a' } },
  taints: [],
  allocatable: { cpu: '300m', memory: '1Gi', pods: '2', 'example.com/dongle': '2' },
  features: undefined,
  appArmor: false,
  allowedUnsafeSysctls: ['kernel.msg*'],
};

function pod(spec: Partial<Pod['spec']> = {}, annotations: Record<string, string> = {}): Pod {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'p', annotations },
    spec: {
      containers: [{ name: 'c', image: 'i', resources: { requests: { cpu: '250m', memory: '64Mi' } } }],
      ...spec,
    },
    status: {},
  };
}
const requesting = (resource: string, amount: string): Pod =>
  pod({ containers: [{ name: 'c', image: 'i', resources: { requests: { [resource]: amount } } }] });
const zone = (value: string): Pod['spec']['affinity'] => ({
  nodeAffinity: {
    requiredDuringSchedulingIgnoredDuringExecution: {
      nodeSelectorTerms: [{ matchExpressions: [{ key: 'zone', operator: 'In', values: [value] }] }],
    },
  },
});
const sysctl = (name: string, spec: Partial<Pod['spec']> = {}): Pod =>
  pod({ ...spec, securityContext: { sysctls: [{ name, value: '1' }] } });
const profile = (type: 'RuntimeDefault' | 'Unconfined'): Pod =>
  pod({ containers: [{ name: 'c', image: 'i', securityContext: { appArmorProfile: { type } } }] });
const [evicting, fromFile] = [{ key: 'gone', effect: 'NoExecute' as const }, { 'kubernetes.io/config.source': 'file' }];

test.each<readonly [string, Pod, Partial<AdmittingNode>, readonly Pod[]]>([
  ['a pod that fits', pod(), {}, []],
  ['a critical pod takes the resources that it needs', pod({ priority: 2_000_000_000 }), {}, [pod()]],
  ['an extended resource that the node does not know', requesting('example.com/other', '1'), {}, []],
  [
    'an extended resource that a DRA driver provides in place of a device plugin',
    {
      ...requesting('example.com/dongle', '1'),
      status: {
        extendedResourceClaimStatus: {
          resourceClaimName: 'claim',
          requestMappings: [{ containerName: 'c', resourceName: 'example.com/dongle', requestName: 'r' }],
        },
      },
    },
    { allocatable: { 'example.com/dongle': '0' } },
    [],
  ],
  ['required node affinity', pod({ affinity: zone('a') }), {}, []],
  ['a taint that only keeps new pods away', pod(), { taints: [{ key: 'full', effect: 'NoSchedule' }] }, []],
  ['a static pod, whatever the taints', pod({}, fromFile), { taints: [evicting] }, []],
  ['a safe sysctl', sysctl('net.ipv4.tcp_syncookies'), {}, []],
  ['an AppArmor profile that the kernel can enforce', profile('RuntimeDefault'), { appArmor: true }, []],
  ['no AppArmor profile, by name', profile('Unconfined'), {}, []],
  ['an unsafe one that the node allows, spelled with slashes', sysctl('kernel/msgmax'), {}, []],
])('admitted: %s', (_, candidate, over, others) => {
  expect(admitPod(candidate, others, { ...node, ...over })).toBeUndefined();
});

test.each<readonly [string, string, Pod, Partial<AdmittingNode>, readonly Pod[]]>([
  ['OutOfcpu', "Node didn't have enough resource: cpu, requested: 250, used: 250, capacity: 300", pod(), {}, [pod()]],
  [
    'OutOfpods',
    "Node didn't have enough resource: pods, requested: 1, used: 2, capacity: 2",
    requesting('cpu', '0'),
    {},
    [requesting('cpu', '0'), requesting('cpu', '0')],
  ],
  [
    'OutOfexample.com/dongle',
    "Node didn't have enough resource: example.com/dongle, requested: 3, used: 0, capacity: 2",
    requesting('example.com/dongle', '3'),
    {},
    [],
  ],
  [
    'NodeAffinity',
    "Predicate NodeAffinity failed: node(s) didn't match Pod's node affinity/selector",
    pod({ affinity: zone('b') }),
    {},
    [],
  ],
  [
    'NodeAffinity',
    "Predicate NodeAffinity failed: node(s) didn't match Pod's node affinity/selector",
    pod({ priority: 2_000_000_000, nodeSelector: { disk: 'ssd' } }),
    {},
    [],
  ],
  [
    'TaintToleration',
    "Predicate TaintToleration failed: node(s) had taints that the pod didn't tolerate",
    pod(),
    { taints: [evicting] },
    [],
  ],
  [
    'PodOSNotSupported',
    "Failed to admit pod as the OS field doesn't match node OS",
    pod({ os: { name: 'windows' } }),
    {},
    [],
  ],
  [
    'SupplementalGroupsPolicyNotSupported',
    'SupplementalGroupsPolicy=Strict is not supported in this node',
    pod({ securityContext: { supplementalGroupsPolicy: 'Strict' } }),
    {},
    [],
  ],
  ['AppArmor', 'Cannot enforce AppArmor: AppArmor is not enabled on the host', profile('RuntimeDefault'), {}, []],
  ['SysctlForbidden', 'forbidden sysctl: "kernel.shmmax" not allowlisted', sysctl('kernel.shmmax'), {}, []],
  [
    'SysctlForbidden',
    'forbidden sysctl: "net.ipv4.tcp_syncookies" not allowed with host net enabled',
    sysctl('net.ipv4.tcp_syncookies', { hostNetwork: true }),
    {},
    [],
  ],
])('rejected: %s, %s', (reason, message, candidate, over, others) => {
  expect(admitPod(candidate, others, { ...node, ...over })).toEqual({ reason, message });
});

test('sysctls that are not namespaced cannot be allowed', () => {
  expect(sysctlPatterns(['kernel.shm*', 'net/core/somaxconn'])).toEqual(['kernel.shm*', 'net.core.somaxconn']);
  expect(() => sysctlPatterns(['vm.swappiness'])).toThrow('the sysctls "vm.swappiness" are not known to be namespaced');
});

test.each([
  ['runtime/default', 'AppArmor'],
  ['unconfined', undefined],
])('without AppArmor, a static pod with the profile annotation %s gets the rejection %s', (value, reason) => {
  const annotations = { ...fromFile, 'container.apparmor.security.beta.kubernetes.io/c': value };
  expect(admitPod(pod({}, annotations), [], node)?.reason).toBe(reason);
});
