import { spawn } from 'node:child_process';
import { accessSync, constants, mkdtempSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Writable } from 'node:stream';

export interface ShellResult {
  /** 127 when there is no such program. */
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
  /** Its answers: this process lives on as long as one is awaited. */
  readonly answers: Pick<Socket, 'ref' | 'unref'>;
  readonly pending: Map<number, Pending>;
}

/** Longer files are emptied at once, and not only when the next program uses them. */
const keptChars = 64 * 1024;

/** A word as a POSIX shell reads it back, whatever is in it. */
export function shellQuote(word: string): string {
  return `'${word.replaceAll("'", `'\\''`)}'`;
}

/**
 * Runs short programs through one shell that stays: it is small, so that starting a process from it costs a tenth of
 * starting one from here, which would stop the event loop for milliseconds each time. Programs run in parallel. The
 * shell is started when first needed and ends with this process.
 *
 *   to the shell:    ('ip' 'route' < /dev/null > FOLDER/7.out 2> FOLDER/7.err; printf '7 %d\0' $?) &
 *   from the shell:  7 0 NUL
 */
export class PersistentShell {
  #shell: Shell | undefined;
  #directory: string | undefined;
  readonly #free: number[] = [];
  readonly #paths = new Map<string, string>();
  #slots = 0;

  /** Rejects only when the shell itself ends. */
  run(command: string, args: readonly string[], input = ''): Promise<ShellResult> {
    const directory = (this.#directory ??= privateDirectory());
    const slot = this.#free.pop() ?? this.#slots++;
    const file = path.join(directory, String(slot));
    if (input !== '') writeFileSync(`${file}.in`, input);
    const files = `< ${input === '' ? '/dev/null' : shellQuote(`${file}.in`)} > ${shellQuote(`${file}.out`)} 2> ${shellQuote(`${file}.err`)}`;
    return new Promise((resolve, reject) => {
      this.#shell ??= this.#start(directory);
      this.#shell.pending.set(slot, { input, resolve, reject });
      this.#shell.answers.ref();
      // "jobs" collects the processes that have ended since.
      this.#shell.stdin.write(
        `jobs > /dev/null; (${[this.#placeOf(command), ...args].map(shellQuote).join(' ')} ${files}; printf '%d %d\\0' ${slot} $?) &\n`,
      );
    });
  }

  /** A shell has programs of its own. In Debian's busybox that is another `ip`, too; a path leads to no such program. */
  #placeOf(command: string): string {
    const known = this.#paths.get(command);
    if (known !== undefined || command.includes('/')) return known ?? command;
    const files = (process.env['PATH'] ?? '').split(':').map((directory) => path.join(directory, command));
    const found = files.find(isExecutable);
    if (found !== undefined) this.#paths.set(command, found);
    return found ?? command;
  }

  #start(directory: string): Shell {
    const child = spawn('/bin/sh', [], { stdio: ['pipe', 'pipe', 'ignore'], env: { ...process.env, LC_ALL: 'C' } });
    const shell: Shell = { stdin: child.stdin, answers: child.stdout as Socket, pending: new Map() };
    const leave = (): void => {
      if (this.#shell === shell) this.#shell = undefined;
    };
    let rest = '';
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      const answers = (rest + text).split('\0');
      rest = answers.pop() ?? '';
      for (const response of answers) this.#settle(shell, response);
    });
    child.once('error', leave).once('exit', leave);
    child.stdin.on('error', leave);
    // Its commands outlive a shell that was killed, and still answer: this comes after the last one.
    child.once('close', () => {
      for (const { reject } of shell.pending.values()) reject(new Error('the shell ended before it ran the command'));
    });
    child.unref();
    (child.stdin as Socket).unref();
    // It ends after this process, however that does.
    child.stdin.write(`trap 'rm -rf ${directory}' EXIT\n`);
    return shell;
  }

  #settle({ pending, answers }: Shell, response: string): void {
    const [slot = -1, code = 127] = response.split(' ').map(Number);
    const found = pending.get(slot);
    if (found === undefined) return;
    pending.delete(slot);
    if (pending.size === 0) answers.unref();
    const file = path.join(this.#directory ?? '', String(slot));
    const [stdout, stderr] = [readFileSync(`${file}.out`, 'utf8'), readFileSync(`${file}.err`, 'utf8')];
    for (const [kind, text] of Object.entries({ in: found.input, out: stdout, err: stderr }))
      if (text.length > keptChars) truncateSync(`${file}.${kind}`);
    this.#free.push(slot);
    found.resolve({ code, stdout, stderr });
  }
}

function isExecutable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/**
 * In /run if possible, which is in memory and ends with the machine or container: one whose power goes leaves nothing.
 * Only root can write there, and not in every container.
 */
function privateDirectory(): string {
  try {
    return mkdtempSync('/run/commands-');
  } catch {
    return mkdtempSync(path.join(tmpdir(), 'commands-'));
  }
}
