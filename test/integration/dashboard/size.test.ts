import { readFileSync } from 'node:fs';
import path from 'node:path';
import { gzipSync } from 'node:zlib';

const built = path.resolve(__dirname, '../../../dist/page');
const read = (name: string): string => readFileSync(path.join(built, name), 'utf8');

/** Returns a script and its static imports. Other chunks load on demand. */
function withImports(name: string, known = new Set<string>()): ReadonlySet<string> {
  if (known.has(name)) return known;
  known.add(name);
  for (const [, part = ''] of read(name).matchAll(/(?:from|import)\s*"\.\/([^"]+)"/g)) withImports(part, known);
  return known;
}

const kilobytes = (names: Iterable<string>): number =>
  [...names].reduce((sum, name) => sum + gzipSync(read(name), { level: 9 }).length, 0) / 1000;

test('the first paint needs at most 100 KB compressed', () => {
  expect(kilobytes([...withImports('page.js'), 'index.html', 'page.css'])).toBeLessThanOrEqual(100);
});
