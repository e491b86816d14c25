import { readFileSync } from 'node:fs';
import path from 'node:path';

const root = path.resolve(__dirname, '../../..');
const read = (file: string): string => readFileSync(path.join(root, file), 'utf8');
const units: Readonly<Record<string, number>> = { KiB: 2 ** 10, MiB: 2 ** 20 };

// Each limit links to its source file, and the link's title names the constant.
const rows = read('test/robustness/limits/README.md')
  .split('\n')
  .filter((line) => line.startsWith('| ') && line.includes('](../../../'))
  .map((line) => line.split(' | '));

test('the document has its table', () => {
  expect(rows.length).toBeGreaterThan(50);
});

test.each(rows)('%s', (_what, link = '') => {
  const [, limit = '', file = '', name] = /^\[(.*)\]\(\.\.\/\.\.\/\.\.\/(\S+) "(\w+)"\)$/.exec(link) ?? [];
  const product = new RegExp(`\\b${name}(?: =|:) ([\\d_ *]+)[;,]`).exec(read(file))?.[1] ?? '';
  const [number = '', unit = ''] = limit.split(' ');
  expect(product.split('*').reduce((all, factor) => all * Number(factor.replaceAll('_', '')), 1)).toBe(
    Number(number.replaceAll(',', '')) * (units[unit] ?? 1),
  );
});
