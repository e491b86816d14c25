// Prints the table of pkg/README.md: make size
import { sizeRows, sourceSizes } from './program-sizes.ts';
import { readSources } from './source-tree.ts';

const rounded = (lines: number | undefined): string =>
  lines === undefined ? '' : (Math.round(lines / 100) * 100).toLocaleString('en-US');

const rows = sizeRows(sourceSizes(readSources())).map(
  ([name, { lines, core }]) => `| ${name} | ${rounded(lines)} | ${rounded(core)} |\n`,
);
process.stdout.write(`| program | lines | without wings |\n|---|---|---|\n${rows.join('')}`);
