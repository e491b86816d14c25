import { buildSync } from 'esbuild';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import {
  apply,
  eventually,
  json,
  kubectl,
  clusterNode,
  readyPods,
  repository,
  stateDirectory,
  tryKubectl,
} from './cluster.ts';
import { useCluster } from './use-cluster.ts';

useCluster('shared');

const bundle = path.join(stateDirectory, 'device-driver.mjs');
const driver = 'gadget.test';

beforeAll(async () => {
  buildSync({
    entryPoints: [path.join(repository, 'test/e2e/cluster/devices/driver.ts')],
    bundle: true,
    platform: 'node',
    format: 'esm',
    outfile: bundle,
    banner: { js: "import { createRequire } from 'node:module'; const require = createRequire(import.meta.url);" },
  });
  await apply(`apiVersion: v1
kind: ServiceAccount
metadata: {name: device-driver}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: device-driver}
rules:
- {apiGroups: [resource.k8s.io], resources: [resourceclaims], verbs: [get, list, watch]}
- {apiGroups: [resource.k8s.io], resources: [resourceclaims/status], verbs: [update, patch]}
- {apiGroups: [resource.k8s.io], resources: [resourceclaims/driver], verbs: ["associated-node:update", "arbitrary-node:update"], resourceNames: [${driver}]}
- {apiGroups: [resource.k8s.io], resources: [resourceslices], verbs: [get, update]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: device-driver}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: device-driver}
subjects: [{kind: ServiceAccount, name: device-driver, namespace: default}]
---
apiVersion: v1
kind: Pod
metadata: {name: device-driver}
spec:
  serviceAccountName: device-driver
  nodeSelector: {kubernetes.io/hostname: w1-k8s}
  terminationGracePeriodSeconds: 1
  containers:
  - name: driver
    image: coxswain:1.36.0
    command: [node, ${bundle}]
    securityContext: {privileged: true}
    volumeMounts: [{name: bundle, mountPath: ${bundle}}, {name: kubelet, mountPath: /var/lib/kubelet}]
  volumes:
  - {name: bundle, hostPath: {path: ${bundle}, type: File}}
  - {name: kubelet, hostPath: {path: /var/lib/kubelet, type: Directory}}
`);
});

afterAll(async () => {
  // The driver must keep running until the last device is released.
  await tryKubectl(['delete', 'pods', '-l', 'run', '--grace-period=1']);
  await tryKubectl(['delete', 'pod/greedy', 'pod/device-driver', '--grace-period=1']);
  await tryKubectl(['delete', 'resourceclaimtemplates', '--all']);
  await tryKubectl(['delete', `deviceclass/${driver}`, 'resourceslice/gadgets', 'serviceaccount/device-driver']);
  await tryKubectl(['delete', 'clusterrole/device-driver', 'clusterrolebinding/device-driver']);
});

/** A device that its driver attaches to the node of its pod. */
const remote = (name: string): string => `  - name: ${name}
    attributes: {kind: {string: remote}}
    bindsToNode: true
    bindingConditions: [${driver}/attached]
    bindingFailureConditions: [${driver}/failed]
`;

/** Returns a pod with a ResourceClaim for one device of this kind. */
const claimant = (name: string, kind: string, more = ''): string => `apiVersion: resource.k8s.io/v1
kind: ResourceClaimTemplate
metadata: {name: ${name}}
spec:
  spec:
    devices:
      requests:
      - name: one
        exactly:
          deviceClassName: ${driver}
          selectors: [{cel: {expression: 'device.attributes["${driver}"].kind == "${kind}"'}}]
          ${more}
---
apiVersion: v1
kind: Pod
metadata: {name: ${name}, labels: {run: ${name}, kind: ${kind}}}
spec:
  terminationGracePeriodSeconds: 1
  resourceClaims: [{name: gadget, resourceClaimTemplateName: ${name}}]
  containers:
  - {name: main, image: "busybox:1.35", command: [sleep, "3600"], resources: {claims: [{name: gadget}]}}
`;

interface Claim {
  readonly metadata: { readonly name: string };
  readonly status: {
    readonly allocation?: {
      readonly devices: {
        readonly results: readonly {
          readonly device: string;
          readonly shareID?: string;
          readonly consumedCapacity?: Readonly<Record<string, string>>;
        }[];
      };
    };
  };
}

/** Returns the devices that are allocated to a pod's ResourceClaim. */
async function devicesOf(pod: string): Promise<NonNullable<Claim['status']['allocation']>['devices']['results']> {
  const { items } = await json<{ readonly items: readonly Claim[] }>('get', 'resourceclaims');
  const claim = items.find(({ metadata }) => metadata.name.startsWith(`${pod}-gadget-`));
  return claim?.status.allocation?.devices.results ?? [];
}

test('a pod gets the device of a plugin, with its variables and mounts', async () => {
  await eventually(
    'the node has the devices',
    () => kubectl('get', 'node', 'w1-k8s', '-o', 'jsonpath={.status.allocatable}'),
    (text) => text.includes(`"${driver}/gadget":"2"`),
  );
  await apply(`apiVersion: v1
kind: Pod
metadata: {name: gadget, labels: {run: gadget}}
spec:
  terminationGracePeriodSeconds: 1
  containers: [{name: main, image: "busybox:1.35", command: [sleep, "3600"], resources: {limits: {${driver}/gadget: 1}}}]
`);
  await readyPods('run=gadget', 1);
  // Created last, because this pod sets nodeName and would otherwise arrive before the scheduled one.
  await apply(`apiVersion: v1
kind: Pod
metadata: {name: greedy}
spec:
  nodeName: w1-k8s
  containers: [{name: main, image: "busybox:1.35", command: [sleep, "3600"], resources: {limits: {${driver}/gadget: 2}}}]
`);
  expect(await kubectl('exec', 'gadget', '--', 'sh', '-c', 'echo $GADGETS $(cat /gadget/model)')).toMatch(
    /^[ab] G1\n$/,
  );
  const refused = await eventually(
    'two devices are too many',
    () => json<{ readonly status: { readonly reason?: string } }>('get', 'pod', 'greedy'),
    ({ status }) => status.reason !== undefined,
  );
  expect(refused.status.reason).toBe('UnexpectedAdmissionError');
});

test('a pod with a claim from a template runs where the driver has prepared its device', async () => {
  await apply(`apiVersion: resource.k8s.io/v1
kind: DeviceClass
metadata: {name: ${driver}}
spec: {selectors: [{cel: {expression: device.driver == "${driver}"}}]}
---
apiVersion: resource.k8s.io/v1
kind: ResourceSlice
metadata: {name: gadgets}
spec:
  driver: ${driver}
  nodeName: w1-k8s
  pool: {name: w1-k8s, generation: 1, resourceSliceCount: 1}
  devices:
  - {name: a, attributes: {kind: {string: whole}}}
  - name: disk
    attributes: {kind: {string: shared}}
    allowMultipleAllocations: true
    capacity: {space: {value: 10Gi, requestPolicy: {default: 1Gi, validRange: {min: 1Gi, step: 1Gi}}}}
${remote('broken')}${remote('sound')}---
${claimant('claimant', 'whole')}`);
  await readyPods('run=claimant', 1);
  expect(await kubectl('get', 'pod', 'claimant', '-o', 'jsonpath={.spec.nodeName}')).toBe('w1-k8s');
  const claim = await kubectl('get', 'resourceclaim', '-o', 'jsonpath={.items[0].metadata.name}');
  const file = `/var/lib/kubelet/plugins/${driver}/${claim}`;
  expect((await clusterNode('w1-k8s').exec(['cat', file])).stdout).toBe('prepared');
  await kubectl('delete', 'pod', 'claimant');
  await eventually(
    'the claim goes with its pod',
    () => kubectl('get', 'resourceclaims', '-o', 'name'),
    (names) => names === '',
  );
});

test('pods share a device until its capacity is used up', async () => {
  const space = (amount: string): string => `capacity: {requests: {space: ${amount}}}`;
  await apply(
    [claimant('disk-1', 'shared', space('4Gi')), claimant('disk-2', 'shared', space('4500Mi'))].join('---\n'),
  );
  await readyPods('kind=shared', 2);
  const [first, second] = [await devicesOf('disk-1'), await devicesOf('disk-2')];
  expect([first, second]).toMatchObject([
    [{ device: 'disk', consumedCapacity: { space: '4Gi' } }],
    [{ device: 'disk', consumedCapacity: { space: '5Gi' } }],
  ]);
  expect((await clusterNode('w1-k8s').exec(['cat', '/var/lib/kubelet/dra_manager_state'])).stdout).toContain(
    first[0]?.shareID,
  );
  await apply(claimant('disk-3', 'shared', space('2Gi')));
  const message = (): Promise<string> =>
    kubectl('get', 'pod', 'disk-3', '-o', 'jsonpath={.status.conditions[?(@.type=="PodScheduled")].message}');
  await eventually('the third finds no room', message, (text) => text.includes('cannot allocate all claims'));
  await kubectl('delete', 'pod', 'disk-1');
  await readyPods('run=disk-3', 1);
});

test('a pod waits until the driver has attached its device, and gets another one when that fails', async () => {
  await apply(claimant('far', 'remote'));
  await readyPods('run=far', 1);
  expect(await devicesOf('far')).toMatchObject([{ device: 'sound' }]);
  const events = await kubectl(
    'get',
    'events',
    '--field-selector=involvedObject.name=far',
    '-o',
    'custom-columns=:.message',
  );
  expect(events).toContain('waiting for binding conditions for device on node w1-k8s');
  expect(events).toMatch(/device binding failed: claim=far-gadget-\w+, reason=Cable, message="port 3"/);
});

test('a DeviceTaintRule evicts the pods of its devices if the feature is enabled', async () => {
  const folder = '/etc/kubernetes/manifests';
  const shell = async (script: string): Promise<void> => {
    const { code, stderr } = await clusterNode('m-k8s').exec(['sh', '-c', script]);
    expect([code, stderr]).toEqual([0, '']);
  };
  const add = (name: string, flag: string): Promise<void> =>
    shell(
      `sed -i 's|^\\( *- \\)--kubeconfig=.*|&\\n\\1${flag}|;s|^\\( *- \\)--etcd-servers=.*|&\\n\\1${flag}|' ${folder}/${name}.yaml`,
    );
  await shell(`mkdir -p /tmp/kept && cp ${folder}/kube-*.yaml /tmp/kept`);
  try {
    await add('kube-apiserver', '--runtime-config=resource.k8s.io/v1beta2=true');
    for (const name of ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'])
      await add(name, '--feature-gates=DRADeviceTaintRules=true');
    const rule = `apiVersion: resource.k8s.io/v1beta2
kind: DeviceTaintRule
metadata: {name: recall}
spec: {deviceSelector: {driver: ${driver}, device: sound}, taint: {key: recall, effect: NoExecute}}
`;
    await eventually(
      'the rule is taken',
      () => tryKubectl(['apply', '-f', '-'], rule),
      ({ code }) => code === 0,
    );
    await eventually(
      'the pod is evicted',
      () => kubectl('get', 'pods', '-o', 'name'),
      (text) => !text.includes('pod/far'),
    );
    await eventually(
      'the rule says so',
      () => kubectl('get', 'devicetaintrules', 'recall', '-o', 'jsonpath={.status.conditions[0].message}'),
      (text) => text === '1 pod evicted since starting the controller.',
    );
    await apply(claimant('near', 'remote'));
    await eventually(
      'no other pod gets the device',
      () => kubectl('get', 'pod', 'near', '-o', 'jsonpath={.status.conditions[?(@.type=="PodScheduled")].message}'),
      (text) => text.includes('cannot allocate all claims'),
    );
  } finally {
    await tryKubectl(['delete', 'devicetaintrules', 'recall']);
    await shell(`for f in /tmp/kept/*; do cat $f > ${folder}/$(basename $f); done`);
  }
  await eventually(
    'the control plane is as it was',
    () =>
      kubectl(
        'get',
        'pods',
        '-n',
        'kube-system',
        '-l',
        'tier=control-plane',
        '-o',
        'jsonpath={.items[*].spec.containers[*].command} {.items[*].status.conditions[?(@.type=="Ready")].status}',
      ),
    (text) => !text.includes('DRADeviceTaintRules') && !text.includes('False'),
  );
}, 300_000);
