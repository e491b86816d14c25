import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { request } from 'node:https';
import { connect } from 'node:net';
import path from 'node:path';
import { sleep, type Clock } from '../../../pkg/base/clock.ts';
import { attempt } from '../../../pkg/base/errors.ts';
import { recordLoggedInvalidWrites } from '../../../pkg/client/testing/logged-invalid-writes.ts';
import {
  apiserverFlags,
  controllerManagerFlags,
  etcdFlags,
  schedulerFlags,
  type FlagOptions,
} from './component-flags.ts';
import { endWithParent } from './end-with-parent.ts';
import { launch } from './launcher.ts';

/** Thrown when a process did not start; the message names the process and the cause. */
export class StartError extends Error {
  override readonly name = 'StartError';
  readonly code = 'NOT_STARTED';
}

interface Running {
  readonly name: string;
  readonly child: ChildProcess;
  readonly logFile: string;
}

export interface ControlPlaneOptions extends FlagOptions {
  /** The bundle with all components. */
  readonly bundle: string;
  /** The Node.js binary that runs it. Default: that of this process. */
  readonly node?: string;
  /** Another etcd binary, for comparison. Undefined selects Coxswain's. */
  readonly etcdProgram: string | undefined;
  /** Another kube-apiserver binary, for comparison. */
  readonly apiserverProgram?: string;
  /** Other binaries for these components, such as upstream's. They also get `programFlags`. */
  readonly programs?: Readonly<Partial<Record<'kube-controller-manager' | 'kube-scheduler', string>>>;
  /** Default: `--leader-elect=true`. */
  readonly programFlags?: readonly string[];
  /** Starts only etcd and kube-apiserver, without controllers and scheduler. */
  readonly apiOnly?: boolean;
  /** Called to fill etcd before kube-apiserver starts. */
  readonly prepareStore?: () => Promise<void>;
  /** How long kube-apiserver may take to become ready. Default: one minute. */
  readonly apiReadyTimeoutMs?: number;
  readonly clock: Clock;
}

interface ExtraFlags {
  readonly controllerManager?: readonly string[];
  readonly scheduler?: readonly string[];
}

const etcdReadyTimeoutMs = 20_000;
const apiReadyTimeoutMs = 60_000;
const stopTimeoutMs = 10_000;
const logTailLines = 15;

/**
 * Runs etcd, kube-apiserver, kube-controller-manager and kube-scheduler on loopback, as separate processes, without any
 * node.
 */
export class ControlPlane {
  readonly #options: ControlPlaneOptions;
  readonly #running: Running[] = [];
  constructor(options: ControlPlaneOptions) {
    this.#options = options;
  }

  /** Starts the processes and waits until the API is ready. If one does not start, none is left running. */
  async start(): Promise<void> {
    try {
      await this.#startAll();
    } catch (err) {
      await this.stop();
      throw err;
    }
  }

  async #startAll(): Promise<void> {
    const { ports } = this.#options;
    const etcd = this.#startEtcd();
    await this.#until(etcd, etcdReadyTimeoutMs, () => canConnect(ports.etcdClient));
    await this.#options.prepareStore?.();
    await this.startApiServer('kube-apiserver', ports.api);
    if (this.#options.apiOnly !== true) this.startControllers();
  }

  /** Starts kube-controller-manager and kube-scheduler. `start` does so too, unless `apiOnly` is set. */
  startControllers({ controllerManager = [], scheduler = [] }: ExtraFlags = {}): void {
    this.#startClient('kube-controller-manager', [...controllerManagerFlags(this.#options), ...controllerManager]);
    this.#startClient('kube-scheduler', [...schedulerFlags(this.#options), ...scheduler]);
  }

  /** Starts an API server on the same etcd, and waits until it is ready. `stop` stops it too. */
  async startApiServer(name: string, port: number): Promise<void> {
    const { apiserverProgram: program } = this.#options;
    const flags = apiserverFlags(this.#options, port);
    const api = this.#spawn(name, program === undefined ? this.#ours('kube-apiserver', flags) : [program, ...flags]);
    await this.#until(api, this.#options.apiReadyTimeoutMs ?? apiReadyTimeoutMs, () => this.#apiReady(port));
  }

  /** Returns a component's process ID. Throws if it was not started. */
  pid(name: string): number {
    const pid = this.#running.find((one) => one.name === name)?.child.pid;
    if (pid === undefined) throw new StartError(`${name} is not running`);
    return pid;
  }

  /** Kills a component with SIGKILL. It does not count as an unexpected exit. */
  kill(name: string): void {
    process.kill(this.pid(name), 'SIGKILL');
    this.#running.splice(
      this.#running.findIndex((one) => one.name === name),
      1,
    );
  }

  /** Returns a message for each process that exited unexpectedly, with the end of its log. */
  ended(): readonly string[] {
    return this.#running
      .filter(({ child }) => child.exitCode !== null || child.signalCode !== null)
      .map((running) => describeEnd(running));
  }

  /** Stops all processes in reverse order of start; a process that does not exit in time is killed. */
  async stop(): Promise<void> {
    const processes = this.#running.splice(0).reverse();
    for (const { child } of processes) {
      if (child.exitCode !== null || child.signalCode !== null) continue;
      const gone = new Promise<void>((resolve) => {
        child.once('exit', () => resolve());
      });
      const timer = this.#options.clock.after(stopTimeoutMs, () => {
        child.kill('SIGKILL');
      });
      child.kill('SIGTERM');
      await gone;
      timer.cancel();
    }
    for (const { logFile } of processes) {
      recordLoggedInvalidWrites(attempt(() => readFileSync(logFile, 'utf8'), 'ENOENT') ?? '');
    }
  }

  #startClient(name: 'kube-controller-manager' | 'kube-scheduler', flags: readonly string[]): void {
    const { programs, programFlags = ['--leader-elect=true'] } = this.#options;
    const other = programs?.[name];
    this.#spawn(name, other === undefined ? this.#ours(name, flags) : [other, ...flags, ...programFlags]);
  }

  #ours(name: string, flags: readonly string[]): readonly string[] {
    return launch(this.#options.bundle, name, flags, this.#options.node);
  }

  #spawn(name: string, [program = '', ...args]: readonly string[]): Running {
    const logFile = path.join(this.#options.dir, `${name}.log`);
    const log = openSync(logFile, 'a');
    const child = spawn(program, args, { stdio: ['ignore', log, log], cwd: this.#options.dir });
    closeSync(log);
    child.once('error', () => undefined);
    endWithParent(child);
    const running = { name, child, logFile };
    this.#running.push(running);
    return running;
  }

  #startEtcd(): Running {
    const { etcdProgram } = this.#options;
    const flags = etcdFlags(this.#options);
    return this.#spawn('etcd', etcdProgram === undefined ? this.#ours('etcd', flags) : [etcdProgram, ...flags]);
  }

  async #until(running: Running, timeoutMs: number, ready: () => Promise<boolean>): Promise<void> {
    const { clock } = this.#options;
    const untilMs = clock.monotonicMs() + timeoutMs;
    while (!(await ready())) {
      if (running.child.exitCode !== null || running.child.signalCode !== null)
        throw new StartError(describeEnd(running));
      if (clock.monotonicMs() > untilMs)
        throw new StartError(`${running.name} is not ready after ${timeoutMs / 1000} s\n${tail(running.logFile)}`);
      await sleep(clock, 100);
    }
  }

  #apiReady(port: number): Promise<boolean> {
    const { credentials } = this.#options;
    return new Promise((resolve) => {
      const pending = request(
        {
          host: '127.0.0.1',
          port,
          path: '/readyz',
          ca: readFileSync(credentials.caFile),
          servername: 'kubernetes',
          timeout: 2_000,
          agent: false,
        },
        (response) => {
          response.resume();
          resolve(response.statusCode === 200);
        },
      );
      pending.once('timeout', () => {
        pending.destroy();
      });
      pending.once('error', () => resolve(false));
      pending.end();
    });
  }
}

function describeEnd({ name, child, logFile }: Running): string {
  return `${name} ended with ${child.signalCode ?? `code ${child.exitCode}`}\n${tail(logFile)}`;
}

function tail(file: string): string {
  return readFileSync(file, 'utf8')
    .trimEnd()
    .split('\n')
    .slice(-logTailLines)
    .map((line) => `    ${line}`)
    .join('\n');
}

function canConnect(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1');
    socket.once('connect', () => {
      socket.destroy();
      resolve(true);
    });
    socket.once('error', () => resolve(false));
  });
}
