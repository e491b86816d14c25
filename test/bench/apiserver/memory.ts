import { mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { ControlPlane } from '../../support/control-plane/control-plane.ts';
import { writeCredentials } from '../../support/control-plane/credentials.ts';
import { residentMb } from '../../support/process-usage.ts';
import { ApiConnection } from './api.ts';
import { runLoad } from './memory-load.ts';
import { freePorts } from '../../../pkg/base/testing/free-ports.ts';

/**
 * Measures the memory of an idle kube-apiserver before and after a load that leaves no objects behind. Exits with 1
 * when memory grows by more than half. With BENCH_SNAPSHOTS=DIRECTORY, V8 writes a heap snapshot at both moments, for
 * Chrome's developer tools.
 */

const idleMs = 35_000;
const afterMs = 180_000;
const growthMax = 1.5;
const bundle = path.resolve(
  process.env['BENCH_BUNDLE'] ?? path.join(import.meta.dirname, '../../../dist/coxswain.cjs'),
);
const snapshots = process.env['BENCH_SNAPSHOTS'];
const write = (text: string): void => {
  process.stdout.write(text);
};

async function snapshot(pid: number): Promise<void> {
  if (snapshots === undefined) return;
  const before = readdirSync(snapshots).length;
  process.kill(pid, 'SIGUSR2');
  while (readdirSync(snapshots).length === before) await delay(200);
  await delay(10_000);
}

async function main(): Promise<void> {
  const clock = new SystemClock();
  const dir = mkdtempSync(path.join(tmpdir(), 'apiserver-memory-'));
  const [api = 0, etcdClient = 0, etcdPeer = 0, controllerManager = 0, scheduler = 0] = await freePorts(5);
  const credentials = await writeCredentials(path.join(dir, 'pki'), `https://127.0.0.1:${api}`, clock.nowMs());
  if (snapshots !== undefined)
    process.env['NODE_OPTIONS'] = `--heapsnapshot-signal=SIGUSR2 --diagnostic-dir=${path.resolve(snapshots)}`;
  const controlPlane = new ControlPlane({
    dir,
    credentials,
    bundle,
    clock,
    ports: { api, etcdClient, etcdPeer, controllerManager, scheduler },
    apiOnly: true,
    etcdProgram: process.env['ETCD_BIN'],
    apiserverFlags: ['--disable-admission-plugins=ServiceAccount'],
  });
  try {
    await controlPlane.start();
    const pid = controlPlane.pid('kube-apiserver');
    const target = {
      port: api,
      caFile: credentials.caFile,
      token: readFileSync(credentials.tokenFile, 'utf8').split(',')[0] ?? '',
    };
    // Warms up: the first use of a document or a kind allocates memory that does not belong to the load.
    const first = new ApiConnection(target.port, target.caFile, target.token);
    for (const page of ['/openapi/v2', '/api/v1/pods', '/api/v1/events']) await first.request({ path: page });
    first.close();
    await delay(idleMs);
    await snapshot(pid);
    const idle = residentMb(pid);
    write(`idle after the start        ${idle.toFixed(0).padStart(5)} MiB\n`);
    await runLoad(target, (name) => {
      write(`${name.padEnd(28)}${residentMb(pid).toFixed(0).padStart(5)} MiB\n`);
    });
    let held = residentMb(pid);
    for (let waitedMs = 0; waitedMs < afterMs; waitedMs += 15_000) {
      await delay(15_000);
      held = residentMb(pid);
      write(
        `idle for ${String((waitedMs + 15_000) / 1000).padStart(3)} s             ${held.toFixed(0).padStart(6)} MiB\n`,
      );
    }
    await snapshot(pid);
    write(`after the load / before     ${(held / idle).toFixed(2).padStart(5)}\n`);
    if (held / idle > growthMax) process.exitCode = 1;
  } catch (err) {
    throw new Error([err instanceof Error ? err.message : String(err), ...controlPlane.ended()].join('\n'), {
      cause: err,
    });
  } finally {
    await controlPlane.stop();
    rmSync(dir, { recursive: true, force: true });
  }
}

main().catch((err: unknown) => {
  process.stderr.write(`${err instanceof Error ? (err.stack ?? err.message) : String(err)}\n`);
  process.exitCode = 1;
});
