import { OptionError } from '../../base/options.ts';
import type { Phase } from '../phases/phase.ts';

/** Resolves `certs apiserver` to certs/apiserver and `certs all` to certs. Also returns the remaining arguments. */
export function phaseOf<C>(
  phases: readonly Phase<C>[],
  words: readonly string[],
  command: string,
): { readonly path: string; readonly rest: readonly string[] } {
  const [first, second] = words;
  const names = (rows: readonly Phase<C>[]): string => rows.map(({ name }) => name).join(', ');
  if (first === undefined)
    throw new OptionError(
      `missing subcommand; "phase" is not meant to be run on its own; valid subcommands: ${names(phases)}`,
    );
  const phase = phases.find(({ name }) => name === first);
  if (phase === undefined)
    throw new OptionError(`invalid subcommand: "${first}"; valid subcommands of "${command}": ${names(phases)}`);
  if (phase.phases === undefined) return { path: first, rest: words.slice(1) };
  if (second === undefined)
    throw new OptionError(
      `missing subcommand; "${first}" is not meant to be run on its own; valid subcommands: all, ${names(phase.phases)}`,
    );
  if (second === 'all') return { path: first, rest: words.slice(2) };
  if (!phase.phases.some(({ name }) => name === second))
    throw new OptionError(
      `invalid subcommand: "${second}"; valid subcommands of "${command} ${first}": all, ${names(phase.phases)}`,
    );
  return { path: `${first}/${second}`, rest: words.slice(2) };
}
