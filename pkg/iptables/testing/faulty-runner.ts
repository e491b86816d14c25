import { type FaultyRun, never } from '../../base/testing/faulty-run.ts';
import type { CommandRunner } from '../iptables.ts';

const looks = /^(-C|-S|-L.*|-t|list|show)$/;

/** Programs that only show something: `iptables -t nat -A` has a table, too, and changes it. */
function isLook(command: string, args: readonly string[], input: string): boolean {
  if (command.endsWith('-save') || /^route get /.test(input)) return true;
  const words = command.startsWith('nft') ? args : args.filter((word) => word !== '-t');
  return words.some((word) => looks.test(word));
}

/**
 * Programs that count as writes and reads of the process that runs them. Those that cannot look, for instance because
 * others hold the lock, end with 4 as iptables does.
 */
export function faultyRunner(run: CommandRunner, faultyRun: FaultyRun): CommandRunner {
  return async (command, args, input) => {
    if (!isLook(command, args, input)) return faultyRun.write() ? run(command, args, input) : never;
    if (faultyRun.wasKilled) return never;
    return faultyRun.read()
      ? run(command, args, input)
      : { code: 4, stdout: '', stderr: 'Resource temporarily unavailable' };
  };
}
