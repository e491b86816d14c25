// Runs kubeadm's command lines on a simulated host. The transcripts list the files and objects that each one changes.
import crypto, { X509Certificate } from 'node:crypto';
import path from 'node:path';
import { SystemClock, type Clock } from '../../pkg/base/clock.ts';
import { SeededRandom } from '../../pkg/base/random.ts';
import { replaceExports, SimulatedHost } from '../../pkg/base/testing/simulated-host/simulated-host.ts';
import {
  changedEntries,
  testTranscripts,
  transcribedCommands,
  type TranscriptCommands,
} from '../../pkg/base/testing/simulated-host/transcripts.ts';
import type { ClientSettings, SimulatedCluster } from './testing/simulated-cluster.ts';

const directory = path.join(__dirname, 'testdata/commands');
const host = new SimulatedHost();
const { files } = host;
const nodeDirectories = ['/etc', '/var'];
let cluster: SimulatedCluster;
let random: SeededRandom;
let nowMs = 0;
let elapsedMs = 0;

/** Only the pauses between attempts take time, and they end at once. A busy host therefore causes no timeout. */
class PollingClock extends SystemClock {
  override nowMs = (): number => nowMs;
  override monotonicMs = (): number => elapsedMs;
  override after: Clock['after'] = (delayMs, callback) => {
    if (delayMs >= 1000) return { cancel: () => undefined };
    elapsedMs += delayMs;
    return super.after(0, callback);
  };
}

// The commands create dozens of RSA keys, and short ones are much faster to generate.
jest.doMock('node:crypto', () => ({
  ...crypto,
  generateKeyPair: (type: 'rsa', _options: object, done: (err: null, keys: object) => void) => {
    // The key is imported, for the reason that `generateKeysSync` gives.
    const generated = crypto.generateKeyPairSync(type, { modulusLength: 1024 }).privateKey;
    const privateKey = crypto.createPrivateKey(generated.export({ format: 'pem', type: 'pkcs8' }));
    done(null, { privateKey, publicKey: crypto.createPublicKey(privateKey) });
  },
}));
replaceExports('base/clock', { SystemClock: PollingClock });
replaceExports('base/random', {
  SystemRandom: class {
    next = (): number => random.next();
    bytes = (length: number): Buffer => random.bytes(length);
  },
});
replaceExports('kubeadm/connections/send-request', {
  sendRequest: async (url: string, { body }: { readonly body?: string }) => cluster.respond(url, body),
});
jest.doMock('../../pkg/client/connect-client.ts', () => ({
  connectClient: (config: ClientSettings, { clock }: { readonly clock: Clock }) => cluster.connect(config, clock),
}));
jest.doMock('../../pkg/cri/client/cri-client.ts', () => ({
  CriClient: function (socket: string) {
    return {
      imageStatus: async (name: string) => (name.includes('pause') ? {} : undefined),
      pullImage: async ({ image }: { readonly image: string }) => host.record(`pull ${image} through ${socket}`),
      close: () => undefined,
    };
  },
}));

const storedObjects = (): readonly (readonly [string, string])[] =>
  Object.entries(cluster.objects()).map(([name, object]) => [name, JSON.stringify(object)]);

function currentState(): ReadonlyMap<string, string> {
  return new Map([...storedObjects(), ...[...files.contents('/')].filter(([name]) => !name.startsWith('/tmp/'))]);
}

async function kubeadm(args: readonly string[]): Promise<void> {
  const { main } = await import('./main.ts');
  const before = currentState();
  cluster.writes = [];
  await host.run(() => main(args));
  const changes = changedEntries(before, currentState());
  // This holds whatever a transcript says, so UPDATE=1 cannot accept a dry run that changes something.
  if (args.some((word) => word.includes('dry-run'))) {
    expect({ args, changes: [...changes, ...cluster.writes] }).toEqual({ args, changes: [] });
    host.lines = host.lines.filter((line) => !line.startsWith('| \t'));
  } else if (args[0] === 'init' && args[1] !== 'phase') {
    // The phases of init overlap, so their lines have no fixed order.
    const isOfPhase = (line: string): boolean => /^(\| \[|run |GET )/.test(line);
    host.lines = [...host.lines.filter(isOfPhase).sort(), ...host.lines.filter((line) => !isOfPhase(line))];
  }
  host.lines.push(...changes);
}

/** Runs a command once for each of its phases, which takes the place of the word PHASE. */
async function forEachPhase([, ...args]: readonly string[]): Promise<void> {
  const { upgradeApplyPhases, upgradeNodePhases } = await import('../../pkg/kubeadm/upgrade/upgrade-phases.ts');
  const phases = {
    init: (await import('../../pkg/kubeadm/init/init-phases.ts')).initPhases,
    join: (await import('../../pkg/kubeadm/join/join-phases.ts')).joinPhases,
    reset: (await import('../../pkg/kubeadm/reset/reset-phases.ts')).resetPhases,
    apply: upgradeApplyPhases,
    node: upgradeNodePhases,
  };
  const results: string[] = [];
  for (const phase of phases[args[args.indexOf('phase') - 1] as keyof typeof phases]) {
    const words = phase.phases === undefined ? [phase.name] : [phase.name, 'all'];
    host.lines = [];
    await kubeadm(args.flatMap((word) => (word === 'PHASE' ? words : word)));
    results.push(`${phase.name}: ${host.lines.find((line) => line.startsWith('! error')) ?? 'ok'}`);
  }
  host.lines = results;
}

function describeCertificate(text: string): string {
  const embedded = /client-certificate-data: (\S+)/.exec(text)?.[1];
  const certificate = new X509Certificate(embedded === undefined ? text : Buffer.from(embedded, 'base64'));
  const { subject, issuer, subjectAltName, validFrom, validTo, keyUsage } = certificate;
  return JSON.stringify({ subject, issuer, subjectAltName, validFrom, validTo, keyUsage });
}

async function setUp(): Promise<TranscriptCommands> {
  host.boot(0);
  random = new SeededRandom(1);
  nowMs = Date.UTC(2026, 5, 1);
  for (const name of ['systemctl', 'kubelet', 'mount', 'ip', 'iptables', 'nsenter'])
    files.write(`/usr/bin/${name}`, '', 0o755);
  files.write('/proc/sys/net/ipv4/ip_forward', '1');
  files.write('/sys/fs/cgroup/cgroup.controllers', 'cpu memory pids');
  files.makeDirectory('/run/systemd/system');
  files.symlink('pid:[1]', '/proc/self/ns/pid');
  for (const socket of ['/run/containerd/containerd.sock', '/run/cri-dockerd.sock']) host.network.serve(socket);
  cluster = new (await import('./testing/simulated-cluster.ts')).SimulatedCluster(host);
  host.program = ({ argv }) => cluster.runProgram(argv);
  return {
    async kubeadm(args) {
      await kubeadm(args);
      files.write('/tmp/output', host.lines.join('\n'));
    },
    'for-each-phase': forEachPhase,
    'next-node': () => nodeDirectories.forEach((name) => files.remove(name)),
    'wait-days': ([days]) => (nowMs += Number(days) * 86_400_000),
    fail: ([text]) => (cluster.failing = text),
    mounts: (mounts) => (cluster.mounts = mounts),
    certificates: (names) => names.forEach((name) => host.record(describeCertificate(files.read(name)))),
    process([pid, namespace, ...words]) {
      files.symlink(`pid:[${namespace}]`, `/proc/${pid}/ns/pid`);
      files.write(`/proc/${pid}/cmdline`, words.join('\0'));
    },
    objects([pattern = '']) {
      const matching = storedObjects().filter(([name]) => new RegExp(pattern).test(name));
      host.lines = matching.map(([name, text]) => `${name} ${text}`).sort();
    },
  };
}

testTranscripts(directory, {
  host,
  setUp,
  masks: [
    [/LS0tLS1CRUdJTi[\w+/]+=*/g, 'PEM'],
    [/sha256:[0-9a-f]{64}/g, 'sha256:HASH'],
    [/dryrun-\w{6}/g, 'dryrun-XXXXXX'],
  ],
});

test('the transcripts run each command, each dry run, and each flag of a group of commands', async () => {
  const { kubeadmCommands } = await import('./main.ts');
  const lines = transcribedCommands(directory).map((words) => `${words.join(' ').replace('for-each-phase ', '')} `);
  const hasLine = (pattern: string): boolean => lines.some((line) => new RegExp(`^kubeadm ${pattern}`).test(line));
  const required = kubeadmCommands.flatMap(({ commandPath, flags }) => [
    `${commandPath.join(' ')} (?!phase)${flags.includes('dry-run') ? '.*--dry-run' : ''}`,
    ...flags.map((flag) => `${commandPath[0]} .*--${flag}[ =]`),
  ]);
  expect(required.filter((pattern) => !hasLine(pattern))).toEqual([]);
});
