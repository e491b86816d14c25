import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { isSwitchable } from '../../api/features/switchable-gates.ts';
import { types } from '../../generated/schema.ts';
import type { Volume } from '../../generated/types/core-v1.ts';
import { KubeletRig } from '../testing/kubelet-rig.ts';

// Time is virtual, but file I/O is real and slow on a busy host.
jest.setTimeout(240_000);

/** Unsupported volume types. The pod waits, with an event that names the type. */
const refusedVolumes = [
  'gcePersistentDisk',
  'awsElasticBlockStore',
  'gitRepo',
  'iscsi',
  'glusterfs',
  'rbd',
  'flexVolume',
  'cinder',
  'cephfs',
  'flocker',
  'fc',
  'azureFile',
  'vsphereVolume',
  'quobyte',
  'azureDisk',
  'photonPersistentDisk',
  'portworxVolume',
  'scaleIO',
  'storageos',
];
/** Their feature gates are off in the default version. */
const refusedSources = ['clusterTrustBundle', 'podCertificate'];

/** Pod fields that the kubelet's source does not mention, grouped by the component that handles them. */
const notNamed: Readonly<Record<string, readonly string[]>> = {
  scheduler: [
    'Affinity.podAffinity',
    'Affinity.podAntiAffinity',
    'NodeAffinity.preferredDuringSchedulingIgnoredDuringExecution',
    'PodSpec.preemptionPolicy',
    'PodSpec.schedulerName',
    'PodSpec.schedulingGates',
    'PodSpec.topologySpreadConstraints',
  ],
  'API server': ['PodSpec.automountServiceAccountToken'],
  controllers: ['EphemeralVolumeSource.volumeClaimTemplate', 'Toleration.tolerationSeconds'],
  'nobody on Linux': ['PodSecurityContext.windowsOptions', 'SecurityContext.windowsOptions'],
  'nobody: a pod that names a claim does not start': ['PodResourceClaim.resourceClaimTemplateName'],
  'no component: the pod waits with an event': [...refusedVolumes.map((kind) => `VolumeSource.${kind}`)],
};

/** Returns all identifiers in the source files that handle pods, excluding comments. */
function namesInSources(): ReadonlySet<string> {
  const room = path.join(__dirname, '..');
  const shared = ['pod', 'resources', 'host-ports', 'tolerations', 'restart-rules', 'selectors/node-affinity'];
  const files = [
    ...readdirSync(room, { recursive: true, encoding: 'utf8' })
      .filter((file) => file.endsWith('.ts') && !file.endsWith('.test.ts') && !file.startsWith('testing'))
      .map((file) => path.join(room, file)),
    ...shared.map((file) => path.join(room, '../api', `${file}.ts`)),
  ];
  const text = files.map((file) => readFileSync(file, 'utf8').replace(/\/\*[^]*?\*\/|\/\/.*/g, '')).join('\n');
  return new Set(text.match(/\w+/g));
}

test('every pod field is handled by the kubelet or listed with its component', () => {
  const known = namesInSources();
  const prefix = 'io.k8s.api.core.v1.';
  const seen = new Set<string>();
  const unnamed: string[] = [];
  const visit = (type: string): void => {
    if (seen.has(type)) return;
    seen.add(type);
    for (const { name, type: inner, inline, since, gate = [] } of types[type]?.fields ?? []) {
      // The API server drops these fields.
      if (since !== undefined && !gate.every(isSwitchable)) continue;
      if (inline !== true && !known.has(name)) unnamed.push(`${type.slice(prefix.length)}.${name}`);
      else if (inner.startsWith(prefix)) visit(inner);
    }
  };
  visit(`${prefix}PodSpec`);
  expect(unnamed.sort()).toEqual(Object.values(notNamed).flat().sort());
});

test('unsupported volumes, sources and values are reported in pod events', async () => {
  const rig = new KubeletRig();
  // Later versions support every projected source.
  rig.version = '1.36';
  await rig.start();
  for (const kind of refusedVolumes)
    rig.run(kind.toLowerCase(), { volumes: [{ name: 'v', [kind]: {} } as unknown as Volume] });
  for (const kind of refusedSources)
    rig.run(kind.toLowerCase(), { volumes: [{ name: 'v', projected: { sources: [{ [kind]: {} }] } }] as never });
  const env = [{ name: 'A', valueFrom: {} }];
  rig.run('env', { containers: [{ name: 'env', image: 'busybox:1', env }] });
  const mount = 'FailedMount: MountVolume.SetUp failed for volume "v" : ';
  const expected = [
    ...refusedVolumes.map((kind) => `${mount}volumes of kind ${kind} are not supported by this kubelet`),
    ...refusedSources.map((kind) => `${mount}projected sources of kind ${kind} are not supported by this kubelet`),
    'Failed: Error: environment variable A: this valueFrom source is not supported by this kubelet',
  ];
  await rig.advanceSeconds(30);
  expect(expected.filter((event) => !rig.events.includes(event))).toEqual([]);
  await rig.end();
});
