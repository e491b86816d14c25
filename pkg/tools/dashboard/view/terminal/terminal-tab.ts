import { FitAddon } from '@xterm/addon-fit';
import { Terminal } from '@xterm/xterm';
import { TerminalSession } from '../../../playground/terminal/session.ts';
import type { Workstation } from '../../../playground/terminal/workstation.ts';
import { formatTime } from '../format-time.ts';
import { labels } from '../labels.ts';
import type { Store } from '../store.ts';
import { withConstructedStyles } from './constructed-styles.ts';

/** The terminal is dark in both themes. The background matches `#term`, and all colors have AA contrast on it. */
const theme = {
  background: '#0a1116',
  foreground: '#e8eef1',
  selectionBackground: '#3b4e5a',
  red: '#ff9274',
  green: '#59d9c0',
  yellow: '#efd06a',
  blue: '#7bb0ea',
  magenta: '#e58fba',
  cyan: '#8fd3f4',
};

const transcriptCommandsMax = 20;
const transcriptCharsMax = 20_000;
const controlCodes = new RegExp(`${'\x1b'}\\[[\\d;?]*[@-~]|\r`, 'g');

/** One shell session with its xterm.js instance. */
export class TerminalTab {
  /** While the shell is at its prompt, `data-status` holds the exit status of the last command. */
  readonly element = document.createElement('div');
  readonly session: TerminalSession;
  /** Resolves when the shell has exited. */
  readonly closed: Promise<void>;
  /** The command that is running, if any. */
  command: string | undefined;
  readonly #xterm: Terminal;
  /** The recent commands and their output as plain text, for screen readers. */
  readonly #transcript = Object.assign(document.createElement('div'), { className: 'sr-only', role: 'log' });

  constructor(store: Store, workstation: Workstation, parent: HTMLElement, greeting: string) {
    const fontFamily = getComputedStyle(parent).getPropertyValue('--mono');
    const fontSize = matchMedia('(max-width: 760px)').matches ? 12 : 13;
    const xterm = new Terminal({
      theme,
      fontFamily,
      fontSize,
      lineHeight: 1.2,
      scrollback: 5000,
    });
    const fit = new FitAddon();
    this.#xterm = xterm;
    this.session = new TerminalSession(workstation, {
      write: (data) => xterm.write(data),
      onOutput: (text) => this.#transcribeOutput(text),
      onCommand: (line) => {
        this.command = line;
        if (line === undefined) this.element.dataset['status'] = String(this.session.status);
        else this.#transcribeCommand(line);
        store.redraw();
      },
      promptLabel: () => (store.state.time === undefined ? '' : `[${formatTime(store.state.time)}]`),
    });
    this.element.className = 'screen';
    parent.append(this.element);
    xterm.loadAddon(fit);
    withConstructedStyles(() => xterm.open(this.element));
    this.element.append(this.#transcript);
    xterm.textarea?.setAttribute('aria-label', store.t(labels.terminal));
    xterm.onData((data) => this.session.tty.receive(data));
    xterm.onResize(({ cols, rows }) => this.session.tty.resize(cols, rows));
    xterm.attachCustomKeyEventHandler((event) => this.#isForShell(event));
    const observer = new ResizeObserver(() => this.element.clientHeight > 0 && fit.fit());
    observer.observe(this.element);
    fit.fit();
    xterm.write(greeting);
    this.closed = this.session.run().finally(() => {
      observer.disconnect();
      xterm.dispose();
      this.element.remove();
    });
  }

  focus(): void {
    this.#xterm.focus();
  }

  /** Leaves copy, paste and the keys that move the focus to the browser. */
  #isForShell({ key, ctrlKey, shiftKey }: KeyboardEvent): boolean {
    if (key === 'Escape' && this.command === undefined) this.#xterm.blur();
    const isCopy = ctrlKey && key.toLowerCase() === 'c' && this.#xterm.hasSelection();
    const isPaste = ctrlKey && key.toLowerCase() === 'v';
    return !(isCopy || isPaste || (key === 'Tab' && shiftKey) || (key === 'Escape' && this.command === undefined));
  }

  #transcribeCommand(line: string): void {
    const transcript = this.#transcript;
    delete this.element.dataset['status'];
    transcript.append(Object.assign(document.createElement('p'), { textContent: line }), document.createElement('pre'));
    while (transcript.children.length > 2 * transcriptCommandsMax) transcript.firstChild?.remove();
  }

  #transcribeOutput(text: string): void {
    const output = this.#transcript.lastChild;
    if (output === null) return;
    output.textContent = ((output.textContent ?? '') + text.replace(controlCodes, '')).slice(-transcriptCharsMax);
  }
}
