import type { ContainerRuntime } from '../contracts/container-runtime.ts';
import { MemoryRuntime } from './memory-runtime.ts';

export interface RuntimeCall {
  readonly name: keyof ContainerRuntime;
  readonly args: readonly unknown[];
  /** Makes the call. */
  readonly proceed: () => Promise<unknown>;
}

/** The methods that a test calls, or that return no promise. */
const controls = new Set(['constructor', 'close', 'exit', 'loseSandboxes', 'named', 'running', 'takeCalls']);

/** Passes every call of the runtime through `intercept`, which can count it, delay it or make it fail. */
export function interceptRuntime(runtime: MemoryRuntime, intercept: (call: RuntimeCall) => Promise<unknown>): void {
  const names = Object.getOwnPropertyNames(MemoryRuntime.prototype).filter((name) => !controls.has(name));
  for (const name of names as (keyof ContainerRuntime)[]) {
    const call = runtime[name].bind(runtime) as (...args: unknown[]) => Promise<unknown>;
    Object.assign(runtime, { [name]: (...args: unknown[]) => intercept({ name, args, proceed: () => call(...args) }) });
  }
}
