import type { Input, Process, System } from '../process.ts';
import type { Command } from './syntax.ts';

/** Where a command reads and writes. */
export interface Streams {
  readonly input: Input;
  readonly out: (text: string) => void;
  readonly err: (text: string) => void;
}

/** One shell, with what its script has changed so far. */
export interface ShellState {
  readonly name: string;
  system: System;
  readonly values: Map<string, string>;
  readonly exported: Set<string>;
  readonly functions: Map<string, Command>;
  /** What a signal does, by its name without `SIG`. `EXIT`: at the end. */
  readonly traps: Map<string, string>;
  /** Signals that came while a command ran. */
  readonly signals: string[];
  readonly jobs: Promise<number>[];
  readonly options: Set<string>;
  /** Lines that `read` has not taken yet, by the input that they came from. */
  readonly readers: WeakMap<Input, { next(): Promise<string | undefined> }>;
  positional: readonly string[];
  cwd: string;
  status: number;
  /** Turns of loops since the last pause. */
  turns: number;
  /** Whether a command that fails is asked for its status, so that `set -e` does not count. */
  isTested: boolean;
}

export function newShell(process: Process, positional: readonly string[]): ShellState {
  return {
    name: process.argv[0] ?? 'sh',
    system: process.system,
    values: new Map(process.env),
    exported: new Set(process.env.keys()),
    functions: new Map(),
    traps: new Map(),
    signals: [],
    jobs: [],
    options: new Set(),
    readers: new WeakMap(),
    positional,
    cwd: process.cwd,
    status: 0,
    turns: 0,
    isTested: false,
  };
}

/** What the shell does in brackets changes nothing outside of them. */
export function subshell(state: ShellState): ShellState {
  return {
    ...state,
    values: new Map(state.values),
    exported: new Set(state.exported),
    functions: new Map(state.functions),
    options: new Set(state.options),
    traps: new Map(),
    signals: [],
    jobs: [],
  };
}

/** Leaves loops, or a function. */
export class ControlFlow extends Error {
  readonly kind: 'break' | 'continue' | 'return';
  /** How many loops. */
  readonly depth: number;
  constructor(kind: ControlFlow['kind'], depth = 1) {
    super(kind);
    this.kind = kind;
    this.depth = depth;
  }
}
