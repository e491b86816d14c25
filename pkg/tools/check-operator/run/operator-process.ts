import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { Identity } from '../../../libraries/embedded/identity.ts';
import { marker } from './operator-log.ts';
import { findFreePort } from '../../../base/http/free-port.ts';

const logLengthMax = 2 ** 20;
const exitOutputMax = 2 ** 16;
const restartsMax = 10;
const restartDelayMs = 200;

export interface OperatorSetup {
  readonly command: readonly string[];
  /** An empty directory, which becomes the operator's HOME and TMPDIR. */
  readonly directory: string;
  readonly url: string;
  readonly token: string;
  readonly identity: Identity;
  readonly webhookPort: number;
}

/** An exit that the check did not cause. */
export interface ProcessExit {
  /** A predicate such as "exited with code 1". */
  readonly reason: string;
  /** Returns the end of that process's output, some of which may arrive after the exit. */
  output(): string;
}

interface Hooks {
  beforeStart(): Promise<void>;
  onExit(exit: ProcessExit): void;
}

export async function freePort(): Promise<number> {
  const port = await findFreePort();
  if (port === undefined) throw new Error('found no free port on 127.0.0.1');
  return port;
}

/** Writes the kubeconfig and the webhook certificate, and returns the command with its placeholders filled in. */
async function prepare({ command, directory, url, token, identity, webhookPort }: OperatorSetup) {
  // The default locations of client-go and controller-runtime, so that an operator cannot reach the user's own cluster.
  const kubeconfig = path.join(directory, '.kube', 'config');
  const certDir = path.join(directory, 'k8s-webhook-server', 'serving-certs');
  for (const each of [path.dirname(kubeconfig), certDir]) mkdirSync(each, { recursive: true });
  const name = 'check-operator';
  const ca = Buffer.from(identity.ca.certPem).toString('base64');
  const config = {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name, cluster: { server: url, 'certificate-authority-data': ca } }],
    users: [{ name, user: { token } }],
    contexts: [{ name, context: { cluster: name, user: name, namespace: 'default' } }],
    'current-context': name,
  };
  writeFileSync(kubeconfig, JSON.stringify(config, null, 2), { mode: 0o600 });
  writeFileSync(path.join(certDir, 'tls.crt'), identity.serving.certPem);
  writeFileSync(path.join(certDir, 'tls.key'), identity.serving.keyPem, { mode: 0o600 });
  const args: string[] = [];
  for (const arg of command) {
    let text = arg.replaceAll('{kubeconfig}', kubeconfig).replaceAll('{cert-dir}', certDir);
    while (text.includes('{port}')) text = text.replace('{port}', String(await freePort()));
    args.push(text.replaceAll('{webhook-port}', String(webhookPort)));
  }
  const { KUBERNETES_SERVICE_HOST: _, ...inherited } = process.env;
  return { args, env: { ...inherited, KUBECONFIG: kubeconfig, HOME: directory, TMPDIR: directory } };
}

/** Returns true if a thread of the process or its descendants is using or waiting for a CPU. Linux only. */
function isRunnable(pid: number | string): boolean {
  try {
    return readdirSync(`/proc/${pid}/task`).some((task) => {
      const read = (name: string): string => readFileSync(`/proc/${pid}/task/${task}/${name}`, 'utf8');
      return /\) [RD] /.test(read('stat')) || (read('children').match(/\d+/g) ?? []).some(isRunnable);
    });
  } catch {
    return false;
  }
}

/** The operator's process. Like a kubelet, this class restarts it when it exits. */
export class OperatorProcess {
  /** The tail of stdout and stderr. */
  log = '';
  #launch: Awaited<ReturnType<typeof prepare>>;
  readonly #hooks: Hooks;
  /** The number of exits since the check last stopped the operator. */
  #exits = 0;
  #child: ChildProcess | undefined;
  #exited: Promise<unknown> = Promise.resolve();
  /** Incremented by `kill`, to cancel a pending restart. */
  #generation = 0;
  private constructor(launch: Awaited<ReturnType<typeof prepare>>, hooks: Hooks) {
    this.#launch = launch;
    this.#hooks = hooks;
  }

  static async create(setup: OperatorSetup, hooks: Hooks): Promise<OperatorProcess> {
    return new OperatorProcess(await prepare(setup), hooks);
  }

  /** Sets the command of the following starts. */
  async configure(setup: OperatorSetup): Promise<void> {
    this.#launch = await prepare(setup);
  }

  get isBusy(): boolean {
    return this.#child?.pid !== undefined && isRunnable(this.#child.pid);
  }

  /** Whether it has exited so often that it is no longer restarted. */
  get hasGivenUp(): boolean {
    return this.#exits > restartsMax;
  }

  async start(delayMs = 0): Promise<void> {
    const generation = this.#generation;
    await Promise.all([this.#exited, new Promise((resolve) => setTimeout(resolve, delayMs))]);
    if (generation === this.#generation) await this.#hooks.beforeStart();
    if (generation !== this.#generation) return;
    const [file = '', ...args] = this.#launch.args;
    // Its own process group lets `kill` reach the children of a wrapper script.
    const child = spawn(file, args, { env: this.#launch.env, detached: true, stdio: ['ignore', 'pipe', 'pipe'] });
    this.#child = child;
    let output = '';
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding('utf8').on('data', (text: string) => {
        output = (output + text).slice(-exitOutputMax);
        this.#append(text);
      });
    this.#exited = once(child, 'exit')
      .then(
        ([code, signal]) => `exited with ${String(signal ?? `code ${String(code)}`)}`,
        (err: Error) => `could not start: ${err.message}`,
      )
      .then((reason) => {
        if (this.#child !== child) return;
        this.#exits++;
        this.#hooks.onExit({ reason, output: () => output });
        void this.#end(reason);
        if (!this.hasGivenUp) void this.start(restartDelayMs);
      });
  }

  /** Sends SIGKILL synchronously, and resolves when the process has exited. */
  kill(): Promise<void> {
    this.#exits = 0;
    return this.#end('was killed');
  }

  /** Adds a line of the check's own to the log. */
  mark(text: string): void {
    this.#append(`${this.log === '' || this.log.endsWith('\n') ? '' : '\n'}${marker} ${text}\n`);
  }

  async #end(reason: string): Promise<void> {
    const child = this.#child;
    this.#child = undefined;
    this.#generation++;
    if (child !== undefined) this.mark(`the operator ${reason}`);
    try {
      if (child?.pid !== undefined) process.kill(process.platform === 'win32' ? child.pid : -child.pid, 'SIGKILL');
    } catch {
      // The process group is already gone.
    }
    await this.#exited;
  }

  #append(text: string): void {
    this.log += text;
    if (this.log.length > 2 * logLengthMax) this.log = this.log.slice(-logLengthMax);
  }
}
