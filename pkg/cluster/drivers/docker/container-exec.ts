import { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { type Duplex, PassThrough, Readable, type Writable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import type { Container, Exec } from 'dockerode';
import { advice, coxswain } from '../../../base/advice.ts';
import { failOnBrokenPipe } from '../../../base/broken-pipe.ts';
import { drained } from '../../../base/drained.ts';
import { countStreamedBytes } from '../../../base/memory/streamed-bytes.ts';
import { sendAtOnce } from '../../../base/splice.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import type { CommandOptions, CommandResult } from '../../model/contracts/node.ts';
import type { CallResponse } from '../../service/send-call.ts';
import { OutputReader } from '../../../transport/docker-output.ts';
import { joinStreams } from '../../../base/join-streams.ts';

const pollMs = 20;
/** A command that still runs this long after its output has ended has lost its connection. */
const exitMsMax = 30_000;

/**
 * Splits the engine's stream into standard output and standard error, and reads it at the pace of the slower one.
 * dockerode's `demuxStream` would copy each byte about three times.
 */
function demultiplex(stream: Duplex, stdout: Writable, stderr: Writable): void {
  const frames = new OutputReader();
  stream.on('data', (chunk: Buffer) => {
    countStreamedBytes(chunk.length);
    for (const { source, payload } of frames.read(chunk)) {
      const output = source === 'stdout' ? stdout : stderr;
      output.write(payload);
    }
    const fullOutputs = [stdout, stderr].filter((output) => output.writableNeedDrain);
    if (fullOutputs.length === 0) return;
    stream.pause();
    void Promise.all(fullOutputs.map(drained)).then(() => stream.resume());
  });
}

async function start(container: Container, command: readonly string[], hasInput: boolean) {
  const run = await container.exec({
    Cmd: [...command],
    AttachStdin: hasInput,
    AttachStdout: true,
    AttachStderr: true,
  });
  const stream = await run.start({ hijack: true, stdin: hasInput });
  // A remote engine is reached over TCP.
  sendAtOnce(stream);
  const [stdout, stderr] = [new PassThrough(), new PassThrough()];
  demultiplex(stream, stdout, stderr);
  const end = (): void => {
    stdout.end();
    stderr.end();
  };
  // A write fails if the command exits early. Its exit code reports the cause.
  stream.on('end', end).on('close', end).on('error', end);
  return { run, stream, stdout, stderr };
}

/** Runs a command in a container, and waits for it to exit. */
export async function execCommand(
  container: Container,
  command: readonly string[],
  { input, onLine }: Pick<CommandOptions, 'input' | 'onLine'> = {},
): Promise<CommandResult> {
  const { run, stream, stdout, stderr } = await start(container, command, input !== undefined);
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

/** Starts a command in a container, and returns its standard input and output. */
export async function openCommand(
  container: Container,
  command: readonly string[],
  { keepsProcessAlive = true } = {},
): Promise<Duplex> {
  const { stream, stdout, stderr } = await start(container, command, true);
  if (!keepsProcessAlive && stream instanceof Socket) stream.unref();
  stderr.pipe(process.stderr, { end: false });
  return joinStreams(stdout, stream);
}

/** Starts a command in a container that serves one call. */
export async function connectCommand(
  container: Container,
  command: readonly string[],
  input: Readable,
): Promise<CallResponse> {
  const { run, stream, stdout, stderr } = await start(container, command, true);
  input.pipe(stream);
  const errors = text(stderr);
  return {
    output: stdout,
    explainEnd: async () =>
      new ClusterError(
        'command-failed',
        `the command in the cluster's container exited with code ${await exitCodeOf(run)}: ${(await errors).trim().slice(-2000)}`,
        advice`check that the engine is running and has free memory and disk space; ${coxswain('stop', '--force')} stops the container`,
      ),
    [Symbol.dispose]: () => void stream.destroy(),
  };
}

export async function isContainerRunning(container: Container): Promise<boolean> {
  return (await container.inspect()).State.Running;
}

/** Kills a container unless it has stopped, and waits until it has. */
export async function killContainer(container: Container): Promise<void> {
  try {
    await container.kill();
    await container.wait();
  } catch (err) {
    // Engines reject a signal for a stopped container.
    if (await isContainerRunning(container)) throw err;
  }
}

/** Runs a command in a container with this process's standard streams, and returns its exit code. */
export async function attachCommand(container: Container, command: readonly string[]): Promise<number> {
  const { stdin, stdout, stderr } = process;
  const Tty = stdin.isTTY && stdout.isTTY;
  const run = await container.exec({
    Cmd: [...command],
    AttachStdin: true,
    AttachStdout: true,
    AttachStderr: true,
    Tty,
    Env: Tty ? [`TERM=${process.env['TERM'] ?? 'xterm'}`] : [],
  });
  const stream = await run.start({ hijack: true, stdin: true, Tty });
  // This fails when the command has already ended.
  const resize = (): void => void run.resize({ h: stdout.rows, w: stdout.columns }).catch(() => undefined);
  if (Tty) {
    stdin.setRawMode(true);
    stdout.on('resize', resize);
    resize();
    stream.pipe(stdout, { end: false });
  } else demultiplex(stream, stdout, stderr);
  failOnBrokenPipe(stdout);
  stdin.pipe(stream);
  try {
    await new Promise((resolve) => {
      stream.on('end', resolve).on('close', resolve).on('error', resolve);
    });
  } finally {
    if (Tty) stdin.setRawMode(false);
    stdout.off('resize', resize);
    stdin.unpipe(stream).pause();
    stream.destroy();
  }
  return exitCodeOf(run);
}

/** The engine records the exit code a moment after the output ends. */
async function exitCodeOf(run: Pick<Exec, 'inspect'>): Promise<number> {
  for (let waitedMs = 0; waitedMs < exitMsMax; waitedMs += pollMs) {
    const { Running, ExitCode } = await run.inspect();
    if (!Running) return ExitCode ?? 1;
    await delay(pollMs);
  }
  throw new ClusterError(
    'command-failed',
    'the connection to the container engine was lost before the command ended',
    'check that the engine is running; the command may still be running on the node',
  );
}

const bootMs = 60_000;

/** Waits until a container has written /run/booted, and returns the warnings in it. `what` names the container. */
export async function waitForBoot(container: Container, what: string): Promise<readonly string[]> {
  for (const deadline = Date.now() + bootMs; Date.now() < deadline; await delay(pollMs)) {
    // The request fails if the container has exited.
    const booted = await execCommand(container, ['cat', '/run/booted']).catch(() => undefined);
    if (booted?.code === 0) return booted.stdout.split('\n').filter((line) => line !== '');
    if (!(await isContainerRunning(container))) break;
  }
  // The boot scripts print "failed: CAUSE" and "fix: ADVICE".
  const log = (await container.logs({ stderr: true, stdout: true, tail: 20 })).toString();
  const own = /failed: (.*)\n[^]*?fix: (.*)/.exec(log);
  const fix = own?.[2] ?? `read its log: docker logs ${container.id.slice(0, 12)}`;
  throw new ClusterError('boot-failed', `${what} failed to boot: ${own?.[1] ?? log.trim()}`, fix);
}
