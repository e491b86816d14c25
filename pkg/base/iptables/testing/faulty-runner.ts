import { type FaultyRun, never } from '../../testing/faulty-run.ts';
import type { CommandRunner } from '../iptables.ts';

const looks = /^(-C|-S|-L.*|-t|list|show)$/;

/** Reports whether a command is read-only. `-t nat` alone does not tell, since `iptables -t nat -A` also has it. */
function isLook(command: string, args: readonly string[], input: string): boolean {
  if (command.endsWith('-save') || /^route get /.test(input)) return true;
  const words = command.startsWith('nft') ? args : args.filter((word) => word !== '-t');
  return words.some((word) => looks.test(word));
}

/** Counts commands as reads and writes of the run. A failed read exits with 4, as iptables does on lock contention. */
export function faultyRunner(run: CommandRunner, faultyRun: FaultyRun): CommandRunner {
  return async (command, args, input) => {
    if (!isLook(command, args, input)) return faultyRun.write() ? run(command, args, input) : never;
    if (faultyRun.wasKilled) return never;
    return faultyRun.read()
      ? run(command, args, input)
      : { code: 4, stdout: '', stderr: 'Resource temporarily unavailable' };
  };
}
