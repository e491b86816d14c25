import { describeWrite, type Write } from '../run/activity.ts';
import type { RunResult } from '../run/run.ts';
import type { Naming } from '../state/naming.ts';
import type { Finding } from './finding.ts';

/** Compares the operator's writes in the step at which a run differed with those of the reference run. */
export function writeDifferences(
  reference: RunResult,
  run: RunResult,
  naming: Naming,
): Pick<Finding, 'missingWrites' | 'extraWrites'> {
  const writesOf = ({ activity }: RunResult): readonly Write[] =>
    activity.writes
      .filter(({ step }) => step === run.step)
      .map((write) => ({ ...write, id: naming.normalize(write.id) }));
  const isAffected = ({ id }: Write): number => Number(run.differences.some(({ object }) => object === id));
  /** Returns the writes of `these` that have no counterpart in `those`, starting with the objects that differ. */
  const unmatched = (these: readonly Write[], those: readonly Write[]): readonly string[] => {
    const lines = these
      .toSorted((a, b) => isAffected(b) - isAffected(a))
      .flatMap((write) => {
        const similar = (all: readonly Write[]): readonly Write[] =>
          all.filter(({ id, effect }) => id === write.id && effect === write.effect);
        if (write.effect !== 'update')
          return similar(those).length < similar(these).length ? [describeWrite(write, [])] : [];
        const fields = write.fields.filter((field) => !similar(those).some(({ changes }) => changes.has(field)));
        return fields.length === 0 ? [] : [describeWrite(write, fields)];
      });
    return [...new Set(lines)];
  };
  const [expected, actual] = [writesOf(reference), writesOf(run)];
  return {
    missingWrites: unmatched(expected, actual),
    extraWrites: unmatched(
      actual.filter(({ effect }) => effect !== 'update'),
      expected,
    ),
  };
}
