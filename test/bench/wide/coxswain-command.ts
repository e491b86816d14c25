import path from 'node:path';
import { must } from '../../../pkg/base/assert.ts';
import { mustRun } from '../../../pkg/cluster/host/run-command.ts';
import type { SideRequest } from './contracts.ts';
import { run, type Command } from './programs.ts';

/** The CLI of one built checkout. Its commands take the cluster of the current context. */
export class CoxswainCommand {
  readonly checkout: string;
  readonly driver: SideRequest['driver'];
  constructor(checkout: string, driver: SideRequest['driver']) {
    this.checkout = checkout;
    this.driver = driver;
  }

  get #program(): string {
    return path.join(this.checkout, 'dist/coxswain/start.cjs');
  }

  command(...words: readonly string[]): Command {
    return [process.execPath, this.#program, ...words];
  }

  run(...words: readonly string[]): Promise<string> {
    return run(this.command(...words));
  }

  /** Returns the words that create an offline cluster with one node. `flags` can override that. */
  creation(name: string, ...flags: readonly string[]): readonly string[] {
    return ['create', name, `--driver=${this.driver}`, '--workers=0', '--offline', ...flags];
  }

  /** Runs a command to its end, and returns the seconds after which it reported the end of a phase. */
  async secondsUntil(phase: string, words: readonly string[]): Promise<number> {
    const startMs = performance.now();
    let seconds: number | undefined;
    const onLine = (line: string): void => {
      if (line.includes(`ok ${phase}`)) seconds ??= (performance.now() - startMs) / 1000;
    };
    await mustRun(process.execPath, [this.#program, ...words], { onLine });
    return must(seconds, `the command reports the phase "${phase}"`);
  }

  async deleteAll(): Promise<void> {
    await this.run('delete', '--all', '--force');
  }
}
