import { interfaces, layersOfComponents, packageRules, sharedLibraries, stacks, wiring } from '../../../pkg/layers.ts';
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

/** Returns the package whose interface covers a file. */
function interfaceOwner(file: string): string {
  const owners = [...sharedLibraries, ...Object.keys(interfaces), componentDirectory(file)];
  return owners.filter((name) => file.startsWith(`${name}/`)).toSorted((a, b) => b.length - a.length)[0] ?? file;
}

/** Returns the entry of an interface that an import uses, "private" if there is none, or undefined if it needs none. */
export function interfaceEntry(file: string, target: string): string | undefined {
  const owner = interfaceOwner(target);
  const isExempt = !file.startsWith('pkg/') || !target.startsWith('pkg/') || sharedLibraries.includes(owner);
  if (isExempt || interfaceOwner(file) === owner) return undefined;
  const entries = (interfaces[owner] ?? []).map((name) => `${owner}/${name}`);
  return entries.find((entry) => target === `${entry}.ts` || target.startsWith(`${entry}/`)) ?? 'private';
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
