import { sizeRows, sourceSizes } from './component-sizes.ts';
import type { SourceFile } from './source-tree.ts';

test('counts each imported file once, and skips type imports, generated code and optional packages', () => {
  const source = (file: string, text: string): SourceFile => ({ file, text, imports: [], packages: [] });
  const sizes = sourceSizes([
    source(
      'cmd/one/main.ts',
      `import type { T } from '../../pkg/types.ts';
import {
  shared,
} from '../../pkg/shared.ts';
const { late } = await import('../../pkg/late.ts');
`,
    ),
    source('cmd/vpa/main.ts', "import { owners } from '../../pkg/addons/vpa/owners.ts';\n"),
    source('cmd/coxswain/main.ts', "const main = await import('../one/main.ts');\n"),
    source(
      'pkg/addons/vpa/owners.ts',
      "import { ofOptional } from '../../of-optional.ts';\nexport const owners = 1;\n",
    ),
    source('pkg/of-optional.ts', 'export const ofOptional = 1;\n'),
    source(
      'pkg/shared.ts',
      "import { made } from './generated/made.ts';\nimport './addons/vpa/owners.ts';\nexport const shared = 1;\n",
    ),
    source('pkg/late.ts', "import { shared } from './shared.ts';\n"),
    source('pkg/types.ts', 'export type T = string;\n'),
    source('pkg/generated/made.ts', 'export const made = 1;\n'),
  ]);
  expect(sizeRows(sizes)).toEqual([
    ['one', { lines: 12, core: 9 }],
    ['vpa', { lines: 4 }],
    ['all components together', { lines: 13, core: 10 }],
    ['tests and tools', { lines: 2 }],
  ]);
});
