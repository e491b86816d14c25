import { readFileSync } from 'node:fs';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { firstPaintFiles } from '../../../deploy/build/write-site.ts';

const built = path.resolve(__dirname, '../../../dist/dashboard');

test('the first paint needs at most 100 KB compressed', () => {
  const sizes = [...firstPaintFiles(built)].map(
    (name) => gzipSync(readFileSync(path.join(built, name)), { level: 9 }).length,
  );
  expect(sizes.reduce((sum, bytes) => sum + bytes, 0)).toBeLessThanOrEqual(100_000);
});
