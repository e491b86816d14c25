import { Exit, type Input, type Process, type System } from '../process.ts';
import type { LineReader } from './pipe.ts';
import type { Command } from './syntax.ts';

/** A command's standard streams. */
export type Streams = Pick<Process, 'input' | 'out' | 'err'>;

/** A background job. */
export interface Job {
  /** The number in `%1`. */
  readonly id: number;
  readonly pid: number;
  readonly source: string;
  readonly done: Promise<number>;
  isRunning: boolean;
  kill(): void;
}

export interface ShellState {
  readonly name: string;
  /** The system for foreground commands. Its `killed` signal also aborts on Ctrl-C. */
  system: System;
  /** The system that the shell was started in. Background jobs use it, so that they survive Ctrl-C. */
  readonly rootSystem: System;
  readonly variables: Map<string, string>;
  readonly exported: Set<string>;
  readonly functions: Map<string, Command>;
  readonly aliases: Map<string, string>;
  /** Trap actions by signal name, without `SIG`. `EXIT` runs when the shell exits. */
  readonly traps: Map<string, string>;
  /** Signals that arrived during the current command. */
  readonly pendingSignals: string[];
  readonly jobs: Job[];
  /** The enabled options of `set`: `e`, `u`, `x` and `pipefail`. */
  readonly options: Set<string>;
  /** The lines that `read` has buffered for each input. */
  readonly readers: WeakMap<Input, LineReader>;
  /** The values that `local` has shadowed in the current function. Undefined outside of a function. */
  shadowed: Map<string, string | undefined> | undefined;
  positional: readonly string[];
  cwd: string;
  status: number;
  /** Loop iterations since the shell last yielded. */
  iterations: number;
  /** Whether the current command is a condition, whose failure does not trigger `set -e`. */
  isCondition: boolean;
}

export function newShell(
  { argv, env, cwd, system }: Pick<Process, 'argv' | 'env' | 'cwd' | 'system'>,
  positional: readonly string[] = [],
): ShellState {
  return {
    name: argv[0] ?? 'sh',
    system,
    rootSystem: system,
    variables: new Map(env),
    exported: new Set(env.keys()),
    functions: new Map(),
    aliases: new Map(),
    traps: new Map(),
    pendingSignals: [],
    jobs: [],
    options: new Set(),
    readers: new WeakMap(),
    shadowed: undefined,
    positional,
    cwd,
    status: 0,
    iterations: 0,
    isCondition: false,
  };
}

/** Copies the state for a subshell, whose changes do not affect its parent. */
export function subshell(state: ShellState): ShellState {
  return {
    ...state,
    variables: new Map(state.variables),
    exported: new Set(state.exported),
    functions: new Map(state.functions),
    aliases: new Map(state.aliases),
    options: new Set(state.options),
    shadowed: state.shadowed && new Map(),
    traps: new Map(),
    pendingSignals: [],
    jobs: [],
  };
}

/** Returns the exported variables. */
export const environmentOf = ({ variables, exported }: ShellState): Map<string, string> =>
  new Map([...variables].filter(([name]) => exported.has(name)));

/** Thrown by `break`, `continue` and `return`. */
export class ControlFlow extends Error {
  readonly kind: 'break' | 'continue' | 'return';
  /** The number of enclosing loops to leave. */
  readonly depth: number;
  constructor(kind: ControlFlow['kind'], depth = 1) {
    super(kind);
    this.kind = kind;
    this.depth = depth;
  }
}

/** Thrown after an error that exits a script, but only returns an interactive shell to its prompt. */
export class ScriptAbort extends Exit {
  constructor() {
    super(2);
  }
}
