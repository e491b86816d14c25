import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { readConfigFile } from './config-file.ts';

const file = path.join(temporaryDirectory('config-'), 'cluster.yaml');
const kindHeading = 'kind: Cluster\napiVersion: kind.x-k8s.io/v1alpha4\n';

function read(content: string | Buffer): unknown {
  writeFileSync(file, content);
  return readConfigFile(file);
}

test.each([
  ['workers:\u00a01\nquick: true\n', 'line 1 has a no-break space (U+00A0)'],
  [Buffer.from('\ufeffworkers:\u00a01\r\nquick: true\r\n', 'utf16le'), 'line 1 has a no-break space (U+00A0)'],
  ['quick: true\nworkers\u200b: 1\n', 'line 2 has an invisible character (U+200B)'],
  ['driver: \u201cdocker\u201d\n', 'line 1 has a typographic quotation mark (U+201C)'],
  ['workers\uff1a1\n', 'line 1 has a full-width colon (U+FF1A)'],
  [`${kindHeading}nodes:\n\u2013 role: worker\n`, 'line 4 has a typographic dash (U+2013)'],
  [`${kindHeading}networking:\n\u3000ipFamily: dual\n`, 'line 4 has a typographic space (U+3000)'],
])('an invalid config file names the character that only looks right (%#)', (content, hint) => {
  expect(() => read(content)).toThrow(hint);
});

test('a byte order mark, comments and quoted strings get no blame', () => {
  expect(() => read('\ufeff# a\u00a0b\nname: "a\u00a0b"\nworkers: many\n')).toThrow(/workers: [^\n]*$/);
});
