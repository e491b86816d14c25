import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';

import { bundledBinary } from '../../../pkg/base/testing/bundled-binary.ts';

/** Returns the path of the bundled `coxswain` command, for tests. */
export const coxswain = (): string => bundledBinary('coxswain');

export interface StartedProcess {
  readonly child: ChildProcess;
  readonly ready: { readonly url: string; readonly kubeconfig: string; readonly pid: number };
  /** Returns the stderr output so far. */
  errors(): string;
}

const children = new Set<ChildProcess>();

/** Starts `coxswain control-plane` and resolves when it prints that it is ready. */
export async function startProcess(...flags: readonly string[]): Promise<StartedProcess> {
  const child = spawn(process.execPath, [coxswain(), 'control-plane', '--output=json', ...flags]);
  children.add(child);
  let errors = '';
  child.stderr.on('data', (chunk: Buffer) => (errors += chunk.toString()));
  const ended = once(child, 'close').then(() => {
    children.delete(child);
    throw new Error(`the control plane exited with code ${String(child.exitCode)}: ${errors}`);
  });
  ended.catch(() => undefined);
  const [line] = (await Promise.race([once(child.stdout, 'data'), ended])) as [Buffer];
  return { child, ready: JSON.parse(line.toString()) as StartedProcess['ready'], errors: () => errors };
}

/** Sends SIGTERM and resolves to the exit code. */
export async function stopProcess({ child }: StartedProcess): Promise<number | null> {
  if (child.exitCode !== null) return child.exitCode;
  child.kill('SIGTERM');
  const [code] = (await once(child, 'close')) as [number | null];
  return code;
}

/** Kills the processes that a failed test left running. Call it in afterEach. */
export function killProcesses(): void {
  for (const child of children) child.kill('SIGKILL');
}
