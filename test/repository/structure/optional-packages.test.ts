import { wiring } from '../../../pkg/layers.ts';
import { readSources } from './source-tree.ts';
import { importsOfOptional, isOptional } from './optional-packages.ts';

const sources = readSources();

test('only commands and the wiring files import an optional package', () => {
  expect(
    importsOfOptional(sources).map(
      (row) => `${row}, which is optional: depend on an interface, and register it in the wiring file`,
    ),
  ).toEqual([]);
});

test('each wiring file imports an optional package', () => {
  const needed = sources.filter(({ imports }) => imports.some(isOptional)).map(({ file }) => file);
  expect(wiring.filter((file) => !needed.includes(file))).toEqual([]);
});

test('allows imports from commands, tests and the optional package itself', () => {
  const optional = 'pkg/addons/vpa/types.ts';
  const files = [
    'pkg/scheduler/cycle.ts',
    'cmd/vpa/main.ts',
    'pkg/scheduler/cycle.test.ts',
    'pkg/addons/vpa/owners.ts',
  ];
  expect(importsOfOptional(files.map((file) => ({ file, imports: [optional, 'pkg/base/clock.ts'] })))).toEqual([
    `pkg/scheduler/cycle.ts imports ${optional}`,
  ]);
});
