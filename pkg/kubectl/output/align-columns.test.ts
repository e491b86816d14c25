import { expect, test } from '@jest/globals';
import { alignColumns, describeLayout, tableLayout } from './align-columns.ts';

test('a column is as wide as its widest cell, and ends at a line without that cell', () => {
  const text = 'Name:\ta\nLabels:\tb=c\nContainers:\n  c:\td\n';
  expect(alignColumns(text, describeLayout)).toBe('Name:    a\nLabels:  b=c\nContainers:\n  c:  d\n');
});

test('tables have a minimum column width and three spaces of padding', () => {
  expect(alignColumns('A\tB\nlonger name\tx\n', tableLayout)).toBe('A             B\nlonger name   x\n');
  expect(alignColumns('A\tB\n', tableLayout)).toBe('A     B\n');
});

test('later output keeps the remembered widths', () => {
  const layout = { ...tableLayout, remembered: [] };
  expect(alignColumns('long name\tx\n', layout)).toBe('long name   x\n');
  expect(alignColumns('a\tx\n', layout)).toBe('a           x\n');
});
