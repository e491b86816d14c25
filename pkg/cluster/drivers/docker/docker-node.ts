import { createInterface } from 'node:readline';
import { Duplex, PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import type { Container } from 'dockerode';
import { errorMessage } from '../../../base/errors.ts';
import { writeFileCommand } from '../../host/write-file-command.ts';
import { ClusterError } from '../../contracts/cluster-error.ts';
import { engineRefusalFix, isConflict } from './engine.ts';
import type { CommandOptions, CommandResult, ClusterNode } from '../../contracts/node.ts';
import { archiveOf, bootSettingsFile, type NodeFile } from './node-files.ts';
import { attachCommand, exitCodeOf } from './node-shell.ts';

const bootMs = 60_000;
const lookEveryMs = 50;

type ExecOptions = Omit<CommandOptions, 'input'> & { readonly input?: string | Readable };

/** A node that is a container. Its disk is kept while it is stopped. */
export class DockerNode implements ClusterNode {
  readonly name: string;
  readonly hostname: string | undefined;
  readonly ip: string;
  readonly ipv6: string | undefined;
  readonly readyTimeoutMs = 120_000;
  readonly sharesDisk = true;
  readonly #container: Container;
  #isUp: boolean;
  #warnings: readonly string[] = [];
  constructor(
    name: string,
    ip: string,
    isUp: boolean,
    container: Container,
    { hostname, ipv6 }: Pick<ClusterNode, 'hostname' | 'ipv6'> = {},
  ) {
    this.name = name;
    this.hostname = hostname;
    this.ip = ip;
    this.ipv6 = ipv6;
    this.#isUp = isUp;
    this.#container = container;
  }

  /** The state at the last listing or the last power operation. */
  get isUp(): boolean {
    return this.#isUp;
  }

  get notice(): string | undefined {
    return this.#warnings.length === 0 ? undefined : `has a warning: ${this.#warnings.join('; ')}`;
  }

  warn(...warnings: readonly string[]): void {
    this.#warnings = [...new Set([...this.#warnings, ...warnings])];
  }

  get #id(): string {
    return this.#container.id.slice(0, 12);
  }

  get kubeletLog(): string {
    return `read the kubelet's log: docker exec ${this.#id} cat /var/log/kubelet.log`;
  }

  async #start(command: readonly string[], hasInput: boolean, env: CommandOptions['env'] = {}) {
    const run = await this.#container.exec({
      Cmd: [...command],
      AttachStdin: hasInput,
      AttachStdout: true,
      AttachStderr: true,
      Env: Object.entries(env).map(([name, value]) => (value === undefined ? name : `${name}=${value}`)),
    });
    const stream = await run.start({ hijack: true, stdin: hasInput });
    const [stdout, stderr] = [new PassThrough(), new PassThrough()];
    this.#container.modem.demuxStream(stream, stdout, stderr);
    const end = (): void => {
      stdout.end();
      stderr.end();
    };
    // A write fails if the command exits early. Its exit code reports the cause.
    stream.on('end', end).on('close', end).on('error', end);
    return { run, stream, stdout, stderr };
  }

  async exec(command: readonly string[], { input, env, onLine }: ExecOptions = {}): Promise<CommandResult> {
    const { run, stream, stdout, stderr } = await this.#start(command, input !== undefined, env);
    const chunks: Buffer[] = [];
    const ended = new Promise((resolve) => {
      stdout.on('data', (chunk: Buffer) => chunks.push(chunk)).on('end', resolve);
    });
    if (onLine !== undefined) createInterface({ input: stdout }).on('line', onLine);
    if (input instanceof Readable) input.on('error', () => stream.end()).pipe(stream);
    else if (input !== undefined) stream.end(input);
    const [errors] = await Promise.all([text(stderr), ended]);
    stream.destroy();
    return { code: await exitCodeOf(run), stdout: Buffer.concat(chunks).toString(), stderr: errors };
  }

  /** Returns the command's output. Throws if it fails. */
  async mustExec(command: readonly string[], options?: ExecOptions): Promise<string> {
    const result = await this.exec(command, options);
    if (result.code === 0) return result.stdout;
    throw new ClusterError(
      'command-failed',
      `${command.join(' ')} on ${this.name} exited with code ${result.code}: ${result.stderr.trim()}`,
      `read the node's log: docker logs ${this.#id}`,
    );
  }

  /** Starts a command, and returns its standard input and output. */
  async openStream(command: readonly string[]): Promise<Duplex> {
    const { stream, stdout, stderr } = await this.#start(command, true);
    stderr.pipe(process.stderr, { end: false });
    return Duplex.from({ readable: stdout, writable: stream });
  }

  /** Runs a command, by default a shell, on the user's terminal. Returns its exit code. */
  shell(command: readonly string[] = []): Promise<number> {
    return attachCommand(this.#container, command.length === 0 ? ['bash'] : command);
  }

  async writeFile(file: string, content: string, mode = 0o644): Promise<void> {
    await this.mustExec(writeFileCommand(file, mode), { input: content });
  }

  readFile(file: string): Promise<string> {
    return this.mustExec(['cat', file]);
  }

  /** Whether the node is running with other settings than those in `files`. */
  async needsRestart(files: readonly NodeFile[]): Promise<boolean> {
    const wanted = files.find(({ target }) => target === bootSettingsFile)?.content;
    return this.#isUp && (await this.exec(['cat', bootSettingsFile])).stdout !== wanted;
  }

  /** Copies the host's settings into the node. */
  async configure(files: readonly NodeFile[]): Promise<void> {
    await this.#container.putArchive(archiveOf(files), { path: '/' });
  }

  /** Resolves when the container has stopped, or the engine is gone. */
  async stopped(): Promise<void> {
    await this.#container.wait().catch(() => undefined);
  }

  async #isRunning(): Promise<boolean> {
    return (await this.#container.inspect()).State.Running;
  }

  async powerOff(): Promise<void> {
    try {
      await this.#container.kill();
      await this.stopped();
    } catch (err) {
      // Engines reject a signal for a stopped container.
      if (await this.#isRunning()) throw err;
    }
    this.#isUp = false;
  }

  async powerOn(): Promise<void> {
    if (!(await this.#isRunning()))
      await this.#container.start().catch((cause: unknown) => {
        throw this.#startFailure(cause);
      });
    const deadline = Date.now() + bootMs;
    for (;;) {
      // The file contains the boot warnings. The command fails if the container has exited.
      const booted = await this.exec(['cat', '/run/booted']).catch(() => undefined);
      if (booted?.code === 0) {
        this.warn(...booted.stdout.split('\n').filter((line) => line !== ''));
        break;
      }
      if (!(await this.#isRunning()) || Date.now() > deadline) throw await this.#bootFailure();
      await delay(lookEveryMs);
    }
    this.#isUp = true;
  }

  #startFailure(cause: unknown): ClusterError {
    const message = `cannot start the container of ${this.name}: ${errorMessage(cause)}`;
    return isConflict(cause, 'port')
      ? new ClusterError('port-taken', message, 'free that port, or create the cluster with another one', { cause })
      : new ClusterError('boot-failed', message, engineRefusalFix, { cause });
  }

  /** Parses the "failed: CAUSE" and "fix: ADVICE" lines that boot.sh prints. */
  async #bootFailure(): Promise<ClusterError> {
    const log = (await this.#container.logs({ stderr: true, stdout: true, tail: 20 })).toString();
    const own = /failed: (.*)\n[^]*?fix: (.*)/.exec(log);
    return new ClusterError(
      'boot-failed',
      `${this.name} failed to boot: ${own?.[1] ?? log.trim()}`,
      own?.[2] ?? `read the node's log: docker logs ${this.#id}`,
    );
  }
}
