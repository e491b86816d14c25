import type { Model } from '../model/model.ts';
import type { Problem } from '../model/problems.ts';

let find: (model: Model) => readonly Problem[] = () => [];

/** Resolves once troubles can be found: their sentences are a third of the page, and its first picture comes without them. */
export const problemsLoaded: Promise<void> = import('../model/problems.ts').then(({ problemsOf }) => {
  find = problemsOf;
});

export const findProblemsIfLoaded = (model: Model): readonly Problem[] => find(model);
