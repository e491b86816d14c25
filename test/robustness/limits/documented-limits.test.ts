import { readFileSync } from 'node:fs';
import path from 'node:path';
import { limitConstants } from './limit-constants.ts';

const root = path.resolve(__dirname, '../../..');
const read = (file: string): string => readFileSync(path.join(root, file), 'utf8');
const units: Readonly<Record<string, number>> = { KiB: 2 ** 10, MiB: 2 ** 20 };

/** Returns the item and the limit of each row in a document's tables of limits. */
function limitRows(document: string): string[][] {
  const tables = read(document).matchAll(/^\| Item \| Limit \| When exceeded \|\n.*\n((?:\|.*\n)+)/gm);
  const lines = [...tables].flatMap(([, body = '']) => body.trimEnd().split('\n'));
  return lines.map((line) => line.slice('| '.length).split(' | ').slice(0, 2));
}

const rows = ['docs/reference/fixed-limits.md', 'test/robustness/limits/README.md'].flatMap(limitRows);

test('each row has a constant, and each constant has one row', () => {
  expect(rows.length).toBeGreaterThan(50);
  expect(rows.map(([item = '']) => item).toSorted()).toEqual(Object.keys(limitConstants).toSorted());
});

test.each(rows)('%s', (item = '', limit = '') => {
  const [file = '', name = ''] = limitConstants[item] ?? [];
  const product = new RegExp(`\\b${name}(?: =|:) ([\\d_ *]+)[;,]`).exec(read(file))?.[1] ?? '';
  const [number = '', unit = ''] = limit.split(' ');
  expect(product.split('*').reduce((all, factor) => all * Number(factor.replaceAll('_', '')), 1)).toBe(
    Number(number.replaceAll(',', '')) * (units[unit] ?? 1),
  );
});
