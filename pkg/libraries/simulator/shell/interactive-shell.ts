import { Exit, runInterruptible } from '../process.ts';
import { parseScript } from './parse.ts';
import { runCommand } from './run-script.ts';
import { ControlFlow, ScriptAbort, type ShellState, type Streams } from './shell-state.ts';
import { ShellSyntaxError } from './syntax.ts';

/** Runs a script line by line, as it is typed or arrives through a pipe. */
export class InteractiveShell {
  readonly state: ShellState;
  readonly #streams: Streams;
  readonly #isTerminal: boolean;
  #pending = '';

  constructor(state: ShellState, streams: Streams, isTerminal: boolean) {
    this.state = state;
    this.#streams = streams;
    this.#isTerminal = isTerminal;
  }

  /** Whether the previous lines are an incomplete command, such as an open quote or here-document. */
  get isContinuing(): boolean {
    return this.#pending !== '';
  }

  discardPending(): void {
    this.#pending = '';
  }

  /** Adds a line, or end of file for undefined, and runs the command if it is complete. Throws Exit. */
  async feed(line: string | undefined): Promise<void> {
    const { state } = this;
    const text = this.#pending + (line === undefined ? '' : `${line}\n`);
    this.#pending = '';
    try {
      const script = parseScript(text, { aliases: state.aliases, expectsMore: line !== undefined });
      if (script.kind === 'list' && script.items.length === 0) return;
      state.status = await runInterruptible(this.#streams.input, state.rootSystem, (system) => {
        state.system = system;
        return runCommand(script, state, this.#streams);
      });
    } catch (err) {
      if (err instanceof ShellSyntaxError && err.isIncomplete && line !== undefined) this.#pending = text;
      else this.#fail(err);
    }
  }

  #fail(err: unknown): void {
    const { state } = this;
    if (err instanceof ShellSyntaxError) this.#streams.err(`${state.name}: ${err.message}\n`);
    else if (err instanceof ControlFlow) this.#streams.err(`${state.name}: ${err.kind}: not in a loop or function\n`);
    else if (!(err instanceof ScriptAbort)) throw err;
    state.status = 2;
    if (!this.#isTerminal) throw new Exit(state.status);
  }
}
