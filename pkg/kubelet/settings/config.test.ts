import { defaultKubernetesVersion } from '../../base/kubernetes-version.ts';
import { settingsFrom } from './config.ts';
import { cpuWeight, parseCgroupMounts } from '../cgroups/cgroup-tree.ts';
import { removableImages } from '../images/image-gc.ts';
import { normalizeImage } from '../../cri/client/image-name.ts';
import { pullCredentials } from '../images/pull-secrets.ts';
import { removableParts } from '../runtime/dead-containers.ts';
import { requestedAction } from '../server/request-auth.ts';
import { completeStaticPod, parseManifest } from '../sources/static-pods.ts';
import { statusPatch } from '../cluster/status-writer.ts';
import type { PodRuntimeState, RuntimeContainer } from '../pod/runtime-state.ts';

describe('KubeletConfiguration', () => {
  test('defaults and values of a file', () => {
    expect(settingsFrom({}, defaultKubernetesVersion)).toMatchObject({
      port: 10250,
      authorizationMode: 'Webhook',
      anonymousAuth: false,
      maxPods: 110,
      leaseSeconds: 40,
      webhookAuthTtlMs: 120_000,
    });
    expect(
      settingsFrom(
        {
          maxPods: 20,
          containerLogMaxSize: '1Mi',
          authentication: { x509: { clientCAFile: '/ca' }, webhook: { cacheTTL: '0s' } },
        },
        defaultKubernetesVersion,
      ),
    ).toMatchObject({
      maxPods: 20,
      containerLogMaxBytes: 1_048_576,
      clientCaFile: '/ca',
      webhookAuthTtlMs: 120_000,
    });
  });
  test.each([
    [{ nope: 1 }, 'nope: unknown field'],
    [{ port: 'x' }, 'port: expected number'],
    [{ cgroupDriver: 'other' }, 'use cgroupfs'],
    [
      { shutdownGracePeriod: '10s', shutdownGracePeriodCriticalPods: '20s' },
      'shutdownGracePeriodCriticalPods: must not be longer than shutdownGracePeriod',
    ],
    [{ shutdownGracePeriod: '500ms' }, 'shutdownGracePeriod: must be either zero or at least 1s'],
    [
      {
        shutdownGracePeriod: '10s',
        shutdownGracePeriodByPodPriority: [{ priority: 0, shutdownGracePeriodSeconds: 5 }],
      },
      'shutdownGracePeriodByPodPriority: cannot be set together with shutdownGracePeriod',
    ],
    [{ shutdownGracePeriodByPodPriority: [{ priority: 'high' }] }, 'with integer values, got {"priority":"high"}'],
    [{ authentication: { anonymous: { enabled: 'false' } } }, 'authentication.anonymous.enabled: expected boolean'],
    [{ authentication: { webHook: {} } }, 'authentication.webHook: unknown field'],
    [{ evictionSoft: { 'memory.available': '1Gi' } }, 'grace period must be specified for the soft eviction threshold'],
    [{ kubeReserved: { gpu: '1' } }, 'kubeReserved: cannot reserve "gpu" resource'],
    [{ systemReserved: { memory: '-1Gi' } }, 'resource quantity for "memory" cannot be negative'],
    [{ imageGCLowThresholdPercent: 90 }, '90 must be less than imageGCHighThresholdPercent 85'],
    [
      { maxParallelImagePulls: 2, serializeImagePulls: true },
      'cannot be larger than 1 unless serializeImagePulls is false',
    ],
    [{ crashLoopBackOff: { maxContainerRestartPeriod: '10m' } }, '(got: 10m0s) must be set between 1s and 300s'],
    [{ tlsMinVersion: 'TLS1.3' }, 'unknown tls version "TLS1.3"'],
    [{ tlsCipherSuites: ['RC4'] }, "cipher suite RC4 is not supported or doesn't exist"],
    [{ tlsMinVersion: 'VersionTLS12', tlsCipherSuites: ['RC4'] }, 'tlsCipherSuites: '],
    [{ imageServiceEndpoint: 'unix:///other.sock' }, 'imageServiceEndpoint: a separate endpoint'],
    [{ syncFrequency: '-1s', fileCheckFrequency: '-1s' }, 'fileCheckFrequency: must not be negative'],
    [{ kind: 'Pod' }, 'is not KubeletConfiguration'],
    [{ cpuManagerPolicy: 'dynamic' }, 'not supported by this kubelet'],
    [{ fileCheckFrequency: '5 minutes' }, 'fileCheckFrequency'],
    [{ authorization: { mode: 'Maybe' } }, 'neither AlwaysAllow nor Webhook'],
  ])('rejects %j', (source, text) =>
    expect(() => settingsFrom(source as never, defaultKubernetesVersion)).toThrow(text),
  );
  test('parallel pulls are unlimited when serializeImagePulls is false', () => {
    expect(settingsFrom({}, defaultKubernetesVersion).parallelImagePulls).toBe(1);
    expect(settingsFrom({ serializeImagePulls: false }, defaultKubernetesVersion).parallelImagePulls).toBe(Infinity);
    expect(
      settingsFrom({ serializeImagePulls: false, maxParallelImagePulls: 3 }, defaultKubernetesVersion)
        .parallelImagePulls,
    ).toBe(3);
  });
});

test('cgroup mounts of a v1, a hybrid and a v2 host', () => {
  const v1 =
    '30 29 0:26 / /sys/fs/cgroup/cpu,cpuacct rw - cgroup cgroup rw,cpu,cpuacct\n31 29 0:27 / /sys/fs/cgroup/systemd rw - cgroup cgroup rw,xattr,name=systemd\n32 29 0:28 / /sys/fs/cgroup/unified rw - cgroup2 cgroup2 rw\n';
  expect(parseCgroupMounts(v1)).toEqual([
    { path: '/sys/fs/cgroup/cpu,cpuacct', controllers: ['cpu', 'cpuacct'], version: 1 },
    { path: '/sys/fs/cgroup/systemd', controllers: [], version: 1 },
    { path: '/sys/fs/cgroup/unified', controllers: [], version: 2 },
  ]);
  expect([cpuWeight(2), cpuWeight(1024), cpuWeight(262_144)]).toEqual([1, 100, 10_000]);
});

test.each([
  ['nginx', 'docker.io/library/nginx:latest'],
  ['nginx:1.2', 'docker.io/library/nginx:1.2'],
  ['a/b', 'docker.io/a/b:latest'],
  ['localhost:5000/x', 'localhost:5000/x:latest'],
  ['registry.k8s.io/pause:3.9', 'registry.k8s.io/pause:3.9'],
  ['Nginx', undefined],
  ['nginx:::1', undefined],
  ['', undefined],
])('image %j is %j', (image, full) => expect(normalizeImage(image)).toBe(full));

test('pull secrets: the most specific registry first', () => {
  const config = {
    auths: {
      'https://index.docker.io/v1/': { auth: Buffer.from('u:p').toString('base64') },
      'docker.io/library': { username: 'v', password: 'q' },
      'other.io': { username: 'w' },
    },
  };
  const secret = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: {},
    type: 'kubernetes.io/dockerconfigjson',
    data: { '.dockerconfigjson': Buffer.from(JSON.stringify(config)).toString('base64') },
  } as never;
  expect(pullCredentials('nginx', [secret]).map(({ auth }) => auth.username)).toEqual(['v']);
  expect(pullCredentials('team/app', [secret]).map(({ auth }) => auth.username)).toEqual(['u']);
});

test('image collection keeps used, pinned and young images', () => {
  const use = (id: string, over: object): never =>
    ({ image: { id, sizeBytes: 10, pinned: false }, firstSeenMs: 0, lastUsedMs: 0, inUse: false, ...over }) as never;
  const uses = [
    use('used', { inUse: true }),
    use('young', { firstSeenMs: 95 }),
    use('recent', { lastUsedMs: 50 }),
    use('old', { lastUsedMs: 10 }),
  ];
  expect(removableImages(uses, 100, 10).map(({ id }) => id)).toEqual(['old', 'recent']);
});

test('one exited instance of each container is kept', () => {
  const one = (id: string, name: string, state: string): RuntimeContainer =>
    ({ id, name, state, sandboxId: 's' }) as never;
  const state = {
    sandboxes: [
      { id: 's', state: 'SANDBOX_READY' },
      { id: 'old', state: 'SANDBOX_NOTREADY' },
    ],
    containers: [
      one('3', 'a', 'CONTAINER_RUNNING'),
      one('2', 'a', 'CONTAINER_EXITED'),
      one('1', 'a', 'CONTAINER_EXITED'),
    ],
  } as unknown as PodRuntimeState;
  expect(removableParts(state)).toEqual({ containers: ['1'], sandboxes: ['old'] });
});

test('paths and the subresources that authorize them', () => {
  expect(requestedAction('GET', '/pods')).toEqual({ verb: 'get', subresource: 'pods' });
  expect(requestedAction('GET', '/stats/summary')).toEqual({ verb: 'get', subresource: 'stats' });
  expect(requestedAction('POST', '/exec/a/b/c')).toEqual({ verb: 'create', subresource: 'proxy' });
  expect(requestedAction('GET', '/metricsx')).toEqual({ verb: 'get', subresource: 'proxy' });
});

describe('static pods', () => {
  const text = 'apiVersion: v1\nkind: Pod\nmetadata: {name: etcd}\nspec: {containers: [{name: c, image: i}]}\n';
  test('a manifest always yields the same pod; a different node or content yields a different one', () => {
    const [pod] = parseManifest(text);
    const complete = (node: string, seen: string): string | undefined =>
      completeStaticPod(pod as never, { nodeName: node, file: '/m/etcd.yaml', seen }).metadata.uid;
    expect(complete('m-k8s', 'now')).toBe(complete('m-k8s', 'later'));
    expect(complete('m-k8s', 'now')).not.toBe(complete('w1-k8s', 'now'));
    expect(completeStaticPod(pod as never, { nodeName: 'm-k8s', file: '/m', seen: '' })).toMatchObject({
      metadata: { name: 'etcd-m-k8s', namespace: 'default' },
      spec: { nodeName: 'm-k8s' },
    });
  });
  test.each([
    ['kind: Pod', 'must contain pods'],
    ['a: [', ''],
    ['- 1', 'must be an object'],
    ['apiVersion: v1\nkind: Pod\nmetadata: {name: x}\nspec: {}', 'spec.containers: Required value'],
  ])('rejects %j', (bad, why) => {
    expect(() => parseManifest(bad)).toThrow(why);
  });
});

test('a status patch contains only differences, and null for removed fields', () => {
  expect(statusPatch({ phase: 'Pending', message: 'x', hostIP: '1' }, { phase: 'Running', hostIP: '1' })).toEqual({
    phase: 'Running',
    message: null,
  });
  expect(statusPatch({ phase: 'Running', nominatedNodeName: 'n' }, { phase: 'Running' })).toBeUndefined();
});

test('a field that is named like a property of objects is unknown', () => {
  expect(() => settingsFrom({ constructor: null }, defaultKubernetesVersion)).toThrow('constructor: unknown field');
});
