import { readFileSync } from 'node:fs';
import path from 'node:path';
import { isGenerated, listFiles, root } from './source-tree.ts';

/** Matches the words that do not tell when the code for a release may be deleted. */
const unnamed = /\b(earlier|older|previous|former|prior|first) (Coxswain )?releases?\b/i;
/** Matches a version, but no IP address. For another project, write "an older Kubernetes release". */
const named = /(?<![\d.])\d+\.\d+\.\d+(?!\.?\d)/;

/** Returns the text of each run of comment lines, with its first line's number. */
function commentsIn(text: string): readonly (readonly [line: number, text: string])[] {
  const comments: [number, string][] = [];
  let isContinued = false;
  for (const [index, line] of text.split('\n').entries()) {
    const comment = /(?:^\s*\*|(?:^|\s)(?:\/\/|\/\*+|#))\s(.*)/.exec(line)?.[1];
    const last = comments.at(-1);
    if (comment !== undefined && isContinued && last !== undefined) last[1] += ` ${comment}`;
    else if (comment !== undefined) comments.push([index + 1, comment]);
    isContinued = comment !== undefined;
  }
  return comments;
}

const linesWithoutVersion = (text: string): readonly number[] =>
  commentsIn(text).flatMap(([line, comment]) => (unnamed.test(comment) && !named.test(comment) ? [line] : []));

test('a comment about an earlier release names its version', () => {
  const files = listFiles(/\.(tsx?|[cm]js|sh|rb)$|(^|\/)(Make|Vagrant|Docker)file$/).filter(
    (file) => !isGenerated(file) && path.join(root, file) !== __filename,
  );
  const found = files.flatMap((file) =>
    linesWithoutVersion(readFileSync(path.join(root, file), 'utf8')).map((line) => `${file}:${line}`),
  );
  expect(found).toEqual([]);
});

test.each([
  ['run(); // Earlier releases wrote this file.', [1]],
  ['/**\n * It has the name that an older\n * release used at 192.168.1.10.\n */', [2]],
  ['# 2.0.0 is fine.\nrun\n# The previous release had no lock.', [3]],
  ['// 2.0.0 and\n// earlier releases wrote this file.', []],
  ["const text = 'an earlier release';", []],
])('finds the comments without a version in %j', (text, lines) => {
  expect(linesWithoutVersion(text)).toEqual(lines);
});
