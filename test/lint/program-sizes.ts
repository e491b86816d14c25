import { rooms } from '../../pkg/layers.ts';
import { runtimeImports } from './runtime-imports.ts';
import { isGenerated, type SourceFile } from './source-tree.ts';
import { isInWing } from './wings.ts';

/** `coxswain` starts all programs by their names, the others several of them in one process. */
const all = 'coxswain';
const combined = [all, 'all-in-one', 'single-node', 'control-plane', 'envtest-assets', 'what-if'];

const linesIn = ({ text }: SourceFile): number => text.split('\n').length - 1;

export interface Size {
  readonly lines: number;
  /** Without wings, and what only they use. Absent where nothing would be left: the program is a wing. */
  readonly core?: number;
}

export interface Sizes {
  /** By program, the largest first. */
  readonly programs: ReadonlyMap<string, Size>;
  /** All programs together, what they share counted once. */
  readonly together: Size;
  /** Tests, the libraries for them, and the generator. */
  readonly rest: number;
}

/** Lines of the project's own sources, comments included: without what is generated, and without packages. */
export function sourceSizes(sources: readonly SourceFile[]): Sizes {
  const written = new Map(sources.filter(({ file }) => !isGenerated(file)).map((source) => [source.file, source]));
  const linesOf = (program: string, isSkipped: (file: string) => boolean): number => {
    // A set that grows while it is walked: each file once.
    const reached = new Set([`cmd/${program}/main.ts`]);
    let lines = 0;
    for (const file of reached) {
      const source = written.get(file);
      if (source === undefined) continue;
      lines += linesIn(source);
      for (const next of runtimeImports(source)) if (!isSkipped(next)) reached.add(next);
    }
    return lines;
  };
  const isWing = (program: string): boolean => rooms[`pkg/${program}`]?.wing !== undefined;
  const sizeOf = (program: string): Size => ({
    lines: linesOf(program, () => false),
    ...(isWing(program) ? {} : { core: linesOf(program, isInWing) }),
  });
  const programs = [...written.keys()]
    .flatMap((file) => /^cmd\/([^/]+)\/main\.ts$/.exec(file)?.[1] ?? [])
    .filter((name) => !combined.includes(name));
  const together = sizeOf(all);
  return {
    programs: new Map(programs.map((name) => [name, sizeOf(name)] as const).sort(([, a], [, b]) => b.lines - a.lines)),
    together,
    rest: [...written.values()].reduce((lines, source) => lines + linesIn(source), 0) - together.lines,
  };
}

/** The rows of the table in pkg/README.md. */
export function sizeRows({ programs, together, rest }: Sizes): readonly (readonly [name: string, size: Size])[] {
  return [...programs, ['all programs together', together], ['tests and tools', { lines: rest }]];
}
