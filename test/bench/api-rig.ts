import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { SystemClock } from '../../pkg/base/clock.ts';
import { freePorts } from '../../pkg/base/testing/free-ports.ts';
import { ControlPlane } from '../support/control-plane/control-plane.ts';
import { writeCredentials, type Credentials } from '../support/control-plane/credentials.ts';
import { endWithParent } from '../support/control-plane/end-with-parent.ts';
import { launch } from '../support/control-plane/launcher.ts';
import { cpuSecondsOf, residentMb } from '../support/process-usage.ts';
import { ApiConnection } from './apiserver/api.ts';
import type { Target } from './apiserver/workloads.ts';

export const bundle = path.resolve(
  process.env['BENCH_BUNDLE'] ?? path.join(import.meta.dirname, '../../dist/coxswain.cjs'),
);

/** etcd and kube-apiserver, for benchmarks of their clients. ETCD_BIN and KUBE_APISERVER_BIN select other binaries. */
export interface ApiRig {
  readonly connection: ApiConnection;
  readonly credentials: Credentials;
  readonly dir: string;
  /** Another connection, for a watch. */
  readonly connect: () => ApiConnection;
  readonly close: () => Promise<void>;
}

/** etcd and kube-apiserver, without client connections. */
export interface ApiServer {
  readonly target: Target;
  readonly credentials: Credentials;
  readonly dir: string;
  /** Returns the resource usage of kube-apiserver. */
  readonly usage: () => Usage;
  readonly stop: () => Promise<void>;
}

/** Starts the given kube-apiserver binary, or Coxswain's if it is undefined. */
export async function startApiServer(name: string, program: string | undefined): Promise<ApiServer> {
  const clock = new SystemClock();
  const dir = mkdtempSync(path.join(tmpdir(), `${name}-bench-`));
  const [api = 0, etcdClient = 0, etcdPeer = 0, controllerManager = 0, scheduler = 0] = await freePorts(5);
  const credentials = await writeCredentials(path.join(dir, 'pki'), `https://127.0.0.1:${api}`, clock.nowMs());
  const controlPlane = new ControlPlane({
    dir,
    credentials,
    bundle,
    clock,
    ports: { api, etcdClient, etcdPeer, controllerManager, scheduler },
    apiOnly: true,
    etcdProgram: process.env['ETCD_BIN'],
    ...(program === undefined ? {} : { apiserverProgram: program }),
    apiserverFlags: ['--disable-admission-plugins=ServiceAccount,TaintNodesByCondition'],
  });
  const stop = async (): Promise<void> => {
    await controlPlane.stop();
    rmSync(dir, { recursive: true, force: true });
  };
  try {
    await controlPlane.start();
  } catch (err) {
    await stop();
    throw err;
  }
  const token = readFileSync(credentials.tokenFile, 'utf8').split(',')[0] ?? '';
  return {
    target: { port: api, caFile: credentials.caFile, token },
    credentials,
    dir,
    usage: () => usage({ pid: controlPlane.pid('kube-apiserver') }),
    stop,
  };
}

export async function openRig(name: string): Promise<ApiRig> {
  const { target, credentials, dir, stop } = await startApiServer(name, process.env['KUBE_APISERVER_BIN']);
  const connect = (): ApiConnection => new ApiConnection(target.port, target.caFile, target.token);
  const connection = connect();
  const close = (): Promise<void> => {
    connection.close();
    return stop();
  };
  return { connection, credentials, dir, connect, close };
}

const clients = 24;

/** Runs `one` for each number below `count`, with limited concurrency. */
export async function many(count: number, one: (n: number) => Promise<unknown>): Promise<void> {
  let next = 0;
  await Promise.all(
    Array.from({ length: clients }, async () => {
      while (next < count) await one(next++);
    }),
  );
}

/** Returns the response body. Rejects if the request fails. */
export async function request(
  connection: ApiConnection,
  method: string,
  where: string,
  body?: object,
  type = 'application/json',
): Promise<string> {
  const content = body === undefined ? {} : { body: JSON.stringify(body), type };
  const answer = await connection.request({ method, path: where, keep: true, ...content });
  if (answer.status >= 300) throw new Error(`${method} ${where}: ${answer.status} ${answer.text.slice(0, 300)}`);
  return answer.text;
}

export interface CommandOptions {
  readonly flags: readonly string[];
  /** The upstream binary, which also gets `theirFlags`. Undefined starts Coxswain's component as its image does. */
  readonly theirs: string | undefined;
  readonly theirFlags: readonly string[];
  readonly logFile?: string | undefined;
}

export function startProgram(
  { dir }: ApiRig,
  name: string,
  { flags, theirs, theirFlags, logFile }: CommandOptions,
): ChildProcess {
  const [program = '', ...args] =
    theirs === undefined ? launch(bundle, name, flags) : [theirs, ...flags, ...theirFlags];
  const log = openSync(logFile ?? path.join(dir, `${name}.log`), 'a');
  const child = spawn(program, args, { stdio: ['ignore', log, log], cwd: dir });
  closeSync(log);
  return endWithParent(child);
}

export async function endProgram(child: ChildProcess): Promise<void> {
  const gone = new Promise((resolve) => {
    child.once('exit', resolve);
  });
  if (child.exitCode === null && child.kill()) await gone;
}

export interface Usage {
  readonly cpuSeconds: number;
  readonly residentMb: number;
}

export function usage({ pid = 0 }: Pick<ChildProcess, 'pid'>): Usage {
  return { residentMb: residentMb(pid), cpuSeconds: cpuSecondsOf(pid).own };
}

/** Formats a table cell: our value, and if there is an upstream value, that one and the ratio. */
export function cell(ours: number, theirs: number | undefined, digits: number, width: number): string {
  const beside = theirs === undefined ? '' : `/${theirs.toFixed(digits)} ${(ours / theirs).toFixed(2)}`;
  return `${ours.toFixed(digits)}${beside}`.padStart(theirs === undefined ? width : width + 10);
}
