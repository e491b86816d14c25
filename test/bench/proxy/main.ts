import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { silentLogger } from '../../../pkg/base/log.ts';
import { SystemRandom } from '../../../pkg/base/random.ts';
import type { ApiClient } from '../../../pkg/client/api-client.ts';
import { connectClient } from '../../../pkg/client/connect-client.ts';
import { loadKubeconfig } from '../../../pkg/client/kubeconfig.ts';
import { startControlPlane } from '../../../pkg/embedded/library.ts';
import { median } from '../../support/median.ts';
import { residentMb } from '../../support/process-usage.ts';
import { backendPort, buildNetwork } from './network.ts';
import { cpuSeconds, isPossible, removeRules, startProxy, ways, type ProxyPlace, type Way } from './processes.ts';
import { backendPorts, makeNode, makeServices, moveBackends } from './services.ts';

/**
 * Measures how long kube-proxy takes until real connections reach the right backends, first for all Services and then
 * after one changes. KUBE_PROXY_BIN alternates with another binary. BENCH_SERVICES (5000) and BENCH_CHANGES (50) set
 * the sizes, and results are medians of BENCH_STARTS (3) starts. BENCH_WAYS selects from iptables-legacy, iptables-nft
 * and nftables. BENCH_BUNDLE selects another build, and BENCH_PROXY_LOG names a log file.
 */

const count = Number(process.env['BENCH_SERVICES'] ?? 5000);
const changes = Number(process.env['BENCH_CHANGES'] ?? 50);
const starts = Number(process.env['BENCH_STARTS'] ?? 3);
const wanted = (process.env['BENCH_WAYS'] ?? ways.join()).split(',') as readonly Way[];
const bundle = path.resolve(process.env['BENCH_BUNDLE'] ?? path.join(__dirname, '../../../dist/coxswain.cjs'));
const startMaxMs = 600_000;
const changeMaxMs = 60_000;
/** Lets the process become idle before each change. */
const pauseMs = 250;
const write = (text: string): void => {
  process.stdout.write(text);
};

interface Measurement {
  readonly startSeconds: number;
  readonly startCpuSeconds: number;
  readonly medianMs: number;
  readonly worstMs: number;
  readonly changeCpuMs: number;
  readonly residentMb: number;
}

/** Connects repeatedly until a backend with this port responds. */
async function untilAnswered(ip: string, port: number, limitMs: number, check: () => void): Promise<void> {
  const end = performance.now() + limitMs;
  while ((await backendPort(ip)) !== port) {
    check();
    if (performance.now() > end) throw new Error(`${ip} is not forwarded to port ${port} after ${limitMs / 1000} s`);
    await delay(2);
  }
}

async function measure(
  client: ApiClient,
  place: ProxyPlace,
  ips: readonly string[],
  way: Way,
  theirs: string | undefined,
  changes: number,
): Promise<Measurement> {
  const [first, second] = backendPorts;
  const startMs = performance.now();
  const child = startProxy(place, way, theirs);
  const pid = child.pid ?? 0;
  const check = (): void => {
    if (child.exitCode !== null) throw new Error(`kube-proxy exited with code ${child.exitCode}`);
  };
  try {
    await untilAnswered(ips.at(-1) ?? '', first, startMaxMs, check);
    const startSeconds = (performance.now() - startMs) / 1000;
    await delay(pauseMs);
    const startCpuSeconds = cpuSeconds(pid);
    if (changes > 0) for (const ip of ips) await untilAnswered(ip, first, changeMaxMs, check);
    await delay(pauseMs);
    const times: number[] = [];
    const before = cpuSeconds(pid);
    for (let i = 0; i < changes; i++) {
      const n = Math.floor((i * count) / changes);
      const ip = ips[n] ?? '';
      const changeMs = performance.now();
      await moveBackends(client, n, second);
      await untilAnswered(ip, second, changeMaxMs, check);
      times.push(performance.now() - changeMs);
      await delay(pauseMs);
    }
    const changeCpuMs = ((cpuSeconds(pid) - before) * 1000) / changes;
    const result = { startSeconds, startCpuSeconds, medianMs: median(times), worstMs: Math.max(...times), changeCpuMs };
    return { ...result, residentMb: residentMb(pid) };
  } finally {
    const gone = new Promise((resolve) => {
      child.once('exit', resolve);
    });
    if (child.exitCode === null && child.kill()) await gone;
    removeRules();
    for (let i = 0; i < changes; i++) await moveBackends(client, Math.floor((i * count) / changes), first);
  }
}

const columns: readonly (readonly [name: string, of: (row: Measurement) => number, digits: number])[] = [
  ['all, s', (row) => row.startSeconds, 2],
  ['CPU, s', (row) => row.startCpuSeconds, 2],
  ['change, ms', (row) => row.medianMs, 0],
  ['worst, ms', (row) => row.worstMs, 0],
  ['CPU, ms', (row) => row.changeCpuMs, 0],
  ['RSS, MB', (row) => row.residentMb, 0],
];

async function main(): Promise<void> {
  const servers = await buildNetwork();
  const dir = mkdtempSync(path.join(tmpdir(), 'proxy-bench-'));
  const controlPlane = await startControlPlane({ controllers: [], scheduler: false });
  try {
    const kubeconfig = path.join(dir, 'kubeconfig');
    writeFileSync(kubeconfig, controlPlane.kubeconfig);
    const deps = { clock: new SystemClock(), random: new SystemRandom(), logger: silentLogger };
    const client = connectClient({ ...loadKubeconfig(kubeconfig), userAgent: 'bench' }, deps);
    await makeNode(client);
    const ips = await makeServices(client, count);
    const place = { dir, kubeconfig, bundle };
    const upstream = process.env['KUBE_PROXY_BIN'];
    const programs = upstream === undefined ? [undefined] : [undefined, upstream];
    write(`${`${count} Services`.padEnd(32)}${columns.map(([name]) => name.padStart(12)).join('')}\n`);
    for (const way of wanted) {
      if (!isPossible(way)) {
        write(`${way.padEnd(32)}  not available on this host\n`);
        continue;
      }
      const turns: { readonly theirs: string | undefined; readonly row: Measurement }[] = [];
      for (let turn = 1; turn <= starts; turn++)
        for (const theirs of programs) {
          const row = await measure(client, place, ips, way, theirs, turn === starts ? changes : 0);
          turns.push({ theirs, row });
        }
      for (const theirs of programs) {
        const rows = turns.filter((turn) => turn.theirs === theirs).map(({ row }) => row);
        const middle = (of: (row: Measurement) => number): number => median(rows.map(of));
        const row = {
          ...(rows.at(-1) as Measurement),
          startSeconds: middle(({ startSeconds }) => startSeconds),
          startCpuSeconds: middle(({ startCpuSeconds }) => startCpuSeconds),
        };
        const cells = columns.map(([, of, digits]) => of(row).toFixed(digits).padStart(12)).join('');
        write(`${`${way}${theirs === undefined ? '' : ', KUBE_PROXY_BIN'}`.padEnd(32)}${cells}\n`);
      }
    }
    client.close();
  } finally {
    await controlPlane.stop();
    for (const server of servers) server.close();
    rmSync(dir, { recursive: true, force: true });
  }
}

main().catch((err: unknown) => {
  process.stderr.write(`${err instanceof Error ? (err.stack ?? err.message) : String(err)}\n`);
  process.exitCode = 1;
});
