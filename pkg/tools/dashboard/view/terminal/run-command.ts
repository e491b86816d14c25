import type { Store } from '../store.ts';

let approved: string | undefined;

/** Runs a command in the terminal. Commands that are built from cluster data must only be typed, through `typed`. */
export function runInTerminal(store: Store, command: string): void {
  approved = command;
  store.update({ terminal: true, typed: command });
}

/** Reports, once, whether a typed command came from `runInTerminal`. */
export function takeApproval(command: string): boolean {
  const isApproved = approved === command;
  approved = undefined;
  return isApproved;
}
