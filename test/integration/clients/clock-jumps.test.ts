import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { hostFeature, testWith } from '../../../pkg/base/testing/host-features.ts';
import { SystemClock, type Clock } from '../../../pkg/base/clock.ts';
import { defaultKubernetesVersion } from '../../../pkg/base/kubernetes-version.ts';
import { silentLogger } from '../../../pkg/base/log.ts';
import { SystemRandom } from '../../../pkg/base/random.ts';
import { connectClient } from '../../../pkg/client/connect-client.ts';
import { loadKubeconfig } from '../../../pkg/client/kubeconfig.ts';
import { FakeKubelet, numberedNodes } from '../../../pkg/libraries/embedded/fake-nodes/fake-kubelet.ts';
import { run, startServer, type Server } from './server.ts';

const architecture = process.arch === 'arm64' ? 'aarch64' : 'x86_64';
const library = `/usr/lib/${architecture}-linux-gnu/faketime/libfaketimeMT.so.1`;
const hourMs = 3_600_000;

/** The wall clock of this test. Processes read it through libfaketime, and nodes through `clock`. */
class WallClock {
  readonly #directory = mkdtempSync(path.join(tmpdir(), 'coxswain-clock-'));
  readonly #file = path.join(this.#directory, 'offset');
  readonly #system = new SystemClock();
  #offsetMs = 0;
  readonly clock: Clock = {
    nowMs: () => this.#system.nowMs() + this.#offsetMs,
    monotonicMs: () => this.#system.monotonicMs(),
    after: (delayMs, callback) => this.#system.after(delayMs, callback),
  };
  readonly environment = {
    LD_PRELOAD: library,
    FAKETIME_TIMESTAMP_FILE: this.#file,
    // Reread the time file every second.
    FAKETIME_CACHE_DURATION: '1',
    FAKETIME_DONT_FAKE_MONOTONIC: '1',
  };
  constructor() {
    this.set(0);
  }
  set(hours: number): void {
    this.#offsetMs = hours * hourMs;
    writeFileSync(this.#file, `${hours < 0 ? '' : '+'}${hours}h\n`);
  }
  remove(): void {
    rmSync(this.#directory, { recursive: true });
  }
}

const wall = new WallClock();
const nodesEnd = new AbortController();
let server: Server | undefined;
afterAll(async () => {
  nodesEnd.abort();
  await server?.stop();
  wall.remove();
});

async function kubectl(...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await run('kubectl', ['--kubeconfig', server?.kubeconfig ?? '', ...args]);
  if (code !== 0) throw new Error(`kubectl ${args.join(' ')}: ${stderr}`);
  return stdout.trim();
}

async function deploy(name: string): Promise<void> {
  await kubectl('create', 'deployment', name, '--image=nginx', '--replicas=2');
  await kubectl('wait', '--for=condition=Available', `deployment/${name}`, '--timeout=60s');
}

const podsOf = (name: string): Promise<string> =>
  kubectl('get', 'pods', `--selector=app=${name}`, '--output=jsonpath={.items[*].metadata.uid}');

// A cluster in a container uses the kernel's clock.
const testWithFakeTime = testWith(
  hostFeature('libfaketime', existsSync(library)),
  hostFeature('a server on this host', process.env['CLIENTS_SERVER'] !== 'container'),
);
testWithFakeTime('a machine that slept for three days, and a clock that is set back', async () => {
  Object.assign(process.env, wall.environment);
  try {
    server = await startServer();
  } finally {
    for (const name of Object.keys(wall.environment)) delete process.env[name];
  }
  const deps = { clock: wall.clock, random: new SystemRandom(), logger: silentLogger };
  const nodes = new FakeKubelet(
    connectClient(loadKubeconfig(server.kubeconfig), deps),
    { register: numberedNodes(2), version: defaultKubernetesVersion },
    deps,
  );
  void nodes.run(nodesEnd.signal).catch(() => undefined);
  await deploy('before');
  const uids = await podsOf('before');
  for (const [name, hours] of [
    ['awake', 72],
    ['back', -1],
  ] as const) {
    wall.set(hours);
    await deploy(name);
    // Node health is checked every five seconds, and a lost node's pods would be evicted then.
    const lost = kubectl('wait', '--for=condition=Ready=Unknown', 'node', '--all', '--timeout=8s');
    await expect(lost).rejects.toThrow('timed out waiting for the condition');
    expect(await podsOf('before')).toBe(uids);
  }
});
