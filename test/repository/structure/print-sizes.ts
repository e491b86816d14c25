// Prints the size of each component.
import { sizeRows, sourceSizes } from './component-sizes.ts';
import { readSources } from './source-tree.ts';

const rounded = (lines: number | undefined): string =>
  lines === undefined ? '' : (Math.round(lines / 100) * 100).toLocaleString('en-US');

const rows = sizeRows(sourceSizes(readSources())).map(
  ([name, { lines, core }]) => `| ${name} | ${rounded(lines)} | ${rounded(core)} |\n`,
);
process.stdout.write(`| component | lines | without optional packages |\n|---|---|---|\n${rows.join('')}`);
