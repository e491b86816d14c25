import { readFileSync, writeFileSync } from 'node:fs';

/**
 * Replays a golden transcript: a paragraph that describes what it proves, then blocks separated by blank lines, each
 * with input, `----` and output. Returns the expected and the actual transcript; UPDATE=1 writes the actual one to the
 * file.
 */
export function replay(
  file: string,
  run: (input: string) => string,
): { readonly expected: string; readonly actual: string } {
  const expected = readFileSync(file, 'utf8');
  const [preface = '', ...blocks] = expected.trimEnd().split(/\n\n+/);
  const actual = `${[
    preface,
    ...blocks.map((block) => {
      const [input = ''] = block.split('\n----');
      return `${input}\n----\n${run(input)}`;
    }),
  ].join('\n\n')}\n`;
  if (process.env['UPDATE'] === '1') {
    writeFileSync(file, actual);
    return { expected: actual, actual };
  }
  return { expected, actual };
}
