import { existsSync, mkdirSync, rmSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { checkResult, mustRun, runCommand } from '../../../pkg/cluster/host/run-command.ts';
import { cli, repository } from '../../support/checkout.ts';

interface DemoClone {
  /** The state directories of the demo's cluster, and of the one from "make fork TO=copy". */
  readonly original: string;
  readonly copy: string;
  readonly make: (...args: readonly string[]) => Promise<string>;
}

export function coxswain(...args: readonly string[]): Promise<string> {
  return mustRun(process.execPath, [cli, ...args]);
}

export function demoCloneAt(clone: string): DemoClone {
  async function make(...args: readonly string[]): Promise<string> {
    // MAKEFLAGS has the variables of the "make test" that runs this file.
    const result = await runCommand('make', ['-C', clone, '--no-print-directory', ...args], { env: { MAKEFLAGS: '' } });
    return checkResult(['make', ...args], result);
  }
  return { original: path.join(clone, '.coxswain'), copy: path.join(clone, 'copy'), make };
}

/** Gives a test file a stand-in for the checkout, whose own cluster belongs to the user. */
export function useDemoClone(name: string): DemoClone {
  const clone = path.join(repository, '.cache', name);
  const { original, copy, make } = demoCloneAt(clone);

  async function removeClone(): Promise<void> {
    for (const stateDirectory of [copy, original].filter(existsSync)) {
      await coxswain('delete', '--purge', `--state-dir=${stateDirectory}`);
    }
    rmSync(clone, { recursive: true, force: true });
  }

  beforeAll(async () => {
    // An interrupted run may have left its clusters.
    await removeClone();
    mkdirSync(clone, { recursive: true });
    for (const entry of ['Makefile', 'package.json', 'package-lock.json', 'deploy', 'dist']) {
      symlinkSync(path.join(repository, entry), path.join(clone, entry));
    }
  });
  afterAll(removeClone);
  return { original, copy, make };
}
