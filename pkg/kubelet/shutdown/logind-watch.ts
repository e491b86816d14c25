import { type ChildProcess, type ChildProcessByStdio, execFile, spawn } from 'node:child_process';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { promisify } from 'node:util';
import { type Clock, sleep } from '../../base/clock.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';
import type { ShutdownWatch } from './shutdown-manager.ts';

const execute = promisify(execFile);
const logind = ['org.freedesktop.login1', '/org/freedesktop/login1', 'org.freedesktop.login1.Manager'] as const;
const systemd = ['org.freedesktop.systemd1', '/org/freedesktop/systemd1', 'org.freedesktop.systemd1.Manager'] as const;
const callMs = 10_000;
/**
 * The last file in alphabetical order wins. unattended-upgrades installs one that allows only 30 s and sorts after
 * upstream's name.
 */
const configName = 'zz-kubelet.conf';
const formerName = '99-kubelet.conf';
/** How long logind may take to read its settings again. */
const reloadMs = 5_000;
const reloadCheckMs = 100;

/**
 * Watches systemd-logind over D-Bus through `busctl` and `systemd-inhibit`. Shutdown is delayed while a process holds
 * the inhibitor lock, a file descriptor that Node cannot receive itself.
 */
export class LogindWatch implements ShutdownWatch {
  readonly #clock: Clock;
  readonly #configDirectory: string;
  #hasReloaded = false;
  constructor(clock: Clock, configDirectory = '/etc/systemd/logind.conf.d') {
    this.#clock = clock;
    this.#configDirectory = configDirectory;
  }

  async watch(
    delayMs: number,
    onChange: (isShuttingDown: boolean) => Promise<void>,
    { signal }: { readonly signal: AbortSignal },
  ): Promise<void> {
    await this.#allowDelay(delayMs, signal);
    const monitor = await monitorShutdowns();
    let lock: ChildProcess | undefined;
    const stop = (): void => {
      monitor.kill();
      lock?.kill();
    };
    signal.addEventListener('abort', stop, { once: true });
    try {
      lock = await holdShutdown();
      if (signal.aborted) return;
      for await (const line of createInterface({ input: monitor.stdout })) {
        const begins = prepares(line);
        if (begins === undefined) continue;
        // After a cancelled shutdown, the next one must wait, too.
        if (!begins) {
          // The lock is still held if the shutdown began before this watch.
          lock.kill();
          lock = await holdShutdown();
        }
        await onChange(begins);
        if (begins) lock.kill();
      }
      if (!signal.aborted) throw new KubeletError('unsupported', 'the system D-Bus connection was closed');
    } finally {
      signal.removeEventListener('abort', stop);
      stop();
    }
  }

  /** Raises logind's maximum inhibit delay, as the upstream kubelet does. */
  async #allowDelay(delayMs: number, signal: AbortSignal): Promise<void> {
    if ((await grantedDelayMs()) >= delayMs) return;
    if ((await this.#writeDelay(delayMs)) || !this.#hasReloaded)
      await busctl('call', ...systemd, 'KillUnit', 'ssi', 'systemd-logind.service', 'all', '1');
    this.#hasReloaded = true;
    for (let waitedMs = 0; (await grantedDelayMs()) < delayMs; waitedMs += reloadCheckMs) {
      if (waitedMs >= reloadMs)
        throw new KubeletError(
          'unsupported',
          `logind does not allow a delay of ${delayMs / 1000} s; see InhibitDelayMaxSec in logind.conf`,
        );
      await sleep(this.#clock, reloadCheckMs, { signal });
    }
  }

  /** Returns whether anything had to be written. */
  async #writeDelay(delayMs: number): Promise<boolean> {
    const file = path.join(this.#configDirectory, configName);
    const text = `# Kubelet logind override\n[Login]\nInhibitDelayMaxSec=${Math.ceil(delayMs / 1000)}\n`;
    if ((await readFile(file, 'utf8').catch(() => '')) === text) return false;
    await mkdir(this.#configDirectory, { recursive: true });
    await writeFile(file, text);
    await rm(path.join(this.#configDirectory, formerName), { force: true });
    return true;
  }
}

async function busctl(...words: readonly string[]): Promise<string> {
  return (await execute('busctl', ['--json=short', ...words], { timeout: callMs })).stdout;
}

async function grantedDelayMs(): Promise<number> {
  const { data } = JSON.parse(await busctl('get-property', ...logind, 'InhibitDelayMaxUSec')) as { data: number };
  return data / 1000;
}

async function monitorShutdowns(): Promise<ChildProcessByStdio<null, Readable, Readable>> {
  const [sender, , manager] = logind;
  const match = `type='signal',sender='${sender}',interface='${manager}',member='PrepareForShutdown'`;
  const child = spawn('busctl', ['monitor', '--json=short', `--match=${match}`], { stdio: ['ignore', 'pipe', 'pipe'] });
  // Its first line of output means that it is listening.
  await firstOutput(child, child.stderr);
  return child;
}

/** Returns whether a shutdown begins (true) or was cancelled (false); undefined for other messages. */
function prepares(line: string): boolean | undefined {
  const message = JSON.parse(line) as { member?: string; payload?: { data?: readonly unknown[] } };
  const [begins] = message.payload?.data ?? [];
  return message.member === 'PrepareForShutdown' && typeof begins === 'boolean' ? begins : undefined;
}

/**
 * Resolves when the inhibitor lock is held. It is released when the child is killed, or when this process exits and
 * closes the pipe that `cat` reads.
 */
async function holdShutdown(): Promise<ChildProcess> {
  const why = 'Kubelet needs time to handle node shutdown';
  const flags = ['--what=shutdown', '--who=kubelet', `--why=${why}`, '--mode=delay'];
  const child = spawn('systemd-inhibit', [...flags, 'sh', '-c', 'echo held; exec cat'], {
    stdio: ['pipe', 'pipe', 'pipe'],
  });
  child.stderr.resume();
  await firstOutput(child, child.stdout);
  return child;
}

/** Resolves when the process writes output. Rejects if it exits first. */
async function firstOutput(child: ChildProcess, stream: Readable): Promise<void> {
  await new Promise<void>((resolve, reject) => {
    stream.once('data', () => resolve());
    child.once('error', reject);
    child.once('exit', (code) =>
      reject(new KubeletError('unsupported', `${child.spawnfile} exited with ${code ?? 'a signal'}`)),
    );
  });
}
