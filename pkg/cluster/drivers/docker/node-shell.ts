import { setTimeout as delay } from 'node:timers/promises';
import type { Container, Exec } from 'dockerode';

const statusLookMs = 20;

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
  } else container.modem.demuxStream(stream, stdout, stderr);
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
export async function exitCodeOf(run: Pick<Exec, 'inspect'>): Promise<number> {
  for (;;) {
    const { Running, ExitCode } = await run.inspect();
    if (!Running) return ExitCode ?? 1;
    await delay(statusLookMs);
  }
}
