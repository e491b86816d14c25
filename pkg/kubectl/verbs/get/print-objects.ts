import type { Call } from '../../command.ts';
import { Failure, flattened, isExpected, throwAll } from '../../failure.ts';
import { collectObjects, type VisitOptions } from '../../objects/read-objects.ts';
import { pathOfFlag } from '../../output/path-of-flag.ts';
import type { Printer } from '../../output/printer.ts';
import { sortedBy } from '../../output/sort-objects.ts';
import { asJson, type KubeObject } from '../../server/object.ts';
import { subresourceOf } from './table-requests.ts';

/** Prints one object, or a List of several, for formats such as `get -o yaml`. */
export async function printObjects(call: Call, printer: () => Promise<Printer>): Promise<void> {
  const { flags, terminal } = call;
  const { objects: found, errors, isSingle } = await collectObjects(call, getOptions(call));
  if (isSingle) throwAll(errors);
  const objects = found.map(({ object }) => object);
  const [first, ...more] = objects;
  const causes = [...flattened(errors)];
  if (first !== undefined || !flags.on('ignore-not-found')) {
    const print = await printer();
    const list = () => ({
      apiVersion: 'v1',
      kind: 'List',
      metadata: { resourceVersion: '' },
      items: inOrder(call, objects),
    });
    try {
      terminal.out(print(isSingle && first !== undefined && more.length === 0 ? first : list()));
    } catch (err) {
      if (!isExpected(err)) throw err;
      causes.push(err);
    }
  }
  throwAll(causes);
}

export function getOptions({ flags }: Call): VisitOptions {
  return {
    kindMeansAll: true,
    allNamespaces: flags.on('all-namespaces'),
    ignoresMissing: flags.on('ignore-not-found'),
    subresource: subresourceOf(flags),
  };
}

function inOrder({ flags }: Call, objects: readonly KubeObject[]): readonly KubeObject[] {
  const by = flags.text('sort-by', '');
  if (by === '' || objects.length === 0) return objects;
  const sorted = sortedBy(objects, pathOfFlag(by), asJson);
  if (sorted === undefined)
    throw new Failure(
      `error: couldn't find any field with path ${JSON.stringify(`{.${by.replace(/^\{?\.?|\}$/g, '')}}`)} in the list of objects`,
    );
  return sorted;
}
