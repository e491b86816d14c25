import { OptionError } from '../../base/options.ts';
import type { Phase } from '../phases/phase.ts';

/** `certs apiserver` is certs/apiserver, `certs all` is certs; what follows the phase is left for the command. */
export function phaseOf<C>(
  phases: readonly Phase<C>[],
  words: readonly string[],
  command: string,
): { readonly path: string; readonly rest: readonly string[] } {
  const [first, second] = words;
  const names = (rows: readonly Phase<C>[]): string => rows.map(({ name }) => name).join(', ');
  if (first === undefined)
    throw new OptionError(`missing subcommand; "phase" is not meant to be run on its own: there are ${names(phases)}`);
  const phase = phases.find(({ name }) => name === first);
  if (phase === undefined) throw new OptionError(`invalid subcommand: "${first}"; "${command}" has ${names(phases)}`);
  if (phase.phases === undefined) return { path: first, rest: words.slice(1) };
  if (second === undefined)
    throw new OptionError(
      `missing subcommand; "${first}" is not meant to be run on its own: there are all, ${names(phase.phases)}`,
    );
  if (second === 'all') return { path: first, rest: words.slice(2) };
  if (!phase.phases.some(({ name }) => name === second))
    throw new OptionError(`invalid subcommand: "${second}"; "${command} ${first}" has all, ${names(phase.phases)}`);
  return { path: `${first}/${second}`, rest: words.slice(2) };
}
