import { createPrivateKey, X509Certificate } from 'node:crypto';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { gunzipSync } from 'node:zlib';
import { VirtualClock } from '../base/clock.ts';
import { silentLogger } from '../base/log.ts';
import { SeededRandom } from '../base/random.ts';
import { testIdempotence } from '../base/testing/idempotence.ts';
import { type FaultyRun, never } from '../base/testing/faulty-run.ts';
import { createCa, createCertificate } from '../base/pki/certificates.ts';
import { Iptables } from '../base/iptables/iptables.ts';
import { MemoryTables } from '../base/iptables/testing/memory-tables.ts';
import { faultyRunner } from '../base/iptables/testing/faulty-runner.ts';
import { rotateLogs } from './logs/log-rotation.ts';
import { certifiedClientConfig, storePair } from './node/client-certificate.ts';
import { PacketRules } from './node/packet-rules.ts';
import type { PodRuntimeState, RuntimeContainer } from './pod/runtime-state.ts';
import { selfSignedPair } from './server/serving-certificate.ts';

const nowMs = Date.parse('2026-11-20T14:00:00Z');
const end = (directory: string): void => rmSync(directory, { recursive: true });

const certificateOf = (directory: string): X509Certificate =>
  new X509Certificate(readFileSync(path.join(directory, 'kubelet.crt')));

/** A user-provided certificate that does not include the node's address. */
async function putOwnPair(directory: string): Promise<void> {
  const ca = await createCa('Example Company', nowMs, nowMs + 1e9);
  const names = { commonName: 'w1', dnsNames: ['w1'], ipAddresses: [], usages: ['server auth'] as const };
  const pair = await createCertificate(ca, { ...names, notBeforeMs: nowMs, notAfterMs: nowMs + 1e9 });
  writeFileSync(path.join(directory, 'kubelet.key'), pair.keyPem);
  writeFileSync(path.join(directory, 'kubelet.crt'), pair.certPem);
}

testIdempotence('the certificate of the port of the kubelet', {
  world: () => mkdtempSync(path.join(tmpdir(), 'pki-')),
  directory: (directory) => directory,
  run: async (directory) => selfSignedPair(directory, 'w1', ['192.168.1.101'], new VirtualClock(nowMs)),
  outcome: (directory) => {
    const certificate = certificateOf(directory);
    const key = createPrivateKey(readFileSync(path.join(directory, 'kubelet.key')));
    const { issuer, subjectAltName } = certificate;
    return { issuer, subjectAltName, isPair: certificate.checkPrivateKey(key) };
  },
  changes: { 'the pair': putOwnPair },
  failsEachCall: true,
  end,
});

async function clientPair(fromMs: number): Promise<{ readonly certPem: string; readonly keyPem: string }> {
  const ca = await createCa('kubernetes', fromMs, nowMs + 1e10);
  const names = { commonName: 'system:node:w1', dnsNames: [], ipAddresses: [], usages: ['client auth'] as const };
  return createCertificate(ca, { ...names, notBeforeMs: fromMs, notAfterMs: nowMs + 1e10 });
}

/** A kubeconfig with a certificate in it, as `kubeadm init` and administrators write it. */
async function writeKubeconfig(directory: string): Promise<void> {
  const pair = await clientPair(nowMs - 1e9);
  const inline = (text: string): string => Buffer.from(text).toString('base64');
  const user = { 'client-certificate-data': inline(pair.certPem), 'client-key-data': inline(pair.keyPem) };
  const kubeconfig = {
    'current-context': 'c',
    clusters: [{ name: 'c', cluster: { server: 'https://192.168.1.100:6443' } }],
    contexts: [{ name: 'c', context: { cluster: 'c', user: 'c' } }],
    users: [{ name: 'c', user }],
  };
  writeFileSync(path.join(directory, 'kubelet.conf'), JSON.stringify(kubeconfig));
}

const linkIn = (directory: string): string => path.join(directory, 'pki/kubelet-client-current.pem');

testIdempotence('the certificate by which the kubelet reaches the API server', {
  world: async () => {
    const directory = mkdtempSync(path.join(tmpdir(), 'client-'));
    await writeKubeconfig(directory);
    return directory;
  },
  directory: (directory) => directory,
  run: async (directory) => {
    const paths = { certDir: path.join(directory, 'pki'), nodeName: 'w1', bootstrapKubeconfig: '' };
    const deps = { clock: new VirtualClock(nowMs), random: new SeededRandom(1), logger: silentLogger };
    const kubeconfig = path.join(directory, 'kubelet.conf');
    await certifiedClientConfig({ ...paths, kubeconfig }, { rotates: true }, deps, new AbortController().signal);
  },
  outcome: (directory) => {
    const { validFrom, subject } = new X509Certificate(readFileSync(linkIn(directory)));
    return { validFrom, subject };
  },
  changes: {
    // In the format that certificate rotation writes.
    'the certificate for a newer one': async (directory) =>
      storePair(path.join(directory, 'pki'), 'kubelet-client', await clientPair(nowMs - 1e6), nowMs + 1000),
  },
  failsEachCall: true,
  end,
});

interface Logs {
  readonly directory: string;
  /** The file that the runtime writes to, which may be renamed meanwhile. */
  open: string;
}

const logOf = ({ directory }: Logs): string => path.join(directory, '0.log');

/** Rotates a container's log. The runtime holds the file open, and reopens the original name on request. */
async function rotate(logs: Logs, faultyRun: FaultyRun): Promise<void> {
  const log = logOf(logs);
  const container = { id: 'c', name: 'c', state: 'CONTAINER_RUNNING', logPath: log } as RuntimeContainer;
  const state = { uid: 'u', name: 'p', namespace: 'n', sandboxes: [], containers: [container] } as PodRuntimeState;
  const reopenContainerLog = async (): Promise<void> => {
    if (!faultyRun.write()) return never;
    if (!existsSync(log)) writeFileSync(log, '');
    logs.open = log;
  };
  const limits = { containerLogMaxBytes: 10, containerLogMaxFiles: 4 };
  await rotateLogs([state], limits, { cri: { reopenContainerLog }, clock: new VirtualClock(nowMs) });
}

testIdempotence<Logs>('the log of a container', {
  world: () => {
    const directory = mkdtempSync(path.join(tmpdir(), 'logs-'));
    const logs = { directory, open: path.join(directory, '0.log') };
    writeFileSync(logs.open, 'third, and long enough');
    writeFileSync(path.join(directory, '0.log.20261120-130000'), 'first');
    writeFileSync(path.join(directory, '0.log.20261120-135000'), 'second');
    return logs;
  },
  directory: ({ directory }) => directory,
  run: rotate,
  outcome: (logs) => ({
    isOpen: existsSync(logOf(logs)),
    // A log and its compressed copy may both exist until the next rotation.
    files: Object.fromEntries(
      readdirSync(logs.directory)
        .filter((name) => !name.endsWith('.tmp'))
        .map((name) => [name.replace('.gz', ''), readFileSync(path.join(logs.directory, name))] as const)
        .map(([name, content]) => [name, String(content[0] === 0x1f ? gunzipSync(content) : content)]),
    ),
  }),
  end: ({ directory }) => end(directory),
});

const iptables = (tables: MemoryTables, line: string): unknown => tables.run('iptables-nft', line.split(' '), '');

testIdempotence('the packet rules that other programs expect of a kubelet', {
  world: () => new MemoryTables(),
  directory: () => '/nowhere',
  run: async (tables, faultyRun) => {
    const clock = new VirtualClock(nowMs);
    const run = faultyRunner(async (command, args, input) => {
      const result = tables.run(command, args, input);
      return result === undefined ? Promise.reject(new Error(`there is no ${command}`)) : Promise.resolve(result);
    }, faultyRun);
    const stop = new AbortController();
    const running = new PacketRules(new Iptables('nft', run), { clock, logger: silentLogger }).run(stop.signal);
    await clock.advanceAsync(120_000);
    stop.abort();
    await running;
  },
  outcome: (tables) => tables.text().split('\n').sort(),
  changes: { 'rules of their own': (tables) => iptables(tables, '-t filter -I INPUT -s 10.8.0.0/24 -j ACCEPT') },
});

test('an empty serving certificate is replaced', async () => {
  const directory = mkdtempSync(path.join(tmpdir(), 'pki-'));
  for (const name of ['kubelet.crt', 'kubelet.key']) writeFileSync(path.join(directory, name), '');
  await selfSignedPair(directory, 'w1', ['192.168.1.101'], new VirtualClock(nowMs));
  expect(certificateOf(directory).subjectAltName).toContain('w1');
  end(directory);
});
