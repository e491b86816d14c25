import { packageRules } from '../../pkg/layers.ts';
import { componentOf, exportsOf, isGenerated, isTest, packageOf, type SourceFile } from './source-tree.ts';

/** Every directory in `cmd` exports these names. */
const commandExports = new Set(['main', 'optionRows', 'acceptedFlags']);
/** In these files, each constant is named after the kind or the command that it describes. */
const tables =
  /^pkg\/(api\/kinds\/|client\/resources\.ts|kubectl\/describe\/|kubectl\/verbs\/|dashboard\/lessons\/topics\/)/;

/** UI components (`.tsx`) are named after the model that they render, so they are not counted. */
const isCounted = (file: string, form: string, name: string): boolean =>
  !file.endsWith('.tsx') &&
  !(form === 'const' && tables.test(file)) &&
  !(file.startsWith('cmd/') && commandExports.has(name));

const uses = (file: string, other: string): boolean =>
  packageRules[packageOf(file) ?? '']?.uses.includes(packageOf(other) ?? '') === true;

/** Reports whether two files belong to one component, or `pkg/layers.ts` lets one import the other. */
const areRelated = (one: string, other: string): boolean =>
  componentOf(one) === componentOf(other) || uses(one, other) || uses(other, one);

/** Returns the names that several related files export, with those files. */
export function duplicateNames(sources: readonly SourceFile[]): ReadonlyMap<string, readonly string[]> {
  const places = new Map<string, Set<string>>();
  for (const source of sources.filter(({ file }) => !isGenerated(file) && !isTest(file)))
    for (const { form, name } of exportsOf(source))
      if (isCounted(source.file, form, name)) places.set(name, (places.get(name) ?? new Set()).add(source.file));
  return new Map(
    [...places]
      .map(([name, files]): [string, readonly string[]] => [name, [...files]])
      .map(([name, files]): [string, readonly string[]] => [
        name,
        files.filter((file) => files.some((other) => other !== file && areRelated(file, other))),
      ])
      .filter(([, files]) => files.length > 0),
  );
}
