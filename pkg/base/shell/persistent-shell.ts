import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Writable } from 'node:stream';
import { attempt } from '../errors.ts';
import { canAccess } from '../files/can-access.ts';
import { shellQuote } from './quote.ts';

export interface ShellResult {
  /** 127 if the command is not found. */
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

interface Pending {
  readonly input: string;
  readonly resolve: (result: ShellResult) => void;
  readonly reject: (err: Error) => void;
}

interface Shell {
  readonly stdin: Writable;
  /** The shell's result pipe. It keeps this process alive while a command is pending. */
  readonly resultPipe: Pick<Socket, 'ref' | 'unref'>;
  readonly pending: Map<number, Pending>;
}

/** Larger output files are truncated immediately instead of on their next use. */
const keptChars = 64 * 1024;

/**
 * Runs short commands through one long-lived shell. Forking the small shell costs a tenth as much as forking this
 * process, which would block the event loop for milliseconds. Commands run concurrently. The shell starts on first use
 * and exits with this process.
 *
 *   to the shell:    ('ip' 'route' < /dev/null > DIR/7.out 2> DIR/7.err; printf '7 %d\0' $?) &
 *   from the shell:  7 0 NUL
 */
export class PersistentShell {
  #shell: Shell | undefined;
  #directory: string | undefined;
  readonly #free: number[] = [];
  readonly #paths = new Map<string, string>();
  #slots = 0;

  /** Rejects only if the shell itself exits. */
  run(command: string, args: readonly string[], input = ''): Promise<ShellResult> {
    const directory = (this.#directory ??= privateDirectory());
    const slot = this.#free.pop() ?? this.#slots++;
    const file = path.join(directory, String(slot));
    if (input !== '') writeFileSync(`${file}.in`, input);
    const files = `< ${input === '' ? '/dev/null' : shellQuote(`${file}.in`)} > ${shellQuote(`${file}.out`)} 2> ${shellQuote(`${file}.err`)}`;
    return new Promise((resolve, reject) => {
      this.#shell ??= this.#start(directory);
      this.#shell.pending.set(slot, { input, resolve, reject });
      this.#shell.resultPipe.ref();
      // "jobs" reaps the processes that have exited.
      this.#shell.stdin.write(
        `jobs > /dev/null; (${[this.#resolveCommand(command), ...args].map(shellQuote).join(' ')} ${files}; printf '%d %d\\0' ${slot} $?) &\n`,
      );
    });
  }

  /** Resolves the command to a path to bypass shell builtins. Debian's BusyBox shell has its own `ip`, for example. */
  #resolveCommand(command: string): string {
    const known = this.#paths.get(command);
    if (known !== undefined || command.includes('/')) return known ?? command;
    const files = (process.env['PATH'] ?? '').split(':').map((directory) => path.join(directory, command));
    const found = files.find((file) => canAccess(file, 'execute'));
    if (found !== undefined) this.#paths.set(command, found);
    return found ?? command;
  }

  #start(directory: string): Shell {
    const child = spawn('/bin/sh', [], { stdio: ['pipe', 'pipe', 'ignore'], env: { ...process.env, LC_ALL: 'C' } });
    const shell: Shell = { stdin: child.stdin, resultPipe: child.stdout as Socket, pending: new Map() };
    const leave = (): void => {
      if (this.#shell === shell) this.#shell = undefined;
    };
    let rest = '';
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      const resultPipe = (rest + text).split('\0');
      rest = resultPipe.pop() ?? '';
      for (const response of resultPipe) this.#settle(shell, response);
    });
    child.once('error', leave).once('exit', leave);
    child.stdin.on('error', leave);
    // Commands outlive a killed shell and still report results. 'close' is emitted after the last one.
    child.once('close', () => {
      for (const { reject } of shell.pending.values()) reject(new Error('the shell exited before running the command'));
    });
    child.unref();
    (child.stdin as Socket).unref();
    // The shell outlives this process, so it cleans up even after a crash.
    const removal = ['rm', '-rf', '--', directory].map(shellQuote).join(' ');
    child.stdin.write(`trap ${shellQuote(removal)} EXIT\n`);
    return shell;
  }

  #settle({ pending, resultPipe }: Shell, response: string): void {
    const [slot = -1, code = 127] = response.split(' ').map(Number);
    const found = pending.get(slot);
    if (found === undefined) return;
    pending.delete(slot);
    if (pending.size === 0) resultPipe.unref();
    const file = path.join(this.#directory ?? '', String(slot));
    const [stdout, stderr] = [readFileSync(`${file}.out`, 'utf8'), readFileSync(`${file}.err`, 'utf8')];
    for (const [kind, text] of Object.entries({ in: found.input, out: stdout, err: stderr }))
      if (text.length > keptChars) truncateSync(`${file}.${kind}`);
    this.#free.push(slot);
    found.resolve({ code, stdout, stderr });
  }
}

/**
 * Prefers /run, which is in memory and so leaves nothing behind after a power loss. It is writable only by root, and
 * not in every container.
 */
function privateDirectory(): string {
  return attempt(() => mkdtempSync('/run/commands-')) ?? mkdtempSync(path.join(tmpdir(), 'commands-'));
}
