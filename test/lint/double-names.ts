import { rooms } from '../../pkg/layers.ts';
import { exportsOf, isGenerated, isTest, roomOf, type SourceFile } from './source-tree.ts';

/** What every program has, under the same name in each folder of `cmd`. */
const ofEachProgram = new Set(['main', 'optionRows', 'acceptedFlags']);
/** Tables with a row for each kind of object or each command: a constant there is named after its kind or its command. */
const tables =
  /^pkg\/(api\/kinds\/|client\/resources\.ts|kubectl\/describe\/|kubectl\/verbs\/|dashboard\/lessons\/topics\/)/;

/** A part of a page (`.tsx`) is named after what it shows. */
const isCounted = (file: string, form: string, name: string): boolean =>
  !file.endsWith('.tsx') &&
  !(form === 'const' && tables.test(file)) &&
  !(file.startsWith('cmd/') && ofEachProgram.has(name));

const uses = (file: string, other: string): boolean =>
  rooms[roomOf(file) ?? '']?.uses.includes(roomOf(other) ?? '') === true;
const houseOf = (file: string): string => file.split('/').slice(0, 2).join('/');

/**
 * Whether somebody who reads one file may meet the other: in the same folder of `pkg` or `cmd`, or by an import that
 * `pkg/layers.ts` allows. DNS and devices both have a `Place`; nobody takes one for the other.
 */
const meet = (one: string, other: string): boolean =>
  houseOf(one) === houseOf(other) || uses(one, other) || uses(other, one);

/** Names that several files export although a reader may meet two of them, with these files. */
export function doubleNames(sources: readonly SourceFile[]): ReadonlyMap<string, readonly string[]> {
  const places = new Map<string, Set<string>>();
  for (const source of sources.filter(({ file }) => !isGenerated(file) && !isTest(file)))
    for (const { form, name } of exportsOf(source))
      if (isCounted(source.file, form, name)) places.set(name, (places.get(name) ?? new Set()).add(source.file));
  return new Map(
    [...places]
      .map(([name, files]): [string, readonly string[]] => [name, [...files]])
      .map(([name, files]): [string, readonly string[]] => [
        name,
        files.filter((file) => files.some((other) => other !== file && meet(file, other))),
      ])
      .filter(([, files]) => files.length > 0),
  );
}
