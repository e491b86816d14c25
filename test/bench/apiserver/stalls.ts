import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { silentLogger } from '../../../pkg/base/log.ts';
import type { JsonObject } from '../../../pkg/base/json.ts';
import { EtcdClient } from '../../../pkg/etcd/client/etcd-client.ts';
import { encodeObject } from '../../../pkg/api/codec/codec.ts';
import { ControlPlane } from '../../support/control-plane/control-plane.ts';
import { writeCredentials } from '../../support/control-plane/credentials.ts';
import { ApiConnection } from './api.ts';
import {
  createPods,
  getPods,
  listPods,
  patchPods,
  podText,
  protobufAccept,
  tableAccept,
  type Target,
} from './workloads.ts';
import { freePorts } from '../../../pkg/base/testing/free-ports.ts';

/**
 * Measures how long a single request blocks the event loop, with BENCH_PODS (10000) pods stored. A monitor in the
 * process reports the CPU time of the main thread during each workload, and the memory at the end.
 */

const count = Number(process.env['BENCH_PODS'] ?? 10_000);
const bundle = path.resolve(
  process.env['BENCH_BUNDLE'] ?? path.join(import.meta.dirname, '../../../dist/coxswain.cjs'),
);
const pods = '/api/v1/namespaces/default/pods';
const write = (text: string): void => {
  process.stdout.write(text);
};
const metadata = (type: string): string => `${type};as=PartialObjectMetadataList;g=meta.k8s.io;v=v1`;

/** Writes pods directly to etcd in upstream's encoding, because only reads are measured. */
async function fill(port: number, template: JsonObject): Promise<void> {
  const store = new EtcdClient({
    endpoints: [`http://127.0.0.1:${port}`],
    clock: new SystemClock(),
    logger: silentLogger,
  });
  const perTransaction = 100;
  for (let first = 0; first < count; first += perTransaction) {
    const names = Array.from(
      { length: Math.min(perTransaction, count - first) },
      (_, i) => `s${String(first + i).padStart(6, '0')}`,
    );
    await store.txn({
      compare: [],
      failure: [],
      success: names.map((name, i) => {
        const meta = template['metadata'] as JsonObject;
        const labels = { app: 'bench', part: String((first + i) % 5), index: name };
        const { resourceVersion: _, ...rest } = meta;
        return {
          kind: 'put',
          key: `/registry/pods/default/${name}`,
          value: encodeObject({
            ...template,
            metadata: { ...rest, name, labels, uid: `00000000-0000-0000-0000-${String(first + i).padStart(12, '0')}` },
          }),
        };
      }),
    });
  }
  await store.close();
}

class Stalls {
  readonly #file: string;
  constructor(file: string) {
    this.#file = file;
  }
  async during(name: string, work: () => Promise<unknown>): Promise<void> {
    const fromMs = Date.now();
    await work();
    await delay(600);
    const lines = readFileSync(this.#file, 'utf8')
      .trim()
      .split('\n')
      .map((line) => line.split(' ').map(Number))
      .filter(([at = 0]) => at >= fromMs);
    const max = (column: number): number => Math.max(0, ...lines.map((line) => line[column] ?? 0));
    write(
      `${name.padEnd(52)}${max(2).toFixed(1).padStart(10)} ms CPU${max(1).toFixed(1).padStart(10)} ms wall${String(lines.at(-1)?.[3] ?? 0).padStart(8)} MB\n`,
    );
  }
}

async function watchAll(target: Target, query: string, accept: string, wanted: number): Promise<void> {
  const connection = new ApiConnection(target.port, target.caFile, target.token);
  let bytes = 0;
  await connection.watch(
    `${pods}?watch=1&${query}`,
    (chunk) => {
      bytes += chunk.length;
    },
    accept,
  );
  while (bytes < wanted) await delay(20);
  connection.close();
}

async function workloads(target: Target, stalls: Stalls): Promise<void> {
  const one = new ApiConnection(target.port, target.caFile, target.token);
  const request = (query: string, accept = 'application/json', method = 'GET'): Promise<unknown> =>
    one.request({ method, path: `${pods}?${query}`, accept });
  await stalls.during('the first list, which loads the cache', () => request('limit=1'));
  for (const [form, accept] of [
    ['JSON', 'application/json'],
    ['Table', tableAccept],
    ['protobuf', protobufAccept],
    ['metadata, JSON', metadata('application/json')],
    ['metadata, protobuf', metadata(protobufAccept)],
    ['YAML', 'application/yaml'],
  ] as const) {
    await stalls.during(`list, ${form}, first`, () => request('resourceVersion=0', accept));
    await stalls.during(`list, ${form}, again, two at a time`, () => listPods(target, accept, form === 'YAML' ? 2 : 6));
  }
  await stalls.during('list, pretty-printed JSON', () => request('pretty=1'));
  await stalls.during('list, labelSelector that matches one in five', () => request('labelSelector=part%3D3'));
  await stalls.during('list, labelSelector that matches none', () =>
    request('labelSelector=app%20in%20(a,b,c),index%20notin%20(x)'),
  );
  await stalls.during('list, fieldSelector of a node', () => request('fieldSelector=spec.nodeName%3Dn1'));
  await stalls.during('list, limit=500', () => request('limit=500'));
  for (const accept of ['application/json', protobufAccept]) {
    await stalls.during(`watch from 0, ${accept}`, () => watchAll(target, 'resourceVersion=0', accept, count * 500));
    await stalls.during(`watch-list, ${accept}`, () =>
      watchAll(
        target,
        'sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true',
        accept,
        count * 500,
      ),
    );
  }
  await stalls.during('200 creations', () => createPods(target, 16, 0, 200));
  await stalls.during('400 gets, 400 patches', async () => {
    await getPods(target, 16, 0, 400);
    await patchPods(target, 16, 0, 400);
  });
  await stalls.during('deletecollection of one in five', () =>
    request('labelSelector=part%3D1&gracePeriodSeconds=0', 'application/json', 'DELETE'),
  );
  await stalls.during('idle for five seconds', () => delay(5000));
  one.close();
}

async function main(): Promise<void> {
  const clock = new SystemClock();
  const dir = mkdtempSync(path.join(tmpdir(), 'apiserver-stalls-'));
  const [api = 0, etcdClient = 0, etcdPeer = 0, controllerManager = 0, scheduler = 0] = await freePorts(5);
  const credentials = await writeCredentials(path.join(dir, 'pki'), `https://127.0.0.1:${api}`, clock.nowMs());
  const file = path.join(dir, 'stalls');
  process.env['NODE_OPTIONS'] = `--require ${path.join(import.meta.dirname, 'stall-monitor.cjs')}`;
  process.env['STALL_FILE'] = file;
  const make = (prepareStore?: () => Promise<void>): ControlPlane =>
    new ControlPlane({
      dir,
      credentials,
      bundle,
      clock,
      ports: { api, etcdClient, etcdPeer, controllerManager, scheduler },
      apiOnly: true,
      etcdProgram: process.env['ETCD_BIN'],
      apiserverFlags: ['--disable-admission-plugins=ServiceAccount'],
      ...(prepareStore === undefined ? {} : { prepareStore }),
    });
  let controlPlane = make();
  try {
    await controlPlane.start();
    const target = {
      port: api,
      caFile: credentials.caFile,
      token: readFileSync(credentials.tokenFile, 'utf8').split(',')[0] ?? '',
    };
    const connection = new ApiConnection(target.port, target.caFile, target.token);
    const { text } = await connection.request({ method: 'POST', path: pods, body: podText('template'), keep: true });
    connection.close();
    await controlPlane.stop();
    controlPlane = make(() => fill(etcdClient, JSON.parse(text) as JsonObject));
    await controlPlane.start();
    await workloads(target, new Stalls(file));
  } finally {
    await controlPlane.stop();
    rmSync(dir, { recursive: true, force: true });
  }
}

main().catch((err: unknown) => {
  process.stderr.write(`${err instanceof Error ? (err.stack ?? err.message) : String(err)}\n`);
  process.exitCode = 1;
});
