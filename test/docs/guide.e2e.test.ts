import { readFileSync } from 'node:fs';
import path from 'node:path';
import { blocksOf, repository } from './page-blocks.ts';
import { ScratchCopy } from './scratch-copy.ts';

/** "New file `FILE`:", "`FILE`, below `WORDS`:" or "`FILE`, at its end:", and the block that belongs there. */
const step =
  /^(?:New file `(?<created>[^`]+)`|`(?<changed>[^`]+)`, (?:(?<where>above|below) `(?<words>[^`]+)`|at its end)):\n\n```\w+\n(?<text>[^]*?)^```$|^```sh\n(?<commands>[^]*?)^```$/gm;

/** Each page runs a Jest of its own, which begins without a cache. */
const limitMs = 600_000;
const copy = new ScratchCopy();
const created: string[] = [];
afterAll(() => copy.remove());

/** Does what a page says, from its top to its end, and returns what its commands print. */
async function follow(page: string): Promise<string> {
  const steps = [...readFileSync(path.join(repository, page), 'utf8').matchAll(step)];
  expect(steps).toHaveLength(blocksOf(page).length);
  let printed = '';
  for (const { groups } of steps) {
    const { created: file, changed = '', where = '', words = '', text = '', commands } = groups ?? {};
    if (commands !== undefined) {
      const { status, text: said } = await copy.run(commands);
      if (status !== 0) throw new Error(`${page}: the commands ended with ${String(status)}\n${commands}${said}`);
      printed += said;
    } else if (file !== undefined) {
      copy.create(file, text);
      created.push(file);
    } else if (where === '') copy.append(changed, text);
    else copy.insert(changed, where === 'above' ? 'above' : 'below', words, text);
  }
  return printed;
}

test(
  'a controller',
  async () => {
    expect(await follow('docs/development/controller.md')).toMatch(/Tests: +\d+ passed, \d+ total/);
  },
  limitMs,
);

test(
  'a kind',
  async () => {
    expect(await follow('docs/development/kind.md')).toMatch(/Tests: +\d+ passed, \d+ total/);
  },
  limitMs,
);

test(
  'an admission check',
  async () => {
    expect(await follow('docs/development/admission-check.md')).toContain('Tests:       1 passed, 1 total');
  },
  limitMs,
);

test(
  'a flag',
  async () => {
    expect(await follow('docs/development/flag.md')).toMatch(
      /--pidfile <string> +File that holds the number of this process/,
    );
  },
  limitMs,
);

test(
  'a lesson',
  async () => {
    expect(await follow('docs/development/lesson.md')).toMatch(/Tests: +\d+ skipped, 3 passed/);
  },
  limitMs,
);

test(
  'what the pages add has the types and the layout of the rest',
  async () => {
    expect(created.length).toBeGreaterThan(6);
    copy.create('added.json', JSON.stringify({ extends: './tsconfig.json', include: created }));
    copy.create('biome.json', readFileSync(path.join(repository, 'biome.json'), 'utf8').replace(/"vcs": .*\n/, ''));
    const { status, text } = await copy.run(
      `npx tsc -p added.json --incremental false --tsBuildInfoFile null --pretty false; npx biome format ${created.join(' ')}`,
    );
    if (status !== 0) throw new Error(text);
  },
  limitMs,
);
