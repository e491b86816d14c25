import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';

import { bundledBinary } from '../../pkg/base/testing/bundled-binary.ts';

/** For tests: the program `coxswain`. */
export const coxswain = (): string => bundledBinary('coxswain');

export interface StartedProcess {
  readonly child: ChildProcess;
  readonly ready: { readonly url: string; readonly kubeconfig: string; readonly pid: number };
  /** Everything it has printed to stderr. */
  errors(): string;
}

const living = new Set<ChildProcess>();

/** Starts `coxswain control-plane` and resolves when it prints that it is ready. */
export async function startProcess(...flags: readonly string[]): Promise<StartedProcess> {
  const child = spawn(process.execPath, [coxswain(), 'control-plane', '--output=json', ...flags]);
  living.add(child);
  let errors = '';
  child.stderr.on('data', (chunk: Buffer) => (errors += chunk.toString()));
  const ended = once(child, 'close').then(() => {
    living.delete(child);
    throw new Error(`it ended with ${String(child.exitCode)}: ${errors}`);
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

/** For afterEach: a test that fails leaves no program behind. */
export function killProcesses(): void {
  for (const child of living) child.kill('SIGKILL');
}
