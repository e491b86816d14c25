import { layersOfComponents, packageRules, stacks, wiring } from '../../../pkg/layers.ts';
import { isTest, packageOf, type SourceFile } from './source-tree.ts';

/** Each add-on is a component of its own. */
function componentDirectory(file: string): string {
  return /^pkg\/addons\/[^/]+|^pkg\/[^/]+/.exec(file)?.[0] ?? file;
}

/** Returns the place of a package in its component's stack. The component's own directory is above the first. */
function stackPosition(component: string, name: string): number {
  return stacks[component]?.indexOf(name.slice(component.length + 1)) ?? -1;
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
  const component = componentDirectory(file);
  const isSameComponent = component === componentDirectory(target);
  if (imported.layer > importer.layer) return `layer ${importer.layer} is below layer ${imported.layer}`;
  const isIntendedUser = imported.onlyFor?.some((user) => file.startsWith(`${user}/`)) ?? true;
  if (from !== to && importer.layer <= 3 && !isIntendedUser) return `${to} is only for ${imported.onlyFor?.join(', ')}`;
  if (isSameComponent) {
    const goesUp = stackPosition(component, to) < stackPosition(component, from);
    return goesUp ? `${from} is below ${to}` : undefined;
  }
  const areComponents = imported.layer === importer.layer && layersOfComponents.includes(importer.layer);
  return areComponents ? 'components do not import each other' : undefined;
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
