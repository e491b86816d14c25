import type { Model } from '../model/model.ts';
import type { Trouble } from '../model/problems.ts';

let find: (model: Model) => readonly Trouble[] = () => [];

/** Resolves once troubles can be found: their sentences are a third of the page, and its first picture comes without them. */
export const troublesLoaded: Promise<void> = import('../model/problems.ts').then(({ troublesOf }) => {
  find = troublesOf;
});

export const lateTroubles = (model: Model): readonly Trouble[] => find(model);
