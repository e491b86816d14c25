import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { gzipSync } from 'node:zlib';

const built = path.resolve(__dirname, '../../../dist/page');
const read = (name: string): string => readFileSync(path.join(built, name), 'utf8');

/** What a browser loads before the page can be seen; the rest comes when it is first used. */
function atOnce(name: string, known = new Set<string>()): ReadonlySet<string> {
  if (known.has(name)) return known;
  known.add(name);
  for (const [, part = ''] of read(name).matchAll(/(?:from|import)\s*"\.\/([^"]+)"/g)) atOnce(part, known);
  return known;
}

const kilobytes = (names: Iterable<string>): number =>
  [...names].reduce((sum, name) => sum + gzipSync(read(name), { level: 9 }).length, 0) / 1000;

test('the page is there at once on a slow line', () => {
  expect(kilobytes(atOnce('page.js'))).toBeLessThan(60);
  expect(kilobytes(readdirSync(built).filter((name) => name.endsWith('.css')))).toBeLessThan(12);
});
