import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { SeededRandom } from '../../../pkg/base/random.ts';
import { namespaces, services } from '../../../pkg/client/resources.ts';
import { FakeApiServer } from '../../../pkg/client/testing/fake-api-server.ts';
import { lookUp, ServerUnderTest, zone } from './servers.ts';

/**
 * Benchmarks cluster DNS with dnsperf, alternating with nsd, which serves the same names from a zone file. It then
 * measures how soon a new Service resolves. CPU time per response depends least on other load. BENCH_SECONDS sets the
 * duration of each run, and NSD_BIN selects the nsd binary.
 */

const seconds = Number(process.env['BENCH_SECONDS'] ?? 3);
const rounds = 3;
const serviceCount = 1000;
const newServices = 50;
const goals = { answersPerCore: 20_000, p99Ms: 2, newNameMs: 100 } as const;
const write = (text: string): void => {
  process.stdout.write(text);
};

interface Turn {
  readonly answers: number;
  readonly perSecond: number;
  readonly cpuUs: number;
}

function dnsperf(args: readonly string[], onLine: (line: string) => void): Promise<void> {
  return new Promise((resolve, reject) => {
    const child = spawn('dnsperf', args, { stdio: ['ignore', 'pipe', 'inherit'] });
    let rest = '';
    child.stdout.on('data', (chunk: Buffer) => {
      const lines = (rest + chunk.toString('latin1')).split('\n');
      rest = lines.pop() ?? '';
      lines.forEach(onLine);
    });
    child.on('error', (cause) => reject(new Error('cannot run dnsperf; install it with "make deps"', { cause })));
    child.on('close', (code) =>
      code === 0 ? resolve() : reject(new Error(`dnsperf exited with code ${String(code)}`)),
    );
  });
}

async function turn(server: ServerUnderTest, questions: string): Promise<Turn> {
  const beforeMs = server.cpuMs();
  let answers = 0;
  let perSecond = 0;
  await dnsperf(
    ['-s', '127.0.0.1', '-p', String(server.port), '-d', questions, '-l', String(seconds), '-c', '4', '-q', '50'],
    (line) => {
      answers = Number(/Queries completed: +(\d+)/.exec(line)?.[1] ?? answers);
      perSecond = Number(/Queries per second: +([\d.]+)/.exec(line)?.[1] ?? perSecond);
    },
  );
  return { answers, perSecond, cpuUs: ((server.cpuMs() - beforeMs) * 1000) / answers };
}

function quantile(values: readonly number[], share: number): number {
  return [...values].sort((a, b) => a - b)[Math.min(values.length - 1, Math.floor(values.length * share))] ?? NaN;
}

/** Measures latencies in milliseconds at the query rate of the goal. */
async function latencies(server: ServerUnderTest, questions: string): Promise<readonly number[]> {
  const found: number[] = [];
  await dnsperf(
    [
      '-v',
      '-s',
      '127.0.0.1',
      '-p',
      String(server.port),
      '-d',
      questions,
      '-l',
      String(seconds),
      '-c',
      '4',
      '-Q',
      String(goals.answersPerCore),
    ],
    (line) => {
      const [, latency] = /^> NOERROR \S+ A ([\d.]+)/.exec(line) ?? [];
      if (latency !== undefined) found.push(Number(latency) * 1000);
    },
  );
  return found;
}

async function newNameTimes(api: FakeApiServer, server: ServerUnderTest): Promise<readonly number[]> {
  const times: number[] = [];
  for (let index = 0; index < newServices; index++) {
    const name = `new-${index}.default.svc.${zone}`;
    // A name that was just queried and missing is the hardest case, because caches remember negative answers.
    await lookUp(server.port, name);
    const startMs = performance.now();
    addService(api, `new-${index}`, `10.97.0.${index + 1}`);
    while (!(await lookUp(server.port, name)))
      if (performance.now() - startMs > 10_000) throw new Error(`${name} had no address after 10 s`);
    times.push(performance.now() - startMs);
  }
  return times;
}

function addService(api: FakeApiServer, name: string, clusterIP: string): void {
  api.seed(services, {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { namespace: 'default', name },
    spec: { clusterIP, clusterIPs: [clusterIP], ports: [{ name: 'http', port: 80 }] },
  });
}

function report(what: string, value: string, met?: boolean): void {
  write(`${what.padEnd(44)} ${value.padStart(18)}${met === undefined ? '' : met ? '   ok' : '   MISSED'}\n`);
  if (met === false) process.exitCode = 1;
}

async function measure(api: FakeApiServer, directory: string, running: ServerUnderTest[]): Promise<void> {
  const addresses = new Map(
    Array.from({ length: serviceCount }, (_, index) => [
      `svc-${index}.default.svc.${zone}`,
      `10.96.${1 + (index >> 8)}.${index & 255}`,
    ]),
  );
  api.seed(namespaces, { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'default' } });
  for (const [name, address] of addresses) addService(api, name.split('.')[0] ?? '', address);
  const questions = path.join(directory, 'questions');
  writeFileSync(questions, [...addresses.keys()].map((name) => `${name} A\n`).join(''));
  const probe = `svc-0.default.svc.${zone}`;
  const ours = await ServerUnderTest.ours(directory, api.url, probe);
  running.push(ours);
  const idleMb = ours.residentMb();
  const nsd = process.env['NSD_BIN'] ?? '/usr/sbin/nsd';
  if (existsSync(nsd)) running.push(await ServerUnderTest.nsd(directory, nsd, addresses, probe));
  else
    write(
      `no comparison: ${nsd} not found. Install Debian's package nsd (which starts a daemon on port 53), or set NSD_BIN\n`,
    );
  await turn(ours, questions);
  const turns = new Map<ServerUnderTest, Turn[]>(running.map((server) => [server, []]));
  for (let round = 0; round < rounds; round++)
    for (const [server, own] of turns) own.push(await turn(server, questions));
  const cpuUs = new Map(
    [...turns].map(([server, own]) => [
      server.name,
      quantile(
        own.map((row) => row.cpuUs),
        0.5,
      ),
    ]),
  );
  for (const [server, own] of turns) {
    report(
      `${server.name}: queries per second`,
      quantile(
        own.map((row) => row.perSecond),
        0.5,
      ).toFixed(0),
    );
    report(`${server.name}: CPU time per query`, `${(cpuUs.get(server.name) ?? NaN).toFixed(1)} us`);
  }
  const perCore = 1e6 / (cpuUs.get('cluster-dns') ?? NaN);
  report(
    `queries per second per core (goal ${goals.answersPerCore})`,
    perCore.toFixed(0),
    perCore >= goals.answersPerCore,
  );
  if (cpuUs.has('nsd'))
    report(
      'processor time, cluster-dns/nsd',
      ((cpuUs.get('cluster-dns') ?? NaN) / (cpuUs.get('nsd') ?? NaN)).toFixed(2),
    );
  const waits = await latencies(ours, questions);
  report(`median latency at ${goals.answersPerCore} queries per second`, `${quantile(waits, 0.5).toFixed(2)} ms`);
  report(
    `p99 latency at that rate (goal ${goals.p99Ms} ms)`,
    `${quantile(waits, 0.99).toFixed(2)} ms`,
    quantile(waits, 0.99) < goals.p99Ms,
  );
  const newNameLatencies = await newNameTimes(api, ours);
  report(
    `name of a new Service resolves, median (goal ${goals.newNameMs} ms)`,
    `${quantile(newNameLatencies, 0.5).toFixed(1)} ms`,
    quantile(newNameLatencies, 0.5) < goals.newNameMs,
  );
  report('memory, idle and after the benchmark', `${idleMb.toFixed(0)}, ${ours.residentMb().toFixed(0)} MB`);
}

async function main(): Promise<void> {
  const directory = mkdtempSync(path.join(tmpdir(), 'bench-dns-'));
  const api = new FakeApiServer({ clock: new SystemClock(), random: new SeededRandom(1) });
  const running: ServerUnderTest[] = [];
  await api.start();
  try {
    await measure(api, directory, running);
  } finally {
    await Promise.all(running.map((server) => server.stop()));
    await api.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}

main().catch((err: unknown) => {
  process.stderr.write(`${err instanceof Error ? err.message : String(err)}\n`);
  process.exit(1);
});
