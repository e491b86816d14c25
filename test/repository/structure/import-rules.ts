import { layersOfComponents, packageRules, stacks, wiring } from '../../../pkg/layers.ts';
import { isTest, packageOf, type SourceFile } from './source-tree.ts';

/** Each add-on, library and tool is a component of its own. */
function componentDirectory(file: string): string {
  return /^pkg\/(addons|libraries|tools)\/[^/]+|^pkg\/[^/]+/.exec(file)?.[0] ?? file;
}

/** Whether a package imports one that is above it in its stack. The stack's own directory is above the first. */
function goesUp(from: string, to: string): boolean {
  const owner = Object.keys(stacks).findLast((name) => `${from}/`.startsWith(`${name}/`));
  if (owner === undefined || !`${to}/`.startsWith(`${owner}/`)) return false;
  const position = (name: string): number => stacks[owner]?.indexOf(name.slice(owner.length + 1)) ?? -1;
  return position(to) < position(from);
}

/** Returns the rule of pkg/layers.ts that an import breaks, or undefined if it is allowed. */
export function brokenRule(file: string, target: string): string | undefined {
  const from = packageOf(file) ?? '';
  const to = packageOf(target);
  // This is a data file, such as package.json.
  if (to === undefined) return undefined;
  const importer = packageRules[from];
  const imported = packageRules[to];
  if (importer === undefined || imported === undefined) return 'the file belongs to no package';
  const isSameComponent = componentDirectory(file) === componentDirectory(target);
  if (imported.layer > importer.layer) return `layer ${importer.layer} is below layer ${imported.layer}`;
  const isIntendedUser = imported.onlyFor?.some((user) => file.startsWith(`${user}/`)) ?? true;
  if (from !== to && importer.layer <= 3 && !isIntendedUser) return `${to} is only for ${imported.onlyFor?.join(', ')}`;
  if (imported.layer < importer.layer) return undefined;
  if (isSameComponent) return goesUp(from, to) ? `${from} is below ${to}` : undefined;
  return layersOfComponents.includes(importer.layer) ? 'components do not import each other' : undefined;
}

/** Returns the packages that each package imports. A wiring file may import packages that build on its own. */
export function packageImports(sources: readonly SourceFile[]): ReadonlyMap<string, ReadonlySet<string>> {
  const graph = new Map<string, Set<string>>();
  for (const { file, imports } of sources) {
    const from = packageOf(file);
    if (from === undefined || isTest(file) || wiring.includes(file)) continue;
    const targets = imports.map((target) => packageOf(target) ?? from).filter((to) => to !== from);
    graph.set(from, new Set([...(graph.get(from) ?? []), ...targets]));
  }
  return graph;
}
