import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { readCas } from './system-cas.ts';

test('uses the first file that contains certificates', () => {
  const directory = temporaryDirectory('authorities-');
  const file = (name: string, text: string): string => {
    writeFileSync(path.join(directory, name), text);
    return path.join(directory, name);
  };
  const pem = '-----BEGIN CERTIFICATE-----\nMII=\n-----END CERTIFICATE-----\n';
  const missing = path.join(directory, 'missing');
  expect(readCas([missing, file('empty', ''), file('company', pem), file('later', 'x')])).toBe(pem);
  expect(readCas([missing])).toBeUndefined();
});
