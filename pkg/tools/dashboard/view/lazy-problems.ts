import type { Model } from '../../diagnosis/model/model.ts';
import type { DiagnosisOptions, Problem } from '../../diagnosis/problems.ts';
import type { Connection } from '../source/connection.ts';

let find: (model: Model, options: DiagnosisOptions) => readonly Problem[] = () => [];

/**
 * Resolves when the problem rules have loaded. They are a separate chunk, which loads while the cluster is being
 * listed.
 */
export const problemsLoaded: Promise<void> = import('../../diagnosis/problems.ts').then(({ problemsOf }) => {
  find = problemsOf;
});

export const findProblemsIfLoaded = (model: Model, options: DiagnosisOptions): readonly Problem[] =>
  find(model, options);

/** Some rules depend on elapsed time, so they run this often even if the cluster does not change. */
export const diagnosisPeriodMs = 5000;

/** Tells the rules the time, and which parts of the cluster the user cannot see. */
export function diagnosisOptions(
  { forbidden, namespace }: Connection,
  now: number,
  unlisted: readonly string[] = [],
): DiagnosisOptions {
  return { now, unlisted: new Set([...forbidden, ...unlisted]), isPartial: namespace !== undefined };
}
