import { runtimeImports } from './runtime-imports.ts';
import { isGenerated, type SourceFile } from './source-tree.ts';
import { isOptional } from './optional-packages.ts';

/** `coxswain` dispatches to every command. The other entries run several components in one process. */
const all = 'coxswain';
const combined = [all, 'single-node', 'control-plane', 'envtest-assets', 'what-if', 'check-operator'];
const optionalComponents = ['cri-docker', 'vpa'];

const linesIn = ({ text }: SourceFile): number => text.split('\n').length - 1;

export interface Size {
  readonly lines: number;
  /** Lines without optional packages. Absent if the component itself is optional. */
  readonly core?: number;
}

export interface Sizes {
  /** Sorted by size, largest first. */
  readonly components: ReadonlyMap<string, Size>;
  /** The total, with shared files counted once. */
  readonly together: Size;
  /** Tests, test support code and the generator. */
  readonly rest: number;
}

/** Counts source lines, including comments. Generated code and npm packages are excluded. */
export function sourceSizes(sources: readonly SourceFile[]): Sizes {
  const written = new Map(sources.filter(({ file }) => !isGenerated(file)).map((source) => [source.file, source]));
  const linesOf = (component: string, isSkipped: (file: string) => boolean): number => {
    // Iterating a Set also visits the entries that are added on the way.
    const reached = new Set([`cmd/${component}/main.ts`]);
    let lines = 0;
    for (const file of reached) {
      const source = written.get(file);
      if (source === undefined) continue;
      lines += linesIn(source);
      for (const next of runtimeImports(source)) if (!isSkipped(next)) reached.add(next);
    }
    return lines;
  };
  const isOptionalComponent = (component: string): boolean => optionalComponents.includes(component);
  const sizeOf = (component: string): Size => ({
    lines: linesOf(component, () => false),
    ...(isOptionalComponent(component) ? {} : { core: linesOf(component, isOptional) }),
  });
  const components = [...written.keys()]
    .flatMap((file) => /^cmd\/([^/]+)\/main\.ts$/.exec(file)?.[1] ?? [])
    .filter((name) => !combined.includes(name));
  const together = sizeOf(all);
  return {
    components: new Map(
      components.map((name) => [name, sizeOf(name)] as const).sort(([, a], [, b]) => b.lines - a.lines),
    ),
    together,
    rest: [...written.values()].reduce((lines, source) => lines + linesIn(source), 0) - together.lines,
  };
}

/** Returns the rows that print-sizes.ts prints. */
export function sizeRows({ components, together, rest }: Sizes): readonly (readonly [name: string, size: Size])[] {
  return [...components, ['all components together', together], ['tests and tools', { lines: rest }]];
}
