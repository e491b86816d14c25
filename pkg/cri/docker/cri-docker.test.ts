import { normalizeImage } from '../client/image-name.ts';
import { containerOptions, sandboxOptions } from './create-options.ts';
import { OutputReader } from '../../transport/docker-output.ts';
import { logEnd } from './logs/log-file.ts';
import { afterLast, PlainLogReader, TerminalLogReader } from './logs/log-lines.ts';
import { podBandwidth } from './network/bandwidth.ts';
import { parseNetworkConfig } from './network/network-config.ts';
import { pluginInput } from './network/plugins.ts';
import { addressesOf } from './network/pod-network.ts';
import { PullProgress } from './pull-progress.ts';
import { dockerName, readRecord, type ContainerRecord, type SandboxRecord } from './record.ts';
import { missingCapabilities } from '../client/capabilities.ts';
import type { HostEnvironment } from './host-environment.ts';
import { readInterfaces } from './stats.ts';
import { nanoseconds } from './timestamps.ts';

const environment: HostEnvironment = {
  pauseImage: 'pause',
  missingCapabilities: [],
  unknownCapabilities: new Set(),
  oomScoreMin: -1000,
  memoryBytes: 1000,
  readProfile: () => '{"a": 1}',
  devices: () => ['/dev/kmsg'],
};
const sandbox: SandboxRecord = {
  kind: 'sandbox',
  metadata: { name: 'web', namespace: 'default', uid: 'u1' },
  namespaces: { network: 'POD', pid: 'CONTAINER', ipc: 'POD' },
  runtimeHandler: '',
  logDirectory: '/logs',
  cgroupParent: '/kubepods/podu1',
  labels: { app: 'web' },
  annotations: {},
  createdNs: '1',
};
const container: ContainerRecord = {
  kind: 'container',
  metadata: { name: 'app', attempt: 2 },
  sandboxId: 'abc',
  image: {},
  logPath: '/logs/app/2.log',
  tty: false,
  labels: {},
  annotations: {},
  createdNs: '2',
};
const parts = { record: container, sandbox, image: 'sha256:1', mounts: [] };

function frame(source: number, text: string): Buffer {
  const head = Buffer.alloc(8);
  head[0] = source;
  head.writeUInt32BE(Buffer.byteLength(text), 4);
  return Buffer.concat([head, Buffer.from(text)]);
}
const at = (second: number): string => `2026-01-01T00:00:0${second}.000000001Z`;

describe('Docker create options', () => {
  test("a sandbox leaves networking to CNI, stores its record in a label, and has none of the host's search domains", () => {
    const options = sandboxOptions({ hostname: 'web', dns_config: { servers: ['10.96.0.10'] } }, sandbox, environment);
    expect(options).toMatchObject({
      name: 'k8s_POD_web_default_u1_0',
      Hostname: 'web',
      HostConfig: { NetworkMode: 'none', IpcMode: 'shareable', DnsSearch: ['.'], CgroupParent: '/kubepods/podu1' },
    });
    expect(readRecord(options.Labels)).toEqual(sandbox);
    const onHost = { ...sandbox, namespaces: { network: 'NODE', pid: 'NODE', ipc: 'NODE' } } as const;
    const host = sandboxOptions({ hostname: 'web' }, onHost, environment);
    expect(host).not.toHaveProperty('Hostname');
    expect(host.HostConfig).toMatchObject({ NetworkMode: 'host', PidMode: 'host', IpcMode: 'host' });
  });

  test("a container joins its sandbox's namespaces, and a debug container joins its target's PID namespace", () => {
    const plain = containerOptions({}, parts, environment);
    expect(plain.HostConfig).toMatchObject({ NetworkMode: 'container:abc', IpcMode: 'container:abc', PidMode: '' });
    const options = { network: 'POD', pid: 'TARGET', ipc: 'POD', target_id: 'def' } as const;
    const debug = containerOptions({ linux: { security_context: { namespace_options: options } } }, parts, environment);
    expect(debug.HostConfig?.PidMode).toBe('container:def');
  });

  test('privileged grants everything that root has on this host', () => {
    const config = { linux: { security_context: { privileged: true } } };
    expect(containerOptions(config, parts, environment).HostConfig).toMatchObject({ Privileged: true });
    const poor = { ...environment, missingCapabilities: ['SYS_RESOURCE'] };
    expect(containerOptions(config, parts, poor).HostConfig).toMatchObject({
      CapAdd: expect.not.arrayContaining(['SYS_RESOURCE']),
      CapDrop: ['ALL'],
      ReadonlyPaths: [],
    });
    expect(containerOptions(config, parts, poor).HostConfig?.CapAdd).toHaveLength(40);
    expect(missingCapabilities(0x1fffeffffffn, 40)).toEqual(['SYS_RESOURCE']);
  });

  test('an absent security profile means unconfined, and a localhost profile is sent inline', () => {
    const seccomp = (profile: object | undefined): unknown =>
      containerOptions(
        { linux: { security_context: profile === undefined ? {} : { seccomp: profile } } },
        parts,
        environment,
      ).HostConfig?.SecurityOpt;
    expect(seccomp(undefined)).toEqual(['seccomp=unconfined']);
    expect(seccomp({ profile_type: 'RuntimeDefault' })).toEqual([]);
    expect(seccomp({ profile_type: 'Localhost', localhost_ref: '/p.json' })).toEqual(['seccomp={"a":1}']);
  });

  test('a profile can be in a directory named localhost', () => {
    const seccomp = { profile_type: 'Localhost', localhost_ref: '/seccomp/localhost/p.json' } as const;
    const readProfile = (file: string): string => JSON.stringify(file);
    const options = containerOptions({ linux: { security_context: { seccomp } } }, parts, {
      ...environment,
      readProfile,
    });
    expect(options.HostConfig?.SecurityOpt).toEqual(['seccomp="/seccomp/localhost/p.json"']);
  });

  test("applies the kubelet's swap limit, even without a memory limit", () => {
    const swap = (linux: object): unknown => {
      const { Memory, MemorySwap } =
        containerOptions({ linux: { resources: linux } }, parts, environment).HostConfig ?? {};
      return [Memory, MemorySwap];
    };
    expect(swap({ memory_limit_in_bytes: '200' })).toEqual([200, 200]);
    expect(swap({ memory_limit_in_bytes: '200', unified: { 'memory.swap.max': '30' } })).toEqual([200, 230]);
    expect(swap({ unified: { 'memory.swap.max': '0' } })).toEqual([1000, 1000]);
    expect(swap({})).toEqual([0, 0]);
  });

  test('rejects settings that Docker does not support', () => {
    const security = (security_context: object) => () =>
      containerOptions({ linux: { security_context } }, parts, environment);
    expect(security({ supplemental_groups_policy: 'Strict' })).toThrow('Strict is not supported');
    expect(security({ run_as_group: { value: 1 } })).toThrow('user group is specified without user');
    expect(() => containerOptions({ CDI_devices: [{ name: 'x' }] }, parts, environment)).toThrow('CDI devices');
  });

  test('generates valid Docker names', () => {
    expect(dockerName({ name: 'a:b', namespace: 'n', uid: 'u' }, { name: 'c', attempt: 1 })).toBe('k8s_c_a-b_n_u_1');
    expect(normalizeImage('nginx')).toBe('docker.io/library/nginx:latest');
  });
});

describe('logs', () => {
  test('tags full and partial lines across chunk boundaries', () => {
    const stream = Buffer.concat([frame(1, `${at(1)} out\n`), frame(2, `${at(2)} err\n`), frame(1, `${at(3)} piece`)]);
    const reader = new PlainLogReader();
    const lines = [stream.subarray(0, 50), stream.subarray(50)].flatMap((chunk) => reader.read(chunk));
    expect(lines.map(({ text }) => text.toString())).toEqual([
      `${at(1)} stdout F out\n`,
      `${at(2)} stderr F err\n`,
      `${at(3)} stdout P piece\n`,
    ]);
  });

  test('splits long TTY lines where Docker splits them', () => {
    const long = 'x'.repeat(16 * 1024);
    const lines = new TerminalLogReader().read(Buffer.from(`${at(1)} ${long}${at(1)} rest\r\n${at(2)} next\r\n`));
    expect(lines.map(({ text }) => text.toString())).toEqual([
      `${at(1)} stdout P ${long}\n`,
      `${at(1)} stdout F rest\r\n`,
      `${at(2)} stdout F next\r\n`,
    ]);
  });

  test('after an interruption, lines with the same timestamp are neither repeated nor lost', () => {
    const end = logEnd(`${at(1)} stdout F a\n${at(2)} stdout F b\n${at(2)} stdout F c\n${at(3)} stdo`);
    expect(end).toEqual({ last: at(2), written: 2 });
    const repeated = [1, 2, 2, 2, 3].map((second) => ({ time: at(second), text: Buffer.alloc(0) }));
    expect(repeated.filter(afterLast(end.last, end.written)).map(({ time }) => time)).toEqual([at(2), at(3)]);
  });

  test('a frame that arrives byte by byte', () => {
    const reader = new OutputReader();
    const frames = [...frame(2, 'ab')].flatMap((byte) => reader.read(Buffer.from([byte])));
    expect(frames).toEqual([{ source: 'stderr', payload: Buffer.from('ab') }]);
  });
});

describe('network', () => {
  const list =
    '{"name": "pods", "cniVersion": "1.0.0", "plugins": [{"type": "portmap", "capabilities": {"portMappings": true}}]}';

  test('a plugin gets only the capabilities that it declares, and the previous result', () => {
    const network = parseNetworkConfig(list, 'f');
    const capabilities = { portMappings: [1], bandwidth: {} };
    expect(pluginInput(network, network.plugins[0] ?? { type: '' }, capabilities, { ips: [] })).toEqual({
      type: 'portmap',
      name: 'pods',
      cniVersion: '1.0.0',
      runtimeConfig: { portMappings: [1] },
      prevResult: { ips: [] },
    });
  });

  test('errors for malformed configurations name the file', () => {
    for (const [text, why] of [
      ['{', 'CNI configuration f: '],
      ['[]', 'not a JSON object'],
      ['{"plugins": []}', 'has no name'],
      ['{"name": "n", "plugins": []}', 'has no plugins'],
      ['{"name": "n", "plugins": [{}]}', 'a plugin has no type'],
    ] as const)
      expect(() => parseNetworkConfig(text, 'f')).toThrow(why);
  });

  test("parses bandwidth as bits per second, with upstream's error messages", () => {
    const annotations = (ingress: string): Readonly<Record<string, string>> => ({
      'kubernetes.io/ingress-bandwidth': ingress,
    });
    expect(podBandwidth({ 'example.org/ingress-bandwidth': '1' })).toBeUndefined();
    expect(podBandwidth({ ...annotations('10M'), 'kubernetes.io/egress-bandwidth': '1Ki' })).toEqual({
      ...{ ingressRate: 10_000_000, ingressBurst: 4_294_967_295 },
      ...{ egressRate: 1024, egressBurst: 4_294_967_295 },
    });
    for (const [value, why] of [
      ['999', 'resource is unreasonably small (< 1kbit)'],
      ['-5M', 'resource is unreasonably small (< 1kbit)'],
      ['2P', 'resource is unreasonably large (> 1Pbit)'],
      ['fast', 'quantities must match the regular expression'],
    ] as const)
      expect(() => podBandwidth(annotations(value))).toThrow(`reading pod bandwidth annotations: ${why}`);
  });

  test('reads addresses from current and legacy CNI results', () => {
    expect(addressesOf({ ips: [{ address: '10.0.0.2/24' }, { address: 'fd00::2/64' }] })).toEqual([
      '10.0.0.2',
      'fd00::2',
    ]);
    expect(addressesOf({ ip4: { ip: '10.0.0.3/24' } })).toEqual(['10.0.0.3']);
  });
});

test('times keep their nanoseconds', () => {
  expect(nanoseconds('2026-01-01T00:00:01.5Z')).toBe('1767225601500000000');
  expect(nanoseconds('2026-01-01T00:00:01.123456789Z')).toBe('1767225601123456789');
  expect(nanoseconds('0001-01-01T00:00:00Z')).toBe('0');
});

test('a pull counts the bytes of all layers', () => {
  const progress = new PullProgress();
  progress.take({ id: 'a', status: 'Downloading', progressDetail: { current: 5, total: 10 } });
  progress.take({ id: 'b', status: 'Downloading', progressDetail: { current: 1, total: 20 } });
  progress.take({ id: 'b', status: 'Download complete', progressDetail: {} });
  expect(JSON.stringify(progress)).toBe('{"current":25,"total":30}');
});

test('interfaces: eth0 first, no loopback', () => {
  const row = (name: string, bytes: number): string => `  ${name}: ${bytes} 2 3 0 0 0 0 0 ${bytes * 2} 5 6 0 0 0 0 0`;
  const text = ['head', 'head', row('lo', 1), row('net1', 2), row('eth0', 3)].join('\n');
  expect(
    readInterfaces(text).map(({ name, rx_bytes: rx, tx_errors: errors }) => [name, rx?.value, errors?.value]),
  ).toEqual([
    ['eth0', 3, 6],
    ['net1', 2, 6],
  ]);
});
