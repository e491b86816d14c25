import { type FaultyRun, never } from '../../base/testing/faulty-run.ts';
import type { RunProgram } from '../iptables.ts';

const looks = /^(-C|-S|-L.*|-t|list|show)$/;

/** Programs that only show something: `iptables -t nat -A` has a table, too, and changes it. */
function isLook(program: string, args: readonly string[], input: string): boolean {
  if (program.endsWith('-save') || /^route get /.test(input)) return true;
  const words = program.startsWith('nft') ? args : args.filter((word) => word !== '-t');
  return words.some((word) => looks.test(word));
}

/**
 * Programs that count as writes and reads of the process that runs them. Those that cannot look, for instance because
 * others hold the lock, end with 4 as iptables does.
 */
export function mortalRun(run: RunProgram, life: FaultyRun): RunProgram {
  return async (program, args, input) => {
    if (!isLook(program, args, input)) return life.write() ? run(program, args, input) : never;
    if (life.wasKilled) return never;
    return life.read()
      ? run(program, args, input)
      : { code: 4, stdout: '', stderr: 'Resource temporarily unavailable' };
  };
}
