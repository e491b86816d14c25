import { canBeStored, chooseEncoding, chooseSubject } from '../generate/subjects.ts';
import { Writes } from '../generate/writes.ts';
import type { Part } from '../part.ts';

/** Creates, updates, patches, applies and deletes an object of a built-in kind. */
export const sequences: Part = {
  name: 'sequences',
  share: 27,
  concurrency: 24,
  attemptsMax: 25,
  generate: (context) =>
    new Writes(context, chooseSubject(context, canBeStored), chooseEncoding(context.dice)).send(30),
};
