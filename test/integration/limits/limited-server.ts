import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { request } from 'node:https';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { bundledBinary } from '../../../pkg/base/testing/bundled-binary.ts';
import { CredentialFiles } from '../../../pkg/client/credentials.ts';
import { loadKubeconfig } from '../../../pkg/client/kubeconfig.ts';
import { SystemClock } from '../../../pkg/base/clock.ts';
import type { Request } from './worst-inputs.ts';

/** What kube-apiserver has in a cluster. */
const heapMb = 512;

/** An API server in a process that the system ends when it exceeds its heap or its CPU time. */
export class LimitedServer {
  readonly #folder = mkdtempSync(path.join(tmpdir(), 'limits-'));
  readonly #kubeconfig = path.join(this.#folder, 'kubeconfig');
  readonly #child: ChildProcess;
  #log = '';
  constructor(cpuSeconds: number) {
    const node = [
      process.execPath,
      `--max-old-space-size=${heapMb}`,
      '--require',
      path.join(__dirname, 'stall-probe.cjs'),
    ];
    const flags = [
      `--kubeconfig=${this.#kubeconfig}`,
      '--controllers=serviceaccount-controller',
      '--scheduler=false',
      '--exit-with-parent',
    ];
    const command = [...node, bundledBinary('control-plane'), ...flags];
    this.#child = spawn('sh', ['-c', `ulimit -t ${cpuSeconds}; exec "$@"`, 'sh', ...command], {
      stdio: ['pipe', 'pipe', 'pipe', 'ipc'],
    });
    this.#child.stderr?.on('data', (chunk: Buffer) => (this.#log = `${this.#log}${chunk.toString()}`.slice(-2000)));
  }

  async ready(): Promise<this> {
    await new Promise((resolve, reject) => {
      this.#child.stdout?.once('data', resolve);
      this.#child.once('close', () => reject(new Error(`the server has ended: ${this.#log}`)));
    });
    return this;
  }

  /** Rejects when the server has ended. */
  send({ method, path: target, body, headers }: Request): Promise<{ readonly status: number; readonly text: string }> {
    const config = loadKubeconfig(this.#kubeconfig);
    const options = {
      ...new CredentialFiles(config, new SystemClock()).tls(),
      method,
      path: target,
      headers,
      agent: false,
    };
    return new Promise((resolve, reject) => {
      request(config.server, options, (response) => {
        let text = '';
        response.on('data', (chunk: Buffer) => (text ||= chunk.toString('utf8', 0, 300)));
        response.on('end', () => resolve({ status: response.statusCode ?? 0, text })).on('error', reject);
      })
        .on('error', (cause) => reject(new Error(`no answer: ${cause.message}\n${this.#log}`)))
        .end(body);
    });
  }

  /** Returns CPU times since the last call. */
  async stalls(): Promise<{ readonly stallMs: number; readonly totalMs: number }> {
    this.#child.send('stalls');
    return (await once(this.#child, 'message'))[0] as { stallMs: number; totalMs: number };
  }

  async stop(): Promise<void> {
    if (this.#child.kill('SIGKILL')) await once(this.#child, 'exit');
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
