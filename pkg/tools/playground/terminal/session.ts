import { errorMessage } from '../../../base/errors.ts';
import { Exit } from '../../../libraries/simulator/process.ts';
import { InteractiveShell } from '../../../libraries/simulator/shell/interactive-shell.ts';
import { environmentOf, newShell } from '../../../libraries/simulator/shell/shell-state.ts';
import { completeLine } from './complete.ts';
import { homePath, KubeconfigSelection } from './kubeconfig.ts';
import { LineEditor, type LineResult } from './line-editor.ts';
import { escapeKey, Tty } from './tty.ts';
import type { Workstation } from './workstation.ts';

/** Where a session's output goes. */
export interface Screen {
  /** Receives everything for a terminal emulator, including prompts and escape sequences. */
  write(data: string): void;
  /** Receives the output of commands and echoed input, but not the redrawing of the command line. */
  onOutput?(text: string): void;
  /** Called with a line when it starts running, and with undefined when the prompt returns. */
  onCommand?(line: string | undefined): void;
  /** Returns text for the front of the prompt, such as the time of a past state. */
  promptLabel?(): string;
}

const colored = (code: number, text: string): string =>
  text === '' ? '' : `${escapeKey}[${code}m${text}${escapeKey}[0m `;

/** An interactive shell. It takes keys and produces terminal output, and does not depend on the DOM. */
export class TerminalSession {
  readonly tty: Tty;
  readonly #workstation: Workstation;
  readonly #screen: Screen;
  readonly #shell: InteractiveShell;
  readonly #closed = new AbortController();
  #editor: LineEditor | undefined;
  #nextLine: string | undefined;
  #isAtLineStart = true;

  constructor(workstation: Workstation, screen: Screen) {
    this.#workstation = workstation;
    this.#screen = screen;
    const print = (text: string): void => this.#print(text);
    this.tty = new Tty(print);
    const system = workstation.createSystem(this.#closed.signal, print);
    const state = newShell({ argv: ['bash'], env: system.env, cwd: homePath, system });
    this.#shell = new InteractiveShell(state, { input: this.tty, out: print, err: print }, true);
  }

  /** Whether the shell is waiting for the user at its prompt. */
  get isAtPrompt(): boolean {
    return this.#editor !== undefined && this.tty.isReading;
  }

  /** The exit status of the last command. */
  get status(): number {
    return this.#shell.state.status;
  }

  /** Puts text on the command line, now or at the next prompt, without running it. */
  setLine(text: string): void {
    if (this.#editor === undefined) this.#nextLine = text;
    else this.#editor.setLine(text);
  }

  /** Redraws the prompt, after its label or the namespace has changed. */
  redraw(): void {
    this.#editor?.draw();
  }

  /** Stops the shell and all of its jobs. */
  close(): void {
    this.#closed.abort(new Error('terminal closed'));
    this.tty.close();
  }

  /** Runs the shell until the user exits or `close` is called. */
  async run(): Promise<void> {
    let isOpen = await this.#feed('source ~/.bashrc');
    for (let lines: string[] = []; isOpen;) {
      const result = await this.#readLine();
      if (result === 'end of file') break;
      if (result === 'interrupted') this.#shell.discardPending();
      else {
        lines.push(result.line);
        this.#screen.onCommand?.(result.line);
        isOpen = await this.#feed(result.line);
      }
      if (this.#shell.isContinuing) continue;
      this.#workstation.addToHistory(lines.join('\n'));
      lines = [];
      this.#sync();
    }
    this.close();
  }

  /** Runs a line, and returns whether the shell is still open. */
  async #feed(line: string): Promise<boolean> {
    const { state } = this.#shell;
    const lastJob = state.jobs.at(-1)?.id ?? 0;
    if (!this.#shell.isContinuing) this.#sync(false);
    try {
      await this.#shell.feed(line);
    } catch (err) {
      if (err instanceof Exit || this.#closed.signal.aborted) return false;
      this.#print(`bash: ${errorMessage(err)}\n`);
      state.status = 1;
    }
    for (const { id, pid } of state.jobs) if (id > lastJob) this.#print(`[${id}] ${pid}\n`);
    return true;
  }

  #sync(reportsErrors = true): void {
    try {
      this.#workstation.sync();
    } catch (err) {
      if (reportsErrors) this.#print(`warning: the files in ~ could not be saved: ${errorMessage(err)}\n`);
    }
  }

  async #readLine(): Promise<LineResult> {
    const { state, isContinuing } = this.#shell;
    if (!this.#isAtLineStart) this.#print('\n');
    const editor = new LineEditor(this.tty, (data) => this.#screen.write(data), {
      prompt: () => (isContinuing ? '> ' : this.#prompt()),
      history: this.#workstation.history,
      complete: isContinuing ? undefined : (text) => completeLine(text, state, this.#workstation).catch(() => []),
    });
    // An interrupted command leaves its aborted system behind.
    state.system = state.rootSystem;
    this.#editor = editor;
    if (this.#nextLine !== undefined) editor.setLine(this.#nextLine);
    this.#nextLine = undefined;
    this.#screen.onCommand?.(undefined);
    return editor.read().finally(() => (this.#editor = undefined));
  }

  #prompt(): string {
    const { state } = this.#shell;
    const { namespace } = new KubeconfigSelection({ ...state, env: environmentOf(state) });
    const directory = state.cwd.replace(new RegExp(`^${homePath}(?=/|$)`), '~');
    return [
      colored(33, this.#screen.promptLabel?.() ?? ''),
      colored(36, namespace === 'default' ? '' : `(${namespace})`),
      colored(32, `${directory} $`),
    ].join('');
  }

  /** Prints a command's output. The output of a background job appears above the line that is being edited. */
  #print(text: string): void {
    if (text === '' || this.#closed.signal.aborted) return;
    const editor = this.#editor;
    const output = editor !== undefined && !text.endsWith('\n') ? `${text}\n` : text;
    editor?.erase();
    this.#screen.write(output.replace(/\r?\n/g, '\r\n'));
    this.#screen.onOutput?.(output);
    this.#isAtLineStart = output.endsWith('\n') || output.endsWith('[3J');
    editor?.draw();
  }
}
