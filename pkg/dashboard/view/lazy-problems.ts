import type { Model } from '../../diagnosis/model/model.ts';
import type { Problem } from '../../diagnosis/problems.ts';

let find: (model: Model) => readonly Problem[] = () => [];

/**
 * Resolves when the problem rules have loaded. They are a separate chunk, which loads while the cluster is being
 * listed.
 */
export const problemsLoaded: Promise<void> = import('../../diagnosis/problems.ts').then(({ problemsOf }) => {
  find = problemsOf;
});

export const findProblemsIfLoaded = (model: Model): readonly Problem[] => find(model);
