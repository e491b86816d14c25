import { VirtualClock } from '../../../../base/clock.ts';
import { type BrowserControlPlane, startBrowserControlPlane } from '../../browser/browser-control-plane.ts';
import type { TerminalHost } from '../host.ts';
import { TerminalSession } from '../session.ts';
import { ctrlC } from '../tty.ts';
import { Workstation } from '../workstation.ts';

export interface TypedResult {
  /** The output since the line was typed. */
  readonly output: string;
  /** The exit status, or undefined if the command is still running or waiting for input. */
  readonly status: number | undefined;
}

const stepMs = 500;
/** The event loop turns without activity after which virtual time may move on. */
const quietTurns = 10;

/** The playground's cluster and workstation in virtual time. */
export class TestPlayground {
  readonly plane: BrowserControlPlane;
  readonly host: TerminalHost;
  readonly workstation: Workstation;
  /** Plays the user in the editor. */
  edit: (title: string, text: string) => string | undefined = () => undefined;

  private constructor(plane: BrowserControlPlane, clock: VirtualClock) {
    const transport = plane.transport('kubernetes-admin', 'system:masters');
    let stored: string | undefined;
    this.plane = plane;
    this.host = {
      clock,
      storage: { load: () => stored, save: (text) => void (stored = text) },
      connect: async () => ({ transport, clock, openSocket: (path) => plane.openSocket(transport, path) }),
      edit: async (title, text) => this.edit(title, text),
    };
    this.workstation = new Workstation(this.host);
  }

  static async start(): Promise<TestPlayground> {
    const clock = new VirtualClock(Date.parse('2026-01-01T00:00:30Z'));
    const plane = await startBrowserControlPlane({ nodes: 3, containers: 'simulated', clock });
    await plane.advance(10_000);
    return new TestPlayground(plane, clock);
  }

  open(workstation = this.workstation): TestTerminal {
    return new TestTerminal(this.plane, workstation);
  }
}

/** Types into a terminal session, and advances virtual time while commands run. */
export class TestTerminal {
  readonly session: TerminalSession;
  /** Everything that was written for the terminal emulator. */
  screen = '';
  readonly #plane: BrowserControlPlane;
  #output = '';

  constructor(plane: BrowserControlPlane, workstation: Workstation) {
    this.#plane = plane;
    this.session = new TerminalSession(workstation, {
      write: (data) => void (this.screen += data),
      onOutput: (text) => void (this.#output += text.replaceAll('\r', '')),
    });
    void this.session.run();
  }

  /** Whether the terminal's own shell, or a shell in a container, shows a prompt. */
  get #isWaiting(): boolean {
    const { isAtPrompt, tty } = this.session;
    return isAtPrompt || (tty.isReading && /[#$>] $/.test(this.#output));
  }

  /** Sends keys, and waits for the next prompt or until the timeout has passed in virtual time. */
  async press(keys: string, timeoutMs = 120_000): Promise<TypedResult> {
    this.#output = '';
    this.session.tty.receive(keys);
    for (let passedMs = 0; ; passedMs += stepMs) {
      for (let turn = 0; turn < quietTurns; turn++) await new Promise(setImmediate);
      if (this.#isWaiting || passedMs >= timeoutMs) break;
      await this.#plane.advance(stepMs);
    }
    return { output: this.#output, status: this.session.isAtPrompt ? this.session.status : undefined };
  }

  type(line: string, timeoutMs?: number): Promise<TypedResult> {
    return this.press(`${line}\r`, timeoutMs);
  }

  interrupt(): Promise<TypedResult> {
    return this.press(ctrlC);
  }

  /** Runs a command that must succeed, and returns its output. */
  async run(line: string): Promise<string> {
    const { output, status } = await this.type(line);
    if (status !== 0)
      throw new Error(`${line}: ${status === undefined ? 'still running' : `exit ${status}`}\n${output}`);
    return output;
  }
}
