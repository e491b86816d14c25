import { formatGoDurationMs } from '../../base/duration.ts';
import type { Container, Pod, Service } from '../../generated/types/core-v1.ts';
import { CrashBackoff } from './crash-backoff.ts';
import { hostsFile, parseResolvConf, podDns, podHostname } from './dns.ts';
import { podFieldValue, resourceValue } from './downward.ts';
import { expand, expandSubPath } from './expand.ts';
import { qosClass } from '../../api/resources.ts';
import { containerResources, podResources } from './resources.ts';
import { shareTargetProcesses, containerSecurity } from './security.ts';
import type { PodRuntimeState } from './runtime-state.ts';
import { logLinkName } from '../logs/log-links.ts';
import { statsOfRunning } from '../server/stats-summary.ts';
import { tokenOwner } from '../volumes/ownership.ts';
import { serviceEnvironment } from './service-env.ts';

function pod(spec: Partial<Pod['spec']> = {}): Pod {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'web', namespace: 'shop', uid: 'u', labels: { app: 'web', a: 'x"y' } },
    spec: {
      containers: [
        {
          name: 'c',
          image: 'i',
          resources: { requests: { cpu: '250m', memory: '64Mi' }, limits: { memory: '128Mi' } },
        },
      ],
      ...spec,
    },
    status: {},
  };
}

const facts = {
  nodeName: 'w1-k8s',
  hostIps: ['192.168.1.101'],
  podIps: ['172.16.1.5'],
  allocatable: { cpu: '2', memory: '4Gi' },
};

test.each([
  ['$(A)-$(B)', '1-$(B)'],
  ['$$(A)', '$(A)'],
  ['$(A', '$(A'],
  ['a$', 'a$'],
  ['$x', '$x'],
  ['$(A)$(A)', '11'],
  ['$$$(A)', '$1'],
])('expand %s', (text, expected) => {
  expect(expand(text, new Map([['A', '1']]))).toBe(expected);
});

// The cases match upstream's tests.
test.each([
  ['foo', 'foo'],
  ['foo/$(POD_NAME)', 'foo/bar'],
  ['$(POD_NAME)/$(POD_NAME)', 'bar/bar'],
  ['$$(POD_NAME)', '$(POD_NAME)'],
  ['', ''],
])('subPathExpr %j is %j', (text, expected) => {
  expect(expandSubPath(text, new Map([['POD_NAME', 'bar']]))).toBe(expected);
});
test.each([
  ['/foo/$(MISSING)', 'MISSING'],
  ['foo/$(POD_NAME)/$(EMPTY)', 'EMPTY'],
  ['$(Z)$(EMPTY)$(Z)', 'EMPTY, Z'],
  ['$()', ''],
  ['$(POD_NAME$(EMPTY))', 'POD_NAME$(EMPTY'],
])('rejects subPathExpr %j', (text, missing) => {
  const values = new Map([
    ['POD_NAME', 'bar'],
    ['EMPTY', ''],
  ]);
  expect(() => expandSubPath(text, values)).toThrow(new Error(`missing value for ${missing}`));
});

test('the crash back-off resets after ten minutes, regardless of its maximum delay', () => {
  const backoff = new CrashBackoff({ maxMs: 10_000 });
  backoff.next('k', 0, 0);
  expect(backoff.remainingMs('k', 21_000, 21_000)).toBe(10_000);
  expect(backoff.remainingMs('k', 601_000, 601_000)).toBe(0);
});

test('crash back-off: first immediate, then 10 s doubled after each crash, reset after a long run', () => {
  const backoff = new CrashBackoff();
  expect(backoff.remainingMs('k', 0, 0)).toBe(0);
  backoff.next('k', 0, 0);
  expect(backoff.remainingMs('k', 2_000, 3_000)).toBe(9_000);
  backoff.next('k', 2_000, 12_000);
  expect(backoff.delayMs('k')).toBe(20_000);
  for (let i = 0; i < 9; i++) backoff.next('k', 20_000, 20_000);
  expect(backoff.delayMs('k')).toBe(300_000);
  expect(backoff.remainingMs('k', 20_000 + 601_000, 20_000 + 601_000)).toBe(0);
});

test.each([
  [10_000, '10s'],
  [80_000, '1m20s'],
  [300_000, '5m0s'],
  [250, '250ms'],
  [1234, '1.234s'],
  [3_600_000, '1h0m0s'],
])('%i ms reads %s', (ms, text) => {
  expect(formatGoDurationMs(ms)).toBe(text);
});

test('downward values', () => {
  expect(podFieldValue(pod(), { fieldPath: 'status.podIP' }, facts)).toBe('172.16.1.5');
  const onHost = pod({ hostNetwork: true });
  for (const fieldPath of ['status.podIP', 'status.podIPs'])
    expect(podFieldValue(onHost, { fieldPath }, { ...facts, podIps: [] })).toBe(facts.hostIps.join(','));
  expect(podFieldValue(pod(), { fieldPath: "metadata.labels['app']" }, facts)).toBe('web');
  expect(podFieldValue(pod(), { fieldPath: 'metadata.labels' }, facts)).toBe('a="x\\"y"\napp="web"');
  expect(() => podFieldValue(pod(), { fieldPath: 'spec.nope' }, facts)).toThrow('unsupported fieldPath');
  expect(resourceValue(pod(), { resource: 'limits.memory', divisor: '1Mi' }, pod().spec.containers[0], facts)).toBe(
    '128',
  );
  expect(resourceValue(pod(), { resource: 'requests.cpu' }, pod().spec.containers[0], facts)).toBe('1');
  expect(resourceValue(pod(), { resource: 'limits.cpu', containerName: 'c' }, undefined, facts)).toBe('2');
});

test("a container without a limit gets the pod's, or else node allocatable", () => {
  const limits = { cpu: '1250m', memory: '64Mi' };
  const reported = (more: Partial<Pod['spec']>, resource: string): string =>
    resourceValue(pod({ containers: [{ name: 'c' }], ...more }), { resource, containerName: 'c' }, undefined, facts);
  expect(reported({ resources: { limits } }, 'limits.cpu')).toBe('2');
  expect(reported({ resources: { limits } }, 'limits.memory')).toBe(String(64 * 2 ** 20));
  expect(reported({ resources: { limits: { cpu: '1' } } }, 'limits.memory')).toBe(reported({}, 'limits.memory'));
  const zero = { containers: [{ name: 'c', resources: { limits: { memory: '0' } } }], resources: { limits } };
  expect(reported(zero, 'limits.memory')).toBe(String(64 * 2 ** 20));
});

test('a container that requests no huge pages gets zero', () => {
  const node = { ...facts, allocatable: { ...facts.allocatable, 'hugepages-2Mi': '64Mi' } };
  const selector = { resource: 'limits.hugepages-2Mi', containerName: 'c' };
  expect(resourceValue(pod(), selector, undefined, node)).toBe('0');
});

test('quality of service and cgroup amounts', () => {
  expect(qosClass(pod())).toBe('Burstable');
  expect(qosClass(pod({ containers: [{ name: 'c' }] }))).toBe('BestEffort');
  expect(
    qosClass(
      pod({
        containers: [
          { name: 'c', resources: { requests: { cpu: '1', memory: '1Gi' }, limits: { cpu: '1', memory: '1Gi' } } },
        ],
      }),
    ),
  ).toBe('Guaranteed');
  expect(
    qosClass(
      pod({
        containers: [
          {
            name: 'c',
            resources: { requests: { cpu: '1000m', memory: '1Gi' }, limits: { cpu: '1', memory: '1024Mi' } },
          },
        ],
      }),
    ),
  ).toBe('Guaranteed');
  const big = { name: 'i', resources: { requests: { cpu: '2' } } };
  expect(podResources(pod({ initContainers: [big] })).cpuMilli).toBe(2000);
  expect(podResources(pod({ initContainers: [{ ...big, restartPolicy: 'Always' }] })).cpuMilli).toBe(2250);
  expect(podResources(pod())).toMatchObject({ memoryLimitBytes: 128 * 1024 * 1024, cpuLimitMilli: undefined });
  expect(
    containerResources(pod(), pod().spec.containers[0] as never, {
      memoryCapacityBytes: 4 * 1024 ** 3,
      cpuQuota: true,
      oomGroup: false,
    }),
  ).toMatchObject({ cpu_shares: 256, cpu_quota: 0, memory_limit_in_bytes: 134_217_728, oom_score_adj: 985 });
});

test('a CPU request of zero is honored regardless of the limit', () => {
  const shares = (requests: Record<string, string> | undefined): number | undefined => {
    const container = { name: 'c', resources: { ...(requests && { requests }), limits: { cpu: '4' } } };
    const rules = { memoryCapacityBytes: 2 ** 32, cpuQuota: true, oomGroup: false };
    return containerResources(pod({ containers: [container] }), container, rules).cpu_shares;
  };
  expect([shares({ cpu: '0' }), shares({ memory: '1Mi' }), shares(undefined)]).toEqual([2, 4096, 4096]);
});

test('a pod has no limit if one of its containers has none, including init containers and sidecars', () => {
  const limited = { name: 'c', resources: { limits: { memory: '128Mi', cpu: '1' } } };
  const side = { name: 's', restartPolicy: 'Always', resources: { requests: { memory: '200Mi' } } };
  expect(podResources(pod({ containers: [limited], initContainers: [side] }))).toMatchObject({
    memoryLimitBytes: undefined,
    cpuLimitMilli: undefined,
  });
  expect(
    podResources(pod({ containers: [limited], initContainers: [{ name: 'i' }] })).memoryLimitBytes,
  ).toBeUndefined();
  expect(
    podResources(pod({ containers: [limited], initContainers: [{ ...limited, name: 's', restartPolicy: 'Always' }] })),
  ).toMatchObject({ memoryLimitBytes: 2 ** 28, cpuLimitMilli: 2000 });
});

test('pod-level resources: cgroup, containers and OOM scores', () => {
  const bare = { name: 'c' };
  const whole = pod({
    containers: [bare, { name: 'd', resources: { requests: { memory: '256Mi' } } }],
    resources: { requests: { cpu: '500m', memory: '1Gi' }, limits: { cpu: '1', memory: '2Gi' } },
  });
  expect(podResources(whole)).toEqual({
    cpuMilli: 500,
    memoryBytes: 2 ** 30,
    cpuLimitMilli: 1000,
    memoryLimitBytes: 2 ** 31,
  });
  const rules = { memoryCapacityBytes: 4 * 2 ** 30, cpuQuota: true, oomGroup: true };
  // 768 MiB of the pod's request exceed the container requests, so each container gets half.
  expect(containerResources(whole, bare, rules)).toEqual({
    cpu_period: 100_000,
    cpu_quota: 100_000,
    cpu_shares: 1024,
    memory_limit_in_bytes: 2 ** 31,
    oom_score_adj: 1000 - 93,
    unified: { 'memory.oom.group': '1' },
  });
});

test('service variables', () => {
  const service = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'redis-main', namespace: 'shop' },
    spec: { clusterIP: '10.96.0.7', ports: [{ name: 'db', port: 6379 }] },
    status: {},
  } as Service;
  expect(
    Object.fromEntries(serviceEnvironment([service, { ...service, spec: { ...service.spec, clusterIP: 'None' } }])),
  ).toEqual({
    REDIS_MAIN_SERVICE_HOST: '10.96.0.7',
    REDIS_MAIN_SERVICE_PORT: '6379',
    REDIS_MAIN_SERVICE_PORT_DB: '6379',
    REDIS_MAIN_PORT: 'tcp://10.96.0.7:6379',
    REDIS_MAIN_PORT_6379_TCP: 'tcp://10.96.0.7:6379',
    REDIS_MAIN_PORT_6379_TCP_PROTO: 'tcp',
    REDIS_MAIN_PORT_6379_TCP_PORT: '6379',
    REDIS_MAIN_PORT_6379_TCP_ADDR: '10.96.0.7',
  });
});

test('DNS by policy', () => {
  const node = parseResolvConf('nameserver 1.1.1.1\nsearch lan.\noptions edns0\n');
  const cluster = { servers: ['10.96.0.10'], domain: 'cluster.local', node };
  expect(podDns(pod({ dnsPolicy: 'ClusterFirst' }), cluster)).toEqual({
    servers: ['10.96.0.10'],
    searches: ['shop.svc.cluster.local', 'svc.cluster.local', 'cluster.local', 'lan'],
    options: ['ndots:5'],
  });
  expect(podDns(pod({ dnsPolicy: 'ClusterFirst', hostNetwork: true }), cluster)).toEqual(node);
  expect(
    podDns(
      pod({ dnsPolicy: 'None', dnsConfig: { nameservers: ['9.9.9.9'], options: [{ name: 'ndots', value: '2' }] } }),
      cluster,
    ),
  ).toEqual({ servers: ['9.9.9.9'], searches: [], options: ['ndots:2'] });
});

test('hostname and hosts file', () => {
  expect(podHostname(pod({ subdomain: 'sub' }), 'cluster.local')).toEqual({
    hostname: 'web',
    domain: 'sub.shop.svc.cluster.local',
    kernelName: 'web',
  });
  // The hosts file is built from the first two. With the full name there, "hostname -f" would append the domain twice.
  expect(podHostname(pod({ subdomain: 'sub', setHostnameAsFQDN: true }), 'cluster.local')).toEqual({
    hostname: 'web',
    domain: 'sub.shop.svc.cluster.local',
    kernelName: 'web.sub.shop.svc.cluster.local',
  });
  expect(() => podHostname(pod({ subdomain: 's'.repeat(50), setHostnameAsFQDN: true }), 'cluster.local')).toThrow(
    /failed to construct FQDN from pod hostname and cluster domain, FQDN .* is too long \(64 characters is the max/,
  );
  expect(podHostname(pod({ subdomain: 'sub', hostnameOverride: 'own' }), 'cluster.local')).toEqual({
    hostname: 'own',
    domain: '',
    kernelName: 'own',
  });
  const text = hostsFile(pod({ hostAliases: [{ ip: '1.2.3.4', hostnames: ['a', 'b'] }] }), {
    ips: ['172.16.0.2'],
    hostname: 'web',
    domain: '',
    nodeHosts: '',
  });
  expect(text).toContain('172.16.0.2\tweb\n');
  expect(text).toContain('# Entries added by HostAliases.\n1.2.3.4\ta\tb\n');
});

const rules = { seccompRoot: '/seccomp', seccompDefault: false };
const root = { uid: undefined, username: '' };

test('runAsNonRoot rejects containers that would run as root', () => {
  const strict = pod({ securityContext: { runAsNonRoot: true } });
  const [container] = strict.spec.containers;
  expect(() => containerSecurity(strict, container as never, { uid: undefined, username: '' }, rules)).toThrow(
    'container has runAsNonRoot and image will run as root (pod: "web_shop(u)", container: c)',
  );
  expect(containerSecurity(strict, container as never, { uid: 101, username: '' }, rules).run_as_user).toEqual({
    value: 101,
  });
});

test('seccompDefault applies to containers without a profile', () => {
  const of = (securityContext: NonNullable<Container['securityContext']>): unknown =>
    containerSecurity(pod(), { name: 'c', securityContext }, root, { ...rules, seccompDefault: true }).seccomp;
  expect(of({})).toEqual({ profile_type: 'RuntimeDefault' });
  expect(of({ seccompProfile: { type: 'Unconfined' } })).toEqual({ profile_type: 'Unconfined' });
  expect(of({ privileged: true })).toEqual({ profile_type: 'Unconfined' });
  expect(containerSecurity(pod(), { name: 'c' }, root, rules).seccomp).toEqual({ profile_type: 'Unconfined' });
});

test('AppArmor profiles and SELinux options reach the runtime, and container settings take precedence', () => {
  const seLinuxOptions = { level: 's0:c1,c2' };
  const whole = pod({ securityContext: { appArmorProfile: { type: 'RuntimeDefault' }, seLinuxOptions } });
  expect(containerSecurity(whole, { name: 'c' }, root, rules)).toMatchObject({
    apparmor: { profile_type: 'RuntimeDefault' },
    selinux_options: seLinuxOptions,
  });
  const own = { appArmorProfile: { type: 'Localhost', localhostProfile: 'strict' } } as const;
  expect(containerSecurity(whole, { name: 'c', securityContext: own }, root, rules).apparmor).toEqual({
    profile_type: 'Localhost',
    localhost_ref: 'strict',
  });
});

test("a container that sets only a group also gets the image's root user", () => {
  const securityContext = { runAsGroup: 5 };
  expect(containerSecurity(pod(), { name: 'c', securityContext }, root, rules)).toMatchObject({
    run_as_user: { value: 0 },
    run_as_group: { value: 5 },
  });
});

const twoContainers = {
  containers: [
    { id: 'new', name: 'c', state: 'CONTAINER_RUNNING' },
    { id: 'old', name: 'c', state: 'CONTAINER_EXITED' },
  ],
} as unknown as PodRuntimeState;

test('a debug container with a target shares its process namespace', () => {
  const security = { namespace_options: { pid: 'CONTAINER' } } as const;
  expect(
    shareTargetProcesses(security, { name: 'look', targetContainerName: 'c' }, twoContainers).namespace_options,
  ).toEqual({
    pid: 'TARGET',
    target_id: 'new',
  });
  expect(shareTargetProcesses(security, { name: 'look' }, twoContainers)).toBe(security);
  expect(() => shareTargetProcesses(security, { name: 'look', targetContainerName: 'gone' }, twoContainers)).toThrow(
    'unable to find target container gone',
  );
});

test('stats include only running containers', () => {
  const figures = ['new', 'old', 'elsewhere'].map((containerId) => ({ containerId })) as unknown as Parameters<
    typeof statsOfRunning
  >[0];
  expect(statsOfRunning(figures, [twoContainers])).toEqual([{ containerId: 'new' }]);
});

test("a token is owned by the pod's user; with several users it is readable by all", () => {
  const of = (
    runAsUser: number,
  ): { readonly name: string; readonly securityContext: { readonly runAsUser: number } } => ({
    name: `c${runAsUser}`,
    securityContext: { runAsUser },
  });
  const [one, two] = [of(1), of(2)];
  expect(tokenOwner(pod({ containers: [one] }), 0o644)).toEqual({ mode: 0o600, user: 1 });
  expect(tokenOwner(pod({ containers: [one, two] }), 0o644)).toEqual({ mode: 0o644 });
  expect(tokenOwner(pod({ containers: [one, two], securityContext: { fsGroup: 5 } }), 0o644)).toEqual({ mode: 0o600 });
});

test("the link to a log contains the pod's name and has a valid length", () => {
  expect(logLinkName(pod(), 'c', 'abc')).toBe('web_shop_c-abc.log');
  expect(logLinkName(pod(), 'c', 'a'.repeat(300))).toHaveLength(255);
});

test('with fast timers, the first back-offs take a second, and later ones reach the usual maximum', () => {
  const backoff = new CrashBackoff({ fastTimers: true });
  const seconds = Array.from({ length: 12 }, () => {
    backoff.next('key', 0, 0);
    return backoff.delayMs('key') / 1000;
  });
  expect(seconds).toEqual([1, 1, 1, 2, 4, 8, 16, 32, 64, 128, 256, 300]);
});
