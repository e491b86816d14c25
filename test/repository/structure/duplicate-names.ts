import { packageRules } from '../../../pkg/layers.ts';
import { packageImports } from './import-rules.ts';
import { componentOf, exportsOf, isGenerated, isTest, packageOf, type SourceFile } from './source-tree.ts';

/** Every directory in `cmd` exports these names. */
const commandExports = new Set(['main', 'optionRows', 'acceptedFlags']);
/** In these files, each constant is named after the kind or the command that it describes. */
const tables =
  /^pkg\/(api\/kinds\/|client\/resources\.ts|kubectl\/describe\/|kubectl\/verbs\/|tools\/dashboard\/lessons\/topics\/)/;

/** UI components (`.tsx`) are named after the model that they render, so they are not counted. */
const isCounted = (file: string, form: string, name: string): boolean =>
  !file.endsWith('.tsx') &&
  !(form === 'const' && tables.test(file)) &&
  !(file.startsWith('cmd/') && commandExports.has(name));

/**
 * Returns the names that several related files export, with those files. Files are related if they belong to one
 * component, or if the package of one imports that of the other. Above layer 3, only the component counts.
 */
export function duplicateNames(sources: readonly SourceFile[]): ReadonlyMap<string, readonly string[]> {
  const graph = packageImports(sources);
  const uses = (file: string, other: string): boolean => {
    const from = packageOf(file) ?? '';
    return (packageRules[from]?.layer ?? 0) <= 3 && graph.get(from)?.has(packageOf(other) ?? '') === true;
  };
  const areRelated = (file: string, other: string): boolean =>
    componentOf(file) === componentOf(other) || uses(file, other) || uses(other, file);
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
