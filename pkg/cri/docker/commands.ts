import type { Duplex } from 'node:stream';
import type Docker from 'dockerode';
import { sleep, type Clock } from '../../base/clock.ts';
import type { ExecSyncRequest, ExecSyncResponse } from '../../generated/grpc/cri.ts';
import type { Streams } from '../../transport/streaming/remote-streams.ts';
import { OutputReader, type OutputFrame } from '../../transport/docker-output.ts';
import { RuntimeError, runtimeError } from './runtime-error.ts';

/** A connection to an exec process or to a container's main process. */
export interface Session {
  /** Closing the write side closes the process's stdin. Reads return frames, or raw bytes with a TTY. */
  readonly socket: Duplex;
  readonly resize: (width: number, height: number) => Promise<void>;
  /** Resolves with the exit code, or undefined if the process keeps running, as after an attach. */
  readonly exitCode: () => Promise<number | undefined>;
}

const outputBytesMax = 16 * 1024 * 1024;
const exitPollMs = 10;
const exitPollMsMax = 2_000;
/** Docker detaches on ctrl-p ctrl-q and holds back every ctrl-p until then. This sequence is unlikely to be typed. */
const detachKeys = 'ctrl-_,ctrl-^,ctrl-_,ctrl-^,ctrl-_,ctrl-^';

/** Implements exec and attach. */
export class Commands {
  readonly #docker: Docker;
  readonly #clock: Clock;
  constructor(docker: Docker, clock: Clock) {
    this.#docker = docker;
    this.#clock = clock;
  }

  async exec(
    containerId: string,
    command: readonly string[],
    streams: Streams,
  ): Promise<Session & { readonly kill: () => Promise<void> }> {
    try {
      const exec = await this.#docker.getContainer(containerId).exec({
        Cmd: [...command],
        AttachStdin: streams.stdin,
        // Without an output stream, the engine would close the connection before the command exits.
        AttachStdout: true,
        AttachStderr: streams.stderr && !streams.tty,
        Tty: streams.tty,
        DetachKeys: detachKeys,
      });
      const socket = await exec.start({ hijack: true, stdin: true, Tty: streams.tty });
      return {
        socket,
        resize: async (width, height) => {
          await exec.resize({ w: width, h: height });
        },
        exitCode: () => this.#exitCode(exec),
        kill: async () => {
          const { Running: running, Pid: pid } = await exec.inspect();
          if (running && pid > 0) process.kill(pid, 'SIGKILL');
        },
      };
    } catch (err) {
      throw runtimeError(err);
    }
  }

  /** The output can close just before the engine knows the exit code. */
  async #exitCode(exec: Docker.Exec): Promise<number> {
    const deadline = this.#clock.monotonicMs() + exitPollMsMax;
    for (;;) {
      const { Running: running, ExitCode: code } = await exec.inspect();
      if (!running && code !== null) return code;
      if (this.#clock.monotonicMs() > deadline)
        throw new RuntimeError('failed', 'the command closed its output but is still running');
      await sleep(this.#clock, exitPollMs);
    }
  }

  async attach(containerId: string, streams: Streams): Promise<Session> {
    const container = this.#docker.getContainer(containerId);
    try {
      const socket = await container.attach({
        stream: true,
        hijack: true,
        stdin: streams.stdin,
        stdout: streams.stdout,
        stderr: streams.stderr,
        detachKeys,
      });
      return {
        socket: socket as Duplex,
        resize: async (width, height) => {
          await container.resize({ w: width, h: height });
        },
        exitCode: () => Promise.resolve(undefined),
      };
    } catch (err) {
      throw runtimeError(err);
    }
  }

  /** Kills the command after its timeout. 0 means no timeout. */
  async execSync(
    containerId: string,
    { cmd = [], timeout = 0 }: ExecSyncRequest,
    signal: AbortSignal,
  ): Promise<ExecSyncResponse> {
    const seconds = Number(timeout);
    const session = await this.exec(containerId, cmd, { stdin: false, stdout: true, stderr: true, tty: false });
    let failure: RuntimeError | undefined;
    const stop = (reason: RuntimeError): void => {
      failure ??= reason;
      void session.kill().catch(() => undefined);
      session.socket.destroy();
    };
    const cancel = (): void => stop(new RuntimeError('cancelled', 'the call was cancelled'));
    const timer =
      seconds > 0
        ? this.#clock.after(seconds * 1000, () =>
            stop(
              new RuntimeError(
                'deadline',
                `failed to exec in container: timeout ${seconds}s exceeded: context deadline exceeded`,
              ),
            ),
          )
        : undefined;
    signal.addEventListener('abort', cancel, { once: true });
    const output = { stdout: [] as Buffer[], stderr: [] as Buffer[] };
    let bytes = 0;
    try {
      for await (const { source, payload } of framesOf(session.socket)) {
        bytes += payload.length;
        if (bytes <= outputBytesMax) output[source].push(payload);
      }
      if (failure !== undefined) throw failure;
      const code = await session.exitCode();
      return { stdout: Buffer.concat(output.stdout), stderr: Buffer.concat(output.stderr), exit_code: code ?? 0 };
    } catch (err) {
      throw failure ?? runtimeError(err);
    } finally {
      timer?.cancel();
      signal.removeEventListener('abort', cancel);
    }
  }
}

/** Yields the output frames of a session without a TTY. */
export async function* framesOf(socket: Duplex): AsyncGenerator<OutputFrame> {
  const reader = new OutputReader();
  for await (const chunk of socket) yield* reader.read(chunk as Buffer);
}
