import { readFileSync } from 'node:fs';
import path from 'node:path';
import { rooms, wiring } from '../../pkg/layers.ts';
import { readSources, root } from './source-tree.ts';
import { importsOfWings, isInWing } from './wings.ts';

const sources = readSources();
const wings = Object.entries(rooms).filter(([, { wing }]) => wing !== undefined);
const readPage = (folder: string): readonly string[] =>
  readFileSync(path.join(root, folder, 'README.md'), 'utf8').split('\n');

test('only programs and the wiring import a wing', () => {
  expect(
    importsOfWings(sources).map(
      (row) => `${row}, a wing: name what it does as an interface below, and give it in where the parts are made`,
    ),
  ).toEqual([]);
});

test('the wiring is no longer than it must be', () => {
  const needed = sources.filter(({ imports }) => imports.some(isInWing)).map(({ file }) => file);
  expect(wiring.filter((file) => !needed.includes(file))).toEqual([]);
});

test('pkg/README.md says who needs each wing', () => {
  const rows = readPage('pkg').filter((line) => /^\| `[^|]*` \| [^|]* \|$/.test(line));
  expect(rows).toEqual(wings.map(([name, { wing }]) => `| \`${name.slice('pkg/'.length)}\` | ${wing} |`).sort());
});

test('a wing is marked where a page shows the parts of its house', () => {
  const unmarked = wings.flatMap(([name]) => {
    const house = path.posix.dirname(name) === 'pkg' ? 'pkg' : name.split('/').slice(0, 2).join('/');
    const folder = path.posix.relative(house, name);
    const isMarked = readPage(house).some((line) => /\bwings?\b/i.test(line) && line.includes(`\`${folder}`));
    return isMarked ? [] : [`${house}/README.md: no line says that \`${folder}\` is a wing`];
  });
  expect(unmarked).toEqual([]);
});

test('an import of a wing counts, of a type too; from a program, a test or the wing itself it does not', () => {
  const wing = 'pkg/addons/vpa/types.ts';
  const files = [
    'pkg/scheduler/cycle.ts',
    'cmd/vpa/main.ts',
    'pkg/scheduler/cycle.test.ts',
    'pkg/addons/vpa/owners.ts',
  ];
  expect(importsOfWings(files.map((file) => ({ file, imports: [wing, 'pkg/base/clock.ts'] })))).toEqual([
    `pkg/scheduler/cycle.ts imports ${wing}`,
  ]);
});
