import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { interfaces, packageRules } from '../../../pkg/layers.ts';
import { mentionsHostDirectory } from './host-paths.ts';
import { brokenRule, interfaceEntry, packageImports } from './import-rules.ts';
import { filesWithNode } from './runtime-imports.ts';
import { functionSizes, isGenerated, isTest, listFiles, readSources, packageOf, root } from './source-tree.ts';

const sources = readSources();
/** Tests may be longer than other sources, because they hold tables of cases. */
const fileLinesMax = 600;
const testLinesMax = 900;
/** Counts statements, because the formatter decides how many lines a statement takes. */
const functionStatementsMax = 60;

/** Fails with one line per finding. */
function expectNone(findings: readonly string[]): void {
  expect(findings).toEqual([]);
}

/** Returns the cycles of a graph, each as a path of names. */
function cyclesIn(graph: ReadonlyMap<string, Iterable<string>>): readonly string[] {
  const state = new Map<string, 'open' | 'closed'>();
  const cycles: string[] = [];
  const visit = (name: string, trail: readonly string[]): void => {
    if (state.get(name) === 'closed') return;
    if (state.get(name) === 'open') {
      cycles.push([...trail.slice(trail.indexOf(name)), name].join(' -> '));
      return;
    }
    state.set(name, 'open');
    for (const target of graph.get(name) ?? []) visit(target, [...trail, name]);
    state.set(name, 'closed');
  };
  for (const name of graph.keys()) visit(name, []);
  return cycles;
}

describe('the source tree', () => {
  test('imports follow pkg/layers.ts', () => {
    expectNone(
      sources
        .filter(({ file }) => !isTest(file) && file !== 'pkg/layers.ts')
        .flatMap(({ file, imports }) =>
          imports.flatMap((target) => {
            const rule = brokenRule(file, target);
            return rule === undefined ? [] : [`${file} imports ${target}, but ${rule}`];
          }),
        ),
    );
  });

  test('a package is imported only through its interface, which has no unused entry', () => {
    const imports = sources
      .filter(({ file }) => !isTest(file) && !file.endsWith('.fixture.ts'))
      .flatMap(({ file, imports }) => imports.map((target) => ({ file, target, entry: interfaceEntry(file, target) })));
    const privateImports = imports.filter(({ entry }) => entry === 'private');
    expectNone(privateImports.map(({ file, target }) => `${file} imports ${target}, which is not in pkg/layers.ts`));
    const usedEntries = new Set(imports.map(({ entry }) => entry));
    const entries = Object.entries(interfaces).flatMap(([owner, names]) => names.map((name) => `${owner}/${name}`));
    expectNone(entries.filter((entry) => !usedEntries.has(entry)));
  });

  test('the first level of pkg fits on a screen', () => {
    const entries = readdirSync(path.join(root, 'pkg'), { withFileTypes: true });
    expect(entries.filter((entry) => entry.isDirectory()).length).toBeLessThanOrEqual(20);
  });

  test('files and packages have no import cycles, including type imports', () => {
    // Generated types of different API groups refer to one another, as the API itself does.
    const files = new Map(sources.map(({ file, imports }) => [file, imports]));
    expectNone(cyclesIn(files).filter((cycle) => !cycle.split(' -> ').every(isGenerated)));
    expectNone(cyclesIn(packageImports(sources)));
  });

  test('no file is named util, helper, common or misc', () => {
    const bad = /(^|[/.-])(utils?|helpers?|common|misc)([/.-]|$)/;
    expectNone(
      listFiles(/^(pkg|cmd|test|deploy|proto)\//)
        .filter((file) => bad.test(file))
        .map((file) => `${file}: name it after what it does`),
    );
  });

  test('pure packages use no clock, randomness or process state', () => {
    expectNone(
      sources
        .filter(({ file }) => packageRules[packageOf(file) ?? '']?.pure === true && !isTest(file))
        .flatMap(({ file, text }) =>
          [
            ...text.matchAll(
              /\b(Date\.now|Math\.random|new Date\(\)|setTimeout|setInterval|setImmediate|process\.\w+|performance\.now|queueMicrotask)\b/g,
            ),
          ].map((match) => `${file} uses ${match[0]}: pass the time or the random number in`),
        ),
    );
  });

  test('pure packages import no Node.js module, directly or indirectly', () => {
    const pure = sources
      .map(({ file }) => file)
      .filter((file) => packageRules[packageOf(file) ?? '']?.pure && !isTest(file));
    expectNone(
      [...filesWithNode(sources, pure).values()].map(
        (chain) => `${chain} imports a Node.js module: pass values or functions instead`,
      ),
    );
  });

  test('every package has a README', () => {
    const directories = readdirSync(path.join(root, 'pkg'))
      .map((name) => `pkg/${name}`)
      .filter((directory) => statSync(path.join(root, directory)).isDirectory());
    expectNone(
      directories
        .filter((directory) => !existsSync(path.join(root, directory, 'README.md')))
        .map((directory) => `${directory} has no README.md`),
    );
  });

  test('files and functions stay small', () => {
    expectNone(
      sources
        .filter(({ file }) => !isGenerated(file))
        .flatMap((source) => {
          const lines = source.text.split('\n').length - 1;
          const large = isTest(source.file)
            ? []
            : functionSizes(source).filter((row) => row.statements > functionStatementsMax);
          return [
            ...(lines > (isTest(source.file) ? testLinesMax : fileLinesMax)
              ? [`${source.file} has ${lines} lines: split it`]
              : []),
            ...large.map(
              (row) => `${source.file}:${row.line} ${row.name} has ${row.statements} statements: split it by step`,
            ),
          ];
        }),
    );
  });

  test('only pkg/api/yaml parses YAML', () => {
    // The first bundles the package for the browser; the second edits a kubeconfig and keeps its comments.
    const exceptions = ['pkg/tools/playground/browser/lazy/yaml.ts', 'pkg/cluster/contexts/kubeconfig-text.ts'];
    const mayParse = (file: string): boolean =>
      isTest(file) || /^(test|pkg\/api\/yaml)\//.test(file) || exceptions.includes(file);
    expectNone(
      sources
        .filter(({ file }) => !mayParse(file))
        .filter(({ text }) =>
          /(from |import\(|require\()'(js-)?yaml'/.test(text.replace("import { stringify } from 'yaml'", '')),
        )
        .map(({ file }) => `${file}: read YAML with pkg/api/yaml/read-yaml.ts`),
    );
  });

  test('no default exports, no barrels, no enum', () => {
    expectNone(
      sources
        .filter(({ file }) => !isGenerated(file))
        .flatMap(({ file, text }) => [
          ...(/^export default /m.test(text) && !/^test\/e2e\/cluster\/(set-up|tear-down)\.ts$/.test(file)
            ? [`${file}: name the export`]
            : []),
          ...(/^export \* from /m.test(text) ? [`${file}: import from the file that defines it`] : []),
        ]),
    );
  });

  test.each([
    ['tour.md', 30],
    ['cluster-tour.md', 20],
  ])('each function in docs/development/%s exists', (page, steps) => {
    const tour = readFileSync(path.join(root, 'docs/development', page), 'utf8')
      .split('\n')
      .filter((line) => line.startsWith('- '));
    expect(tour.length).toBeGreaterThan(steps);
    expectNone(
      tour.flatMap((line) => {
        const [, file = '', name = ''] = /^- `([^`]+)`: `([^`]+)`: \S/.exec(line) ?? [];
        const text =
          existsSync(path.join(root, file)) && file !== '' ? readFileSync(path.join(root, file), 'utf8') : undefined;
        if (text === undefined) return [`no such file: ${line}`];
        // Matches a definition: after "function" or "class", or a method at the start of a line.
        const defined = new RegExp(`(function|class) ${name}\\b|^  (async )?${name}(<[^>]*>)?\\(`, 'm').test(text);
        return defined ? [] : [`${file} defines no ${name}: update docs/development/${page}`];
      }),
    );
  });

  test('each function that the request trace links to exists', () => {
    const named = sources.flatMap(({ file, text }) =>
      file.endsWith('.test.ts') ? [] : [...text.matchAll(/'(pkg\/[^'#\s]+\.ts)#(\w+)'/g)],
    );
    expect(named.length).toBeGreaterThan(8);
    expectNone(
      named.flatMap(([step, file = '', name = '']) => {
        const target = path.join(root, file);
        const defined = new RegExp(`function ${name}\\b|^  (async )?#?${name}(<[^>]*>)?\\(`, 'm');
        return existsSync(target) && defined.test(readFileSync(target, 'utf8')) ? [] : [`${step} does not exist`];
      }),
    );
  });

  test('no file contains the path of this checkout', () => {
    const texts = listFiles(/\.(ts|mjs|cjs|sh|md|json|yaml|proto)$|Makefile$|\.ci\/run$/);
    const directories = [root, path.join(path.dirname(root), 'shared')].filter((directory) => existsSync(directory));
    expectNone(
      texts.filter((file) => {
        const text = readFileSync(path.join(root, file), 'utf8');
        return directories.some((directory) => mentionsHostDirectory(text, directory));
      }),
    );
  });
});
