import { defaultFeatures } from '../../api/testing/default-features.ts';
import type { Container, Pod, Service } from '../../generated/types/core-v1.ts';
import { shortages } from './admission.ts';
import { parseResolvConf, podDns, podHostname } from './dns.ts';
import { podFieldValue, resourceValue } from './downward.ts';
import { containerResources } from './resources.ts';
import type { RuntimeContainer } from './runtime-state.ts';
import { sandboxConfig } from './sandbox-config.ts';
import { containerSecurity } from './security.ts';
import { serviceEnvironment, servicesForPod } from './service-env.ts';
import { stopInOrder } from './stop-order.ts';
import { hasStorageLimits } from './storage-limits.ts';

const main: Container = { name: 'c' };
const pod = (spec: Partial<Pod['spec']> = {}, metadata: Pod['metadata'] = {}): Pod => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'p', namespace: 'shop', uid: 'u', ...metadata },
  spec: { containers: [main], ...spec },
  status: {},
});

test.each(['labels', 'annotations'])('a key named constructor in %s is an ordinary key', (field) => {
  const facts = { nodeName: '', hostIps: [], podIps: [], allocatable: {} };
  const read = (map: object): string =>
    podFieldValue(pod({}, { [field]: map }), { fieldPath: `metadata.${field}['constructor']` }, facts);
  expect([read({ a: 'b' }), read({ constructor: 'x' })]).toEqual(['', 'x']);
});

describe('downward API', () => {
  const facts = { nodeName: 'w1', hostIps: [], podIps: [], allocatable: { cpu: '2' } };
  test('spec.host is the former name of spec.nodeName', () => {
    expect(podFieldValue(pod(), { fieldPath: 'spec.host' }, facts)).toBe('w1');
  });
  test("a misspelled container name does not give the container's own resources", () => {
    const read = (containerName: string): string =>
      resourceValue(pod(), { resource: 'limits.cpu', containerName }, main, facts);
    expect([read(''), read('c')]).toEqual(['2', '2']);
    expect(() => read('other')).toThrow('container other not found');
  });
});

describe('DNS', () => {
  function resolve(spec: Partial<Pod['spec']>, file: string | undefined, servers = ['10.96.0.10']): object {
    const warnings: string[] = [];
    const node = file === undefined ? undefined : parseResolvConf(file);
    return { ...podDns(pod(spec), { servers, domain: '', node }, (reason) => warnings.push(reason)), warnings };
  }
  const long = Array.from({ length: 10 }, (_, index) => `${index}${'a'.repeat(249)}`);
  const [own, forming] = [{ dnsPolicy: 'Default' } as const, ['DNSConfigForming']];
  const fourServers = [1, 2, 3, 4].map((last) => `nameserver 127.0.0.${last}\n`).join('');
  test.each([
    ['the root is no search domain', own, 'search . lan', { searches: ['lan'], warnings: [] }],
    [
      'the last value of an option wins',
      own,
      'options ndots:1 edns0\noptions ndots:2',
      { options: ['ndots:2', 'edns0'] },
    ],
    ['a fourth server is dropped', own, fourServers, { servers: { length: 3 }, warnings: forming }],
    ['unused servers do not matter', {}, fourServers, { warnings: [] }],
    ['an overlong domain is dropped', {}, `search ${'a'.repeat(254)} lan`, { searches: ['lan'], warnings: forming }],
    ['an overlong line is cut', {}, `search ${long.join(' ')}`, { searches: long.slice(0, 8), warnings: forming }],
    ['without a file, the resolver is local', own, undefined, { servers: ['127.0.0.1'], searches: ['.'] }],
  ])('%s', (_, spec, file, expected) => {
    expect(resolve(spec, file)).toMatchObject(expected);
  });
  test("the local resolver has the node's address families", () => {
    const servers = (...hostIps: readonly string[]): readonly string[] =>
      podDns(pod(own), { servers: [], domain: '', node: undefined, hostIps }).servers;
    expect([servers('2001:db8::1'), servers('192.0.2.1', '2001:db8::1')]).toEqual([['::1'], ['127.0.0.1', '::1']]);
  });
  test("a node without a cluster DNS server falls back to the node's", () => {
    expect(resolve({}, 'nameserver 127.0.0.2', [])).toMatchObject({
      servers: ['127.0.0.2'],
      warnings: ['MissingClusterDNS'],
    });
  });
  test('the length of the FQDN does not matter with the host network', () => {
    const spec = { hostNetwork: true, setHostnameAsFQDN: true, subdomain: 's'.repeat(60) };
    expect(podHostname(pod(spec), 'cluster.local').hostname).toBe('p');
  });
});

test("a service named kubernetes in the pod's namespace replaces the API's, in either order", () => {
  const service = (namespace: string, clusterIP: string): Service =>
    ({
      metadata: { name: 'kubernetes', namespace },
      spec: { clusterIP, ports: [{ port: 443 }] },
    }) as unknown as Service;
  const both = [service('shop', '10.96.0.7'), service('default', '10.96.0.1')];
  for (const services of [both, both.toReversed()])
    expect(serviceEnvironment(servicesForPod(services, 'shop', true)).get('KUBERNETES_SERVICE_HOST')).toBe('10.96.0.7');
});

const sandboxOf = (spec: Partial<Pod['spec']>, mappedIds?: number): ReturnType<typeof sandboxConfig> =>
  sandboxConfig({
    pod: pod(spec),
    attempt: 0,
    cgroupParent: '',
    logDirectory: '',
    dns: { servers: [], searches: [], options: [] },
    hostname: 'p',
    userNamespace: { mode: 'NODE' },
    rules: { cpuQuota: true },
    mappedIds,
  });

test("the sandbox gets the totals of the pod's containers, and its overhead separately", () => {
  const resources = { requests: { cpu: '250m' }, limits: { cpu: '1', memory: '1Mi' } };
  const containers = ['a', 'b'].map((name) => ({ name, resources }));
  expect(sandboxOf({ containers, overhead: { cpu: '125m', memory: '1Ki' } }).linux).toMatchObject({
    resources: { cpu_shares: 512, cpu_period: 100_000, cpu_quota: 200_000, memory_limit_in_bytes: 2 * 2 ** 20 },
    overhead: { cpu_shares: 128, cpu_quota: 12_500, memory_limit_in_bytes: 1024 },
  });
});

test('the sandbox allows privileged ephemeral containers, keeps dots in interface names, and maps only main ports', () => {
  const config = sandboxOf({
    initContainers: [{ name: 'i', ports: [{ containerPort: 80, hostPort: 80 }] }],
    ephemeralContainers: [{ name: 'debug', securityContext: { privileged: true } }],
    securityContext: { sysctls: [{ name: 'net/ipv4/conf/eth0.100/rp_filter', value: '1' }] },
  });
  expect(config.linux.security_context.privileged).toBe(true);
  expect([config.port_mappings, config.linux.sysctls]).toEqual([[], { 'net.ipv4.conf.eth0/100.rp_filter': '1' }]);
});

test.each([
  ['0 2147483647', 65_537, '0 65536'],
  ['0\t2147483647', 1, '0 0'],
  ['100 200', 65_537, '100 200'],
  ['100000 200000', 65_537, undefined],
  ['1 0', 1, undefined],
  ['0 2147483647', 2 ** 32 - 1, '0 2147483647'],
  ['everyone', 65_537, 'everyone'],
])('the groups "%s" for ping become, on a node with %i IDs, %s', (value, mappedIds, expected) => {
  const name = 'net.ipv4.ping_group_range';
  const { sysctls } = sandboxOf({ securityContext: { sysctls: [{ name, value }] } }, mappedIds).linux;
  expect(sysctls?.[name]).toBe(expected);
});

describe('security context', () => {
  const rules = { seccompRoot: '', seccompDefault: false };
  test.each([2 ** 32, -1])("runAsNonRoot rejects an image's user ID %i", (uid) => {
    const strict = pod({ securityContext: { runAsNonRoot: true } });
    expect(() => containerSecurity(strict, main, { uid, username: '' }, rules)).toThrow('invalid user id');
  });
  test('the AppArmor annotation applies, and so do masked paths of the host', () => {
    const annotated = pod({}, { annotations: { 'container.apparmor.security.beta.kubernetes.io/c': 'localhost/x' } });
    const found = containerSecurity(
      annotated,
      main,
      { uid: 0, username: '' },
      { ...rules, hostMaskedPaths: ['/sys/x'] },
    );
    expect([found.apparmor?.localhost_ref, found.masked_paths?.at(-1)]).toEqual(['x', '/sys/x']);
  });
});

describe('resources', () => {
  const pages = { limits: { 'hugepages-2Mi': '4Mi' }, requests: { 'hugepages-2Mi': '4Mi' } };
  test("a container gets the pod's huge pages", () => {
    const rules = { memoryCapacityBytes: 2 ** 30, cpuQuota: true, oomGroup: false, hugePageSizes: [2 ** 21] };
    expect(containerResources(pod({ resources: pages }), main, rules).hugepage_limits).toEqual([
      { page_size: '2MB', limit: 2 ** 22 },
    ]);
  });
  test('a node has no huge pages of a size that it does not list', () => {
    expect(shortages(pod({ containers: [{ ...main, resources: pages }] }), [], {})).toMatchObject([
      { resource: 'hugepages-2Mi', capacity: 0 },
    ]);
  });
  test("an init container's storage limit limits the pod", () => {
    expect(
      hasStorageLimits(
        pod({ initContainers: [{ name: 'i', resources: { limits: { 'ephemeral-storage': '1Mi' } } }] }),
        defaultFeatures,
      ),
    ).toBe(true);
  });
});

test('a sidecar does not wait for an ephemeral container to exit', async () => {
  const exited: string[] = [];
  const running = ['debug', 'side', 'c'].map((name) => ({ name }) as RuntimeContainer);
  await stopInOrder(
    pod({ initContainers: [{ name: 'side', restartPolicy: 'Always' }] }),
    running,
    async ({ name }, turn) => {
      await (name === 'debug' ? new Promise(setImmediate) : turn);
      exited.push(name);
    },
  );
  expect(exited).toEqual(['c', 'side', 'debug']);
});
