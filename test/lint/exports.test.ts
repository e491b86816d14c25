import { unusedExports } from './exports.ts';
import { readSources, type SourceFile } from './source-tree.ts';

test('every export is used', () => {
  expect(unusedExports(readSources()).map((row) => `${row} is unused: delete it`)).toEqual([]);
});

test('counts imports and local uses, but not comments and strings', () => {
  const source = (file: string, text: string): SourceFile => ({ file, text, imports: [], packages: [] });
  const rows = [
    source(
      'pkg/a/a.ts',
      `export const imported = 1;
export function renamed() {}
export class PassedOn {}
export const lazy = 2;
export interface Own {}
export const user = (own: Own) => own;
/** Not like unused. */
export const unused = 3;
export type Unused = string;
const template = \`
export const inText = 4;
\`;
`,
    ),
    source('pkg/a/b.ts', "import { imported, renamed as other, type user } from './a.ts';\n// unused\n"),
    source('pkg/a/c.ts', "export { PassedOn } from './a.ts';\n"),
    source('pkg/b/d.ts', "const { lazy } = await import('../a/a.ts');\n"),
  ];
  expect(unusedExports(rows)).toEqual(['pkg/a/a.ts unused', 'pkg/a/a.ts Unused']);
});
