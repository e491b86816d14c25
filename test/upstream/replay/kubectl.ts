import { spawn } from 'node:child_process';
import type { Clock } from '../../../pkg/base/clock.ts';
import { isJsonObject } from '../../../pkg/base/json.ts';
import { endWithParent } from '../../support/control-plane/end-with-parent.ts';
import { parsed } from './api-connection.ts';
import { valueAt } from './json-pointer.ts';
import type { ByVersion, Output } from './recording.ts';

export interface RunOptions {
  readonly stdin?: string | undefined;
  readonly env?: Readonly<Record<string, string>> | undefined;
  readonly timeoutMs?: number | undefined;
  /** Counts `timeoutMs` from the first output, so that a watch is not killed while kubectl is still starting. */
  readonly awaitsOutput?: boolean;
}

const defaultTimeoutMs = 30_000;

/** Runs a kubectl binary in one directory. It inherits only PATH from the environment. */
export class Kubectl {
  readonly #program: string;
  readonly #directory: string;
  readonly #environment: Readonly<Record<string, string>>;
  readonly #clock: Clock;

  /** `cacheDirectory` holds kubectl's discovery cache, and may be shared. */
  constructor(program: string, { directory, kubeconfig, cacheDirectory }: KubectlPlaces, clock: Clock) {
    this.#program = program;
    this.#directory = directory;
    this.#clock = clock;
    this.#environment = {
      PATH: process.env['PATH'] ?? '',
      // By default, kubectl spends a fifth of its start on garbage collection.
      GOGC: '1000',
      HOME: directory,
      KUBECONFIG: kubeconfig,
      KUBECACHEDIR: cacheDirectory,
      TERM: 'dumb',
      LANG: 'C',
    };
  }

  /** Never rejects. A failure to start is returned as a result, and a timeout has the code `killed`. */
  run(args: readonly string[], options: RunOptions = {}): Promise<Output> {
    const { stdin = '', env, timeoutMs = defaultTimeoutMs, awaitsOutput = false } = options;
    return new Promise((resolve) => {
      const child = endWithParent(
        spawn(this.#program, args, { env: { ...this.#environment, ...env }, cwd: this.#directory }),
      );
      let [stdout, stderr, killed] = ['', '', false];
      const kill = (): void => {
        killed = child.kill();
      };
      let timer = this.#clock.after(awaitsOutput ? defaultTimeoutMs : timeoutMs, kill);
      if (awaitsOutput)
        child.stdout.once('data', () => {
          timer.cancel();
          timer = this.#clock.after(timeoutMs, kill);
        });
      child.stdout.setEncoding('utf8').on('data', (text: string) => (stdout += text));
      child.stderr.setEncoding('utf8').on('data', (text: string) => (stderr += text));
      // A command that does not read its input closes it.
      child.stdin.on('error', () => undefined).end(stdin);
      child.once('error', (error) => {
        timer.cancel();
        resolve({ code: 'spawn', stdout, stderr: error.message });
      });
      child.once('close', (code) => {
        timer.cancel();
        resolve({ code: killed || code === null ? 'killed' : code, stdout, stderr });
      });
    });
  }

  /** Such as "1.36". */
  async minorVersion(): Promise<string> {
    const { stdout, stderr } = await this.run(['version', '--client', '-o', 'json']);
    const version = valueAt(parsed(stdout), '/clientVersion');
    if (!isJsonObject(version)) throw new Error(`cannot get the kubectl version: ${stderr}`);
    // Some builds have the minor version "36+".
    return `${String(version['major'])}.${Number.parseInt(String(version['minor']), 10)}`;
  }
}

export interface KubectlPlaces {
  readonly directory: string;
  readonly kubeconfig: string;
  readonly cacheDirectory: string;
}

/** Returns the recording for this minor version, or else for the nearest older one, or else the oldest. */
export function ofVersion<T>(recorded: ByVersion<T> | undefined, version: string): T | undefined {
  const minorOf = (one: string): number => Number(one.split('.')[1]);
  const versions = Object.keys(recorded ?? {}).sort((a, b) => minorOf(b) - minorOf(a));
  return recorded?.[versions.find((one) => minorOf(one) <= minorOf(version)) ?? versions.at(-1) ?? ''];
}
