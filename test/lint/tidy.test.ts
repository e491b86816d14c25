import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { rooms, wiring } from '../../pkg/layers.ts';
import { filesWithNode } from './runtime-imports.ts';
import { functionSizes, isGenerated, isTest, listFiles, readSources, roomOf, root } from './source-tree.ts';

const sources = readSources();
/** Of a source; a test may be longer, since tables of cases read from top to bottom. */
const fileLinesMax = 600;
const testLinesMax = 900;
/** Statements, not lines: the formatter decides how many lines a statement takes. */
const functionStatementsMax = 60;

/** Fails with one line a finding, so that the message is the to-do list. */
function expectNone(findings: readonly string[]): void {
  expect(findings).toEqual([]);
}

/** `pkg/kubelet` of `pkg/kubelet/volumes`. */
const houseOf = (room: string): string => room.split('/').slice(0, 2).join('/');

/** The loops of a graph, each as the names along it. */
function cyclesIn(graph: ReadonlyMap<string, readonly string[]>): readonly string[] {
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

describe('the house', () => {
  test('imports go down only, as pkg/layers.ts says', () => {
    expectNone(
      sources
        .filter(({ file }) => !isTest(file))
        .flatMap(({ file, imports }) => {
          const from = roomOf(file);
          if (from === undefined)
            return file === 'pkg/layers.ts'
              ? []
              : [`${file} is in no room of pkg/layers.ts: add a row, or move it into a room`];
          const uses = rooms[from]?.uses ?? [];
          return imports.flatMap((target) => {
            const to = roomOf(target);
            const isBuiltIn = rooms[to ?? '']?.wing !== undefined && wiring.includes(file);
            if (to === undefined || to === from || isBuiltIn || uses.includes('*') || uses.includes(to)) return [];
            return [
              `${file} imports ${target}: ${from} may use only ${uses.join(', ')}. Pass what it needs as an argument, or move the shared part down into one of those`,
            ];
          });
        }),
    );
  });

  test('a room uses only rooms of lower layers, or of its own house', () => {
    expectNone(
      Object.entries(rooms).flatMap(([name, room]) =>
        room.uses
          .filter((use) => use !== '*')
          .flatMap((use) => {
            const used = rooms[use];
            if (used === undefined) return [`${name} uses ${use}, which has no row`];
            return used.layer < room.layer ||
              houseOf(use) === houseOf(name) ||
              (room.layer === used.layer && room.layer < 3)
              ? []
              : [`${name} (layer ${room.layer}) uses ${use} (layer ${used.layer})`];
          }),
      ),
    );
  });

  test('no import cycle between files or between rooms, type imports counted', () => {
    // Generated types of different API groups refer to one another, as the API itself does.
    const files = new Map(sources.map(({ file, imports }) => [file, imports]));
    expectNone(cyclesIn(files).filter((cycle) => !cycle.split(' -> ').every(isGenerated)));
    expectNone(cyclesIn(new Map(Object.entries(rooms).map(([name, { uses }]) => [name, uses]))));
  });

  test('nothing is named after having no name', () => {
    const bad = /(^|[/.-])(utils?|helpers?|common|misc)([/.-]|$)/;
    expectNone(
      listFiles(/^(pkg|cmd|test|deploy|proto)\//)
        .filter((file) => bad.test(file))
        .map((file) => `${file}: name it after what it does`),
    );
  });

  test('pure rooms touch nothing outside', () => {
    expectNone(
      sources
        .filter(({ file }) => rooms[roomOf(file) ?? '']?.pure === true && !isTest(file))
        .flatMap(({ file, text }) =>
          [
            ...text.matchAll(
              /\b(Date\.now|Math\.random|new Date\(\)|setTimeout|setInterval|setImmediate|process\.\w+|performance\.now|queueMicrotask)\b/g,
            ),
          ].map((match) => `${file} uses ${match[0]}: pass the time or the random number in`),
        ),
    );
  });

  test('pure rooms reach nothing of Node, through other files neither', () => {
    const pure = sources.map(({ file }) => file).filter((file) => rooms[roomOf(file) ?? '']?.pure && !isTest(file));
    expectNone(
      [...filesWithNode(sources, pure).values()].map(
        (way) => `${way} imports what only Node has: a pure room gets values, or a function, and returns values`,
      ),
    );
  });

  test('every package has a README', () => {
    const folders = ['pkg', 'cmd']
      .flatMap((top) => readdirSync(path.join(root, top)).map((name) => `${top}/${name}`))
      .filter((folder) => statSync(path.join(root, folder)).isDirectory());
    expectNone(
      folders
        .filter((folder) => !/^(pkg\/decisions|cmd\/.*)$/.test(folder))
        .filter((folder) => !existsSync(path.join(root, folder, 'README.md')))
        .map((folder) => `${folder} has no README.md`),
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
              ? [`${source.file} has ${lines} lines: split it by idea`]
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
    const exceptions = ['pkg/embedded/browser/lazy/yaml.ts', 'pkg/cluster/named/kubeconfig-text.ts'];
    const mayImport = (file: string): boolean =>
      isTest(file) || /^(test|pkg\/api\/yaml)\//.test(file) || exceptions.includes(file);
    expectNone(
      sources
        .filter(({ file }) => !mayImport(file))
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

  test('every stop of docs/development/tour.md is where the page says', () => {
    const tour = readFileSync(path.join(root, 'docs/development/tour.md'), 'utf8')
      .split('\n')
      .filter((line) => line.startsWith('- '));
    expect(tour.length).toBeGreaterThan(30);
    expectNone(
      tour.flatMap((line) => {
        const [, file = '', name = ''] = /^- `([^`]+)`: `([^`]+)`: \S/.exec(line) ?? [];
        const text =
          existsSync(path.join(root, file)) && file !== '' ? readFileSync(path.join(root, file), 'utf8') : undefined;
        if (text === undefined) return [`no such file: ${line}`];
        // A definition, not a call: behind "function" or "class", or as a method at the start of its line.
        const defined = new RegExp(`(function|class) ${name}\\b|^  (async )?${name}(<[^>]*>)?\\(`, 'm').test(text);
        return defined ? [] : [`${file} defines no ${name}: say in docs/development/tour.md where this step is now`];
      }),
    );
  });

  test('every function that a step names is where it says', () => {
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

  test('nothing names a machine of ours', () => {
    const ours = [root, path.join(path.dirname(root), 'shared')];
    const texts = listFiles(/\.(ts|mjs|cjs|sh|md|json|yaml|proto)$|Makefile$|\.ci\/run$/);
    expectNone(
      texts.filter((file) => ours.some((place) => readFileSync(path.join(root, file), 'utf8').includes(place))),
    );
  });
});
