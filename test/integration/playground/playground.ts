import { TestPlayground, type TypedResult } from '../../../pkg/tools/playground/terminal/testing/test-terminal.ts';

/** One shell of a playground. */
export interface Shell {
  /** Types a line, and waits for the next prompt or until the timeout has passed on the cluster's clock. */
  type(line: string, timeoutMs?: number): Promise<TypedResult>;
  interrupt(): Promise<unknown>;
  /** Whether the last command has ended. It has not while a shell in a container is open. */
  isAtPrompt(): Promise<boolean>;
}

/** A playground with its own cluster. */
export interface Playground {
  /** Sets the change that the user makes whenever the editor opens. */
  onEdit(edit: (text: string) => string): void;
  openShell(): Promise<Shell>;
  advance(ms: number): Promise<void>;
  stop(): Promise<void>;
}

/** Starts a playground in this process, in virtual time. */
export async function startInProcess(): Promise<Playground> {
  const playground = await TestPlayground.start();
  const closers: (() => void)[] = [];
  return {
    onEdit: (edit) => void (playground.edit = (_, text) => edit(text)),
    openShell: async () => {
      const terminal = playground.open();
      closers.push(() => terminal.session.close());
      return {
        type: (line, timeoutMs) => terminal.type(line, timeoutMs),
        interrupt: () => terminal.interrupt(),
        isAtPrompt: async () => terminal.session.isAtPrompt,
      };
    },
    advance: (ms) => playground.plane.advance(ms),
    stop: () => {
      for (const close of closers) close();
      return playground.plane.stop();
    },
  };
}
