import { metadataOf } from '../../../../pkg/api/meta/accessors.ts';
import { canBeStored, chooseEncoding, chooseSubject, editable, keepsIdentity } from '../generate/subjects.ts';
import { walk } from '../generate/walk.ts';
import type { Part } from '../part.ts';
import { caseName, post } from '../step.ts';

/** The fields that each subresource is for. */
const subresourceFields: Readonly<Record<string, RegExp>> = {
  status: /^status/,
  approval: /^status/,
  resize: /resources|resizePolicy/,
  ephemeralcontainers: /^spec.ephemeral/,
  finalize: /^spec/,
};

/** Mutates a valid object of a built-in kind in dry runs: as a new object, and then as an update of each part. */
export const objects: Part = {
  name: 'objects',
  share: 48,
  concurrency: 24,
  attemptsMax: 30,
  async generate(context) {
    const { dice, send } = context;
    const { kind, seed, collection, item } = chooseSubject(context, (each) => each.kind !== 'SelfSubjectRulesReview');
    const { schema } = kind;
    const encoding = chooseEncoding(dice);
    const body = await walk(context, {
      schema,
      start: seed,
      request: { ...encoding, method: 'POST', path: `${collection}?dryRun=All` },
      length: 25,
      isAllowed: (path) => !path.startsWith('status') || dice.chance(0.1),
    });
    if (!canBeStored(kind) || metadataOf(body)['name'] !== caseName) return;
    const created = await send({ ...encoding, ...post(collection, body) });
    if (!created.isAccepted) return;
    for (const name of ['', ...kind.subresources.filter((each) => each in subresourceFields)]) {
      const fields = subresourceFields[name] ?? /^(?!status)/;
      await walk(context, {
        schema,
        start: editable(created.body()),
        request: { ...encoding, method: 'PUT', path: `${item}${name && '/'}${name}?dryRun=All` },
        length: 12,
        isAllowed: (path) => keepsIdentity(path) && (fields.test(path) || dice.chance(0.03)),
      });
    }
  },
};
