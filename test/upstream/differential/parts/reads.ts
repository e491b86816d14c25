import { at } from '../../../../pkg/api/behavior.ts';
import type { JsonObject } from '../../../../pkg/base/json.ts';
import { continueToken, firstVersion, storedVersion } from '../chosen-values.ts';
import { protobufType } from '../encodings.ts';
import type { Dice } from '../generate/dice.ts';
import { canBeStored, chooseSubject } from '../generate/subjects.ts';
import { tableType } from '../generate/writes.ts';
import type { Part } from '../part.ts';
import { caseName, mergePatch, post, type Step } from '../step.ts';

const labelTerms = [
  ...'a !a a=x a==y a!=x a= n>1 n<2 n>x a/b=x a=x=y !a=x -a'.split(' '),
  ...['a in (x,y)', 'a notin (x)', 'a in ()', 'a in (x,)', ' a = x ', 'a in x', ''],
];
const fieldNames = `metadata.name metadata.namespace spec.nodeName status.phase type spec.type spec.clusterIP reason
  status.replicas status.successful involvedObject.kind regarding.kind spec.signerName spec.unschedulable spec.driver
  spec.restartPolicy spec.hostNetwork spec.serviceAccountName source other`.split(/\s+/);
const fieldValues = ['', `${caseName}-1`, 'plain', 'Pending', 'Opaque', 'Always', 'false', '0', 'default', 'a\\,b'];
const types = [protobufType, tableType, 'application/json;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io'];

const labelsOf = (dice: Dice): JsonObject => dice.some({ a: dice.pick(['x', 'y', '']), n: dice.pick(['1', '2']) }, 0.6);

/** The first label confines a request to the objects of its case. */
function selectors(dice: Dice): string {
  const labels = [`case=${caseName}`, ...dice.list([0, 1, 1, 2], () => dice.pick(labelTerms))];
  const field = (): string => dice.pick(dice.chance(0.5) ? fieldNames.slice(0, 2) : fieldNames);
  const fields = dice.list(
    [0, 0, 1, 2],
    () => `${field()}${dice.pick(['=', '==', '!=', '!='])}${dice.pick(fieldValues)}`,
  );
  return new URLSearchParams({ labelSelector: labels.join(), fieldSelector: fields.join() }).toString();
}

function listOptions(dice: Dice): string {
  const options = [
    ['limit=1', 'limit=2', 'limit=-1', 'limit=x'],
    [`resourceVersion=${storedVersion}`, 'resourceVersion=', 'resourceVersion=x'],
    ['resourceVersionMatch=Exact', 'resourceVersionMatch=NotOlderThan', 'resourceVersionMatch=x'],
    ['includeObject=None', 'includeObject=Object', 'includeObject=x', 'sendInitialEvents=true', 'continue=x'],
  ];
  return options.map((choices) => (dice.chance(0.2) ? `&${dice.pick(choices)}` : '')).join('');
}

/** Lists, watches and deletes a few objects of one kind, with selectors and pages, in each representation. */
export const reads: Part = {
  name: 'reads',
  share: 4,
  concurrency: 16,
  attemptsMax: 2,
  async generate(context) {
    const { dice, send } = context;
    const { seed, collection, item } = chooseSubject(context, (kind) => canBeStored(kind) && kind.kind !== 'Namespace');
    const get = (query: string): Step => ({
      method: 'GET',
      path: `${collection}?${query}`,
      accept: dice.chance(0.5) ? undefined : dice.pick(types),
    });
    for (const index of [0, 1, 2, 3]) {
      const metadata = { name: `${caseName}-${index}`, labels: { case: caseName, ...labelsOf(dice) } };
      if (!(await send(post(collection, { ...seed, metadata }))).isAccepted) return;
    }
    for (let count = 0; count < 16; count++) await send(get(`${selectors(dice)}${listOptions(dice)}`));
    const pages = `labelSelector=case%3D${caseName}&limit=${dice.pick([1, 3])}`;
    const first = await send(get(pages));
    if (at(first.body(), 'metadata', 'continue') !== undefined) await send(get(`${pages}&continue=${continueToken}`));
    // Each patch changes its object, because upstream also has an event for some updates that change nothing.
    const changes = [0, 1, 2].map((index) =>
      mergePatch(`${item}-${index}`, { metadata: { labels: { changed: 'yes', a: null, ...labelsOf(dice) } } }),
    );
    for (const step of changes) await send(step);
    await send({ method: 'DELETE', path: `${collection}?${selectors(dice)}` });
    for (const accept of [undefined, dice.pick([protobufType, tableType])])
      await send({ ...get(`${selectors(dice)}&watch=true&timeoutSeconds=1&resourceVersion=${firstVersion}`), accept });
  },
};
