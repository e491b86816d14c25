import { existsSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { decodeMessage } from '../api/codec/codec.ts';
import { Features } from '../api/features/features.ts';
import { SystemClock } from '../base/clock.ts';
import { events, nodes } from '../client/resources.ts';
import { until } from '../base/testing/until.ts';
import type { GetPodResponse, ListPodsResponse, WatchPodsEvent } from '../generated/grpc/kubelet.ts';
import type { Pod } from '../generated/types/core-v1.ts';
import { readHostInfo } from './host/host-info.ts';
import { PluginChannel } from './plugins/plugin-channel.ts';
import { runProbe } from './probes/run-probe.ts';
import { runHook } from './runtime/hooks.ts';
import { fieldsWithoutEffect } from './settings/config-fields.ts';
import { settingsFrom } from './settings/config.ts';
import { KubeletRig } from './testing/kubelet-rig.ts';
import { prepareHostPath } from './volumes/host-path.ts';

const system = new SystemClock();

test('feature gates default by version, and gates of other components cause a warning', () => {
  const featureGates = { PodCertificateRequest: true, HPAScaleToZero: true };
  const settings = [settingsFrom({}, '1.36'), settingsFrom({ featureGates }, '1.36'), settingsFrom({}, '1.37')];
  expect(settings.map(({ features }) => features.enabled('PodCertificateRequest'))).toEqual([false, true, true]);
  expect(fieldsWithoutEffect({ featureGates })).toEqual([
    { field: 'featureGates', why: 'this kubelet does not check HPAScaleToZero' },
  ]);
  expect(() => settingsFrom({ featureGates: { PodCertificateRequest: false } }, '1.37')).toThrow('locked to true');
  expect(() => settingsFrom({ featureGates: { MemoryQOS: true } }, '1.37')).toThrow('unrecognized feature gate');
});

test.each([
  ['1.36', __filename, `failed: ${__filename} is not a directory`],
  ['1.37', __filename, `failed: ${__filename} is not a directory, it's a File`],
  [
    '1.37',
    `${__dirname}/no`,
    `failed, ${__dirname}/no is not a directory, unable to determine its type: path "${__dirname}/no" does not exist`,
  ],
] as const)('the hostPath error of %s, case %#', async (version, file, message) => {
  await expect(prepareHostPath({ path: file, type: 'Directory' }, new Features(version))).rejects.toMatchObject({
    message: `hostPath type check ${message}`,
  });
});

test('the node info follows the version', () => {
  const [before, after] = (['1.36', '1.37'] as const).map(
    (version) => readHostInfo(__dirname, { nodeName: 'w1' }, new Features(version)).info,
  );
  expect(before).not.toHaveProperty('runningInUserNamespace');
  expect(after).toMatchObject({ kubeletVersion: 'v1.37.0', runningInUserNamespace: expect.any(Boolean) });
});

test('probes and hooks send the version as their user agent', async () => {
  const agents: (string | undefined)[] = [];
  const server = createServer((request, response) => {
    agents.push(request.headers['user-agent']);
    response.end();
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const action = { httpGet: { port: (server.address() as AddressInfo).port } };
  const target = { containerId: 'c', container: { name: 'c' }, podIp: '127.0.0.1' };
  const cri = { execSync: async () => Promise.reject(new Error('not used')) };
  const deps = { cri, clock: system, stopping: new AbortController().signal, version: '1.37' } as const;
  await runProbe(deps, { ...action, timeoutSeconds: 60 }, target);
  await runHook(deps, action, target);
  server.close();
  expect(agents).toEqual(['kube-probe/1.37', 'kube-lifecycle/1.37']);
});

describe('a running kubelet', () => {
  let rig: KubeletRig;
  const socket = (): string => path.join(rig.directory, 'pods-api', 'pods-api.sock');
  /** Sockets need real time, and the kubelet's timers need virtual time. */
  const eventually = (what: string, condition: () => boolean): Promise<boolean> =>
    until(what, async () => {
      await rig.advanceSeconds(0.1);
      return condition();
    });
  beforeEach(() => {
    rig = new KubeletRig();
  });
  afterEach(() => rig.end());

  test.each([
    ['1.36', 'Failed'],
    ['1.37', 'Running'],
  ] as const)('of %s leaves a pod with tcp_notsent_lowat %s', async (version, phase) => {
    rig.version = version;
    await rig.start();
    rig.run('web', { securityContext: { sysctls: [{ name: 'net.ipv4.tcp_notsent_lowat', value: '16384' }] } });
    await rig.until('the pod is not pending', () => rig.pod('web')?.status?.phase !== 'Pending');
    expect(rig.pod('web')?.status?.phase).toBe(phase);
  });

  test.each([
    ['1.36', '67108864Ki', false],
    ['1.37', '68719476736', true],
  ] as const)('of %s reports the disk as %s, and node events with the UID: %s', async (version, disk, hasUid) => {
    rig.version = version;
    await rig.start();
    await rig.until('the node has an event', () => rig.events.includes('Starting: Starting kubelet.'));
    const node = rig.server.get(nodes, 'w1');
    expect(node?.status?.capacity?.['ephemeral-storage']).toBe(disk);
    expect(rig.server.all(events)[0]?.involvedObject.uid).toBe(hasUid ? node?.metadata.uid : 'w1');
  });

  test.each([
    ['1.36', undefined],
    ['1.37', 'no pod sandbox exists'],
  ] as const)('of %s explains a missing sandbox with: %s', async (version, message) => {
    rig.version = version;
    await rig.start();
    rig.run('web', { volumes: [{ name: 'v', configMap: { name: 'missing', items: [] } }] });
    const condition = () =>
      rig.pod('web')?.status?.conditions?.find(({ type }) => type === 'PodReadyToStartContainers');
    await rig.until('the pod has a status', () => condition() !== undefined);
    expect(condition()?.message).toBe(message);
  });

  test.each([
    ['1.36', true],
    ['1.37', false],
  ] as const)('of %s reports a missing pull secret before a pull has failed: %s', async (version, isEarly) => {
    rig.version = version;
    await rig.start();
    const isReported = (): boolean => rig.events.some((event) => event.startsWith('FailedToRetrieveImagePullSecret'));
    const spec = {
      imagePullSecrets: [{ name: 'missing' }],
      containers: [{ name: 'c', image: 'busybox:1', imagePullPolicy: 'Always' }],
    } as const;
    rig.run('web', spec);
    await rig.until('the container has started', () => rig.events.some((event) => event.startsWith('Started')));
    expect(isReported()).toBe(isEarly);
    rig.runtime.fails = (call) => call === 'pullImage';
    rig.run('other', spec);
    await rig.until('the pull has failed', () => rig.events.includes('Failed: Error: ErrImagePull'));
    await rig.until('the Secret is reported', isReported);
  });

  test('of 1.37 serves the Pods API', async () => {
    rig.version = '1.37';
    await rig.start();
    rig.run('first');
    await eventually('the pod is ready', () => rig.isReady('first') && existsSync(socket()));
    const channel = new PluginChannel(socket(), { package: 'v1alpha1', name: 'Pods' }, system);
    const describePod = (bytes: Uint8Array | undefined): string => {
      const { metadata, status }: Partial<Pod> = decodeMessage('io.k8s.api.core.v1.Pod', Buffer.from(bytes ?? []));
      return `${metadata?.name ?? ''} ${status?.phase ?? ''}`.trim();
    };
    const seen: string[] = [];
    const watching = channel
      .receive<WatchPodsEvent>('WatchPods', ({ type, pod }) => seen.push(`${type} ${describePod(pod)}`.trim()))
      .catch(() => undefined);
    try {
      const { pods = [] } = await channel.call<ListPodsResponse>('ListPods', {}, 10_000);
      const { pod } = await channel.call<GetPodResponse>('GetPod', { podUID: rig.pod('first')?.metadata.uid }, 10_000);
      expect([...pods, pod].map(describePod)).toEqual(['first Running', 'first Running']);
      await expect(channel.call('GetPod', { podUID: 'x' }, 10_000)).rejects.toThrow('pod with UID x not found');
      await eventually('the initial events arrive', () => seen.length === 2);
      rig.run('second');
      await eventually('the second pod runs', () => seen.includes('MODIFIED second Running'));
      await rig.delete('first');
      await eventually('the first pod is gone', () => seen.includes('DELETED first'));
      expect(seen.slice(0, 3)).toEqual(['ADDED first Running', 'INITIAL_SYNC_COMPLETE', 'ADDED second Pending']);
    } finally {
      channel.close();
      await watching;
    }
  });
});
