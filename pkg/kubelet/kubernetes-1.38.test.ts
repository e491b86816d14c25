import { X509Certificate } from 'node:crypto';
import path from 'node:path';
import { featuresOfVersion } from '../api/features/features-of-version.ts';
import { SystemClock } from '../base/clock.ts';
import type { KubernetesVersion } from '../base/kubernetes-version.ts';
import { temporaryDirectory } from '../base/testing/temporary-directory.ts';
import { nodes, pods, resourceClaims } from '../client/resources.ts';
import type { Container, Pod, PodCondition, PodSpec, Volume } from '../generated/types/core-v1.ts';
import type { ResourceClaim } from '../generated/types/resource-v1.ts';
import { podDns } from './pod/dns.ts';
import { fixedVolumesReason } from './pod/resize-verdict.ts';
import { containerResources, podResources } from './pod/resources.ts';
import { selfSignedPair } from './server/serving-certificate.ts';
import { settingsFrom } from './settings/config.ts';
import { KubeletRig } from './testing/kubelet-rig.ts';

// Time is virtual, but file I/O is real and slow on a busy host.
jest.setTimeout(240_000);

const mebibytes = 2 ** 20;

test('defaultPodSysctls needs its gate, and valid names', () => {
  const defaultPodSysctls = { 'net/core/somaxconn': '1024' };
  expect(settingsFrom({ defaultPodSysctls }, '1.38').defaultPodSysctls).toEqual({ 'net.core.somaxconn': '1024' });
  expect(() => settingsFrom({ defaultPodSysctls }, '1.37')).toThrow('requires the feature gate DefaultPodSysctls');
  expect(() => settingsFrom({ defaultPodSysctls: { 'net.*': '1' } }, '1.38')).toThrow('not a valid sysctl name');
});

test('the self-signed certificate has the configured key, which cannot be ML-DSA', async () => {
  const { serverKeyAlgorithm } = settingsFrom({ serverCertificateKeyAlgorithm: 'ECDSA-P384' }, '1.38');
  const { cert } = await selfSignedPair(
    temporaryDirectory('serving-'),
    'w1',
    [],
    new SystemClock(),
    serverKeyAlgorithm,
  );
  expect(new X509Certificate(cert).publicKey.asymmetricKeyDetails?.namedCurve).toBe('secp384r1');
  expect(() => settingsFrom({ clientCertificateKeyAlgorithm: 'ML-DSA-44' }, '1.38')).toThrow('use one of ECDSA-P256');
});

test('only a pod on the host network gets a name server with a scope', () => {
  const node = { servers: ['fe80::1%3', '192.0.2.53'], searches: [], options: [] };
  const servers = (hostNetwork: boolean, dropsScopedServers: boolean): readonly string[] => {
    const pod = { metadata: {}, spec: { dnsPolicy: 'Default', hostNetwork } } as Pod;
    return podDns(pod, { servers: [], domain: '', node, dropsScopedServers }).servers;
  };
  expect(servers(false, true)).toEqual(['192.0.2.53']);
  expect(servers(true, true)).toEqual(node.servers);
  expect(servers(false, false)).toEqual(node.servers);
});

test('volumes in memory cannot be resized with cgroup v1', () => {
  expect(fixedVolumesReason(featuresOfVersion('1.38'), 1)).toMatch(/not supported on cgroups v1/);
});

test("the resources of devices raise a pod's requests, and the limits that it sets", () => {
  const container = { name: 'c', resources: { requests: { cpu: '1' }, limits: { memory: '64Mi' } } };
  const extra = { cpu: '2', memory: '16Mi' };
  const extraNodeAllocatableResources = [
    { containerName: '', requests: extra, limits: extra },
    { containerName: 'c', limits: extra },
  ];
  const pod = {
    metadata: {},
    spec: { containers: [container] },
    status: { extraNodeAllocatableResources },
  } as unknown as Pod;
  expect(podResources(pod)).toMatchObject({
    cpuMilli: 3000,
    cpuLimitMilli: undefined,
    memoryLimitBytes: 80 * mebibytes,
  });
  const rules = { memoryCapacityBytes: 2 ** 32, cpuQuota: true, oomGroup: false };
  expect(containerResources(pod, container, rules)).toMatchObject({
    cpu_shares: 1024,
    cpu_quota: 0,
    memory_limit_in_bytes: 80 * mebibytes,
  });
});

describe('a running kubelet', () => {
  let rig: KubeletRig;
  beforeEach(() => {
    rig = new KubeletRig();
  });
  afterEach(() => rig.end());

  async function start(version: KubernetesVersion): Promise<void> {
    rig.version = version;
    await rig.start();
  }
  async function run(name: string, spec: Partial<PodSpec>): Promise<void> {
    rig.run(name, spec);
    await rig.until(`${name} is ready`, () => rig.isReady(name));
  }
  function resize(name: string, spec: Partial<PodSpec>): void {
    rig.server.change(pods, `default/${name}`, (pod) => ({
      ...pod,
      metadata: { ...pod.metadata, generation: (pod.metadata.generation ?? 0) + 1 },
      spec: { ...pod.spec, ...spec },
    }));
  }
  const condition = (name: string, type: string): PodCondition | undefined =>
    rig.pod(name)?.status?.conditions?.find((each) => each.type === type);
  const requesting = (cpu: string): Partial<PodSpec> => ({
    containers: [{ name: 'c', image: 'busybox:1', resources: { requests: { cpu } } }],
  });

  test("sets the default sysctls of the pod's own namespaces", async () => {
    rig.settings = {
      defaultPodSysctls: {
        'net.core.somaxconn': '1024',
        'net.ipv4.tcp_syncookies': '0',
        'kernel.shmall': '4096',
        'user.max_user_namespaces': '1',
        'vm.swappiness': '1',
      },
    };
    await start('1.38');
    await run('own', { securityContext: { sysctls: [{ name: 'net.ipv4.tcp_syncookies', value: '1' }] } });
    await run('host', { hostNetwork: true });
    expect(rig.runtime.sandboxConfigs.map(({ linux }) => linux.sysctls)).toEqual([
      { 'net.core.somaxconn': '1024', 'net.ipv4.tcp_syncookies': '1', 'kernel.shmall': '4096' },
      { 'kernel.shmall': '4096' },
    ]);
  });

  test.each([
    ['1.37', 64 * mebibytes],
    ['1.38', 0],
  ] as const)('of %s limits a sandbox with an unlimited container to %d', async (version, bytes) => {
    await start(version);
    const limited = { name: 'a', image: 'busybox:1', resources: { limits: { memory: '64Mi' } } };
    await run('web', { containers: [limited, { name: 'b', image: 'busybox:1' }] });
    expect(rig.runtime.sandboxConfigs[0]?.linux.resources?.memory_limit_in_bytes).toBe(bytes);
  });

  test('declares the new features, and needs no driver for devices that skip its calls', async () => {
    rig.settings = { featureGates: { DRANodeAllocatableResources: true } };
    await start('1.38');
    rig.run('web', { resourceClaims: [{ name: 'licence', resourceClaimName: 'licence' }] });
    const results = [{ request: 'r', driver: 'licences.test', pool: 'all', device: 'a', skipNodeOperations: ['*'] }];
    rig.server.seed(resourceClaims, {
      apiVersion: 'resource.k8s.io/v1',
      kind: 'ResourceClaim',
      metadata: { namespace: 'default', name: 'licence' },
      spec: {},
      status: {
        allocation: { devices: { results } },
        reservedFor: [{ resource: 'pods', name: 'web', uid: rig.pod('web')?.metadata.uid }],
      },
    } as unknown as ResourceClaim);
    await rig.until('web is ready', () => rig.isReady('web'));
    expect(rig.server.get(nodes, 'w1')?.status.declaredFeatures?.slice(0, 2)).toEqual([
      'DRAExtraNodeAllocatableResources',
      'DRAOptionalNodeOperations',
    ]);
    await rig.stopKubelet();
    rig.startKubelet();
    await rig.delete('web');
    await rig.until('web is gone', () => rig.pod('web') === undefined);
  });

  describe('with a volume in memory', () => {
    const volumes = (sizeLimit: string): readonly Volume[] => [
      { name: 'shm', emptyDir: { medium: 'Memory', sizeLimit } },
    ];
    const containers = (memory: string): readonly Container[] => [
      {
        name: 'web',
        image: 'busybox:1',
        resources: { requests: { memory }, limits: { memory } },
        volumeMounts: [{ name: 'shm', mountPath: '/dev/shm' }],
      },
    ];
    const limitBytes = (): number => {
      const [web] = rig.runtime.named('web');
      return (web?.resources ?? web?.config.linux.resources)?.memory_limit_in_bytes ?? 0;
    };
    let remounts: string[];
    let usedBytes = 0;
    beforeEach(() => {
      remounts = [];
      usedBytes = 0;
      rig.mounter = {
        resizeTmpfs: async (target, sizeBytes) => {
          if (sizeBytes < usedBytes) return Promise.reject(new Error('bad option'));
          remounts.push(`${path.basename(target)} ${sizeBytes / mebibytes} within ${limitBytes() / mebibytes}`);
        },
      };
    });
    const completed = (count: number): Promise<void> =>
      rig.until('the resize is complete', () => {
        const isReported = rig.events.filter((event) => event.startsWith('ResizeCompleted')).length === count;
        return isReported && condition('web', 'PodResizeInProgress') === undefined;
      });

    test("grows it after the container's limit, and shrinks it before", async () => {
      await start('1.38');
      await run('web', { volumes: volumes('32Mi'), containers: containers('64Mi') });
      resize('web', { volumes: volumes('128Mi'), containers: containers('256Mi') });
      await completed(1);
      resize('web', { volumes: volumes('16Mi'), containers: containers('64Mi') });
      await completed(2);
      expect(remounts).toEqual(['shm 128 within 256', 'shm 16 within 256']);
      expect(rig.runtime.named('web')).toHaveLength(1);
    });

    test('retries a size below the usage, also after a restart', async () => {
      await start('1.38');
      await run('web', { volumes: volumes('32Mi'), containers: containers('64Mi') });
      usedBytes = 20 * mebibytes;
      resize('web', { volumes: volumes('16Mi') });
      await rig.until('the resize fails', () => condition('web', 'PodResizeInProgress')?.reason === 'Error');
      expect(condition('web', 'PodResizeInProgress')?.message).toMatch(/^failed to resize volume "shm" to 16Mi/);
      await rig.stopKubelet();
      usedBytes = 0;
      rig.startKubelet();
      await completed(1);
      expect(remounts).toEqual(['shm 16 within 64']);
    });

    test('of 1.37 rejects the whole resize', async () => {
      await start('1.37');
      await run('web', { volumes: volumes('32Mi'), containers: containers('64Mi') });
      resize('web', { volumes: volumes('128Mi'), containers: containers('256Mi') });
      await rig.until('the resize is infeasible', () => condition('web', 'PodResizePending')?.reason === 'Infeasible');
      expect(remounts).toEqual([]);
      expect(limitBytes()).toBe(64 * mebibytes);
    });
  });

  test("obeys the node's preemption policy, and removes the scheduler's evaluation after the resize", async () => {
    await start('1.38');
    await run('dns', { ...requesting('500m'), priority: 2_000_000_000 });
    const podPreemptionPolicy = { disableResizePreemption: ['example.test/autoscaler'] };
    rig.server.change(nodes, 'w1', (node) => ({ ...node, spec: { ...node.spec, podPreemptionPolicy } }));
    await run('large', requesting('1300m'));
    await rig.advanceSeconds(15);
    resize('dns', requesting('1'));
    await rig.until('the resize is deferred', () => condition('dns', 'PodResizePending')?.reason === 'Deferred');
    const type = 'SchedulerEvaluationCompleted';
    rig.server.change(pods, 'default/dns', (pod) => {
      const evaluation = { type, status: 'True', observedGeneration: pod.metadata.generation };
      return { ...pod, status: { ...pod.status, conditions: [...(pod.status.conditions ?? []), evaluation] } };
    });
    await rig.advanceSeconds(5);
    expect(rig.isReady('large')).toBe(true);
    expect(condition('dns', type)).toBeDefined();
    await rig.delete('large');
    await rig.until('the evaluation is removed', () => condition('dns', type) === undefined);
  });
});
